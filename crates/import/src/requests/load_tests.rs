//! Turns load tests into requests of one call each, and orders their loads.
//!
//! The heaviest test that shows its pacing decides whether the load is a rate or users. The default is users. In the
//! scenario, the server queues the requests that it rejected in the test.

use std::ops::Range;

use ceiling_core::metrics::ByToken;
use ceiling_core::random::mixed;
use ceiling_experiment::analysis::Estimate;
use ceiling_model::workload::RowKind;

use super::labels::{Labels, Noun};
use super::load::Arrivals;
use super::{Outcome, Recording, Requests, WorkKind, Workload};
use crate::common::{Sample, distinct, highest, sorted};
use crate::read::record::{
    DURATION_S_MAX, DURATION_S_MIN, KEPT_RATIO, LOAD_MAX, Lengths, Load, LoadTest, Names, Pacing, Record,
    interpolated,
};

/// A stage is a warm-up if a later one with as many users answers this many times as fast.
const WARM_UP_FACTOR: f64 = 1.25;
/// The number of values that are interpolated between the quantiles to measure their spread.
const VALUE_COUNT: usize = 400;
/// A later stage has as high a load from this fraction upward.
const SAME_LOAD_RATIO_MIN: f64 = 0.9;
/// A test is taken to send requests for at least this fraction of its length.
const SENDING_RATIO_MIN: f64 = 0.5;

/// A load, and the test that it belongs to.
#[derive(Clone, Copy)]
pub(crate) struct Point<'t> {
    pub(crate) test: &'t LoadTest,
    pub(crate) load: &'t Load,
}

/// The loads that have answers, in ascending order, and how their requests arrive.
pub(crate) struct Points<'t> {
    pub(crate) all: Vec<Point<'t>>,
    pub(crate) light: Point<'t>,
    pub(crate) heavy: Point<'t>,
    /// The evidence for open arrivals. `None` stands for a closed loop.
    pub(crate) open: Option<&'static str>,
}

impl Workload {
    /// Takes the load tests of `record`. Which requests stand for them depends on their limit, so they have none yet.
    pub(super) fn from_load_tests(record: &mut Record) -> Workload {
        let mut tests = std::mem::take(&mut record.load_tests);
        for test in &mut tests {
            test.explain_failures(&record.load_failures);
            report(test, record);
            remove_warm_up(test, record);
        }
        Workload { kind: WorkKind::Requests, tests, ..Workload::default() }
    }

    /// Replaces the requests with the single `calls` of a test, to the model with this `name`.
    pub(crate) fn set_calls(
        &mut self,
        name: &str,
        calls: impl Iterator<Item = (Range<i64>, Outcome, Lengths)>,
    ) {
        let mut names = Names::default();
        let mut workflows = Vec::new();
        let mut requests =
            Requests { labels: Labels::new(&[], false), tick_ns: 1_000_000, ..Requests::default() };
        let label = requests.labels.intern(Noun::Model, names.of(name), &names);
        for (time_ns, outcome, lengths) in calls {
            let input = lengths.input.round() as u32;
            let cache_read = lengths.cached.round() as u32;
            let output = lengths.output.round() as u32;
            let root = requests.begin(std::iter::empty());
            let node = requests.push(root, label, time_ns);
            node.kind = RowKind::Model;
            node.outcome = outcome;
            node.tokens =
                ByToken { input: input.saturating_sub(cache_read), cache_write: 0, cache_read, output };
            requests.end();
            workflows.push(requests.last_workflow(1, None));
        }
        self.recordings = vec![Recording::new(workflows)];
        requests.assign(&self.recordings);
        self.requests = requests;
    }

    /// Like [`Workload::set_calls`] for calls of which only the seconds are known. They get a fixed random order.
    pub(crate) fn set_durations(&mut self, name: &str, calls: &[(f64, Lengths)]) {
        let order = sorted((0..calls.len()).map(|index| (mixed(1, index as u64), index)));
        let timed = (0..).zip(order).map(|(start_ns, (_, index))| {
            let (seconds, lengths) = calls[index];
            (start_ns..start_ns + (seconds * 1e9) as i64, Outcome::Done, lengths)
        });
        self.set_calls(name, timed);
    }
}

