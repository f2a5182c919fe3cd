//! Tests that `compare` simulates what the results lack or leave undecided, and what it does if it cannot.

use std::fs;

use ceiling_testing::{every, two_forms};
use serde_json::Value;

use super::Sandbox;

/// The hub supports 0.8 ÷ 0.2 s = 4 tasks per second, or about 26 agents.
const CLOSED: &str = r#"
agents = [10, 40]
replicates = 1
duration = "300 s"
warm_up = "30 s"
ceiling.precision = "5 %"
workload = { task.solve.exponential.mean = "6 s", result.cpu = "200 ms" }
topology = [{ name = "hub", coordination.hub.cores = 1 }]
"#;

/// M/M/10 at 60 %.
const OPEN: &str = r#"
agents = [10]
replicates = 1
duration = "300 s"
warm_up = "30 s"
ceiling = { precision = "5 %", agents_max = 40 }
workload = { task.solve.exponential.mean = "6 s", arrivals.poisson.rate = "1 /s" }
topology = [{ name = "hub", coordination.hub = {} }]
"#;

const SLOWER: &str = "workload.task.solve.exponential.mean=9s";
const SAME: &str = "workload.task.solve.exponential.mean=6.05s";

/// Writes `old` with the first command, and `new` with the second and the `setting`.
fn results(scenario: &str, commands: [&str; 2], setting: &str) -> Sandbox {
    let sandbox = Sandbox::with(scenario);
    sandbox.shared_results("old", &[commands[0], "scenario.toml", "--quiet"]);
    sandbox.shared_results("new", &[commands[1], "scenario.toml", "--quiet", "--set", setting]);
    sandbox
}

