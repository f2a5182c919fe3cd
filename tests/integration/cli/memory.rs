//! Memory: every command refuses work that does not fit under `ulimit -v`, and none aborts.

use std::process::Command;

use super::{GOOD, Sandbox, Told};

const QUEUE: &str = "agents = [10]\nreplicates = 1\nduration = '2 s'\nwarm_up = '0 s'\n\
                     workload.arrivals.poisson.rate = '100 /s'\n\
                     topology = [{ name = 'q', coordination.work_queue = {} }]\n";

fn capped(sandbox: &Sandbox, kib: u32, arguments: &str) -> Told {
    let mut command = Command::new("sh");
    command.args([
        "-c",
        &format!("ulimit -v {kib} && exec \"$0\" {arguments}"),
        env!("CARGO_BIN_EXE_ceiling"),
    ]);
    sandbox.told(&sandbox.at_home(command).output().expect("a shell starts"))
}

#[test]
fn a_run_that_does_not_fit_is_refused_with_the_memory_that_it_needs() {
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
        let refusal = capped(&sandbox, 2_000_000, command).refusal();
        assert!(
            refusal.starts_with("exit code: 65\n") && refusal.contains("`q` needs about"),
            "{command}: {refusal}"
        );
    }
}

#[test]
fn runs_that_fit_only_one_at_a_time_take_turns() {
    let told =
        capped(&Sandbox::with(QUEUE), 450_000, "run scenario.toml --agents 200000 --replicates 2 --jobs 4");
    assert!(told.code == Some(0) && told.stderr.contains("using 1 of 4 threads"), "{told:?}");
}

#[test]
fn a_search_stays_within_the_sizes_that_fit() {
    let closed = "agents = [1]\nreplicates = 2\nduration = '2 s'\nwarm_up = '0 s'\n\
                  topology = [{ name = 'alone', coordination.independent = {} }]\n";
    let told = capped(
        &Sandbox::with(closed),
        260_000,
        "find scenario.toml --agents-max 4000000 --events-max 2000000",
    );
    assert!(told.code == Some(0) && told.stderr.contains("the search tries at most "), "{told:?}");
}

/// No hub has 0 cores: validating the combinations first would report that instead.
#[test]
fn a_sweep_with_too_many_results_is_refused_before_its_combinations_are_validated() {
    let axis = "[[sweep.axis]]\nkey = 'topology.coordination.hub.cores'\nrange = { from = 0, to = 99999, step = 1 }\n";
    let sandbox = Sandbox::with(format!("{GOOD}{axis}"));
    for command in ["run", "check", "verify"] {
        let refusal = capped(&sandbox, 2_000_000, &format!("{command} scenario.toml")).refusal();
        assert!(refusal.starts_with("exit code: 65\nerror: the results of 400000 runs take "), "{refusal}");
    }
}
