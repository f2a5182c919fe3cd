//! Chooses how a server is fitted to load tests.

use ceiling_serving::fit::{CurvePoint, Fit, fit_curve};

use super::FittedServer;
use super::evidence::{Evidence, spread, window};
use crate::common::{ImportCaveat, Sample, ascending, quantile_of};
use crate::limits::load_tests::SERVER;
use crate::read::record::{
    ClosedLoop, FAILURE_RATIO_MIN, GeneratedCall, Generation, KnownServer, Lengths, LoadTest, Pacing, Record,
    is_near, levels,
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
pub(super) const ERROR_RATIO_MAX: f64 = 0.25;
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

/// The load tests of a language model, in ascending order of their load.
pub(crate) struct ServerTests<'t>(Vec<Test<'t>>);

impl<'t> ServerTests<'t> {
    /// Returns `None` unless there are tests, and all have tokens and hardly a failure.
    pub(crate) fn of(tests: &'t [LoadTest], record: &mut Record) -> Option<Self> {
        let mut tests: Vec<Test<'_>> =
            tests.iter().map(|test| Some((test, test.generation.as_ref()?))).collect::<Option<_>>()?;
        // Rejections show a limit that the server's model does not have.
        if tests.iter().any(|(test, _)| test.whole.failure_ratio() >= FAILURE_RATIO_MIN) {
            record.warn("no model server is fitted, because a test has 1 % or more errors or rejections; leave that test out to fit one");
            return None;
        }
        tests.sort_by(|one, other| level(*one).total_cmp(&level(*other)));
        (!tests.is_empty()).then_some(ServerTests(tests))
    }

    /// Fits a server to these tests alone. Also returns the calls that its scenario replays.
    pub(crate) fn fit_alone(
        &self,
        caveats: &mut Vec<ImportCaveat>,
        record: &mut Record,
    ) -> Option<(FittedServer, Vec<Lengths>)> {
        let heaviest = self.heaviest().1;
        if self.suffice() {
            return Some((self.fit(record)?, rows(heaviest)));
        }
        if record.known_server != KnownServer::default() {
            record.warn(format!(
                "a model server needs tests at {LOAD_COUNT_MIN} loads, or {CALL_COUNT_MIN} single requests under a varying \
                 load; the input has {} and {}",
                self.load_count(),
                self.varying_levels().count()
            ));
        }
        let what =
            "the server neither batches calls nor has a KV cache; fitting those needs tests at three loads";
        let command = heaviest.tool.command("1 8 32", heaviest.lengths.input, heaviest.lengths.output);
        caveats.push(ImportCaveat {
            about: Some(SERVER.to_owned()),
            ..ImportCaveat::warning(what, format!("run: {command}"))
        });
        None
    }

    /// Whether their loads differ enough to determine a server.
    pub(super) fn suffice(&self) -> bool {
        let levels = self.varying_levels();
        let does_vary = levels.count() >= CALL_COUNT_MIN
            && levels.quantile(HIGH_LEVEL_QUANTILE) >= LEVEL_FACTOR_MIN * levels.quantile(LOW_LEVEL_QUANTILE);
        self.load_count() >= LOAD_COUNT_MIN || does_vary
    }

    fn load_count(&self) -> usize {
        let mut loads = ascending(self.0.iter().flat_map(|test| stage_levels(*test)).collect());
        loads.dedup_by(|load, lower| *load < LOAD_FACTOR_MIN * *lower);
        loads.len()
    }

    /// The load that each single call has met. A closed loop without stages has a lower load only while it starts.
    fn varying_levels(&self) -> Sample {
        let varying = self.0.iter().filter(|test| {
            let levels = stage_levels(**test);
            matches!(test.0.pacing, Pacing::Open(_)) || levels.iter().any(|level| *level != levels[0])
        });
        varying.flat_map(|(_, one)| levels(&one.calls, 0.0).values().to_vec()).collect()
    }