fn compared(sandbox: &Sandbox, options: &[&str]) -> Value {
    let output = sandbox.ceiling(&[&["compare", "old", "new", "--json"], options].concat());
    serde_json::from_str(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"))
}

#[test]
fn the_results_of_any_two_commands_get_the_same_verdict() {
    two_forms!();
    let commands = ["plan", "run", "find"];
    let pairs = commands.into_iter().flat_map(|old| commands.map(|new| [old, new]));
    let cases: Vec<_> = pairs.flat_map(|pair| [(OPEN, pair), (CLOSED, pair)]).collect();
    for (scenario, pair) in every(15, cases) {
        for (setting, code) in [(SLOWER, 98), (SAME, 0)] {
            let output = results(scenario, pair, setting).ceiling(&["compare", "old", "new"]);
            assert_eq!(output.code, Some(code), "{pair:?}, {setting}: {output:?}");
        }
    }
}

#[test]
fn slower_tasks_lead_the_first_line_although_the_agents_have_risen() {
    let output = results(CLOSED, ["find"; 2], SLOWER).ceiling(&["compare", "old", "new"]);
    assert!(output.stdout.starts_with("hub: at 10 agents, mean task latency "), "{output:?}");
    assert!(output.code == Some(98) && output.stderr.contains("simulating"), "{output:?}");
}

#[test]
fn a_search_does_not_hide_wrong_answers() {
    let scenario = CLOSED.replace(
        "workload = { ",
        "knowledge.time_to_live = '5 min'\nworkload = { queries.preset = 'support_desk', ",
    );
    let output = results(&scenario, ["find"; 2], "topology.learning={ shared_store = {} }")
        .ceiling(&["compare", "old", "new"]);
    assert!(
        output.code == Some(98) && output.stdout.starts_with("hub: at 10 agents, wrong answers"),
        "{output:?}"
    );
}

#[test]
fn simulating_changes_no_file_and_does_not_depend_on_the_threads() {
    let sandbox = results(CLOSED, ["run"; 2], SAME);
    let before = ["old", "new"].map(|name| sandbox.contents(name));
    let [one, three] = ["1", "3"].map(|jobs| compared(&sandbox, &["--jobs", jobs]));
    assert!(one["simulated"]["pairs"].as_u64() >= Some(4), "{one}");
    assert!(one["sentence"].as_str().unwrap().starts_with("no regression"), "{one}");
    assert_eq!(one, three);
    assert!(before == ["old", "new"].map(|name| sandbox.contents(name)));
}

#[test]
fn equal_scenarios_are_not_simulated() {
    for commands in [["run", "run"], ["find", "plan"]] {
        let document = compared(&results(OPEN, commands, "replicates=1"), &[]);
        assert!(document["verdict"] == "identical" && document["simulated"]["events"] == 0, "{document}");
    }
}

#[test]
fn fewer_agents_for_a_fixed_load_are_under_test() {
    let document = compared(&results(OPEN, ["find"; 2], "agents=[7]"), &[]);
    assert_eq!(document["verdict"], "regressed", "{document}");
}

#[test]
fn a_lower_demand_is_compared_at_the_rate_of_the_baseline() {
    let document = compared(&results(OPEN, ["plan"; 2], "workload.arrivals.poisson.rate=0.5/s"), &[]);
    assert_eq!(document["studies"][0]["cells"][0]["verdict"], "identical", "{document}");
}

#[test]
fn a_higher_load_that_is_not_supported_fails() {
    let document = compared(&results(OPEN, ["plan"; 2], "workload.arrivals.poisson.rate=2/s"), &[]);
    assert_eq!(document["verdict"], "regressed", "{document}");
    assert_eq!(compared(&results(CLOSED, ["run"; 2], "agents=[50]"), &[])["verdict"], "regressed");
}

#[test]
fn the_stored_ceilings_alone_show_slower_tasks() {
    let output = results(CLOSED, ["find"; 2], SLOWER).ceiling(&["compare", "old", "new", "--no-simulate"]);
    assert!(output.code == Some(98) && output.stdout.contains("mean task latency"), "{output:?}");
}

#[test]
fn a_sweep_is_simulated_at_each_combination() {
    let sweep = "sweep.axis = [{ key = 'workload.result.cpu', values = ['100 ms', '200 ms'] }]";
    let document =
        compared(&results(&format!("{CLOSED}{sweep}"), ["run"; 2], SAME), &["--metric", "hub CPU"]);
    let cells = document["studies"][0]["cells"].as_array().unwrap();
    assert!(
        cells.len() == 4 && cells.iter().all(|cell| cell["replicates"].as_u64() >= Some(4)),
        "{document}"
    );
}

#[track_caller]
fn assert_inconclusive(sandbox: &Sandbox, options: &[&str], reason: &str) {
    let output = sandbox.ceiling(&[&["compare", "old", "new"], options].concat());
    let text = output.data();
    assert!(text.contains("passed, but inconclusive") && text.contains(reason), "{text}");
    assert!(!text.contains("no regression") && !text.contains("simulated"), "{text}");
}

#[test]
fn what_may_not_or_cannot_be_simulated_is_inconclusive() {
    let sandbox = results(CLOSED, ["find"; 2], SAME);
    assert_inconclusive(&sandbox, &["--no-simulate"], "forbids");
    let manifest = fs::read_to_string(sandbox.path("old/manifest.json")).unwrap();
    sandbox.write("old/manifest.json", manifest.replace(env!("CARGO_PKG_VERSION"), "0.4.0-dev"));
    assert_inconclusive(&sandbox, &[], "version 0.4.0-dev");
}

#[test]
fn a_table_must_be_the_one_that_the_result_has_read() {
    let solve = "task.solve.empirical = { file = 'times.csv', column = 'seconds', unit = 's' }";
    let sandbox = Sandbox::with(CLOSED.replace("task.solve.exponential.mean = \"6 s\"", solve));
    sandbox.write("times.csv", "seconds\n4\n6\n8\n");
    sandbox.ceiling(&["find", "scenario.toml", "--out", "old"]).data();
    sandbox.ceiling(&["find", "scenario.toml", "--out", "new", "--set", "workload.result.cpu=190ms"]).data();
    assert!(compared(&sandbox, &[])["simulated"]["pairs"].as_u64() >= Some(4));
    sandbox.write("times.csv", "seconds\n5\n6\n8\n");
    assert_inconclusive(&sandbox, &[], "`times.csv` is gone or has changed");
}

#[test]
fn an_interpolated_ceiling_is_saved() {
    let sandbox = Sandbox::with(CLOSED);
    let run = ["run", "scenario.toml", "--agents", "20,32", "--set", "ceiling.events_max=1", "--out", "old"];
    let printed: Value =
        serde_json::from_str(sandbox.ceiling(&[&run[..], &["--format", "json"]].concat()).data()).unwrap();
    let saved: Value = serde_json::from_slice(&sandbox.contents("old")["manifest.json"]).unwrap();
    assert_eq!(saved["ceilings"][0]["is_interpolated"], true, "{saved}");
    assert_eq!(saved["ceilings"][0]["ceiling"], printed["answers"][0]["ceiling"]);
}
