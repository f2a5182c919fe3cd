//! The sharded hub, which partitions the agents among several hubs.

use ceiling_core::metrics::MetricKey;
use ceiling_testing::two_forms;

use super::assert_equivalent_to_hub;
use crate::sweep::Sweep;

#[test]
fn a_single_shard_is_equivalent_to_a_hub() {
    two_forms!();
    assert_equivalent_to_hub(|hub| format!("sharded_hub = {{ shards = 1, hub = {{ {hub} }} }}"));
}

/// Two agents with different roles, at different shards. The other 48 shards have no agents.
const TWO: &str = r#"
    agents = [2]
    replicates = 1
    duration = "200000 s"
    warm_up = "0 s"
    drain = "100 s"
    agent = { send = "0 s", handle = "0 s" }
    workload.arrivals.poisson.rate = "0.0001 /s"
    [[role]]
    name = "one"
    count = 1
    [[role]]
    name = "other"
    count = 1
    [[topology]]
    name = "shards"
    transport.latency = "100 ms"
    [topology.coordination.sharded_hub]
    shards = 50
    points = 1
    transfer = "5 ms"
    [topology.coordination.sharded_hub.hub]
    cores = 1
    submit = "10 ms"
    result = "20 ms"
    send = "1 ms"
    handle = "2 ms"
"#;

fn step(name: &str, role: &str, after: &str, solve: &str) -> String {
    format!(
        "[[workload.workflow.step]]\nname = \"{name}\"\nrole = \"{role}\"\nafter = [{after}]\nsolve = \"{solve}\"\n"
    )
}

/// Runs a workflow over two shards. Returns a lookup for the mean of a metric, and the fraction of workflows that enter
/// at the second agent's shard and so need an extra transfer. `direct_count` is the number of messages without that
/// transfer.
fn run_workflow(steps: &[String], assignment: &str, direct_count: f64) -> (impl Fn(MetricKey) -> f64, f64) {
    let overrides = [format!("topology.assignment={assignment}")];
    let text = format!("{TWO}{}", steps.concat());
    let sweep = Sweep::of_text(&text, &overrides.each_ref().map(String::as_str));
    let entered = sweep.mean("shards", 2, MetricKey::Messages) - direct_count;
    assert!((0.01..0.99).contains(&entered), "workflows should enter at both shards: {entered}");
    (move |metric| sweep.mean("shards", 2, metric), entered)
}

#[track_caller]
fn assert_close(found: f64, expected: f64) {
    assert!((found - expected).abs() < 1e-6, "expected {expected}, found {found}");
}

#[test]
fn a_hand_off_to_another_shard_costs_one_message_and_one_hub_job() {
    let steps = [
        step("plan", "one", "", "1 s"),
        step("do", "other", "\"plan\"", "2 s"),
        step("end", "one", "\"do\"", "3 s"),
    ];
    for assignment in ["any_idle", "fixed", "round_robin", "least_loaded"] {
        // One submit, three instructions, three results, two transfers and the final message. A workflow that enters at
        // the other agent's shard needs one more transfer.
        let (mean, entered) = run_workflow(&steps, assignment, 10.0);
        // The submit takes 2 + 10 + 1 ms, each of the three results 2 + 20 + 1 ms, and each transfer 2 + 5 + 1 ms.
        let service_s = 0.013 + 3.0 * 0.023 + (2.0 + entered) * 0.008;
        assert_close(mean(MetricKey::CoordinationCpu), service_s);
        assert_close(mean(MetricKey::StationServiceMean), service_s);
        assert_close(mean(MetricKey::WireMean), (10.0 + entered) * 0.1);
        assert_close(mean(MetricKey::TaskLatencyMean), 6.0 + service_s + (10.0 + entered) * 0.1);
    }
}

