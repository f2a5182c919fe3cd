//! Tests that `run`, `find` and `plan` accept the same requirements, and keep their exit codes.

use ceiling_testing::{every, two_forms};
use serde_json::Value;

use super::Sandbox;

/// At 80 %, `hub` supports about 26 agents, and `large` about 51.
const SCENARIO: &str = r#"
agents = [10]
replicates = 3
duration = "300 s"
warm_up = "30 s"
ceiling = { precision = "5 %", agents_max = 100 }
workload = { task.solve.exponential.mean = "6 s", result.cpu = "200 ms" }
topology = [{ name = "hub", coordination.hub.cores = 1 }, { name = "large", coordination.hub.cores = 2 }]
"#;

#[test]
fn each_command_accepts_each_form() {
    two_forms!();
    let forms = [
        ("hub ceiling >= 40", 99),
        ("ceiling >= 10", 0),
        ("hub latency < 3 s at 10 agents", 99),
        ("hub latency <= 1.2 * large", 0),
        ("hub latency <= 0.5 * large", 99),
        ("hub p95 latency < 60 s", 0),
        ("latency of hub < 3 s", 99),
        ("large latency < 3 s", 99),
        ("hub recovers", 0),
        ("recovery ceiling >= 10", 0),
    ];
    let sandbox = Sandbox::with(SCENARIO);
    for (text, code) in every(5, forms) {
        for (command, code) in [("run", code), ("find", 0), ("plan", code)] {
            let output = sandbox.ceiling(&[command, "scenario.toml", "--require", text]);
            assert_eq!(output.code, Some(code), "{command}, {text}: {output:?}");
        }
    }
}

#[test]
fn a_limit_of_one_topology_defines_only_its_ceiling() {
    let find = ["find", "scenario.toml", "--format", "json", "--require", "hub peak utilization <= 40 %"];
    let output = Sandbox::with(SCENARIO).ceiling(&[&find[..], &["--require", "ceiling >= 20"]].concat());
    let found: Value = serde_json::from_str(output.data()).unwrap();
    let [hub, large] = [0, 1].map(|index| found["ceilings"][index]["ceiling"].as_f64().unwrap());
    assert!((11.5..13.5).contains(&hub) && (48.0..55.0).contains(&large), "{hub}, {large}");
    for verdict in ["✗ hub: ceiling >= 20", "✓ large: ceiling >= 20"] {
        assert!(output.stderr.contains(verdict), "{output:?}");
    }
}
