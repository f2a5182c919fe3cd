//! Non-preemptive and preemptive priority queues (Cobham 1954; Conway, Maxwell and Miller 1967).

use ceiling_core::metrics::MetricKey::{TaskLatencyMean, WaitForAgentMean};
use ceiling_testing::two_forms;

use super::assert_group_agrees;
use crate::sweep::Sweep;

/// Runs one agent with two kinds of work. Each has a mean duration of 1 s and arrives 0.3 times per second.
fn simulate(preempts: bool, plane: &str) -> Sweep {
    let text = format!(
        r#"
        agents = [1]
        replicates = 40
        duration = "100000 s"
        warm_up = "1000 s"
        agent = {{ send = "0 s", handle = "0 s", step_cpu = "0 s" }}
        [workload]
        arrivals.poisson.rate = "0.6 /s"
        task.solve = {{ exponential = {{ mean = "1 s" }} }}
        [[workload.kind]]
        name = "urgent"
        share = 1
        priority = 1
        preempts = {preempts}
        [[workload.kind]]
        name = "other"
        share = 1
        [[topology]]
        name = "agent"
        transport.latency = "0 s"
        coordination.{plane}
        "#
    );
    Sweep::of_text(&text, &[])
}

/// The mean residual service time over both kinds, λ E[S²] ÷ 2.
const RESIDUAL_S: f64 = 0.6;
const LOAD: f64 = 0.3;

#[test]
fn non_preemptive_priorities_match_cobhams_formula() {
    two_forms!(64);
    let urgent_s = RESIDUAL_S / (1.0 - LOAD);
    let other_s = RESIDUAL_S / ((1.0 - LOAD) * (1.0 - 2.0 * LOAD));
    for plane in ["hub = { result = '0 s' }", "work_queue.fetch = 'notified'"] {
        let sweep = simulate(false, plane);
        assert_group_agrees(&sweep, 0, &[(WaitForAgentMean, urgent_s), (TaskLatencyMean, urgent_s + 1.0)]);
        assert_group_agrees(&sweep, 1, &[(WaitForAgentMean, other_s), (TaskLatencyMean, other_s + 1.0)]);
    }
}

#[test]
fn preempting_work_is_not_delayed_by_lower_priorities() {
    two_forms!(16);
    let sweep = simulate(true, "independent = {}");
    let urgent_s = 1.0 / (1.0 - LOAD);
    let other_s = 1.0 / (1.0 - LOAD) + RESIDUAL_S / ((1.0 - LOAD) * (1.0 - 2.0 * LOAD));
    assert_group_agrees(&sweep, 0, &[(TaskLatencyMean, urgent_s)]);
    assert_group_agrees(&sweep, 1, &[(TaskLatencyMean, other_s)]);
}
