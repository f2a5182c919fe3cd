//! Simulates shipped scenarios, imports their spans, and compares the estimates with the true
//! values.

use std::process::Command;

use coordination_ceiling::import::Import;

use super::{Files, found};
use crate::sweep::of_package;

const THINK: &str = "workload.arrivals.closed.think";
const RATE: &str = "workload.arrivals.rate";
const SOLVE: &str = "workload.task.solve";
/// The step duration in a scenario with open arrivals, which is imported as a workflow.
const STEP: &str = "workload.workflow.step.agent.solve";
const RESULT: &str = "topology.coordination.hub.result";
const SUBMIT: &str = "topology.coordination.hub.submit";
const WIRE: &str = "topology.transport.latency";
const SEND: &str = "agent.send";
const HANDLE: &str = "agent.handle";

/// A scenario and the true values of its parameters, whether set in the file or by default.
struct Case {
    file: &'static str,
    topology: &'static str,
    agents: u32,
    /// The start and end of the period for which spans are written, in seconds.
    span_s: (u32, u32),
    truth: &'static [(&'static str, f64)],
}

const fn case(
    file: &'static str,
    topology: &'static str,
    agents: u32,
    span_s: (u32, u32),
    truth: &'static [(&'static str, f64)],
) -> Case {
    Case { file, topology, agents, span_s, truth }
}

/// The default message costs, in seconds.
const COSTS: [(&str, f64); 3] = [(WIRE, 250e-6), (SEND, 50e-6), (HANDLE, 50e-6)];

const CASES: [Case; 15] = [
    case(
        "hub_ceiling",
        "hub",
        40,
        (300, 2_300),
        &[(THINK, 0.0), (SOLVE, 9.75), (RESULT, 0.325), COSTS[0], COSTS[1], COSTS[2]],
    ),
    case(
        "framework_hub",
        "framework 20 ms",
        40,
        (600, 2_600),
        &[(THINK, 0.0), (SOLVE, 9.75), (RESULT, 0.02), COSTS[0], COSTS[1], COSTS[2]],
    ),
    case(
        "framework_hub",
        "implied 203 ms",
        40,
        (600, 2_600),
        &[(THINK, 0.0), (SOLVE, 9.75), (RESULT, 0.203), COSTS[0], COSTS[1], COSTS[2]],
    ),
    case(
        "llm_supervisor",
        "program 40 ms",
        40,
        (600, 2_600),
        &[(THINK, 0.0), (SOLVE, 9.75), (RESULT, 0.04), COSTS[0], COSTS[1], COSTS[2]],
    ),
    case(
        "shards_and_trees",
        "4 shards",
        100,
        (100, 390),
        &[(THINK, 0.0), (SOLVE, 9.75), (RESULT, 0.04), COSTS[0], COSTS[1], COSTS[2]],
    ),
    case(
        "oracles/closed_hub",
        "with_result",
        100,
        (300, 1_100),
        &[(THINK, 0.0), (SOLVE, 6.078), (RESULT, 0.195), (WIRE, 0.0)],
    ),
    case(
        "oracles/sharded_hub",
        "shards",
        170,
        (300, 800),
        &[(THINK, 0.0), (SOLVE, 6.078), (RESULT, 0.195), (WIRE, 0.0)],
    ),
    case("oracles/mm1", "hub", 20, (500, 2_500), &[(RATE, 6.0), (STEP, 0.1), (SUBMIT, 0.1), (WIRE, 0.0)]),
    case(
        "oracles/mg1",
        "lognormal",
        20,
        (500, 2_500),
        &[(RATE, 5.0), (STEP, 0.1), (SUBMIT, 0.1), (WIRE, 0.0)],
    ),
    case(
        "oracles/mg1",
        "hyperexponential",
        20,
        (500, 2_500),
        &[(RATE, 5.0), (STEP, 0.1), (SUBMIT, 0.1), (WIRE, 0.0)],
    ),
    case("oracles/mmc", "eight", 100, (300, 900), &[(RATE, 20.0), (STEP, 0.1), (SUBMIT, 0.3), (WIRE, 0.0)]),
    case(
        "measured_hub",
        "cpu_at_100",
        100,
        (20, 80),
        &[(THINK, 0.0), (SOLVE, 1.0), (RESULT, 608.6e-6), (WIRE, 0.0)],
    ),
    case(
        "oracles/ceiling",
        "8 cores",
        200,
        (60, 450),
        &[(THINK, 0.0), (SOLVE, 6.078), (RESULT, 0.195), (WIRE, 0.0)],
    ),
    case("oracles/gi_m1", "hub", 30, (500, 3_500), &[(RATE, 4.0), (STEP, 0.1), (SUBMIT, 0.1), (WIRE, 0.0)]),
    case(
        "workflows_across_hubs",
        "hub late",
        100,
        (500, 2_900),
        &[(RATE, 1.28), ("workload.workflow.step.plan.solve", 9.75), COSTS[0], COSTS[1]],
    ),
];

/// Returns `true` if the confidence interval of an estimate contains the true value. A constant has no interval, so
/// only rounding error is allowed.
fn is_covered(estimate: f64, half_width: Option<f64>, truth: f64) -> bool {
    (estimate - truth).abs() <= half_width.unwrap_or(0.0) + 2e-9 + 1e-4 * truth
}

#[test]
fn at_least_90_percent_of_confidence_intervals_contain_the_true_value() {
    let (mut total_count, mut missed) = (0, Vec::new());
    for Case { file, topology, agents, span_s, truth } in &CASES {
        let files = Files::of(&[("spans.jsonl", b"")]);
        let scenario = of_package(&format!("scenarios/{file}.toml"));
        let span = [span_s.0, span_s.1].map(|seconds| format!("{seconds} s"));
        let traced = Command::new(env!("CARGO_BIN_EXE_ceiling"))
            .arg("trace")
            .arg(scenario)
            .args(["--topology", topology, "--agents", &agents.to_string(), "--quiet"])
            .args(["--from", &span[0], "--until", &span[1], "--spans"])
            .arg(&files.paths[0])
            .output()
            .expect("the program starts");
        assert!(traced.status.success(), "{file}: {}", String::from_utf8_lossy(&traced.stderr));
        let imported = files.imported(Import::default());
        for (key, truth) in *truth {
            let estimate = found(&imported, key);
            total_count += 1;
            if !is_covered(estimate.mean, estimate.half_width, *truth) {
                missed.push(format!("{file}, {topology}: {key} = {truth}, found {estimate:?}"));
            }
        }
    }
    println!("{} of {total_count} missed: {missed:#?}", missed.len());
    assert!(missed.len() * 10 <= total_count, "{missed:#?}");
}