/// Reports the failures of a test, and the guesses of its reader.
fn report(test: &LoadTest, record: &mut Record) {
    let Load { failed_count, rejected_count, .. } = test.whole;
    record.load_test_failure_ratio = record.load_test_failure_ratio.max(test.whole.failure_ratio());
    if failed_count > 0 {
        let ratio_pct = 100.0 * test.whole.failure_ratio();
        let decimals = if ratio_pct < 1.0 { 2 } else { 0 };
        let rejected =
            (rejected_count > 0).then(|| format!(", {rejected_count} of them rejected by the server"));
        record.warn(format!(
            "{failed_count} of the {} requests of a load test failed ({ratio_pct:.decimals$} %){}; they do not count as answers",
            test.whole.request_count(),
            rejected.unwrap_or_default()
        ));
    }
    test.guesses.iter().for_each(|guess| record.warn(*guess));
}

/// Removes the first stages of a test if they are slower than a later one with as high a load. That is no queue.
fn remove_warm_up(test: &mut LoadTest, record: &mut Record) {
    let offered = |load: &Load| match test.pacing {
        Pacing::Closed | Pacing::Unclear if load.answers.is_concurrency_told => load.answers.concurrency,
        _ => load.request_hz,
    };
    let is_warm_up = |index: &usize| {
        let stage = &test.stages[*index];
        let later = &test.stages[index + 1..];
        later.iter().any(|later| {
            later.answers.count > 0
                && offered(later) >= SAME_LOAD_RATIO_MIN * offered(stage)
                && stage.answers.mean_s > WARM_UP_FACTOR * later.answers.mean_s
        })
    };
    let count = (0..test.stages.len()).take_while(is_warm_up).count();
    if count > 0 {
        test.stages.drain(..count);
        record.warn("the first requests of a load test were slower than later ones at the same load, and are skipped as a warm-up");
    }
}

impl<'t> Points<'t> {
    pub(crate) fn new(tests: &'t [LoadTest]) -> Option<Self> {
        let points = tests.iter().flat_map(|test| test.loads().iter().map(move |load| Point { test, load }));
        let mut all: Vec<Point<'t>> = points.filter(|point| point.load.answers.count > 0).collect();
        all.sort_by(|one, other| one.load.pressure().total_cmp(&other.load.pressure()));
        let light = *all.first()?;
        let heavy = *all.last()?;
        // The heaviest test that shows its pacing decides.
        let open = match all.iter().rev().map(|point| point.test.pacing).find(|one| *one != Pacing::Unclear) {
            Some(Pacing::Open(evidence)) => Some(evidence),
            _ => None,
        };
        Some(Points { all, light, heavy, open })
    }

