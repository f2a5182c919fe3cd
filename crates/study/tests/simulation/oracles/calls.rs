//! Calls that fail, hang or are given up, as birth and death and as chances.

use ceiling_core::metrics::MetricKey::{
    CallFailures, DecideMean, GivenUp, ProviderBusy, TaskLatencyMean, Throughput, WastedMind,
};
use ceiling_study::experiment::Execution;

use super::{assert_agrees, assert_is_felt};
use crate::sweep::{PLAINLY, Sweep, load};

/// Agents so many that none is waited for, and that call a provider.
fn swept(provider: &str, overrides: &[&str]) -> Sweep {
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
    let loaded = load(&text, overrides).unwrap_or_else(|report| panic!("{report}"));
    Sweep::of(loaded, &Execution { job_count: 2, ..PLAINLY })
}

/// One server and callers who hang up after an exponential time, served or not: how many there are is born and dies,
/// and the share that gives up is what of the arrivals does not leave by the service.
fn impatient(rate_hz: f64, patience_s: f64) -> (f64, f64) {
    let mut chances = vec![1.0];
    for present in 1..500 {
        let before = chances[present - 1];
        chances.push(before * rate_hz / (1.0 + present as f64 / patience_s));
    }
    let sum: f64 = chances.iter().sum();
    let busy_ratio = 1.0 - 1.0 / sum;
    (busy_ratio, 1.0 - busy_ratio / rate_hz)
}

#[test]
fn callers_who_hang_up_are_impatient_customers() {
    let text = "concurrency = 1\nretry = { tries = 1 }\ntimeout = { exponential = { mean = '5 s' } }";
    let (busy_ratio, given_up_ratio) = impatient(0.9, 5.0);
    let claims = [(ProviderBusy, busy_ratio), (GivenUp, given_up_ratio), (Throughput, busy_ratio)];
    assert_agrees(&swept(text, &[]), "only", 100, &claims);

    let (busy_ratio, given_up_ratio) = impatient(2.0, 2.0);
    let claims = [(ProviderBusy, busy_ratio), (GivenUp, given_up_ratio)];
    let other =
        ["workload.arrivals.poisson.rate=2 /s", "provider.timeout={ exponential = { mean = '2 s' } }"];
    assert_agrees(&swept(text, &other), "only", 100, &claims);
    assert_is_felt(&swept(text, &["duration=4000 s"]), "only", 100, &claims);
}

/// Each try fails with the same chance p: a task takes 1 ÷ (1 − p) of them, and waits between them.
#[test]
fn calls_that_fail_are_made_again() {
    let text = "failures = 0.2\nretry = { wait = '2 s', factor = 1, jitter = 0 }";
    // A mind decides for as long as its calls are served, also for those that fail.
    let claims =
        [(CallFailures, 0.25), (DecideMean, 1.25), (WastedMind, 0.25), (TaskLatencyMean, 1.25 + 0.25 * 2.0)];
    assert_agrees(&swept(text, &[]), "only", 100, &claims);
}

/// With three tries, p³ of the work is given up.
#[test]
fn behind_the_last_try_the_work_is_given_up() {
    let text = "failures = 0.4\nretry = { tries = 3, wait = '1 s' }";
    let claims = [(GivenUp, 0.064), (Throughput, 0.9 * 0.936), (CallFailures, 1.56 * 0.4 / 0.936)];
    assert_agrees(&swept(text, &["duration=80000 s"]), "only", 100, &claims);
}

/// An answer that is too slow for its caller is no slower the next time than any other: with two tries, the square of the
/// chance that one takes too long.
#[test]
fn the_next_try_takes_a_time_of_its_own() {
    let text = "timeout = '0.7 s'\nretry = { tries = 2, wait = '1 s', jitter = 0 }";
    let too_long = libm::exp(-0.7);
    assert_agrees(&swept(text, &[]), "only", 100, &[(GivenUp, too_long * too_long)]);
}
