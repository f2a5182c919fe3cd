//! Replays traces, including published ones through the shipped scenario `azure_replay.toml`.

use ceiling_core::metrics::{MetricKey, RunStatus};
use ceiling_testing::in_repository;

use crate::sweep::{PLAINLY, Sweep, load_file};

/// Replays `trace` for ten minutes at each agent count in `sizes`. The trace's original rate corresponds to 50 agents.
fn replayed(trace: &str, sizes: &str) -> Sweep {
    let file = format!("workload.arrivals.trace.file={:?}", in_repository(trace).to_string_lossy());
    let overrides = [&file, &format!("agents={sizes}"), "duration=600 s", "warm_up=60 s", "replicates=1"];
    Sweep::of(load_file("examples/azure_replay.toml", &overrides), &PLAINLY)
}

#[test]
fn the_replay_rate_scales_with_the_agent_count() {
    let sweep = replayed("tests/data/azure_llm_synthetic.csv", "[10, 20]");
    let rate_hz = |count| sweep.mean("hub", count, MetricKey::Throughput);
    assert!((rate_hz(20) / rate_hz(10) - 2.0).abs() < 0.1, "{} {}", rate_hz(10), rate_hz(20));
    assert!(sweep.mean("hub", 10, MetricKey::OutputTokens) > 1.0);
}

#[test]
#[ignore = "needs public data in CEILING_DATA"]
fn a_production_trace_overloads_the_hub_above_its_capacity_with_public_data() {
    let trace = &ceiling_testing::public_data("traces/azure_llm_2023_conv.csv.gz");
    let sweep = replayed(trace, "[50, 500]");
    // Over the whole hour, the trace has 5.53 tasks per second, with 1,155 input and 211 output tokens on average.
    let rate_hz = sweep.mean("hub", 50, MetricKey::Throughput);
    assert!((4.0..7.0).contains(&rate_hz), "{rate_hz}");
    assert!((100.0..350.0).contains(&sweep.mean("hub", 50, MetricKey::OutputTokens)));
    // The capacity is 361 agents. At 500, the hub is saturated and its backlog grows, while independent agents keep up.
    assert!(sweep.mean("hub", 500, MetricKey::HubCpu) > 0.98);
    assert_eq!(sweep.cell("hub", 500).status(), RunStatus::NoSteadyState);
    assert!(sweep.cell("independent", 500).status() <= RunStatus::Censored);
}

/// Each row starts a workflow of its kind, and the steps define the durations.
#[test]
fn the_kind_column_of_a_trace_selects_the_workflow() {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let rows: String =
        (0..300).map(|row| format!("{},{}\n", row * 10, ["Urgent", "other", "other"][row % 3])).collect();
    let file = dir.path().join("tickets.csv");
    std::fs::write(&file, format!("arrival_s,kind\n{rows}")).expect("the trace can be written");
    let text = format!(
        r#"
        agents = [20]
        replicates = 1
        warm_up = "0 s"
        drain = "100 s"
        agent = {{ send = "0 s", handle = "0 s" }}
        workload.arrivals.trace = {{ format = "csv", file = {file:?} }}
        [[workload.kind]]
        name = "urgent"
        share = 1
        begins_with = ["answer"]
        [[workload.kind]]
        name = "other"
        share = 1
        begins_with = ["sort"]
        [[workload.workflow.step]]
        name = "answer"
        solve = "2 s"
        [[workload.workflow.step]]
        name = "sort"
        solve = "5 s"
        [[topology]]
        name = "desk"
        coordination.independent = {{}}
        "#
    );
    let sweep = Sweep::of_text(&text, &[]);
    let groups = &sweep.summaries().next().expect("there is a run").groups;
    let latency_s =
        |group: usize| groups[group].value(MetricKey::TaskLatencyMean).expect("tasks of this kind completed");
    assert!((latency_s(0) - 2.0).abs() < 1e-6 && (latency_s(1) - 5.0).abs() < 1e-6, "{groups:?}");
    let rate_hz =
        |group: usize| groups[group].value(MetricKey::Throughput).expect("tasks of this kind completed");
    assert!((rate_hz(1) / rate_hz(0) - 2.0).abs() < 0.05, "{} {}", rate_hz(0), rate_hz(1));
}
