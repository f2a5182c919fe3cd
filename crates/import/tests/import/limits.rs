//! Limits: the slots of a provider and the workers of a service are found where calls waited, and nowhere else.

use ceiling_import::Import;

use crate::generator::{Chance, Pool, Served, in_turns, span};
use crate::helpers::{Files, assert_lacks, assert_near, forecast, imported};

const SOLVE: &str = "workload.workflow.step.bot.solve";

/// A model that answers in 2 s. Its callers try three times, after 1 s and 2 s and up to half as much again.
#[derive(Clone, Copy, Default)]
struct Model {
    slots: Option<usize>,
    refuses: bool,
    failure_ratio: f64,
    /// What a failure takes, if not as long as an answer.
    failure_s: Option<f64>,
    /// Of the factor by which all calls of 20 s are slower.
    spell_sigma: f64,
}

impl Model {
    fn record(self) -> String {
        let (mut chance, mut pool, mut text) =
            (Chance(2), Pool::of(self.slots.unwrap_or(100)), String::new());
        let arrivals = chance.arrivals(2.8, 600.0);
        in_turns(&arrivals, |number, turn, at_s| {
            let (is_refused, fails) =
                (self.refuses && pool.is_full(at_s), chance.uniform() < self.failure_ratio);
            let mean_s = Chance((at_s / 20.0) as u64).lognormal(2.0, self.spell_sigma);
            let work_s = self.failure_s.filter(|_| fails).unwrap_or(chance.lognormal(mean_s, 0.5));
            let end_s = if is_refused { at_s + 0.02 } else { pool.serve(at_s, work_s).end_s };
            text +=
                &span(number, &format!("c{turn}"), "r", "app", "chat m", at_s..end_s, is_refused || fails);
            if (is_refused || fails) && turn < 2 {
                return Some(end_s + (turn + 1) as f64 * (1.0 + 0.5 * chance.uniform()));
            }
            text += &span(number, "r", "", "app", "invoke_agent bot", arrivals[number]..end_s, false);
            None
        });
        text
    }
}

#[test]
fn waits_and_retries_are_no_part_of_a_decision() {
    let imported = forecast(&Model { slots: Some(8), failure_ratio: 0.15, ..Model::default() }.record());
    assert_near(&imported, "provider.concurrency", 8.0, 0.0);
    assert_near(&imported, SOLVE, 2.0, 0.05);
    assert_near(&imported, "provider.failures", 0.15, 0.2);
    assert_near(&imported, "provider.retry.wait", 1.0, 0.05);
    assert_near(&imported, "provider.retry.factor", 2.0, 0.1);
    assert_near(&imported, "provider.retry.tries", 3.0, 0.0);
}

#[test]
fn refusals_show_a_limit_and_are_no_failures() {
    let imported = forecast(&Model { slots: Some(7), refuses: true, ..Model::default() }.record());
    assert_near(&imported, "provider.concurrency", 7.0, 0.0);
    assert_near(&imported, SOLVE, 2.0, 0.05);
    assert_lacks(&imported, "failures");
}

#[test]
fn failures_of_one_length_are_timeouts() {
    let imported =
        forecast(&Model { failure_ratio: 0.1, failure_s: Some(30.0), ..Model::default() }.record());
    assert_near(&imported, "provider.timeout", 30.0, 0.001);
    assert_near(&imported, "provider.hangs", 0.1, 0.25);
}

#[test]
fn chance_slow_spells_and_quick_errors_are_no_limit() {
    let plain = Model::default();
    for model in [
        plain,
        Model { spell_sigma: 0.5, ..plain },
        Model { failure_ratio: 0.1, failure_s: Some(0.02), ..plain },
    ] {
        let imported = imported(model.record());
        assert!(!imported.system.can_be_full(), "{}", imported.scenario.text);
    }
}

/// Which span has the wait for a worker.
#[derive(Clone, Copy, PartialEq)]
enum Wait {
    Callers,
    Servers,
    Nobodys,
}

/// A gateway that takes 5 ms before and after a service of 200 ms, which is 1 ms away.
fn gateway(worker_count: usize, wait: Wait) -> String {
    let (mut chance, mut pool, mut text) = (Chance(3), Pool::of(worker_count), String::new());
    for (number, at_s) in chance.arrivals(15.0, 70.0).into_iter().enumerate() {
        let Served { start_s, end_s, .. } = pool.serve(at_s + 0.006, chance.lognormal(0.2, 0.5));
        text += &span(number, "r", "", "gateway", "GET /", at_s..end_s + 0.006, false);
        if wait != Wait::Nobodys {
            text += &span(number, "c", "r", "gateway", "GET", at_s + 0.005..end_s + 0.001, false);
        }
        let start_s = if wait == Wait::Servers { at_s + 0.006 } else { start_s };
        text += &span(number, "s", "c", "payment", "GET /pay", start_s..end_s, false);
    }
    text
}

#[test]
fn the_workers_of_a_service_are_found_wherever_the_wait_is() {
    for wait in [Wait::Callers, Wait::Servers, Wait::Nobodys] {
        let limited = forecast(&gateway(4, wait));
        assert_near(&limited, "resource.payment workers.units", 4.0, 0.0);
        assert_near(&limited, "workload.workflow.step.payment.solve", 0.2, 0.06);
        let submit_s = if wait == Wait::Nobodys { 0.006 } else { 0.005 };
        assert_near(&limited, "topology.coordination.hub.submit", submit_s, 0.15);
        assert_lacks(&imported(gateway(100, wait)), "[[resource]]");
    }
}

#[test]
fn a_load_test_is_forecast_from_others() {
    // A server with eight slots that answers in 2 s.
    let [light, heavy, held] = [2_u32, 16, 32].map(|users| {
        let (rate_hz, mean_ms) = (users.min(8) / 2, 250 * users.max(8));
        format!(r#"{{"completed":400,"max_concurrency":{users},"request_throughput":{rate_hz},"mean_e2el_ms":{mean_ms}}}"#)
    });
    let files = Files::of(&[("a", light.as_bytes()), ("b", heavy.as_bytes()), ("c", held.as_bytes())]);
    let imported =
        Import::default().run(&files.paths[..2], &files.paths[2..], "times.csv").expect("they are tests");
    let backtest = imported.backtest.expect("one was held back");
    assert!(backtest.comparisons.len() == 2 && backtest.worst_error() < 0.02, "{backtest:?}");
}
