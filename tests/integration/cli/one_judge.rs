//! Tests that all commands give the same verdict on a requirement, and that no screen contradicts its exit code.

use ceiling_testing::{first_or_all, sized, two_forms};
use serde_json::Value;

use super::Sandbox;

const HUB: &str = r#"
agents = [10]
replicates = 3
duration = "1200 s"
warm_up = "60 s"
workload.task.solve.exponential.mean = "2 s"
topology = [{ name = "hub", coordination.hub = { cores = 1, result = "100 ms" } }]
"#;

const ROUGH_SEARCH: &str = "ceiling.precision = \"10 %\"\n";
const OPEN: &str = "workload.arrivals.poisson.rate = \"2 /s\"\n";
const RUSH: &str = "workload.phase = [{ name = \"calm\", duration = \"500 s\", load = 1 }, { name = \"rush\", duration = \"100 s\", load = 2.2 }]\n";

/// The lines that make each system, and whether it meets the default requirement.
const SYSTEMS: [(&[&str], bool); 6] = [
    // The hub gets 10 ÷ 2.1 s × 100 ms = 48 %.
    (&[], true),
    // The rush occupies 4.4 /s × 2 s = 8.8 of the 10 agents.
    (&[OPEN, RUSH], false),
    (
        &[
            "provider = { failures = \"40 %\", retry.max_attempts = 1 }\n",
            "workload.arrivals.closed.think = \"1 s\"\n",
        ],
        true,
    ),
    (&[OPEN], true),
    // The slow hub serves 2 results per second, of up to 4. That happens once, so it is no part of the load.
    (&["fault = [{ of = \"hub\", at = \"300 s\", duration = \"200 s\", speed = 0.2 }]\n"], true),
    (&["workload.arrivals.poisson.rate = \"12 /s\"\n"], false),
];

const REQUIREMENTS: [&str; 9] = [
    "peak utilization <= 70 %",
    "p95 latency < 60 s",
    "abandoned <= 1 %",
    "abandoned <= 50 %",
    "hub CPU <= 10 %",
    "latency < 1 s",
    "throughput >= 1 /s",
    "lost <= 0 %",
    "p95 time to first token < 1 s",
];

fn json(text: &str) -> Value {
    serde_json::from_str(text).unwrap_or_else(|error| panic!("{error}: {text}"))
}

#[test]
fn all_commands_give_the_same_verdict_on_a_requirement() {
    two_forms!();
    let cases = SYSTEMS.iter().flat_map(|system| REQUIREMENTS.map(|requirement| (system, requirement)));
    for ((lines, meets_default), requirement) in first_or_all(cases) {
        let lines = lines.concat();
        let sandbox = Sandbox::with([sized(ROUGH_SEARCH, ""), &lines, HUB].concat());
        let with = |command, more: &[&str]| {
            sandbox.ceiling(
                &[&[command, "scenario.toml", "--require", requirement, "--out", command], more].concat(),
            )
        };
        let (screen, plan) = (with("run", &[]), with("plan", &["--format", "json"]));
        let of_run =
            match json(&with("run", &["--format", "json"]).stdout)["statements"][0]["verdict"].as_str() {
                Some("holds") => "yes",
                Some("does_not_hold") => "no",
                _ => "unknown",
            };
        let setting = format!("ceiling.requirements=[{requirement:?}]");
        let answer = sandbox.ceiling(&["run", "scenario.toml", "--set", &setting, "--format", "json"]);
        let found = with("find", &["--format", "json", "--agents-max", "40"]);
        let (of_plan, case) = (json(&plan.stdout), format!("{lines}{requirement}"));
        let others = [&of_plan, &json(&answer.stdout)["answers"][0], &json(&found.stdout)["answers"][0]];
        // The default requirement stays beside these, so the load may fail although the check holds.
        let keeps_default =
            ["abandoned", "lost", "throughput"].iter().any(|name| requirement.starts_with(name));
        let verdict = if keeps_default && !meets_default { "no" } else { of_run };
        assert_eq!(others.map(|one| one["verdict"].as_str()), [Some(verdict); 3], "{case}");
        assert_eq!(of_plan["thresholds"][0]["holds"], of_run, "{case}");
        assert_eq!(
            screen.stdout.contains("\n✗ ") || screen.stdout.contains("\n– "),
            screen.code == Some(99),
            "{screen:?}"
        );
        assert_eq!(plan.code == Some(0), verdict == "yes", "{case}");
        assert!(of_run == "unknown" || verdict != of_run || screen.code == plan.code, "{case}");
    }
}

#[test]
fn a_ceiling_is_not_reached_where_the_work_fails() {
    let run = |lines: &[&str], requirement| {
        Sandbox::with([ROUGH_SEARCH, &lines.concat(), HUB].concat()).ceiling(&[
            "run",
            "scenario.toml",
            "--require",
            requirement,
        ])
    };
    let failing = run(SYSTEMS[2].0, "hub ceiling >= 10");
    assert!(failing.code == Some(99) && failing.stdout.contains("; the work fails: "), "{failing:?}");
    assert_eq!(
        ["hub ceiling >= 10", "hub ceiling >= 12,5"].map(|text| run(&[], text).code),
        [Some(0), Some(2)]
    );
}

#[test]
fn an_expectation_in_a_file_is_about_the_whole_window() {
    let expectation = "expect = [{ topology = \"hub\", metric = \"hub CPU\", at_most = \"35 %\" }]\n";
    let sandbox = Sandbox::with([ROUGH_SEARCH, OPEN, RUSH, expectation, HUB].concat());
    sandbox.ceiling(&["run", "scenario.toml"]).data();
    let required = sandbox.ceiling(&["run", "scenario.toml", "--require", "hub CPU <= 35 %"]);
    assert!(required.code == Some(99) && required.stdout.contains("in phase `rush`"), "{required:?}");
}

#[test]
fn efficiency_can_be_required_of_a_run() {
    let code = |text| {
        Sandbox::with(HUB).ceiling(&["run", "scenario.toml", "--agents", "1,60", "--require", text]).code
    };
    assert_eq!(["efficiency >= 20 %", "efficiency >= 80 %"].map(code), [Some(0), Some(99)]);
    let alone = Sandbox::with(HUB).ceiling(&["run", "scenario.toml", "--require", "efficiency >= 20 %"]);
    assert!(alone.stdout.contains("undecided") && alone.stdout.contains("smallest"), "{alone:?}");
}
