//! Tests latency percentiles in expectations and limits.

use std::fs;

use ceiling_testing::{sized, two_forms};

use super::Sandbox;

/// An M/M/1 queue with a service rate of 10 /s, and 0.1 arrivals a second for each agent.
const QUEUE: &str = r#"agents = 50
replicates = 5
duration = "4000 s"
warm_up = "200 s"
agent = { send = "0 s", handle = "0 s" }
workload.task.solve = "0 s"
workload.arrivals.poisson.rate_per_agent = "0.1 /s"
[[topology]]
name = "hub"
coordination.hub = { cores = 1, result = { exponential = { mean = "100 ms" } } }
transport.latency = "0 s"
"#;

/// The values of a column of a CSV file in the directory `out`.
fn column(sandbox: &Sandbox, file: &str, name: &str) -> Vec<String> {
    let bytes = fs::read(sandbox.path(&format!("out/{file}"))).expect("the file exists");
    let mut reader = csv::Reader::from_reader(bytes.as_slice());
    let index = reader.headers().expect("a header").iter().position(|column| column == name).expect(name);
    reader.records().map(|row| row.expect("a row")[index].to_owned()).collect()
}

/// The time in an M/M/1 queue is exponential with rate μ − λ, so its p95 is ln 20 ÷ (10 − 5) = 0.599 s.
#[test]
fn an_expectation_on_p95_agrees_with_theory() {
    let expectations = r#"
[[expect]]
topology = "hub"
metric = "p95 task latency"
at_least = "0.55 s"
at_most = "0.65 s"
[[expect]]
topology = "hub"
metric = "task latency"
aggregation = "p95"
below = "0.5 s"
"#;
    let sandbox = Sandbox::with(format!("{QUEUE}{expectations}"));
    let output = sandbox.ceiling(&["run", "scenario.toml", "--quiet", "--out", "out"]);
    assert_ne!(output.code, Some(0));
    assert_eq!(column(&sandbox, "verdicts.csv", "metric"), ["task_latency_s_p95"; 2], "{}", output.stderr);
    assert_eq!(column(&sandbox, "verdicts.csv", "verdict"), ["holds", "does_not_hold"]);
}

/// p95 reaches 0.75 s at λ = 10 − ln 20 ÷ 0.75 = 6.0 /s, which is 60 agents.
#[test]
fn a_limit_on_p95_gives_the_theoretical_ceiling() {
    two_forms!();
    let sandbox = Sandbox::with(QUEUE);
    let limit = "p95 latency <= 0.75 s";
    let find = ["find", "scenario.toml", "--limit", limit, "--quiet", "--out", "out"];
    let output = sandbox
        .ceiling(&[&find[..], sized(&["--precision", "3%", "--set", "duration=1000 s"][..], &[])].concat());
    assert_eq!(output.code, Some(0), "{}", output.stderr);
    let ceiling: f64 = column(&sandbox, "ceilings.csv", "ceiling")[0].parse().expect("a number");
    assert!((ceiling - 60.0).abs() < 2.0, "{ceiling}");
}

/// Constant service times make latencies tie. Here p95 is 2.70 s ± 0.20 s, whichever run is removed.
#[test]
fn tied_latencies_do_not_make_a_percentile_look_certain() {
    let sandbox = Sandbox::with(
        r#"agents = 40
replicates = 3
duration = "5 min"
workload.task.solve = { exponential = { mean = "5 s" } }
workload.kind = [{ name = "a", share = 1 }, { name = "b", share = 1, solve = "1 s" }]
topology = [{ name = "hub", coordination.hub = { cores = 1, result = "100 ms" } }]
expect = [{ topology = "hub", of = "b", metric = "p95 latency", below = "2.75 s" }]
"#,
    );
    let output = sandbox.ceiling(&["run", "scenario.toml", "--quiet", "--out", "out"]);
    assert_eq!(column(&sandbox, "verdicts.csv", "verdict"), ["undecided"], "{}", output.stderr);
    let half_width: f64 = column(&sandbox, "verdicts.csv", "half_width")[0].parse().expect("a number");
    assert!((half_width - 0.2002).abs() < 1e-3, "{half_width}");
}
