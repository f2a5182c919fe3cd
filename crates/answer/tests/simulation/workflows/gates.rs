//! Workflows that mix agent steps with steps done by people at a gate.

use ceiling_core::metrics::MetricKey;

use super::{FREE, assert_close};
use crate::sweep::Sweep;

const REVIEWED: &str = r#"
    [[workload.workflow.gate]]
    name = "review"
    staff = 1
    service = "4 s"
    [[workload.workflow.step]]
    name = "draft"
    solve = "1 s"
    [[workload.workflow.step]]
    name = "approve"
    gate = "review"
    after = ["draft"]
    [[workload.workflow.step]]
    name = "publish"
    after = ["approve"]
    solve = "2 s"
"#;

fn simulate(head: &str, topology: &str, overrides: &[&str]) -> Sweep {
    let text = format!(
        "replicates = 1\nduration = \"1000 s\"\nwarm_up = \"0 s\"\ndrain = \"100 s\"\n{head}{REVIEWED}\n\
         [[topology]]\nname = \"one\"\n{topology}\n"
    );
    Sweep::of_text(&text, overrides)
}

#[test]
fn human_steps_use_no_cpu_and_do_not_count_as_processing_time() {
    let head = "agents = [1]\nagent = { send = \"2 ms\", handle = \"1 ms\", step_cpu = \"10 ms\" }\n";
    // One workflow at a time.
    let rare = ["workload.arrivals.closed.think=1 s"];
    // With peers, the agent handles the client's message (1 ms), does the CPU work of `draft` (10 ms) and hands it off
    // (2 ms). It then handles the gate's hand-off (1 ms), does the CPU work of `publish` (10 ms) and notifies the
    // client (2 ms).
    let sweep = simulate(head, "transport.latency = \"0 s\"\ncoordination.peer = {}", &rare);
    let mean = |metric| sweep.mean("one", 1, metric);
    assert_close(mean(MetricKey::HumanMean), 4.0);
    assert_close(mean(MetricKey::DecideMean), 3.0);
    // The CPU time includes part of the workflow that is still running at the end of the window.
    assert!((mean(MetricKey::CoordinationCpu) - 0.026).abs() < 0.001, "{}", mean(MetricKey::CoordinationCpu));
    assert_close(mean(MetricKey::TaskLatencyMean), 7.026);
    assert_close(mean(MetricKey::CoordinationLatencyMean), 0.026);
    assert!((mean(MetricKey::Messages) - 4.0).abs() < 0.1, "{}", mean(MetricKey::Messages));
    // The hub handles the submit and two results (3 × 1 ms), and sends three instructions (3 × 2 ms). The last step ends at
    // its agent. The agent handles two instructions and sends two results.
    let hub = "transport.latency = \"0 s\"\ncoordination.hub = { result = \"0 s\" }";
    let sweep = simulate(head, hub, &rare);
    let mean = |metric| sweep.mean("one", 1, metric);
    assert_close(mean(MetricKey::HumanMean), 4.0);
    assert_close(mean(MetricKey::TaskLatencyMean), 7.0 + 0.009 + 2.0 * (0.001 + 0.002 + 0.010));
}

#[test]
fn work_at_a_gate_does_not_occupy_an_agent() {
    // A workflow arrives every 5 s. The gate is busy for 4 s of these, and the only agent for 3 s.
    for topology in [
        "assignment = \"any_idle\"\ncoordination.independent = {}",
        "assignment = \"least_loaded\"\ncoordination.independent = {}",
        "coordination.hub = { result = \"0 s\" }",
        "assignment = \"round_robin\"\ncoordination.hub = { result = \"0 s\", dispatch = \"separate\" }",
        "coordination.peer = {}",
    ] {
        let topology = format!("transport.latency = \"0 s\"\n{topology}");
        let constant = "workload.arrivals.gamma={ rate = '0.2 /s', cv = 0.001 }";
        let sweep = simulate(&format!("agents = [1]\n{FREE}"), &topology, &[constant, "warm_up=100 s"]);
        let mean = |metric| sweep.mean("one", 1, metric);
        assert!((mean(MetricKey::GateBusy) - 0.8).abs() < 0.01, "{topology}: {}", mean(MetricKey::GateBusy));
        assert!(
            (mean(MetricKey::AgentsBusy) - 0.6).abs() < 0.01,
            "{topology}: {}",
            mean(MetricKey::AgentsBusy)
        );
        assert!(
            (4.0..4.5).contains(&mean(MetricKey::HumanMean)),
            "{topology}: {}",
            mean(MetricKey::HumanMean)
        );
    }
}

#[test]
fn a_hierarchy_grants_permits_for_gate_steps() {
    // The two gates belong to the first two of four leaves, and the only agent belongs to the first. So the second leaf
    // has a gate but no agent.
    let text = r#"
        agents = [1]
        replicates = 1
        duration = "1000 s"
        warm_up = "0 s"
        workload.workflow.gate = [{ name = "one", staff = 1, service = "1 s" }, { name = "two", staff = 1, service = "1 s" }]
        [[workload.workflow.step]]
        name = "draft"
        solve = "1 s"
        [[workload.workflow.step]]
        name = "first"
        gate = "one"
        after = ["draft"]
        [[workload.workflow.step]]
        name = "second"
        gate = "two"
        after = ["first"]
        [[topology]]
        name = "hub"
        coordination.hub = { result = "1 ms" }
        [[topology]]
        name = "tree"
        coordination.hierarchy = { hub.result = "1 ms", request = "1 ms" }
    "#;
    let sweep = Sweep::of_text(text, &[]);
    let [hub, tree] = ["hub", "tree"].map(|name| sweep.mean(name, 1, MetricKey::Throughput));
    assert!(
        (tree / hub - 1.0).abs() < 0.02,
        "workflows per second: {tree} with the hierarchy, {hub} with the hub"
    );
}
