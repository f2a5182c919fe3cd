//! Chooses how a server is fitted to load tests.

use ceiling_serving::fit::{CurvePoint, Fit, fit_curve};

use super::FittedServer;
use super::evidence::{Evidence, spread, window};
use crate::common::{ImportCaveat, Sample};
use crate::limits::load_tests::SERVER;
use crate::read::record::{
    FAILURE_RATIO_MIN, Generation, KnownServer, Lengths, LoadTest, Pacing, Record, is_near, levels,
};

/// The fewest different loads that determine a server. Loads differ by at least `LOAD_FACTOR_MIN`.
const LOAD_COUNT_MIN: usize = 3;
const LOAD_FACTOR_MIN: f64 = 1.2;
/// Fewer tests suffice if they have this many single calls, among which the load varies by this factor.
pub(crate) const CALL_COUNT_MIN: usize = 30;
const LEVEL_FACTOR_MIN: f64 = 2.5;
/// The most tests, and the most single calls, that a fit replays.
const TEST_COUNT_MAX: usize = 12;
pub(crate) const REPLAYED_COUNT_MAX: usize = 2_400;
/// The largest errors of a curve and of a replay with which a fit is used.
const CURVE_ERROR_RATIO_MAX: f64 = 0.1;
const ERROR_RATIO_MAX: f64 = 0.25;
/// The fewest and the most requests in the table of a scenario.
const ROW_COUNT_MIN: usize = 200;
const ROW_COUNT_MAX: usize = 2_000;

/// The name of the model in the scenario.
const MODEL: &str = "llm";
/// The quantile of the load among single calls that stands for the highest.
const HIGH_LEVEL_QUANTILE: f64 = 0.95;
/// The quantile that stands for the lowest.
const LOW_LEVEL_QUANTILE: f64 = 0.05;
/// Answers within this fraction of the mean length count as equally long.
const EQUAL_OUTPUT_RATIO: f64 = 0.05;
/// The tests of one curve have the same tokens within this fraction.
const ALIKE_LENGTH_RATIO: f64 = 0.1;
/// Calls have waited if their first token takes this many times as long as the prefills of others explain.
const PREFILL_WAIT_FACTOR_MAX: f64 = 1.3;
/// The first token must then also take this fraction of the latency.
const FIRST_TOKEN_RATIO_MIN: f64 = 0.2;
/// The fewest single calls that are replayed for each user of a test.
const CALLS_PER_USER_MIN: usize = 4;

/// A test with its tokens.
type Test<'t> = (&'t LoadTest, &'t Generation);

/// Fits a server to all of `tests`, if they are of a language model. Also returns the calls that its scenario replays.
pub(crate) fn fit_server(
    tests: &[LoadTest],
    caveats: &mut Vec<ImportCaveat>,
    record: &mut Record,
) -> Option<(FittedServer, Vec<Lengths>)> {
    let mut tests: Vec<Test<'_>> =
        tests.iter().map(|test| Some((test, test.generation.as_ref()?))).collect::<Option<_>>()?;
    // Rejections show a limit that the server's model does not have.
    if tests.iter().any(|(test, _)| test.whole.failure_ratio() >= FAILURE_RATIO_MIN) {
        record.warn("no model server is fitted, because a test has 1 % or more errors or rejections; leave that test out to fit one");
        return None;
    }
    tests.sort_by(|one, other| level(*one).total_cmp(&level(*other)));
    let &(_, heaviest) = tests.last()?;
    let mut loads: Vec<f64> = tests.iter().map(|test| level(*test)).collect();
    loads.dedup_by(|load, lower| *load < LOAD_FACTOR_MIN * *lower);
    // A closed loop has a lower load only while it starts.
    let open = tests.iter().filter(|(test, _)| matches!(test.pacing, Pacing::Open(_)));
    let calls: Sample = open.flat_map(|(_, one)| levels(&one.calls, 0.0).values().to_vec()).collect();
    let does_vary = calls.count() >= CALL_COUNT_MIN
        && calls.quantile(HIGH_LEVEL_QUANTILE) >= LEVEL_FACTOR_MIN * calls.quantile(LOW_LEVEL_QUANTILE);
    if loads.len() < LOAD_COUNT_MIN && !does_vary {
        if record.known_server != KnownServer::default() {
            record.warn(format!(
                "a model server needs tests at {LOAD_COUNT_MIN} loads, or {CALL_COUNT_MIN} single requests under a varying \
                 load; the input has {} and {}",
                loads.len(),
                calls.count()
            ));
        }
        let what =
            "the server neither batches calls nor has a KV cache; fitting those needs tests at three loads";
        let command = heaviest.tool.command("1 8 32", heaviest.lengths.input, heaviest.lengths.output);
        caveats.push(ImportCaveat {
            about: Some(SERVER.to_owned()),
            ..ImportCaveat::warning(what, format!("run: {command}"))
        });
        return None;
    }
    let known = record.known_server;
    let by_curve = curve(&tests, known)
        .filter(|fit| loads.len() >= LOAD_COUNT_MIN && fit.error_ratio <= CURVE_ERROR_RATIO_MAX);
    let evidence = evidence(&tests);
    let Some(fit) = by_curve.filter(|_| evidence.fits_into(known.kv_tokens)).or_else(|| evidence.fit(known))
    else {
        let tokens = evidence.tokens_max();
        record.warn(format!(
            "no model server is fitted: a call of {tokens} tokens does not fit into `server.kv_tokens`"
        ));
        return None;
    };
    if fit.error_ratio > ERROR_RATIO_MAX {
        let error_pct = 100.0 * fit.error_ratio;
        record.warn(format!("no model server is fitted: the best misses the times by {error_pct:.0} %; check that all tests are of one server, and pass its `--set server.replicas=N`, `server.kv_tokens` and `server.max_running`"));
        return None;
    }
    let server = FittedServer {
        name: MODEL.to_owned(),
        fit,
        known,
        measured_call_count: level(tests[tests.len() - 1]) / f64::from(fit.config.replica_count),
        lengths: heaviest.lengths,
        input_tokens_max: tests.iter().map(|test| test.1.lengths.input).fold(0.0, f64::max),
        call_count: tests.iter().map(|(test, _)| test.whole.answers.count as usize).sum(),
        tool: heaviest.tool,
    };
    Some((server, rows(heaviest)))
}

