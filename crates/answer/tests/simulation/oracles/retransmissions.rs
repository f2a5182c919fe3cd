//! Retransmission of messages that the network loses or a full queue rejects.

use ceiling_core::metrics::MetricKey::{HubCpu, Messages, RetryMean};
use ceiling_testing::two_forms;

use super::assert_agrees;
use crate::sweep::Sweep;

/// With loss probability p, a message is sent 1 ÷ (1 − p) times. The k-th retry waits T·fᵏ·(1 + j ÷ 2) on average, for
/// timeout T, factor f and jitter j. The mean total wait is T·(1 + j ÷ 2)·p ÷ (1 − f·p). Each task needs two messages.
#[test]
fn retransmissions_on_a_lossy_network_match_theory() {
    two_forms!(9);
    let scenario = r#"
        agents = [50]
        replicates = 10
        duration = "4000 s"
        warm_up = "100 s"
        agent = { send = "0 s", handle = "0 s" }
        workload.task.solve = { exponential = { mean = "1 s" } }
        [[topology]]
        name = "lossy"
        coordination.hub.result = "0 s"
        [topology.transport]
        latency = "0 s"
        loss = 0.2
        retry = { timeout = "100 ms", factor = 1.5, max_delay = "10000 s", jitter = 0.4 }
    "#;
    let claims = [(Messages, 2.0 / 0.8), (RetryMean, 2.0 * 0.1 * 1.2 * 0.2 / (1.0 - 1.5 * 0.2))];
    assert_agrees(&Sweep::of_text(scenario, &[]), "lossy", 50, &claims);
}

/// The hub has no queue, so it rejects a message while its core is busy. Retries come so much later that they form
/// another Poisson stream. The blocking probability then equals the load ρ = 1 ÷ 2, and retries take T(1 + j ÷ 2) ρ ÷
/// (1 − ρ) on average (Falin and Templeton, Retrial Queues, 1997, section 1.2).
#[test]
fn retries_at_a_full_queue_match_the_retrial_queue() {
    two_forms!(25);
    let scenario = r#"
        agents = [20]
        replicates = 20
        duration = "15000 s"
        warm_up = "3000 s"
        agent = { send = "0 s", handle = "0 s" }
        workload.arrivals.poisson.rate = "5 /s"
        workload.task.solve = "100 ms"
        [[topology]]
        name = "short"
        transport = { latency = "0 s", retry = { timeout = "200 s", factor = 1, max_delay = "200 s", jitter = 0.5 } }
        [topology.coordination.hub]
        cores = 1
        queue_capacity = 0
        submit = { exponential = { mean = "100 ms" } }
        result = "0 s"
    "#;
    let repeated = 0.5 / (1.0 - 0.5);
    // Each task sends a submit, an instruction and a result. Only submits are resent.
    let claims = [(HubCpu, 0.5), (RetryMean, 250.0 * repeated), (Messages, 3.0 + repeated)];
    assert_agrees(&Sweep::of_text(scenario, &[]), "short", 20, &claims);
}
