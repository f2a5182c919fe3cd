//! Tests `ceiling explain`: the latency breakdown, and the sensitivity of the ceiling to each parameter.

use std::fs;

use ceiling_testing::{sized, two_forms};
use insta::assert_snapshot;

use super::{GOOD, Sandbox};

#[test]
fn the_components_add_up_to_the_latency() {
    let sandbox = Sandbox::with(GOOD);
    let output = sandbox.ceiling(&[
        "explain",
        "scenario.toml",
        "--agents",
        "10",
        "--format",
        "csv",
        "--quiet",
        "--no-sensitivity",
    ]);
    let mean_of = |row: &str| row.split(',').nth(5).and_then(|mean| mean.parse::<f64>().ok());
    let rows: Vec<(&str, f64)> = output.data().lines().filter_map(|row| Some((row, mean_of(row)?))).collect();
    let is_component = |row: &str| !row.contains("latency") && !row.contains("join_barrier");
    let component_sum: f64 = rows.iter().filter(|(row, _)| is_component(row)).map(|(_, mean)| mean).sum();
    let latency = rows.iter().find(|(row, _)| row.contains("task_latency_s_mean")).map(|(_, mean)| *mean);
    assert!(
        latency.is_some_and(|latency| latency > 1.0 && (component_sum / latency - 1.0).abs() < 1e-9),
        "{}",
        output.stdout
    );
}

#[test]
fn explain_writes_a_chart_a_table_and_a_manifest() {
    let sandbox = Sandbox::with(GOOD);
    let output =
        sandbox.ceiling(&["explain", "scenario.toml", "--agents", "10", "--quiet", "--no-sensitivity"]);
    assert_eq!(output.code, Some(0), "{}", output.stderr);
    let expected = ["explain.csv", "manifest.json", "time_parts.png", "time_parts.svg"];
    let names = sandbox.names("results/scenario_explain");
    assert!(expected.iter().all(|name| names.contains(&(*name).to_owned())), "{names:?}");
}

/// Raising the hub's service time by 10 % lowers its ceiling by about 10 %, and vice versa.
#[test]
fn sensitivity_matches_theory_and_does_not_depend_on_the_thread_count() {
    two_forms!();
    let sandbox = Sandbox::with(GOOD);
    let low_precision = ["--set", "ceiling.precision=20 %", "--quiet"];
    // With shorter steps, the hub supports fewer agents.
    let brief: &[&str] = sized(&["--set", "workload.task.solve=1 s"], &[]);
    for jobs in ["1", "2"] {
        let arguments = ["explain", "scenario.toml", "--agents", "10", "--jobs", jobs, "--out", jobs];
        let output = sandbox.ceiling(&[&arguments[..], &low_precision, brief].concat());
        assert_eq!(output.code, Some(0), "{}", output.stderr);
    }
    let contents = sandbox.contents("1");
    assert_eq!(contents, sandbox.contents("2"));
    assert!(contents.contains_key("sensitivity_hub.svg"), "{:?}", contents.keys());
    let rows = String::from_utf8_lossy(&contents["sensitivity.csv"]).into_owned();
    let change = |demand: &str| {
        let row = rows.lines().find(|row| row.contains(&format!("result.exponential.mean,150 ms,{demand},")));
        row.and_then(|row| row.split(',').nth(7)?.parse::<f64>().ok())
    };
    let [lower, higher] = [change("135 ms"), change("165 ms")];
    assert!(lower.is_some_and(|change| (0.05..0.2).contains(&change)), "{rows}");
    assert!(higher.is_some_and(|change| (-0.2..-0.04).contains(&change)), "{rows}");
}

#[test]
fn explain_requires_exactly_one_agent_count() {
    let explain = |arguments: &[&str]| {
        Sandbox::with(GOOD).ceiling(&[&["explain", "scenario.toml"], arguments].concat())
    };
    assert_snapshot!(explain(&["--agents", "10,20"]).failure(), @"
    exit code: 2
    error: `explain` takes a single agent count
      = help: pass one number, such as `--agents 200`
    ");
    assert!(explain(&["--agents", "0"]).failure().contains("expected a whole number, 1 or more"));
    assert!(explain(&[]).failure().contains("--agents"));
}

#[test]
fn an_unknown_topology_is_rejected() {
    let output =
        Sandbox::with(GOOD).ceiling(&["explain", "scenario.toml", "--agents", "10", "--topology", "hbu"]);
    assert_snapshot!(output.failure(), @"
    exit code: 2
    error: the scenario has no topology `hbu`
      = help: did you mean `hub`? valid names: `hub`
    ");
}

#[test]
fn an_output_directory_that_cannot_be_created_is_rejected_before_the_run() {
    let sandbox = Sandbox::with(GOOD);
    sandbox.write("taken", "");
    let output = sandbox.ceiling(&["explain", "scenario.toml", "--agents", "10", "--out", "taken"]);
    assert_snapshot!(output.failure(), @"
    exit code: 74
    error: taken: cannot create the directory: not a directory
      = help: part of the path is a file, not a directory; choose another path with `--out DIR`
    ");
    assert_eq!(fs::read_to_string(sandbox.path("taken")).expect("the file still exists"), "");
}

#[test]
fn an_expectation_for_another_agent_count_does_not_change_the_output() {
    two_forms!();
    let expectation =
        "\n[[expect]]\nmetric = \"hub CPU\"\ntopology = \"hub\"\nagents = 5\nat_most = \"99 %\"\n";
    let explain = |text: String| {
        let arguments =
            ["explain", "scenario.toml", "--agents", "10", "--set", "ceiling.precision=10 %", "--quiet"];
        let small = sized(&["--set", "workload.task.solve=1 s"][..], &[]);
        Sandbox::with(text).ceiling(&[&arguments, small].concat()).data().to_owned()
    };
    assert_eq!(explain(format!("{}{expectation}", super::GOOD)), explain(super::GOOD.to_owned()));
}