    /// The load with the highest throughput. Among many short stages that would be a matter of chance, so each rate is
    /// reduced by its standard error.
    pub(crate) fn most_productive(&self) -> Point<'t> {
        let sure_hz = |load: &Load| load.answers.rate_hz * (1.0 - 1.0 / (load.answers.count as f64).sqrt());
        *highest(&self.all, |point| sure_hz(point.load)).unwrap_or(&self.heavy)
    }

    /// The arrivals of the heaviest test. `is_limited` says whether a limit explains a test that has fallen behind.
    pub(crate) fn arrivals(&self, is_limited: bool, record: &mut Record) -> Arrivals {
        let Point { test, load } = self.heavy;
        let Some(evidence) = self.open else { return self.closed(record) };
        record.warn(format!("the load tests are read as open arrivals, because {evidence}"));
        let mut mean = test.offered_hz.max(load.request_hz).min(LOAD_MAX);
        if !is_limited && self.heavy.has_fallen_behind(load.answers.mean_s) {
            record.warn(format!(
                "a test completed {:.1} of {mean:.1} requests/s, and the scenario has the lower rate; a lighter test \
                 shows whether the server or the generator was the limit",
                load.request_hz
            ));
            mean = load.request_hz;
        }
        let rate_hz = Estimate { mean, half_width: None, count: load.request_count() as usize };
        Arrivals::Open { rate_hz, gap_cv: 1.0, busiest_hz: None }
    }

    fn closed(&self, record: &mut Record) -> Arrivals {
        if self.heavy.test.pacing == Pacing::Unclear {
            record.warn(
                "the load tests are assumed to be closed loops, in which users wait for their responses",
            );
        }
        if !self.heavy.load.answers.is_concurrency_told {
            record.warn("a test does not report its users, so the scenario has the fewest users that can send its requests");
        }
        let closed = self.all.iter().filter(|point| !matches!(point.test.pacing, Pacing::Open(_)));
        let peak = |test: &LoadTest| test.stages.iter().chain([&test.whole]).map(Load::user_count).max();
        let client_counts = distinct(closed.filter_map(|point| peak(point.test)));
        let (think_s, how) = self.think();
        Arrivals::Closed { client_counts, think: [think_s].into_iter().collect(), how }
    }

    /// The think time of a closed loop, and its source.
    pub(crate) fn think(&self) -> (f64, &'static str) {
        let heavy = self.heavy.load;
        let by_little = |load: &Load, mean_s: f64| f64::from(load.user_count()) / load.request_hz - mean_s;
        let (think_s, how) = match self.heavy.test.timed_think_s {
            _ if !heavy.answers.is_concurrency_told => {
                (by_little(heavy, heavy.answers.mean_s), "*assumed*: the test does not report its user count")
            }
            Some(think_s) => (think_s, "time from a response to the same user's next request"),
            None => {
                // The difference is most precise where the response time is shortest.
                let has_users = |point: &&Point<'_>| {
                    point.load.answers.is_concurrency_told && !matches!(point.test.pacing, Pacing::Open(_))
                };
                let Point { test, load } = self.all.iter().find(has_users).unwrap_or(&self.heavy);
                let think_s = test.derived_think_s.unwrap_or_else(|| by_little(load, load.mean_s()));
                (think_s, "users ÷ throughput − response time (Little's law)")
            }
        };
        (if think_s > 0.0 { think_s.min(DURATION_S_MAX) } else { 0.0 }, how)
    }
}

impl Point<'_> {
    /// Returns `count` values with the shape of the response times, and the mean `mean_s`.
    pub(crate) fn sample(self, count: usize, mean_s: f64) -> Sample {
        let own = &self.load.answers.quantiles_s;
        let values =
            interpolated(if own.is_empty() { &self.test.whole.answers.quantiles_s } else { own }, count);
        let scale = mean_s * count as f64 / values.iter().sum::<f64>();
        let scaled =
            |index: usize| if scale.is_finite() && scale > 0.0 { values[index] * scale } else { mean_s };
        (0..count).map(|index| scaled(index).clamp(DURATION_S_MIN, DURATION_S_MAX)).collect()
    }

    /// The upper end of the 95 % confidence interval of the mean response time.
    pub(crate) fn mean_s_max(self) -> f64 {
        let answers = &self.load.answers;
        let cv = self.sample(VALUE_COUNT, answers.mean_s).cv();
        answers.mean_s * (1.0 + 2.0 * cv / (answers.count as f64).sqrt())
    }

    /// Whether the requests ended more slowly than they were due. A test also lasts until its last response, which
    /// takes `response_s`.
    pub(crate) fn has_fallen_behind(self, response_s: f64) -> bool {
        let count = self.load.request_count() as f64;
        let length_s = count / self.load.request_hz;
        count < KEPT_RATIO * self.test.offered_hz * (length_s - response_s).max(SENDING_RATIO_MIN * length_s)
    }
}