#[test]
fn a_join_is_tracked_at_the_shard_of_the_joining_step() {
    let steps = [
        step("plan", "one", "", "1 s"),
        step("left", "one", "\"plan\"", "2 s"),
        step("right", "other", "\"plan\"", "4 s"),
        step("end", "one", "\"left\", \"right\"", "3 s"),
    ];
    for assignment in ["any_idle", "fixed"] {
        // One submit, four instructions, four results, a transfer to `right` and one back, and the final message.
        let (mean, entered) = run_workflow(&steps, assignment, 12.0);
        // The job for the result of `plan` sends an instruction and a transfer. The job for `left` sends nothing,
        // because other shards need not know that `end` is still waiting.
        let visits_s = [0.013, 0.024, 0.022, 0.008, 0.023, 0.008, 0.023];
        assert_close(mean(MetricKey::CoordinationCpu), visits_s.iter().sum::<f64>() + entered * 0.008);
        // The critical path runs through `right`. It includes everything except the hub job and the two messages of
        // `left`.
        let (service_s, wire_s) = (0.099 + entered * 0.008, (10.0 + entered) * 0.1);
        assert_close(mean(MetricKey::TaskLatencyMean), 1.0 + 4.0 + 3.0 + service_s + wire_s);
    }
}

#[test]
fn every_final_step_notifies_the_client() {
    let steps = [
        step("plan", "one", "", "1 s"),
        step("left", "one", "\"plan\"", "9 s"),
        step("right", "other", "\"plan\"", "4 s"),
    ];
    // One submit, three instructions, three results, one transfer and two final messages.
    let (mean, entered) = run_workflow(&steps, "any_idle", 10.0);
    let service_s = 0.013 + 0.024 + 0.023 + entered * 0.008;
    assert_close(mean(MetricKey::TaskLatencyMean), 10.0 + service_s + (6.0 + entered) * 0.1);
}

/// With open arrivals, a task waits for an agent of its own shard, even if other shards have idle agents.
#[test]
fn a_task_waits_in_its_shard_while_other_shards_are_idle() {
    let text = r#"
        agents = [12]
        replicates = 4
        duration = "20000 s"
        warm_up = "100 s"
        agent = { send = "0 s", handle = "0 s" }
        workload.task.solve = { exponential = { mean = "1 s" } }
        workload.arrivals.poisson.rate = "6 /s"
        [[topology]]
        name = "hub"
        transport.latency = "0 s"
        coordination.hub = { result = "0 s" }
        [[topology]]
        name = "shards"
        transport.latency = "0 s"
        coordination.sharded_hub = { shards = 4, points = 2000, hub = { result = "0 s" } }
    "#;
    let sweep = Sweep::of_text(text, &[]);
    let [hub, shards] = ["hub", "shards"].map(|name| sweep.mean(name, 12, MetricKey::WaitForAgentMean));
    // M/M/12 at 50 % load waits 0.0037 s. Four shards have three agents each on average, and M/M/3 waits 0.16 s.
    assert!((hub / 0.0037 - 1.0).abs() < 0.1, "{hub} s");
    assert!(shards > 0.15, "{shards} s");
    let busy = ["hub", "shards"].map(|name| sweep.mean(name, 12, MetricKey::AgentsBusy));
    assert!((busy[0] - 0.5).abs() < 0.01, "{busy:?}");
}

/// Most shards have no agent of the first role, so the shard that takes such a step is drawn at random. Taking the next
/// shard on the ring would be uneven, because the gaps between the eligible shards differ.
#[test]
fn steps_without_a_local_agent_are_spread_evenly_over_the_eligible_shards() {
    two_forms!(9);
    let text = r#"
        agents = [404]
        replicates = 4
        duration = "20000 s"
        warm_up = "500 s"
        role = [{ name = "few", count = 4 }, { name = "many", share = 1 }]
        workload.arrivals.poisson.rate = "2 /s"
        workload.task.solve = { exponential = { mean = "1 s" } }
        [[workload.workflow.step]]
        name = "plan"
        role = "few"
        [[workload.workflow.step]]
        name = "do"
        role = "many"
        after = ["plan"]
        solve = "10 ms"
        [[topology]]
        name = "shards"
        transport.latency = "0 s"
        coordination.sharded_hub = { shards = 100, hub.result = "0 s" }
    "#;
    // Each of the four agents is at a different shard, so each is an M/M/1 queue at 50 % load.
    let latency_s = Sweep::of_text(text, &[]).mean("shards", 404, MetricKey::TaskLatencyMean);
    assert!((latency_s - 2.0).abs() < 0.2, "{latency_s} s");
}