/// The calls that a scenario replays. Answers of one length would keep its users in step, so they are spread.
fn rows(test: &Generation) -> Vec<Lengths> {
    let chosen = test.calls.iter().step_by(test.calls.len().div_ceil(ROW_COUNT_MAX).max(1));
    let mut rows: Vec<Lengths> = chosen.map(|call| call.lengths).collect();
    if rows.len() < CALL_COUNT_MIN {
        rows = vec![test.lengths; ROW_COUNT_MIN];
    }
    let equal_count =
        rows.iter().filter(|row| is_near(row.output, test.lengths.output, EQUAL_OUTPUT_RATIO)).count();
    if 2 * equal_count > rows.len() {
        rows = (0..).zip(rows).map(|(index, row)| spread(row, index)).collect();
    }
    rows
}

/// The number of calls in progress in a test.
fn level((test, generation): Test<'_>) -> f64 {
    match test.pacing {
        _ if test.is_back_to_back() => test.whole.user_count().into(),
        _ if generation.calls.is_empty() => test.whole.pressure(),
        _ => levels(&generation.calls, 0.5).mean_s(),
    }
}

/// Fits closed loops of uncached calls with the same lengths, unless calls have waited for a slot or for memory.
fn curve(tests: &[Test<'_>], known: KnownServer) -> Option<Fit> {
    let lengths = tests[0].1.lengths;
    let replica_count = f64::from(known.replica_count.unwrap_or(1));
    let point = |test: &Test<'_>| {
        let own = test.1.lengths;
        let first_token_s = test.1.first_token_s;
        let latency_s = test.0.whole.answers.mean_s;
        let is_alike = is_near(own.input, lengths.input, ALIKE_LENGTH_RATIO)
            && is_near(own.output, lengths.output, ALIKE_LENGTH_RATIO);
        let concurrency = level(*test) / replica_count;
        (test.0.is_back_to_back() && is_alike && own.cached == 0.0 && concurrency >= 1.0)
            .then_some(CurvePoint { concurrency, first_token_s, latency_s })
    };
    let points = tests.iter().map(point).collect::<Option<Vec<_>>>().filter(|points| points.len() > 1)?;
    // Without such waits, a call waits on average for the prefill of at most half of the others.
    let has_waited = |point: &CurvePoint| {
        let most_s = points[0].first_token_s * (point.concurrency + 1.0) / (points[0].concurrency + 1.0);
        let reaches =
            |limit: Option<u32>, each| limit.is_some_and(|most| point.concurrency * each > f64::from(most));
        point.first_token_s > (PREFILL_WAIT_FACTOR_MAX * most_s).max(FIRST_TOKEN_RATIO_MIN * point.latency_s)
            || reaches(known.running_max, 1.0)
            || reaches(known.kv_tokens, lengths.input + lengths.output / 2.0)
    };
    if points.iter().any(has_waited) {
        return None;
    }
    let fit = fit_curve(&points, lengths.input, lengths.output);
    let timing = fit.config.timing;
    (timing.step_s + timing.batch_s > 0.0).then_some(Fit { config: known.config(timing), ..fit })
}

fn evidence(tests: &[Test<'_>]) -> Evidence {
    let mut evidence = Evidence::default();
    let chosen = || tests.iter().rev().step_by(tests.len().div_ceil(TEST_COUNT_MAX));
    for (test, generation) in chosen() {
        let count = (REPLAYED_COUNT_MAX / chosen().count())
            .max(CALLS_PER_USER_MIN * test.whole.user_count() as usize);
        match window(&generation.calls, count.min(REPLAYED_COUNT_MAX)) {
            ([], _) => evidence.add_summary(test, generation),
            (calls, measured) => evidence.add_calls(calls, measured),
        }
    }
    evidence
}
