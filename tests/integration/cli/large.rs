//! Large: scenarios of ten times the usual size have results, under a cap on memory, too.

use std::process::Command;

use super::{Sandbox, Told};

const BRIEF: &str = r#"
    agents = [2]
    replicates = 1
    duration = "1000 s"
    warm_up = "0 s"
    workload.arrivals.poisson.rate = "0.01 /s"
"#;
const HUB: &str = "topology = [{ name = 'hub', coordination.hub = {} }]";

/// Runs the scenario with 700 MB of address space.
fn capped(sandbox: &Sandbox) -> Told {
    let mut command = Command::new("sh");
    command.args([
        "-c",
        "ulimit -v 700000 && exec \"$0\" run scenario.toml --jobs 1 --out out",
        env!("CARGO_BIN_EXE_ceiling"),
    ]);
    let told = sandbox.told(&sandbox.at_home(command).output().expect("a shell starts"));
    assert_eq!(told.code, Some(0), "{}", told.stderr);
    told
}

fn tables(count: u32, table: impl Fn(u32) -> String) -> String {
    (0..count).map(table).collect::<Vec<_>>().join(", ")
}

#[test]
fn topologies_that_no_chart_has_room_for_still_have_tables() {
    let topologies = tables(400, |number| format!("{{ name = 't{number}', coordination.hub = {{}} }}"));
    let sandbox = Sandbox::with(format!("{BRIEF}topology = [{topologies}]"));
    assert!(capped(&sandbox).stderr.contains("no charts: "));
    assert!(sandbox.path("out/runs.csv").is_file());
}

#[test]
fn a_thousand_phases_take_little_memory() {
    let phases = tables(1000, |number| format!("{{ name = 'p{number}', lasts = '1 s', load = 1 }}"));
    capped(&Sandbox::with(format!("{BRIEF}{HUB}\nworkload.phase = [{phases}]")));
}

/// A copy for each value would be 1.2 GB.
#[test]
fn a_sweep_holds_a_column_once() {
    let solve = "workload.task.solve.empirical = { file = 'times.csv', column = 'time', unit = 's' }";
    let cores = tables(300, |number| (number + 1).to_string());
    let sweep = format!("sweep.axis = [{{ key = 'topology.coordination.hub.cores', values = [{cores}] }}]");
    let sandbox = Sandbox::with(format!("{BRIEF}{HUB}\n{solve}\n{sweep}"));
    sandbox.write("times.csv", format!("time\n{}", "1\n2\n".repeat(250_000)));
    capped(&sandbox);
}
