//! Tests the summary and the overview chart of a comparison, its title, and reruns with other options.

use std::fs;

use ceiling_testing::{first_or_all, in_repository, sized, two_forms};

use super::Sandbox;

fn comparison() -> Sandbox {
    Sandbox::with(
        fs::read(in_repository("scenarios/examples/one_process.toml"))
            .expect("the file is in the repository"),
    )
}

fn read_file(sandbox: &Sandbox, file: &str) -> String {
    fs::read_to_string(sandbox.path(file)).unwrap_or_else(|error| panic!("{file}: {error}"))
}

#[test]
fn a_comparison_is_short_and_draws_the_ceilings() {
    two_forms!();
    let sandbox = comparison();
    // The agent counts lie around the ceilings of the hubs.
    let hubs = ["--agents", "150,200,250", "--topology", "central hub,hub with memory", "--replicates", "2"];
    let (cells, last_label) = sized(
        (&hubs[..], "hub with memory"),
        (&["--agents", "10,100,150,200,250"], "tasks/s with 250 agents"),
    );
    let run = [&["run", "scenario.toml", "--out", "out", "--quiet"], cells].concat();
    let short = sandbox.ceiling(&run).stdout;
    // Each topology adds its arithmetic, and the shared rows add a heading and an indented line.
    let is_arithmetic = |line: &&str| line.starts_with("  Why") || line.contains(['×', '÷']);
    let (arithmetic, rest): (Vec<&str>, Vec<&str>) = short.lines().partition(is_arithmetic);
    assert!(arithmetic.len() <= 3 * short.matches("  Why").count(), "{short}");
    // A design that supports every count adds a line for the estimate of its ceiling.
    assert!(rest.len() <= 36 + 2 + short.matches("By an estimate").count(), "{short}");
    assert!(short.lines().all(|line| line.chars().count() <= 100), "{short}");
    assert!(
        short.starts_with(
            "central hub: supports about 220 agents (88 to 300), or 23 tasks/s. Bottleneck: hub CPU"
        ),
        "{short}"
    );
    let chart = read_file(&sandbox, "out/ceiling.svg");
    for label in
        ["Latency", "CPU", "Redundant work", "Synthesis paths", "23 tasks/s (", "LangGraph", last_label]
    {
        assert!(chart.contains(label), "{label}");
    }
    assert!(sandbox.path("out/ceiling.png").is_file());
    if sized(false, true) {
        let long = sandbox.ceiling(&[&run[..], &["--verbose"]].concat()).stdout;
        assert!(long.contains("\nexpectations\n") && long.lines().count() > 36, "{long}");
        assert!(short.contains("are unequal") && chart.contains("unequal cores"), "{short}");
    }
}

#[test]
fn the_first_command_of_the_readme_ends_with_the_chart_that_the_readme_shows() {
    let readme = fs::read_to_string(in_repository("README.md")).expect("there is a README");
    let command = readme.lines().find(|line| line.starts_with("cargo run ")).expect("it has a first command");
    let arguments = command.split_whitespace().skip_while(|word| *word != "--").skip(1);
    let arguments: Vec<&str> = arguments.take_while(|word| *word != "#").collect();
    let ["run", scenario] = arguments[..] else { panic!("{command}") };

    // The checks need 10,000 agents. `shipped_checks.rs` judges them on the committed runs.
    let sandbox = Sandbox::with("");
    let path = in_repository(scenario);
    let small = ["--agents", "10,30", "--set", "expect=[]", "--set", "claim=[]"];
    let output = sandbox.ceiling(&[&["run", path.to_str().expect("a UTF-8 path")], &small[..]].concat());
    let chart = output.stderr.split_whitespace().last().expect("it prints notes").replace('\\', "/");
    assert!(readme.contains(&format!("]({chart})")) && sandbox.path(&chart).is_file(), "{}", output.stderr);
}

#[test]
fn only_the_plateau_of_one_machine_with_a_constant_demand_gets_a_law() {
    let sandbox = Sandbox::with(
        r#"
agents = [5, 100]
replicates = 2
duration = "20 min"
warm_up = "10 min"
ceiling.events_max = 1
workload.result = { cpu = "100 ms", database_cpu = "800 ms" }
topology = [
  { name = "one", coordination.hub = {}, database.cores = 1 },
  { name = "several", coordination.hub = {}, database = { cores = 1, count = 2 } },
  { name = "beats", coordination.hub = { cores = 1, heartbeat = "80 ms", heartbeat_interval = "10 s" } },
]"#,
    );
    sandbox.ceiling(&["run", "scenario.toml", "--out", "out"]);
    let chart = read_file(&sandbox, "out/ceiling.svg");
    assert!(chart.contains(">database: 1 core ÷ 800 ms<"));
    assert_eq!(chart.matches('÷').count(), 1);
}

/// The scenario's header states this result.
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
    assert!(read_file(&sandbox, "one/ceiling.svg").contains("<title>No ceiling up to 20 agents</title>"));
}

#[test]
fn a_failed_expectation_withdraws_the_title() {
    let sandbox = Sandbox::with(
        r#"
        title = "The hub keeps up"
        agents = [5, 20]
        replicates = 2
        duration = "20 min"
        topology = [{ name = "hub", color = "olive", coordination.hub = { cores = 1, result = "10 ms" } }]
        expect = [{ metric = "hub CPU", topology = "hub", below = "50 %" }]
        "#,
    );
    let charts = |options: &[&str]| {
        sandbox.ceiling(&[&["run", "scenario.toml", "--out", "out"], options].concat());
        ["out/ceiling.svg", "out/answer.svg"].map(|chart| read_file(&sandbox, chart))
    };
    let is_titled = |chart: &String| chart.contains("The hub keeps up");
    assert!(
        charts(&["--require", "hub latency < 1 ms"])
            .iter()
            .all(|one| is_titled(one) && one.contains("#9BA53A"))
    );
    let slow = charts(&["--set", "topology.coordination.hub.result=1s"]);
    assert!(!slow.iter().any(is_titled) && slow[0].contains("<title>hub supports "), "{}", slow[0]);
}

#[test]
fn another_check_gives_no_warning_of_other_values() {
    let sandbox = Sandbox::with(super::GOOD.replace("\"60 s\"", "\"10 min\""));
    for requirement in ["hub latency < 1 h at 10 agents", "hub latency < 2 h at 10 agents"] {
        let output = sandbox.ceiling(&["run", "scenario.toml", "--require", requirement]);
        assert!(output.code == Some(0) && !output.stderr.contains("overwriting"), "{output:?}");
    }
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
