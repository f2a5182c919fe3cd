//! The hierarchy, a tree of hubs.

use ceiling_core::metrics::MetricKey;
use ceiling_testing::two_forms;

use super::assert_equivalent_to_hub;
use crate::sweep::Sweep;

#[test]
fn a_hierarchy_with_one_level_is_equivalent_to_a_hub() {
    two_forms!();
    assert_equivalent_to_hub(|hub| format!("hierarchy = {{ levels = 1, hub = {{ {hub} }} }}"));
}

/// A root, two leaves and two agents. Every message has a network latency of 100 ms.
const TWO: &str = r#"
    agents = [2]
    replicates = 1
    duration = "200000 s"
    warm_up = "0 s"
    drain = "100 s"
    agent = { send = "0 s", handle = "0 s" }
    workload.task.solve = "1 s"
    [[topology]]
    name = "tree"
    transport.latency = "100 ms"
    [topology.coordination.hierarchy]
    fan_out = 2
    levels = 2
    quota = 2
    low_water = 0
    request = "30 ms"
    transfer = "5 ms"
    summary_interval = "1000000 s"
    [topology.coordination.hierarchy.hub]
    cores = 1
    submit = "10 ms"
    result = "20 ms"
    send = "1 ms"
    handle = "2 ms"
"#;

#[track_caller]
fn assert_close(found: f64, expected: f64) {
    assert!((found - expected).abs() < 1e-6, "expected {expected}, found {found}");
}

#[test]
fn a_submitted_task_is_granted_to_a_leaf_with_a_pending_request() {
    let sweep = Sweep::of_text(TWO, &["workload.arrivals.poisson.rate=0.001 /s", "duration=20000 s"]);
    let mean = |metric| sweep.mean("tree", 2, metric);
    // The leaves' requests are already waiting at the root. The submit travels 100 ms, the root takes 2 + 10 + 1 ms,
    // and the grant travels 100 ms. The leaf takes 2 + 1 ms, and 1 ms more if it sends a new request. The instruction
    // and the result travel 100 ms each, and the leaf handles the result in 2 + 20 ms.
    let messages = mean(MetricKey::Messages);
    // Each task needs a submit, a grant, an instruction, a result and a request.
    assert!((messages - 5.0).abs() < 0.2, "{messages}");
    assert_close(mean(MetricKey::WireMean), 0.4);
    assert_close(mean(MetricKey::DecideMean), 1.0);
    let service_s = mean(MetricKey::StationServiceMean);
    assert!(
        (0.013 + 0.003 + 0.022..=0.013 + 0.004 + 0.022 + 0.001 + 1e-9).contains(&service_s),
        "{service_s}"
    );
    let waits_s = [MetricKey::WaitForAgentMean, MetricKey::StationWaitMean].map(mean);
    assert!(waits_s[0] < 0.02, "a task should not wait for idle agents: {waits_s:?}");
}

/// Each agent has one client. Each leaf holds two permits, and requests more when it uses the last one.
#[test]
fn permits_are_granted_in_batches_of_the_quota() {
    let sweep = Sweep::of_text(TWO, &["duration=2000 s", "warm_up=100 s"]);
    let mean = |metric| sweep.mean("tree", 2, metric);
    // One cycle is the instruction (100 ms), the step (1,000 ms), the result (100 ms) and the leaf's job (2 + 20 + 1
    // ms). In every second cycle, the leaf also sends a request (1 ms), the root handles it (2 + 30 + 1 ms), and the
    // leaf handles the grant (2 ms) while the step runs.
    let cycle_s = 0.1 + 1.0 + 0.1 + 0.023 + 0.0005;
    assert!(
        (mean(MetricKey::Throughput) * cycle_s / 2.0 - 1.0).abs() < 1e-3,
        "{}",
        mean(MetricKey::Throughput)
    );
    // Each task needs half a request and half a grant, in addition to its instruction and its result.
    assert!((mean(MetricKey::Messages) - 3.0).abs() < 5e-3);
    let cpu_s = 0.023 + (0.001 + 0.002 + 0.033) / 2.0;
    assert!(
        (mean(MetricKey::CoordinationCpu) / cpu_s - 1.0).abs() < 5e-3,
        "{}",
        mean(MetricKey::CoordinationCpu)
    );
}

