//! Fits a server and its clients to load tests.

use ceiling_study::analysis::Estimate;

use super::limit::{self, Limit};
use super::{DURATION_S_MAX, DURATION_S_MIN, KEPT_RATIO, Load, LoadTest, Pacing, VALUE_COUNT, interpolated};
use crate::arrivals::Arrivals;
use crate::hosted::{self, FittedServer, TestFit};
use crate::record::Record;
use crate::sample::Sample;
use crate::steps::NamedSample;
use crate::system::{System, WorkKind};

/// What load tests show of a server, in addition to its response times.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct TestedServer {
    pub(crate) limit: Option<Limit>,
    /// The self-hosted model that replaces `limit`, if the tests determine one.
    pub(crate) hosted: TestFit,
    /// The number of answers from which the response time is known.
    pub(super) answer_count: usize,
    /// The mean number of successful requests in progress at the highest load.
    pub(super) peak_call_count: u32,
    /// The reasons why the capacity may be lower than in the scenario.
    pub(crate) doubts: Vec<String>,
    /// The highest fraction of failed requests that the limit does not explain.
    pub(crate) unexplained_failure_ratio: f64,
}

/// A load, and the test that it belongs to.
#[derive(Clone, Copy)]
pub(super) struct Point<'t> {
    pub(super) test: &'t LoadTest,
    pub(super) load: &'t Load,
}

/// The loads that have answers, in ascending order, and how their requests arrive.
pub(super) struct Points<'t> {
    pub(super) all: Vec<Point<'t>>,
    pub(super) light: Point<'t>,
    pub(super) heavy: Point<'t>,
    /// The evidence for open arrivals. `None` stands for a closed loop.
    pub(super) open: Option<&'static str>,
}

/// The range of the number of requests that a scenario replays.
const REPLAYED_COUNTS: (usize, usize) = (100, 2_000);

impl TestedServer {
    pub(crate) fn fitted(&self) -> Option<&FittedServer> {
        if let TestFit::Fitted(server, _) = &self.hosted { Some(server) } else { None }
    }
}

/// Fits a system to the load tests. Returns `None` if no request succeeded.
pub(crate) fn system(tests: &mut [LoadTest], record: &mut Record) -> Option<System> {
    tests.iter_mut().for_each(|test| test.explain_failures(&record.load_failures));
    tests.iter().for_each(|test| report(test, record));
    let points = Points::of(tests)?;
    let hosted = hosted::of_load_tests(tests, record);
    let is_hosted = matches!(hosted, TestFit::Fitted(..));
    let finding = if is_hosted { limit::Finding::default() } else { limit::find(&points) };
    let unanswered = tests.iter().flat_map(LoadTest::loads).filter(|load| load.answers.count == 0);
    let unexplained_failure_ratio =
        unanswered.map(Load::failure_ratio).fold(finding.unexplained_failure_ratio, f64::max);
    let mut doubts = finding.doubts;
    if unexplained_failure_ratio >= limit::FAILURE_RATIO_MIN {
        doubts.push(format!(
            "Warning: {:.0} % of the requests of a load test failed, and no limit in the scenario explains it. \
             Import a test in which the requests succeed together with a heavier one.",
            100.0 * unexplained_failure_ratio
        ));
    }
    // Without a limit nothing waits in the scenario, so it needs the response times of the highest load.
    let timed = if finding.limit.is_some() { points.light } else { points.heavy };
    let mean_s = finding.limit.as_ref().map_or(timed.load.answers.mean_s, |limit| limit.service_s);
    let answer_count = timed.load.answers.count as usize;
    let seconds = timed.sample(answer_count.clamp(REPLAYED_COUNTS.0, REPLAYED_COUNTS.1), mean_s);
    let arrivals = match points.open {
        Some(evidence) => open(&points, evidence, is_hosted || finding.limit.is_some(), record),
        None => closed(&points, record),
    };
    let heavy = &points.heavy.load.answers;
    let peak_call_count = ((heavy.rate_hz * heavy.mean_s).ceil() as u32).max(1);
    let limit = finding.limit;
    let counts = tests.iter().map(|test| test.whole.request_count() as usize);
    Some(System {
        samples: vec![NamedSample { name: "request".into(), seconds }],
        server: Some(TestedServer {
            limit,
            hosted,
            answer_count,
            peak_call_count,
            doubts,
            unexplained_failure_ratio,
        }),
        work_count: counts.fold(0, usize::saturating_add),
        ..System::without_steps(WorkKind::Requests, arrivals)
    })
}

