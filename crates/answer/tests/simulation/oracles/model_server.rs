//! A model server whose batched calls slow each other down, compared with a birth–death chain.

use ceiling_core::metrics::MetricKey::{TaskLatencyMean, Throughput};
use ceiling_testing::two_forms;

use super::{assert_agrees, assert_disagrees};
use crate::sweep::Sweep;

const CLIENTS: u32 = 12;
const THINK_S: f64 = 5.0;

/// Returns the throughput and the mean response time. At most `batch` calls run at once, and with n running, each takes
/// 1 + s (n − 1) times as long, where s is `slowdown`.
fn chain(slowdown: f64, batch: u32) -> (f64, f64) {
    let rate_hz = |calls: u32| {
        let running = f64::from(calls.min(batch));
        running / (1.0 + slowdown * (running - 1.0).max(0.0))
    };
    let mut weights = vec![1.0];
    for calls in 1..=CLIENTS {
        let thinking = f64::from(CLIENTS - calls + 1);
        weights.push(weights[calls as usize - 1] * thinking / THINK_S / rate_hz(calls));
    }
    let total: f64 = weights.iter().sum();
    let mean_of = |value: &dyn Fn(u32) -> f64| {
        (0..).zip(&weights).map(|(calls, weight)| value(calls) * weight).sum::<f64>() / total
    };
    let completed_hz = mean_of(&rate_hz);
    (completed_hz, mean_of(&f64::from) / completed_hz)
}

fn simulate(provider: &str) -> Sweep {
    let text = format!(
        r#"
        agents = [{CLIENTS}]
        replicates = 16
        duration = "50000 s"
        warm_up = "200 s"
        agent = {{ send = "0 s", handle = "0 s", step_cpu = "0 s" }}
        workload.arrivals.closed.think = {{ exponential = {{ mean = "5 s" }} }}
        workload.task.solve = {{ exponential = {{ mean = "1 s" }} }}
        {provider}
        [[topology]]
        name = "agents"
        coordination.independent = {{}}
        "#
    );
    Sweep::of_text(&text, &[])
}

#[test]
fn the_slowdown_of_concurrent_calls_matches_the_birth_death_chain() {
    two_forms!(25);
    let (completed_hz, time_s) = chain(0.2, CLIENTS);
    let claims = [(Throughput, completed_hz), (TaskLatencyMean, time_s)];
    assert_agrees(&simulate("provider = { slowdown = 0.2, concurrency = 12 }"), "agents", CLIENTS, &claims);
    assert_disagrees(
        &simulate("provider = { slowdown = 0.3, concurrency = 12 }"),
        "agents",
        CLIENTS,
        &claims,
    );
}

#[test]
fn calls_queue_when_the_batch_is_full() {
    two_forms!(9);
    let (completed_hz, time_s) = chain(0.2, 3);
    let claims = [(Throughput, completed_hz), (TaskLatencyMean, time_s)];
    assert_agrees(&simulate("provider = { slowdown = 0.2, concurrency = 3 }"), "agents", CLIENTS, &claims);
}
