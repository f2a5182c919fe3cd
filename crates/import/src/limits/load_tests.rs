//! Finds the limit of load tests, and chooses the requests that stand for them.

use super::finder::{Finder, saturation};
use super::hosted::ServerTests;
use super::{Given, Limit, Limits};
use crate::common::ImportCaveat;
use crate::error::ImportError;
use crate::read::record::{FAILURE_RATIO_MIN, Lengths, Load as TestLoad, LoadTest, Record};
use crate::requests::Workload;
use crate::requests::load::Load;
use crate::requests::load_tests::Points;

/// The name of the model that stands for a tested server.
pub(super) const SERVER: &str = "server";
/// The range of the number of requests that are interpolated between the quantiles of a test.
const REQUEST_COUNT_MIN: usize = 100;
const REQUEST_COUNT_MAX: usize = 2_000;

pub(super) fn find(
    workload: &mut Workload,
    given: &Given,
    record: &mut Record,
) -> Result<(Limits, Load), ImportError> {
    if given.sampled_ratio.is_some() {
        record.warn("a load test has all its requests, so `--sampled` has no effect");
    }
    let tests = std::mem::take(&mut workload.tests);
    let help = "look for the cause in the output of the test, and run it again at a lower load";
    let points = Points::new(&tests).ok_or_else(|| {
        ImportError::file(record.formats.join(", "), "all requests of the test failed", help)
    })?;
    let mut caveats = Vec::new();
    let mut limits = match ServerTests::of(&tests, record).and_then(|all| all.fit_alone(&mut caveats, record))
    {
        Some((server, calls)) => {
            let timed = calls.iter().map(|call| (server.idle_latency_s(*call), *call));
            workload.set_durations(&server.name, &Vec::from_iter(timed));
            Limits { servers: vec![server], ..Limits::default() }
        }
        None => without_server(workload, &points),
    };
    limits.caveats.append(&mut caveats);
    if points.heavy.test.is_burst && limits.servers.is_empty() {
        record.leave_open(
            "a test sent all its requests in one burst, so its latencies are waits, and its requests are no users",
            "repeat it with `--max-concurrency 1`, and with the number of your users",
        );
    }
    let load = Load::steady(points.arrivals(!limits.is_empty(), record));
    let reached = points.most_productive().load.answers.rate_hz * points.light.load.answers.mean_s;
    limits.list = Finder::add_to_tested(workload, limits.list, given, reached)?;
    let unanswered = tests.iter().flat_map(LoadTest::loads).filter(|load| load.answers.count == 0);
    let of_answered = limits.unexplained_failure_ratio.unwrap_or(0.0);
    let ratio = unanswered.map(TestLoad::failure_ratio).fold(of_answered, f64::max);
    if ratio >= FAILURE_RATIO_MIN {
        let pct = 100.0 * ratio;
        let what = format!(
            "{pct:.0} % of the requests of a load test failed, and no limit in the scenario explains it"
        );
        let remedy = "import a test in which the requests succeed together with a heavier one";
        limits.caveats.push(ImportCaveat {
            has_failures: true,
            ..ImportCaveat::warning(what, remedy).overestimating()
        });
    }
    limits.unexplained_failure_ratio = Some(ratio);
    workload.tests = tests;
    Ok((limits, load))
}

/// Seeks a limit in the summaries of the tests, and then in the single requests of the heaviest.
fn without_server(workload: &mut Workload, points: &Points<'_>) -> Limits {
    let (found, service_s) = saturation::find(points);
    let test = points.heavy.test;
    if !found.list.iter().any(Limit::is_measured) && !test.requests.is_empty() && test.generation.is_none() {
        let calls =
            test.requests.iter().map(|one| (one.start_ns()..one.end_ns, one.outcome, Lengths::default()));
        workload.set_calls(SERVER, calls);
        let list = Finder::find_queue(workload);
        if !list.is_empty() {
            return Limits { list, caveats: Vec::new(), ..found };
        }
    }
    // Without a limit nothing waits in the scenario, so it needs the response times of the highest load.
    let point = if service_s.is_some() { points.light } else { points.heavy };
    let count = (point.load.answers.count as usize).clamp(REQUEST_COUNT_MIN, REQUEST_COUNT_MAX);
    let seconds = point.sample(count, service_s.unwrap_or(point.load.answers.mean_s));
    let calls: Vec<_> = seconds.values().iter().map(|one| (*one, Lengths::default())).collect();
    workload.set_durations(SERVER, &calls);
    found
}