/// With a quota of one, every second instruction waits for the root.
#[test]
fn a_task_without_a_permit_waits_for_the_root() {
    let overrides = [
        "duration=2000 s",
        "warm_up=100 s",
        "topology.coordination.hierarchy.quota=1",
        "topology.coordination.hierarchy.request=1500 ms",
        "topology.coordination.hierarchy.root_cores=4",
    ];
    let sweep = Sweep::of_text(TWO, &overrides);
    let mean = |metric| sweep.mean("tree", 2, metric);
    // No result finds a permit, so the leaf sends a request with each one. From the request to the granted instruction
    // takes two network trips, 2 + 1,500 + 1 ms at the root and 2 + 1 ms at the leaf. From an instruction to the end of
    // the job for its result takes two network trips, 1 s, and 2 + 20 + 1 ms. Two requests are in flight, spaced like
    // two results. One grant returns just as a result needs it, and the other is late by the request time minus the
    // cycle time.
    let (request_s, cycle_s) = (0.2 + 1.503 + 0.003, 1.2 + 0.023);
    let period_s = (request_s + cycle_s) / 2.0;
    let is_near = |found: f64, expected: f64| (found - expected).abs() < 0.005;
    assert!(is_near(2.0 / mean(MetricKey::Throughput), period_s), "{}", mean(MetricKey::Throughput));
    assert!(is_near(mean(MetricKey::TaskLatencyMean), period_s));
    // Half of the tasks wait for a grant that is still at the root and then travels for 100 ms.
    assert!(is_near(mean(MetricKey::WireMean), 0.2 + 0.1 / 2.0), "{}", mean(MetricKey::WireMean));
    assert_close(mean(MetricKey::WaitForAgentMean), 0.0);
    assert!(is_near(mean(MetricKey::StationServiceMean), period_s - 1.0 - 0.25));
}

fn step(name: &str, role: &str, after: &str, solve: &str) -> String {
    format!(
        "[[workload.workflow.step]]\nname = \"{name}\"\nrole = \"{role}\"\nafter = [{after}]\nsolve = \"{solve}\"\n"
    )
}

#[test]
fn a_hand_off_goes_through_the_lowest_common_ancestor() {
    let roles = "[[role]]\nname = \"one\"\ncount = 1\n[[role]]\nname = \"other\"\ncount = 1\n";
    let steps = [
        step("plan", "one", "", "1 s"),
        step("do", "other", "\"plan\"", "2 s"),
        step("end", "one", "\"do\"", "3 s"),
    ];
    let text = format!("{TWO}{roles}{}", steps.concat());
    for assignment in ["any_idle", "fixed", "round_robin", "least_loaded"] {
        let assignment = format!("topology.assignment={assignment}");
        let overrides = [
            "workload.arrivals.poisson.rate=0.0001 /s",
            "topology.coordination.hierarchy.quota=1000000",
            assignment.as_str(),
        ];
        let sweep = Sweep::of_text(&text, &overrides);
        let mean = |metric| sweep.mean("tree", 2, metric);
        // One submit to the root and one transfer down, two transfers for each hand-off between leaves, three
        // instructions, three results and the final message.
        assert_close(mean(MetricKey::Messages), 1.0 + 1.0 + 2.0 * 2.0 + 3.0 * 2.0 + 1.0);
        // The submit takes 2 + 10 + 1 ms, each of three results 2 + 20 + 1 ms, and each of five transfers 2 + 5 + 1 ms.
        let service_s = 0.013 + 3.0 * 0.023 + 5.0 * 0.008;
        assert_close(mean(MetricKey::CoordinationCpu), service_s);
        assert_close(mean(MetricKey::TaskLatencyMean), 6.0 + service_s + 1.3);
        assert_close(mean(MetricKey::WireMean), 1.3);
    }
}
