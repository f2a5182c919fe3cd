//! Model calls that fail, time out or are abandoned, compared with birth–death chains and simple probabilities.

use ceiling_core::metrics::MetricKey::{
    CallFailures, DecideMean, GivenUp, ProviderBusy, TaskLatencyMean, Throughput, WastedMind,
};
use ceiling_testing::two_forms;

use super::{assert_agrees, assert_disagrees};
use crate::sweep::Sweep;

/// Runs a scenario with the given provider, and with enough agents that no task waits for one.
fn simulate(provider: &str, overrides: &[&str]) -> Sweep {
    let text = format!(
        r#"
        agents = [100]
        replicates = 16
        duration = "40000 s"
        warm_up = "200 s"
        agent = {{ send = "0 s", handle = "0 s" }}
        [workload.task]
        solve = {{ exponential = {{ mean = "1 s" }} }}
        [workload.arrivals.poisson]
        rate = "0.9 /s"
        [provider]
        {provider}
        [[topology]]
        name = "only"
        coordination.hub = {{ result = "0 s" }}
        transport.latency = "0 s"
        "#
    );
    Sweep::of_text(&text, overrides)
}

/// Returns the utilization and the abandoned fraction of one server whose callers time out after an exponential time,
/// even during service. The number of callers is a birth–death chain, and every arrival that is not served is
/// abandoned.
fn impatient(rate_hz: f64, patience_s: f64) -> (f64, f64) {
    let mut weights = vec![1.0];
    for present in 1..500 {
        let before = weights[present - 1];
        weights.push(before * rate_hz / (1.0 + present as f64 / patience_s));
    }
    let sum: f64 = weights.iter().sum();
    let utilization = 1.0 - 1.0 / sum;
    (utilization, 1.0 - utilization / rate_hz)
}

#[test]
fn calls_that_time_out_match_a_queue_with_impatient_customers() {
    two_forms!(25);
    let text = "concurrency = 1\nretry = { max_attempts = 1 }\ntimeout = { exponential = { mean = '5 s' } }";
    let (utilization, abandoned_ratio) = impatient(0.9, 5.0);
    let claims = [(ProviderBusy, utilization), (GivenUp, abandoned_ratio), (Throughput, utilization)];
    assert_agrees(&simulate(text, &[]), "only", 100, &claims);

    let (utilization, abandoned_ratio) = impatient(2.0, 2.0);
    let claims = [(ProviderBusy, utilization), (GivenUp, abandoned_ratio)];
    let other =
        ["workload.arrivals.poisson.rate=2 /s", "provider.timeout={ exponential = { mean = '2 s' } }"];
    assert_agrees(&simulate(text, &other), "only", 100, &claims);
    assert_disagrees(&simulate(text, &["duration=4000 s"]), "only", 100, &claims);
}

/// An attempt that has ended in an error was faster than the timeout, which says nothing about the next one.
#[test]
fn errors_and_timeouts_of_attempts_are_independent() {
    two_forms!(9);
    let text = "failures = 0.4\ntimeout = '1 s'\nretry = { max_attempts = 3 }";
    let failed_ratio = 1.0 - 0.6 * (1.0 - libm::exp(-1.0));
    assert_agrees(
        &simulate(text, &[]),
        "only",
        100,
        &[(GivenUp, failed_ratio * failed_ratio * failed_ratio)],
    );
}

/// If each attempt fails with probability p, a task needs 1 ÷ (1 − p) attempts, with a delay between them.
#[test]
fn failed_calls_are_retried() {
    two_forms!(9);
    let text = "failures = 0.2\nretry = { wait = '2 s', factor = 1, jitter = 0 }";
    // Processing time includes the service time of failed attempts.
    let claims =
        [(CallFailures, 0.25), (DecideMean, 1.25), (WastedMind, 0.25), (TaskLatencyMean, 1.25 + 0.25 * 2.0)];
    assert_agrees(&simulate(text, &[]), "only", 100, &claims);
}

/// With three attempts that each fail with probability p, a fraction p³ of the work is abandoned.
#[test]
fn work_is_abandoned_after_the_last_attempt() {
    two_forms!(9);
    let text = "failures = 0.4\nretry = { max_attempts = 3, wait = '1 s' }";
    let claims = [(GivenUp, 0.064), (Throughput, 0.9 * 0.936), (CallFailures, 1.56 * 0.4 / 0.936)];
    assert_agrees(&simulate(text, &["duration=80000 s"]), "only", 100, &claims);
}

/// Service times of attempts are independent, so two attempts both time out with the square of the probability for one.
#[test]
fn each_attempt_draws_a_new_service_time() {
    two_forms!(9);
    let text = "timeout = '0.7 s'\nretry = { max_attempts = 2, wait = '1 s', jitter = 0 }";
    let timeout_ratio = libm::exp(-0.7);
    assert_agrees(&simulate(text, &[]), "only", 100, &[(GivenUp, timeout_ratio * timeout_ratio)]);
}
