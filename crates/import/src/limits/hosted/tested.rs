//! Fits a server to the load tests beside a recording, and finds the recorded model that it serves.
//!
//! Tests at three loads decide alone, and the recorded calls only check them. Fewer tests are fitted together with those calls.
//! A probe that has called the real model, and no mock, is such a test. The server then replaces the recorded durations.

use ceiling_numbers::rounded;
use ceiling_serving::FleetConfig;
use ceiling_serving::fit::Fit;

use super::load_tests::ERROR_RATIO_MAX;
use super::spans::{add_recordings, calls_of, lengths_of, mean_lengths, server_of};
use super::{Evidence, FittedServer, REPLAYED_COUNT_MAX, ServerTests};
use crate::common::{ImportCaveat, Sample, lowest, quantile_of};
use crate::limits::HOSTED_COUNT_MAX;
use crate::limits::token_fit::TokenFit;
use crate::read::record::{ClosedLoop, GeneratedCall, KnownServer, Record, levels};
use crate::requests::{Label, Requests, WorkKind, Workload};

/// A test is of another server if the recorded calls are faster or slower than it predicts by more than this factor.
const MISFIT_FACTOR_MAX: f64 = 1.5;
/// The calls of a real server take at least this many times as long in a small batch as alone. Those of a mock do not.
const BATCH_FACTOR_MIN: f64 = 1.3;
/// The most calls of a small batch.
const SMALL_BATCH_COUNT_MAX: f64 = 4.0;
/// The fewest calls from which a duration is taken.
const CALL_COUNT_MIN: usize = 5;
/// Recorded prompts of more than this many times the tested length are an extrapolation.
const LENGTH_FACTOR_MAX: f64 = 2.0;

/// The calls of one model in each recording of real requests.
struct Recorded {
    label: Label,
    recordings: Vec<Vec<GeneratedCall>>,
}

/// Takes the load tests of `record`, and returns their server under the name of the model that it serves.
pub(crate) fn server(workload: &Workload, record: &mut Record) -> Option<FittedServer> {
    let tests = std::mem::take(&mut record.load_tests);
    let requests = &workload.requests;
    let recorded =
        |label: &Label| Some(Recorded { label: *label, recordings: calls_of(requests, *label, false)? });
    let labels = requests.models.keys().filter(|_| workload.kind == WorkKind::Workflows);
    let models: Vec<Recorded> = labels.filter_map(recorded).take(HOSTED_COUNT_MAX).collect();
    let known = record.known_server;
    if tests.is_empty() {
        return models
            .iter()
            .find_map(|model| model.checked(model.fit_to_probe(requests, known)?, requests).ok());
    }
    if models.is_empty() || tests.iter().any(|test| test.generation.is_none()) {
        record.warn(
            "the load tests are skipped, because only a test of a model server combines with traces, and both need token \
             counts; import them separately",
        );
        return None;
    }
    let tests = ServerTests::of(&tests, record)?;
    let alone = if tests.suffice() { Some(tests.fit(record)?) } else { None };
    let together =
        |model: &Recorded| Some(tests.server(model.fit_with(tests.evidence(), requests, known)?, known));
    let pairs = models.iter().filter_map(|model| Some((model, alone.clone().or_else(|| together(model))?)));
    let Some((model, server)) =
        lowest(pairs, |(model, server)| libm::log(model.slowness(&server.fit.config)).abs())
    else {
        record.warn("the load test is skipped, because no server fits both it and the recorded calls; test at three concurrencies");
        return None;
    };
    let skip = |factor: f64| {
        record.warn(format!(
            "the load test is skipped, because the calls of `{}` took {} times as long as on the tested server; check that \
             it is the same one, and that the traces count cached tokens",
            requests.labels.text(model.label),
            rounded(factor, 2)
        ));
    };
    model.checked(server, requests).map_err(skip).ok()
}

impl Recorded {
    /// Names `server` after this model, or returns the factor by which the recorded calls contradict it.
    fn checked(&self, server: FittedServer, requests: &Requests) -> Result<FittedServer, f64> {
        let factor = self.slowness(&server.fit.config);
        // A sample hides the other calls that have slowed its own.
        let is_alike =
            factor >= 1.0 / MISFIT_FACTOR_MAX && (factor <= MISFIT_FACTOR_MAX || requests.is_sampled());
        if is_alike {
            Ok(FittedServer { name: requests.labels.text(self.label).to_owned(), ..server })
        } else {
            Err(factor)
        }
    }

