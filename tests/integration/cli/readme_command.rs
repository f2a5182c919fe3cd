//! Tests the README's first command: the summary and overview chart of a comparison, and reruns with overrides.

use std::fs;

use ceiling_testing::{first_or_all, in_repository, sized, two_forms};

use super::Sandbox;

fn comparison() -> Sandbox {
    Sandbox::with(
        fs::read(in_repository("scenarios/coordination_ceiling.toml"))
            .expect("the file is in the repository"),
    )
}

fn read_file(sandbox: &Sandbox, file: &str) -> String {
    fs::read_to_string(sandbox.path(file)).unwrap_or_else(|error| panic!("{file}: {error}"))
}

#[test]
fn a_comparison_fits_one_screen_and_draws_the_ceilings() {
    two_forms!();
    let sandbox = comparison();
    // The agent counts lie around the ceilings of the hubs.
    let hubs = ["--agents", "150,200,250", "--topology", "central hub,hub with memory"];
    let (cells, last_label) =
        sized((&hubs[..], "hub with memory"), (&["--agents", "10,100,150,200,250"], "250 or more"));
    let run = [&["run", "scenario.toml", "--out", "out", "--quiet"], cells].concat();
    let short = sandbox.ceiling(&run).stdout;
    assert!(short.lines().count() <= 36 && short.lines().all(|line| line.chars().count() <= 100), "{short}");
    assert!(
        short.starts_with(
            "central hub: supports about 220 agents (95 to 290), or 23 tasks/s. Bottleneck: hub CPU"
        ),
        "{short}"
    );
    let readme = fs::read_to_string(in_repository("README.md")).expect("README.md exists");
    assert!(
        short.lines().take(2).all(|verdict| readme.contains(verdict)),
        "README.md must show the first two lines of:\n{short}"
    );
    let chart = read_file(&sandbox, "out/ceiling.svg");
    for label in [
        "Latency",
        "CPU",
        "Avoidable work",
        "Synthesis paths",
        "central hub: ceiling 220 (95 to 290)",
        "LangGraph",
        last_label,
    ] {
        assert!(chart.contains(label), "{label}");
    }
    assert!(sandbox.path("out/ceiling.png").is_file());
    if sized(false, true) {
        let long = sandbox.ceiling(&[&run[..], &["--verbose"]].concat()).stdout;
        assert!(long.contains("\nexpectations\n") && long.lines().count() > 36, "{long}");
        assert!(short.contains("are unequal") && chart.contains("unequal cores"), "{short}");
    }
}

/// The scenario's header and the gallery state this result.
#[test]
fn agents_without_a_hub_have_the_same_ceiling_on_one_core() {
    let run = [
        "run",
        "scenario.toml",
        "--quiet",
        "--format",
        "json",
        "--topology",
        "no sharing",
        "--agents",
        "200,250",
    ];
    let output =
        comparison().ceiling(&[&run[..], &["--set", "hosts.count=1", "--set", "hosts.cores=1"]].concat());
    let document: serde_json::Value = serde_json::from_str(output.data()).expect("the output is JSON");
    let ceiling = document["answers"][0]["ceiling"].as_f64();
    assert!(ceiling.is_some_and(|count| (215.0..=225.0).contains(&count)), "{ceiling:?}");
}

#[test]
fn the_overview_chart_has_only_the_panels_that_apply() {
    let sandbox = Sandbox::with(
        r#"
        agents = [5, 20]
        duration = "200 s"
        topology = [{ name = "hub", coordination.hub = {} }, { name = "alone", coordination.independent = {} }]
        "#,
    );
    let notes = sandbox.ceiling(&["run", "scenario.toml", "--out", "two"]).stderr;
    assert!(notes.replace('\\', "/").ends_with("; the chart is two/ceiling.svg\n"), "{notes}");
    let chart = read_file(&sandbox, "two/ceiling.svg");
    assert!(chart.contains("Latency") && !chart.contains("Redundant work"));
    sandbox.ceiling(&["run", "scenario.toml", "--out", "one", "--topology", "hub"]);
    assert!(sandbox.path("one/latency.svg").is_file() && !sandbox.path("one/ceiling.svg").exists());
}

#[test]
fn replacing_results_that_have_different_overrides_gives_a_warning() {
    two_forms!();
    let sandbox = Sandbox::with(
        r#"
        agents = [5, 20]
        duration = "200 s"
        topology = [{ name = "hub", coordination.hub = { cores = 1, result = "1 s" } }]
        "#,
    );
    for command in first_or_all(["run", "find"]) {
        let plain = [command, "scenario.toml", "--out", command];
        let changed = [&plain[..], &["--set", "agent.send=1ms"]].concat();
        let warns =
            |arguments: &[&str]| sandbox.ceiling(arguments).stderr.contains("overwriting the results");
        assert_eq!([warns(&plain), warns(&plain), warns(&changed)], [false, false, true], "{command}");
        assert!(
            read_file(&sandbox, &format!("{command}/answer.svg")).contains("--set agent.send=1ms"),
            "{command}"
        );
        assert!(
            read_file(&sandbox, &format!("{command}/manifest.json"))
                .contains(r#""overrides": "agent.send=1ms""#)
        );
    }
}
