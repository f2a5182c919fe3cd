//! Fits a server and its clients to load tests.

use ceiling_study::analysis::Estimate;

use super::jobs::NamedSample;
use super::{System, WorkKind};
use crate::limits::hosted::{FittedServer, TestFit, fit_server};
use crate::limits::load_tests::{Limit, Point, Points, limit};
use crate::read::record::{FAILURE_RATIO_MIN, LOAD_MAX, Load, LoadTest, Pacing, Record};
use crate::requests::load::Arrivals;

/// What load tests show of a server, in addition to its response times.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct TestedServer {
    pub(crate) limit: Option<Limit>,
    /// The self-hosted model that replaces `limit`, if the tests determine one.
    pub(crate) hosted: TestFit,
    /// The number of answers from which the response time is known.
    pub(crate) answer_count: usize,
    /// The mean number of successful requests in progress at the highest load.
    pub(crate) peak_call_count: u32,
    /// The reasons why the capacity may be lower than in the scenario.
    pub(crate) doubts: Vec<String>,
    /// The highest fraction of failed requests that the limit does not explain.
    pub(crate) unexplained_failure_ratio: f64,
}

/// The range of the number of requests that a scenario replays.
const REPLAYED_COUNTS: (usize, usize) = (100, 2_000);

impl TestedServer {
    pub(crate) fn fitted(&self) -> Option<&FittedServer> {
        if let TestFit::Fitted(server, _) = &self.hosted { Some(server) } else { None }
    }
}

/// Fits a system to the load tests. Returns `None` if no request succeeded.
pub(crate) fn fit(tests: &mut [LoadTest], record: &mut Record) -> Option<System> {
    tests.iter_mut().for_each(|test| test.explain_failures(&record.load_failures));
    tests.iter().for_each(|test| report(test, record));
    let points = Points::new(tests)?;
    let hosted = fit_server(tests, record);
    let is_hosted = matches!(hosted, TestFit::Fitted(..));
    let finding = if is_hosted { limit::Finding::default() } else { limit::find(&points) };
    let unanswered = tests.iter().flat_map(LoadTest::loads).filter(|load| load.answers.count == 0);
    let unexplained_failure_ratio =
        unanswered.map(Load::failure_ratio).fold(finding.unexplained_failure_ratio, f64::max);
    let mut doubts = finding.doubts;
    if unexplained_failure_ratio >= FAILURE_RATIO_MIN {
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
    let mut mean = test.offered_hz.max(load.request_hz).min(LOAD_MAX);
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