/// Reports the failures of a test, and the guesses of its reader.
fn report(test: &LoadTest, record: &mut Record) {
    let Load { failed_count, rejected_count, .. } = test.whole;
    record.note_failures(test.whole.failure_ratio());
    if failed_count > 0 {
        let ratio_pct = 100.0 * test.whole.failure_ratio();
        let decimals = if ratio_pct < 1.0 { 2 } else { 0 };
        let rejected = match rejected_count {
            0 => String::new(),
            count => format!(", {count} of them rejected by the server"),
        };
        record.warn(format!(
            "{failed_count} of the {} requests of a load test failed ({ratio_pct:.decimals$} %){rejected}; they do \
             not count as answers",
            test.whole.request_count()
        ));
    }
    test.guesses.iter().for_each(|guess| record.warn(*guess));
}

fn open(points: &Points<'_>, evidence: &str, is_limited: bool, record: &mut Record) -> Arrivals {
    record.warn(format!("the load tests are read as open arrivals, because {evidence}"));
    let Point { test, load } = points.heavy;
    let mut mean = test.offered_hz.max(load.request_hz).min(super::LOAD_MAX);
    if !is_limited && points.heavy.has_fallen_behind(load.answers.mean_s) {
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

fn closed(points: &Points<'_>, record: &mut Record) -> Arrivals {
    if points.heavy.test.pacing == Pacing::Unclear {
        record.warn("the load tests are assumed to be closed loops, in which users wait for their responses");
    }
    if !points.heavy.load.answers.is_concurrency_told {
        record.warn(
            "a test does not report its users, so the scenario has the fewest users that can send its requests",
        );
    }
    let closed = points.all.iter().filter(|point| !matches!(point.test.pacing, Pacing::Open(_)));
    let peak =
        |point: &Point<'_>| point.test.stages.iter().chain([&point.test.whole]).map(Load::user_count).max();
    let mut client_counts: Vec<u32> = closed.filter_map(peak).collect();
    client_counts.sort_unstable();
    client_counts.dedup();
    let (think_s, how) = points.think();
    Arrivals::Closed { client_counts, think: [think_s].into_iter().collect(), how }
}

impl<'t> Points<'t> {
    fn of(tests: &'t [LoadTest]) -> Option<Self> {
        let points = tests.iter().flat_map(|test| test.loads().iter().map(move |load| Point { test, load }));
        let mut all: Vec<Point<'t>> = points.filter(|point| point.load.answers.count > 0).collect();
        all.sort_by(|one, other| one.load.pressure().total_cmp(&other.load.pressure()));
        let (light, heavy) = (*all.first()?, *all.last()?);
        // The heaviest test that shows its pacing decides.
        let open = match all.iter().rev().map(|point| point.test.pacing).find(|one| *one != Pacing::Unclear) {
            Some(Pacing::Open(evidence)) => Some(evidence),
            _ => None,
        };
        Some(Points { all, light, heavy, open })
    }

    /// The think time of a closed loop, and its source.
    pub(super) fn think(&self) -> (f64, &'static str) {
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
    fn sample(self, count: usize, mean_s: f64) -> Sample {
        let own = &self.load.answers.quantiles_s;
        let values =
            interpolated(if own.is_empty() { &self.test.whole.answers.quantiles_s } else { own }, count);
        let scale = mean_s * count as f64 / values.iter().sum::<f64>();
        let values = if scale.is_finite() && scale > 0.0 {
            values.iter().map(|seconds| seconds * scale).collect()
        } else {
            vec![mean_s; count]
        };
        values.into_iter().map(|seconds| seconds.clamp(DURATION_S_MIN, DURATION_S_MAX)).collect()
    }

    /// The upper end of the 95 % confidence interval of the mean response time.
    pub(super) fn mean_s_max(self) -> f64 {
        let answers = &self.load.answers;
        let cv = self.sample(VALUE_COUNT, answers.mean_s).cv();
        answers.mean_s * (1.0 + 2.0 * cv / (answers.count as f64).sqrt())
    }

    /// Whether the requests ended more slowly than they were due. A test also lasts until its last response, which
    /// takes `response_s`.
    pub(super) fn has_fallen_behind(self, response_s: f64) -> bool {
        let count = self.load.request_count() as f64;
        let length_s = count / self.load.request_hz;
        count < KEPT_RATIO * self.test.offered_hz * (length_s - response_s).max(0.5 * length_s)
    }
}