    fn heaviest(&self) -> Test<'t> {
        self.0[self.0.len() - 1]
    }

    /// Fits a server to tests that suffice, or warns why there is none.
    pub(super) fn fit(&self, record: &mut Record) -> Option<FittedServer> {
        let known = record.known_server;
        let evidence = self.evidence();
        if let Some(count) = evidence.running_beyond(known) {
            record.warn(format!(
                "{count:.0} calls ran at once in a load test, which `server.max_running` does not allow"
            ));
        }
        let is_usable = |fit: &Fit| {
            self.load_count() >= LOAD_COUNT_MIN
                && fit.error_ratio <= CURVE_ERROR_RATIO_MAX
                && evidence.fits_into(known.kv_tokens)
        };
        let by_curve = curve(&self.0, known).filter(is_usable).map(|fit| evidence.anchored(fit));
        // A server that misses the means of a closed loop may still fit its single calls.
        let has_loops = self.0.iter().any(|(test, own)| test.is_back_to_back() && !own.calls.is_empty());
        let by_calls = |fit: Fit| {
            let other = (has_loops && fit.error_ratio > ERROR_RATIO_MAX)
                .then(|| self.evidence_with(|_| None).fit(known));
            other.flatten().unwrap_or(fit)
        };
        let Some(fit) = by_curve.or_else(|| evidence.fit(known).map(by_calls)) else {
            let tokens = evidence.tokens_max();
            record.warn(format!(
                "no model server is fitted: a call of {tokens} tokens does not fit into `server.kv_tokens`"
            ));
            return None;
        };
        if fit.error_ratio > ERROR_RATIO_MAX {
            let error_pct = 100.0 * fit.error_ratio;
            let keys = [
                ("`server.replicas`", known.replica_count),
                ("`server.kv_tokens`", known.kv_tokens),
                ("`server.max_running`", known.running_max),
            ];
            let missing: Vec<&str> = keys.iter().filter(|key| key.1.is_none()).map(|key| key.0).collect();
            let advice =
                (!missing.is_empty()).then(|| format!(", and state {} with `--set`", missing.join(", ")));
            record.warn(format!(
                "no model server is fitted: the best misses the times by {error_pct:.0} %; check that all tests are of one \
                 server without other load{}",
                advice.unwrap_or_default()
            ));
            return None;
        }
        Some(self.server(fit, known))
    }

    /// Describes a `fit` to these tests.
    pub(super) fn server(&self, fit: Fit, known: KnownServer) -> FittedServer {
        let heaviest = self.heaviest();
        let inputs = self.0.iter().map(|(_, one)| match &one.calls[..] {
            [] => one.lengths.input,
            calls => quantile_of(calls.iter().map(|call| call.lengths.input), HIGH_LEVEL_QUANTILE),
        });
        FittedServer {
            name: MODEL.to_owned(),
            fit,
            known,
            measured_call_count: level(heaviest) / f64::from(fit.config.replica_count),
            lengths: heaviest.1.lengths,
            input_tokens_max: inputs.fold(0.0, f64::max),
            call_count: self.0.iter().map(|(test, _)| test.whole.answers.count as usize).sum(),
            tool: heaviest.1.tool,
        }
    }

    pub(super) fn evidence(&self) -> Evidence {
        self.evidence_with(ClosedLoop::detect)
    }

    /// `as_loop` decides which calls are replayed as a closed loop, and not at their own times.
    fn evidence_with(&self, as_loop: fn(&'t [GeneratedCall]) -> Option<ClosedLoop<'t>>) -> Evidence {
        let mut evidence = Evidence::default();
        let (lightest, own) = self.0[0];
        let is_alone = lightest.whole.user_count() == 1;
        let prefill_s = if is_alone { own.first_token_s / own.lengths.input } else { 0.0 };
        let chosen = || self.0.iter().rev().step_by(self.0.len().div_ceil(TEST_COUNT_MAX));
        for (test, generation) in chosen() {
            let count = (REPLAYED_COUNT_MAX / chosen().count())
                .max(CALLS_PER_USER_MIN * test.whole.user_count() as usize)
                .min(REPLAYED_COUNT_MAX);
            let closed = as_loop(&generation.calls).filter(|_| test.is_back_to_back());
            match (closed, window(&generation.calls, count)) {
                (Some(closed), _) => evidence.add_closed_loop(&closed, count),
                (None, ([], _)) => evidence.add_summary(test, generation, prefill_s),
                (None, (calls, measured)) => evidence.add_calls(calls, measured),
            }
        }
        evidence
    }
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

/// The number of calls in progress in a test, or in its heaviest stage.
fn level(test: Test<'_>) -> f64 {
    stage_levels(test).into_iter().fold(0.0, f64::max)
}

fn stage_levels((test, generation): Test<'_>) -> Vec<f64> {
    if test.is_back_to_back() {
        test.loads().iter().map(|load| load.user_count().into()).collect()
    } else if generation.calls.is_empty() {
        vec![test.whole.pressure()]
    } else {
        vec![levels(&generation.calls, 0.5).mean_s()]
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
        (test.0.is_back_to_back()
            && test.0.stages.len() < 2
            && first_token_s > 0.0
            && is_alike
            && own.cached == 0.0
            && concurrency >= 1.0)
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
    (timing.decode_step_s(1.0, 0.0) > 0.0).then_some(Fit { config: known.config(timing), ..fit })
}