    /// The median of each call's duration ÷ the time that a server needs for it at the recorded concurrency.
    fn slowness(&self, config: &FleetConfig) -> f64 {
        let factor = |(call, level): (&GeneratedCall, f64)| {
            let lengths = call.lengths;
            (call.end_s() - call.start_s)
                / config.closed_latency_s(level, lengths.input - lengths.cached, lengths.output)
        };
        quantile_of(self.recordings.iter().flat_map(|calls| with_levels(calls)).map(factor), 0.5)
    }

    /// Fits a server to `evidence` and to these calls.
    fn fit_with(&self, mut evidence: Evidence, requests: &Requests, known: KnownServer) -> Option<Fit> {
        if requests.is_sampled() {
            return None;
        }
        add_recordings(&mut evidence, &self.recordings);
        evidence.fit(known).filter(|fit| fit.error_ratio <= ERROR_RATIO_MAX)
    }

    fn fit_to_probe(&self, requests: &Requests, known: KnownServer) -> Option<FittedServer> {
        let calls = calls_of(requests, self.label, true)?.swap_remove(0);
        let closed = ClosedLoop::detect(&calls).filter(|_| has_batches(&calls))?;
        let mut evidence = Evidence::default();
        evidence.add_closed_loop(&closed, REPLAYED_COUNT_MAX);
        let client_count = closed.stages().into_iter().map(|stage| closed.client_count(stage)).max()?;
        Some(server_of(self.fit_with(evidence, requests, known)?, known, &calls, client_count.into()))
    }
}

/// Each answered call, with the number of calls in progress halfway through it.
fn with_levels(calls: &[GeneratedCall]) -> impl Iterator<Item = (&GeneratedCall, f64)> + Clone {
    calls.iter().zip(levels(calls, 0.5).values().to_vec())
}

/// Whether even a few calls at once slow each other down.
fn has_batches(calls: &[GeneratedCall]) -> bool {
    let timed = |(call, _): (&GeneratedCall, f64)| {
        ([1.0, call.lengths.input - call.lengths.cached, call.lengths.output], call.end_s() - call.start_s)
    };
    let small = with_levels(calls).filter(|(_, level)| *level <= SMALL_BATCH_COUNT_MAX);
    let token_fit = TokenFit::fit(small.clone().map(timed));
    let [lone, batched] = [true, false].map(|is_lone| {
        let chosen = small.clone().filter(|(_, level)| (*level <= 1.0) == is_lone).map(timed);
        chosen.map(|(terms, seconds)| seconds / token_fit.seconds(terms)).collect::<Sample>()
    });
    lone.count().min(batched.count()) >= CALL_COUNT_MIN
        && batched.quantile(0.25) >= BATCH_FACTOR_MIN * lone.quantile(0.5)
}

impl FittedServer {
    /// The recorded model that has its name.
    pub(crate) fn label(&self, requests: &Requests) -> Option<Label> {
        requests.models.keys().copied().find(|label| requests.labels.text(*label) == self.name)
    }

    /// Whether a probe has called this server, and no mock.
    pub(crate) fn has_answered_probe(&self, requests: &Requests) -> bool {
        let probed = |label| Some(Recorded { label, recordings: calls_of(requests, label, true)? });
        let probed = self.label(requests).and_then(probed);
        probed.is_some_and(|calls| {
            has_batches(&calls.recordings[0]) && calls.checked(self.clone(), requests).is_ok()
        })
    }

    /// Gives each call of its model the duration that it has on this server alone.
    pub(crate) fn replace_durations(&self, requests: &mut Requests) {
        let label = self.label(requests);
        for index in 0..requests.nodes.len() as u32 {
            let call = requests.node(index);
            let is_own = Some(call.label) == label && call.is_answer() && requests.is_leaf(index);
            if let Some(lengths) = lengths_of(call).filter(|_| is_own) {
                requests.node_mut(index).own_ns = (1e9 * self.idle_latency_s(lengths)) as i64;
            }
        }
    }

    /// Warns if the recorded prompts are much longer than the tested ones.
    pub(crate) fn extrapolation(&self, requests: &Requests) -> Option<ImportCaveat> {
        let recorded = mean_lengths(&calls_of(requests, self.label(requests)?, false)?.concat());
        let what = format!(
            "the recorded prompts of `{}` have {:.0} tokens, but the tested ones only {:.0}, so the capacity may be too high",
            self.name, recorded.input, self.input_tokens_max
        );
        let caveat = ImportCaveat::warning(what, "test with prompts of the recorded length").overestimating();
        (recorded.input > LENGTH_FACTOR_MAX * self.input_tokens_max).then_some(caveat)
    }
}
