//! Tests that every command rejects work that does not fit under `ulimit -v`, instead of aborting.

use std::process::Command;

use super::{CommandOutput, GOOD, Sandbox};

const QUEUE: &str = "agents = [10]\nreplicates = 1\nduration = '2 s'\nwarm_up = '0 s'\n\
                     workload.arrivals.poisson.rate = '100 /s'\n\
                     topology = [{ name = 'q', coordination.work_queue = {} }]\n";

fn run_with_memory_limit(sandbox: &Sandbox, kib: u32, arguments: &str) -> CommandOutput {
    let mut command = Command::new("sh");
    command.args([
        "-c",
        &format!("ulimit -v {kib} && exec \"$0\" {arguments}"),
        env!("CARGO_BIN_EXE_ceiling"),
    ]);
    sandbox.capture(&sandbox.isolate(command).output().expect("a shell starts"))
}

#[test]
fn a_run_that_does_not_fit_is_rejected_with_its_memory_estimate() {
    let sandbox = Sandbox::with(QUEUE);
    let commands = [
        "run scenario.toml --agents 4000000",
        "run scenario.toml --agents 4000000 --dry-run",
        "run scenario.toml --set workload.backlog.jobs=7000000",
        "explain scenario.toml --agents 4000000",
        "trace scenario.toml --agents 4000000",
        "verify scenario.toml --agents 4000000",
        "cell --plan scenario.toml --index 0 --out parts --agents 4000000",
        "find scenario.toml --knob agents=1..4000000",
        "find scenario.toml --over workload.arrivals.rate --agents 4000000",
    ];
    for command in commands {
        let error = run_with_memory_limit(&sandbox, 2_000_000, command).failure();
        assert!(
            error.starts_with("exit code: 65\n") && error.contains("`q` needs about"),
            "{command}: {error}"
        );
    }
}

/// A sweep has no further runs for the basis of its answer, each of which would start all agents.
#[test]
fn runs_that_fit_only_one_at_a_time_use_one_thread() {
    let output = run_with_memory_limit(
        &Sandbox::with(QUEUE),
        450_000,
        "run scenario.toml --agents 200000 --replicates 2 --jobs 4 --set 'sweep.axis=[{ key = \"agent.send\", values = [\"1 ms\"] }]'",
    );
    assert!(output.code == Some(0) && output.stderr.contains("using 1 of 4 threads"), "{output:?}");
}

#[test]
fn a_search_tries_only_agent_counts_that_fit() {
    let closed = "agents = [1]\nreplicates = 2\nduration = '2 s'\nwarm_up = '0 s'\n\
                  topology = [{ name = 'alone', coordination.independent = {} }]\n";
    let output = run_with_memory_limit(
        &Sandbox::with(closed),
        260_000,
        "find scenario.toml --agents-max 4000000 --events-max 2000000",
    );
    assert!(output.code == Some(0) && output.stderr.contains("the search is limited to "), "{output:?}");
}

/// The axis includes the invalid value `cores = 0`. Validating the combinations first would report that error instead.
#[test]
fn a_sweep_with_too_many_results_is_rejected_before_its_combinations_are_validated() {
    let axis = "[[sweep.axis]]\nkey = 'topology.coordination.hub.cores'\nrange = { from = 0, to = 99999, step = 1 }\n";
    let sandbox = Sandbox::with(format!("{GOOD}{axis}"));
    for command in ["run", "check", "verify"] {
        let error = run_with_memory_limit(&sandbox, 2_000_000, &format!("{command} scenario.toml")).failure();
        assert!(error.starts_with("exit code: 65\nerror: the results of 400000 runs need "), "{error}");
    }
}

#[test]
fn a_queue_that_outgrows_the_memory_ends_the_run_as_unstable() {
    let arguments = "run scenario.toml --verbose --jobs 1 --set 'workload.arrivals.poisson.rate=100000 /s' --set 'duration=100 s'";
    let output = run_with_memory_limit(&Sandbox::with(QUEUE), 500_000, arguments);
    assert!(output.stdout.contains("unstable") && output.stdout.contains("memory"), "{output:?}");
}
