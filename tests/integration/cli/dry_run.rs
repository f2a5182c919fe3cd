//! Tests `ceiling run --dry-run`, which estimates time and memory without writing files.

use ceiling_testing::{record_numbers, sized, two_forms};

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
    two_forms!();
    // Either form has 200,000 runs. The time that the test takes depends on the number of cells.
    let (value_count, replicates) = sized((1_000, "100"), (50_000, "2"));
    let range = format!("range = {{ from = 1, to = {value_count}, step = 1 }}");
    let sandbox = Sandbox::with(format!(
        "{GOOD}\n[[sweep.axis]]\nkey = \"topology.coordination.hub.cores\"\n{range}\n"
    ));
    // The estimate of the time varies, so the output is not recorded.
    let output = sandbox.command(&["run", "scenario.toml", "--dry-run", "--replicates", replicates]).output();
    let output = output.expect("the program starts");
    let text = String::from_utf8_lossy(&output.stdout);
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    assert!(
        text.contains(&format!("{} cells × {replicates} replicates = 200000 runs", 2 * value_count)),
        "{text}"
    );
    assert!(text.contains(" GiB of memory"), "{text}");
    record_numbers(text.lines().next().unwrap_or_default());
}
