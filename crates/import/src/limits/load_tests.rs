//! Finds the limit of load tests, and chooses the requests that stand for them.

use super::finder::{Finder, saturation};
use super::hosted::{TestFit, fit_server};
use super::{Evidence, Given, Limit, Limits};
use crate::common::Caveat;
use crate::error::ImportError;
use crate::read::record::{FAILURE_RATIO_MIN, Lengths, Load as TestLoad, LoadTest, Record};
use crate::requests::Workload;
use crate::requests::load::Load;
use crate::requests::load_tests::{Point, Points};

/// The name of the model that stands for a tested server.
const SERVER: &str = "server";
/// The range of the number of requests that are interpolated between the quantiles of a test.
const REQUEST_COUNTS: (usize, usize) = (100, 2_000);

pub(super) fn find(
    workload: &mut Workload,
    given: &Given,
    record: &mut Record,
) -> Result<(Limits, Load), ImportError> {
    let tests = std::mem::take(&mut workload.tests);
    let points = Points::new(&tests).ok_or_else(|| ImportError::File {
        file: record.formats.join(", "),
        message: "all requests of the test failed".to_owned(),
        help: "look for the cause in the output of the test, and run it again at a lower load".to_owned(),
    })?;
    let mut limits = match fit_server(&tests, record) {
        TestFit::Fitted(server, calls) => {
            let timed = calls.iter().map(|call| (server.idle_latency_s(*call), *call));
            workload.set_durations(&server.name, timed.collect());
            Limits { servers: vec![server], ..Limits::default() }
        }
        TestFit::TooFewLoads(tool, lengths) => {
            let mut limits = without_server(workload, &points);
            let what = "the server neither batches calls nor has a KV cache; fitting those needs tests at three loads";
            let remedy = format!("run: {}", tool.command("1 8 32", lengths.input, lengths.output));
            limits.caveats.push(Caveat { about: Some(SERVER.to_owned()), ..Caveat::warning(what, remedy) });
            limits
        }
        TestFit::Inapplicable => without_server(workload, &points),
    };
    let load = Load::steady(points.arrivals(!limits.is_empty(), record));
    let reached = points.most_productive().load.answers.rate_hz * points.light.load.answers.mean_s;
    limits.list = Finder::add_to_tested(workload, limits.list, given, reached)?;
    let unanswered = tests.iter().flat_map(LoadTest::loads).filter(|load| load.answers.count == 0);
    let ratio = unanswered
        .map(TestLoad::failure_ratio)
        .fold(limits.unexplained_failure_ratio.unwrap_or(0.0), f64::max);
    if ratio >= FAILURE_RATIO_MIN {
        let what = format!(
            "{:.0} % of the requests of a load test failed, and no limit in the scenario explains it",
            100.0 * ratio
        );
        let remedy = "import a test in which the requests succeed together with a heavier one";
        limits.caveats.push(Caveat { has_failures: true, ..Caveat::warning(what, remedy).overestimating() });
    }
    limits.unexplained_failure_ratio = Some(ratio);
    drop(points);
    workload.tests = tests;
    Ok((limits, load))
}

/// Seeks a limit in the summaries of the tests, and then in the single requests of the heaviest.
fn without_server(workload: &mut Workload, points: &Points<'_>) -> Limits {
    let found = saturation::find(points);
    let (test, unexplained_failure_ratio) = (points.heavy.test, Some(found.unexplained_failure_ratio));
    let is_measured = found.limit.as_ref().is_some_and(|(limit, _)| limit.evidence != Evidence::Assumed);
    if !is_measured && !test.requests.is_empty() && test.generation.is_none() {
        workload.set_calls(SERVER, test.requests.iter().map(|call| (*call, Lengths::default())));
        let list = Finder::find_queue(workload);
        if !list.is_empty() {
            return Limits { list, unexplained_failure_ratio, ..Limits::default() };
        }
    }
    // Without a limit nothing waits in the scenario, so it needs the response times of the highest load.
    let (point, mean_s) = match &found.limit {
        Some((_, service_s)) => (points.light, *service_s),
        None => (points.heavy, points.heavy.load.answers.mean_s),
    };
    set_interpolated(workload, point, mean_s);
    let list: Vec<Limit> = found.limit.into_iter().map(|(limit, _)| limit).collect();
    Limits { list, caveats: found.caveats, unexplained_failure_ratio, ..Limits::default() }
}

fn set_interpolated(workload: &mut Workload, point: Point<'_>, mean_s: f64) {
    let count = (point.load.answers.count as usize).clamp(REQUEST_COUNTS.0, REQUEST_COUNTS.1);
    let seconds = point.sample(count, mean_s);
    workload.set_durations(SERVER, seconds.values().iter().map(|one| (*one, Lengths::default())).collect());
}
