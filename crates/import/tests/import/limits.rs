//! Tests that provider and service concurrency limits are detected if, and only if, calls queued or were rejected.

use ceiling_import::Import;
use ceiling_testing::{first_or_all, sized, two_forms};

use crate::generator::{Pool, Rng, Served, in_turns, span};
use crate::helpers::{Files, assert_lacks, assert_near, assert_part, forecast, imported, structure};

/// A model with a mean response time of 2 s. Callers make up to three attempts, with retry delays of 1 s and 2 s plus
/// up to 50 % jitter.
#[derive(Clone, Copy, Default)]
struct Model {
    slots: Option<usize>,
    rejects: bool,
    failure_ratio: f64,
    /// The duration of a failed call, if it differs from that of a successful call.
    failure_s: Option<f64>,
    /// The sigma of a lognormal slowdown factor that all calls in a 20 s period share.
    slowdown_sigma: f64,
}

impl Model {
    fn record(self) -> String {
        let (mut rng, mut pool, mut text) = (Rng(2), Pool::of(self.slots.unwrap_or(100)), String::new());
        let arrivals = rng.arrivals(2.8, 600.0);
        in_turns(&arrivals, |number, turn, at_s| {
            let (is_rejected, fails) =
                (self.rejects && pool.is_full(at_s), rng.uniform() < self.failure_ratio);
            let mean_s = Rng((at_s / 20.0) as u64).lognormal(2.0, self.slowdown_sigma);
            let work_s = self.failure_s.filter(|_| fails).unwrap_or(rng.lognormal(mean_s, 0.5));
            let end_s = if is_rejected { at_s + 0.02 } else { pool.serve(at_s, work_s).end_s };
            text +=
                &span(number, &format!("c{turn}"), "r", "app", "chat m", at_s..end_s, is_rejected || fails);
            if (is_rejected || fails) && turn < 2 {
                return Some(end_s + (turn + 1) as f64 * (1.0 + 0.5 * rng.uniform()));
            }
            text += &span(number, "r", "", "app", "invoke_agent bot", arrivals[number]..end_s, false);
            None
        });
        text
    }
}

#[test]
fn calls_exclude_provider_waits_and_include_failed_attempts() {
    let imported = forecast(&Model { slots: Some(8), failure_ratio: 0.15, ..Model::default() }.record());
    assert_near(&imported, "provider.concurrency", 8.0, 0.0);
    assert_part(&imported, "chat", "mean_s", 2.0, 0.05);
    assert_part(&imported, "chat", "per_request", 1.0 + 0.15 + 0.15 * 0.15, 0.03);
}

#[test]
fn rejections_reveal_a_limit_and_are_not_replayed() {
    let imported = forecast(&Model { slots: Some(7), rejects: true, ..Model::default() }.record());
    assert_near(&imported, "provider.concurrency", 7.0, 0.0);
    assert_part(&imported, "chat", "mean_s", 2.0, 0.05);
    assert_part(&imported, "chat", "per_request", 1.0, 0.0);
    let text = &imported.scenario.text;
    assert!(text.contains("queue_capacity = 0") && text.contains("max_attempts = 3"), "{text}");
    assert!(structure(&imported)["failed_requests"].as_u64() > Some(0));
}

#[test]
fn calls_that_time_out_are_replayed_with_their_duration() {
    let imported =
        forecast(&Model { failure_ratio: 0.1, failure_s: Some(30.0), ..Model::default() }.record());
    assert_part(&imported, "chat", "mean_s", 0.9 * 2.0 + 0.1 * 30.0, 0.1);
}

#[test]
fn noise_slow_periods_and_fast_errors_do_not_imply_a_limit() {
    two_forms!();
    let plain = Model::default();
    let cases = [
        plain,
        Model { slowdown_sigma: 0.5, ..plain },
        Model { failure_ratio: 0.1, failure_s: Some(0.02), ..plain },
    ];
    for model in cases.into_iter().skip(sized(2, 0)) {
        let imported = imported(model.record());
        assert!(!imported.system.can_be_full(), "{}", imported.scenario.text);
    }
}

/// The span that includes the wait for a worker.
#[derive(Clone, Copy, PartialEq)]
enum Wait {
    Caller,
    Server,
    Neither,
}

/// Generates traces of a gateway that works for 5 ms before and after it calls a 200 ms service. The one-way latency is
/// 1 ms.
fn gateway(worker_count: usize, wait: Wait) -> String {
    let (mut rng, mut pool, mut text) = (Rng(3), Pool::of(worker_count), String::new());
    for (number, at_s) in rng.arrivals(15.0, 70.0).into_iter().enumerate() {
        let Served { start_s, end_s, .. } = pool.serve(at_s + 0.006, rng.lognormal(0.2, 0.5));
        text += &span(number, "r", "", "gateway", "GET /", at_s..end_s + 0.006, false);
        if wait != Wait::Neither {
            text += &span(number, "c", "r", "gateway", "GET", at_s + 0.005..end_s + 0.001, false);
        }
        let start_s = if wait == Wait::Server { at_s + 0.006 } else { start_s };
        text += &span(number, "s", "c", "payment", "GET /pay", start_s..end_s, false);
    }
    text
}

#[test]
fn a_worker_pool_is_detected_whichever_span_includes_the_wait() {
    two_forms!();
    for wait in first_or_all([Wait::Caller, Wait::Server, Wait::Neither]) {
        let limited = forecast(&gateway(4, wait));
        let pools = limited.scenario.parameters.iter().filter(|one| one.key.starts_with("resource."));
        assert_eq!(pools.map(|pool| pool.mean).collect::<Vec<f64>>(), [4.0], "{}", limited.scenario.text);
        let latency_s = structure(&limited)["latency_s"].as_f64().expect("it is a number");
        assert!((latency_s / 0.212 - 1.0).abs() < 0.06, "{latency_s} s");
        assert_lacks(&imported(gateway(100, wait)), "[[resource]]");
    }
}

#[test]
fn lighter_load_tests_forecast_a_heavier_one() {
    // A server with eight slots that answers in 2 s.
    let [light, heavy, held] = [2_u32, 16, 32].map(|users| {
        let (rate_hz, mean_ms) = (users.min(8) / 2, 250 * users.max(8));
        format!(r#"{{"completed":400,"max_concurrency":{users},"request_throughput":{rate_hz},"mean_e2el_ms":{mean_ms}}}"#)
    });
    let files = Files::of(&[("a", light.as_bytes()), ("b", heavy.as_bytes()), ("c", held.as_bytes())]);
    let imported =
        Import::default().run(&files.paths[..2], &files.paths[2..], "times.csv").expect("they are tests");
    let backtest = imported.backtest.expect("there is a holdout");
    assert!(backtest.comparisons.len() == 2 && backtest.worst_error() < 0.02, "{backtest:?}");
}
