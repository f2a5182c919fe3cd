//! Tests `ceiling run --dry-run`, which estimates time and memory without writing files.

use super::{GOOD, Sandbox};

#[test]
fn a_dry_run_estimates_time_and_memory_and_writes_no_files() {
    let sandbox = Sandbox::with(GOOD);
    let output = sandbox.ceiling(&["run", "scenario.toml", "--out", "out", "--dry-run", "--jobs", "2"]);
    let text = output.data();
    assert!(text.starts_with("scenario: 2 cells × 2 replicates = 4 runs\n"), "{text}");
    assert!(text.contains("estimate: ") && text.contains("on 2 threads"), "{text}");
    assert!(text.contains(" of memory"), "{text}");
    assert!(text.contains("hub, 10 agents: "), "the estimate must name the run that it is based on: {text}");
    assert!(!sandbox.path("out").exists() && !sandbox.path("out.cells").exists());
}

#[test]
fn a_dry_run_mentions_pilot_runs_and_precision() {
    let sandbox = Sandbox::with(GOOD.replace("warm_up = \"10 s\"\n", ""));
    let output = sandbox.ceiling(&["run", "scenario.toml", "--dry-run", "--precision", "5%"]);
    assert!(output.data().contains("pilot runs"), "{}", output.data());
    assert!(output.data().contains("--precision"), "{}", output.data());
}

#[test]
fn more_runs_are_estimated_to_take_more_memory() {
    let axis = "[[sweep.axis]]\nkey = \"topology.coordination.hub.cores\"\nrange = { from = 1, to = 50000, step = 1 }\n";
    let output = Sandbox::with(format!("{GOOD}\n{axis}")).ceiling(&["run", "scenario.toml", "--dry-run"]);
    let text = output.data();
    assert!(text.contains("100000 cells × 2 replicates = 200000 runs"), "{text}");
    assert!(text.contains(" GiB of memory"), "{text}");
}
