//! Tests that unusually large scenarios produce results, even with limited memory.

use std::process::Command;

use ceiling_testing::{sized, two_forms};

use super::{CommandOutput, Sandbox};

const BRIEF: &str = r#"
    agents = [2]
    replicates = 1
    duration = "1000 s"
    warm_up = "0 s"
    workload.arrivals.poisson.rate = "0.01 /s"
"#;
const HUB: &str = "topology = [{ name = 'hub', coordination.hub = {} }]";

/// Runs the scenario with 700 MB of address space.
fn run_with_memory_limit(sandbox: &Sandbox) -> CommandOutput {
    let mut command = Command::new("sh");
    command.args([
        "-c",
        "ulimit -v 700000 && exec \"$0\" run scenario.toml --jobs 1 --out out",
        env!("CARGO_BIN_EXE_ceiling"),
    ]);
    let output = sandbox.capture(&sandbox.isolate(command).output().expect("a shell starts"));
    assert_eq!(output.code, Some(0), "{}", output.stderr);
    output
}

fn tables(count: u32, table: impl Fn(u32) -> String) -> String {
    (0..count).map(table).collect::<Vec<_>>().join(", ")
}

/// The topologies of the quick form still fit.
#[test]
fn too_many_topologies_for_a_chart_still_produce_tables() {
    two_forms!();
    let count = sized(30, 400);
    let topologies = tables(count, |number| format!("{{ name = 't{number}', coordination.hub = {{}} }}"));
    let sandbox = Sandbox::with(format!("{BRIEF}topology = [{topologies}]"));
    assert_eq!(run_with_memory_limit(&sandbox).stderr.contains("no charts: "), count == 400);
    assert!(sandbox.path("out/runs.csv").is_file());
}

#[test]
fn a_thousand_phases_take_little_memory() {
    two_forms!();
    let phases =
        tables(sized(8, 1000), |number| format!("{{ name = 'p{number}', duration = '1 s', load = 1 }}"));
    run_with_memory_limit(&Sandbox::with(format!("{BRIEF}{HUB}\nworkload.phase = [{phases}]")));
}

/// A copy of the column for each swept value would take 1.2 GB.
#[test]
fn a_sweep_loads_an_empirical_column_only_once() {
    let solve = "workload.task.solve.empirical = { file = 'times.csv', column = 'time', unit = 's' }";
    let cores = tables(300, |number| (number + 1).to_string());
    let sweep = format!("sweep.axis = [{{ key = 'topology.coordination.hub.cores', values = [{cores}] }}]");
    let sandbox = Sandbox::with(format!("{BRIEF}{HUB}\n{solve}\n{sweep}"));
    sandbox.write("times.csv", format!("time\n{}", "1\n2\n".repeat(250_000)));
    run_with_memory_limit(&sandbox);
}
