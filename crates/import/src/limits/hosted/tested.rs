//! Fits a server to the load tests beside a recording, and finds the recorded model that it serves.
//!
//! Tests at three loads decide alone, and the recorded calls only check them. Fewer tests are fitted together with those calls.
//! The server then replaces the recorded durations.

use ceiling_numbers::{rounded, with_separators};
use ceiling_serving::FleetConfig;
use ceiling_serving::fit::Fit;

use super::evidence::is_saturated;
use super::load_tests::ERROR_RATIO_MAX;
use super::spans::{add_recordings, calls_of, lengths_of, mean_lengths};
use super::{Evidence, FittedServer, ServerTests};
use crate::common::{ImportCaveat, lowest, quantile_of};
use crate::limits::HOSTED_COUNT_MAX;
use crate::read::record::{GeneratedCall, KnownServer, Lengths, Record, levels};
use crate::requests::{Label, Requests, WorkKind, Workload};

/// A test is of another server if the recorded calls are faster or slower than it predicts by more than this factor.
const MISFIT_FACTOR_MAX: f64 = 1.5;
/// Recorded calls of more than this many times the tested length are an extrapolation.
const LENGTH_FACTOR_MAX: f64 = 1.3;

/// The calls of one model in each recording of real requests.
pub(super) struct Recorded {
    pub(super) label: Label,
    pub(super) recordings: Vec<Vec<GeneratedCall>>,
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
            .find_map(|model| model.checked(&model.fit_to_probe(requests, known)?, requests).ok());
    }
    if models.is_empty() || tests.iter().any(|test| test.generation.is_none()) {
        record.warn(
            "the load tests are skipped, because only a test to which a model server can be fitted combines with traces, \
             and those need token counts; import them separately",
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
        let what = format!(
            "the load test is skipped, because the calls of `{}` took {} times as long as on the tested server",
            requests.labels.text(model.label),
            rounded(factor, 2)
        );
        record.leave_open(
            what,
            "test the server of the recording, and check the units and the cached tokens in both files",
        );
    };
    model.checked(&server, requests).map_err(skip).ok()
}

impl Recorded {
    /// Names `server` after this model, or returns the factor by which the recorded calls contradict it.
    pub(super) fn checked(&self, server: &FittedServer, requests: &Requests) -> Result<FittedServer, f64> {
        let factor = self.slowness(&server.fit.config);
        // A sample hides the other calls that have slowed its own.
        let is_alike =
            factor >= 1.0 / MISFIT_FACTOR_MAX && (factor <= MISFIT_FACTOR_MAX || requests.is_sampled());
        if is_alike {
            Ok(FittedServer { name: requests.labels.text(self.label).to_owned(), ..server.clone() })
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
    pub(super) fn fit_with(
        &self,
        mut evidence: Evidence,
        requests: &Requests,
        known: KnownServer,
    ) -> Option<Fit> {
        if requests.is_sampled() {
            return None;
        }
        add_recordings(&mut evidence, &self.recordings);
        evidence.fit(known).filter(|fit| fit.error_ratio <= ERROR_RATIO_MAX)
    }
}

/// Each answered call, with the number of calls in progress halfway through it.
pub(super) fn with_levels(calls: &[GeneratedCall]) -> impl Iterator<Item = (&GeneratedCall, f64)> + Clone {
    calls.iter().zip(levels(calls, 0.5).values().to_vec())
}

impl FittedServer {
    /// The recorded model that has its name.
    pub(crate) fn label(&self, requests: &Requests) -> Option<Label> {
        requests.models.keys().copied().find(|label| requests.labels.text(*label) == self.name)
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

    /// Warns of each way in which the recorded calls go beyond the test, so that the capacity may be too high.
    pub(crate) fn extrapolations(&self, requests: &Requests) -> Vec<ImportCaveat> {
        let calls = self.label(requests).and_then(|label| calls_of(requests, label, false));
        let Lengths { input, cached, output } = mean_lengths(&calls.unwrap_or_default().concat());
        let name = &self.name;
        let tested_tokens = self.input_tokens_max + self.lengths.output;
        let too_long = (input + output > LENGTH_FACTOR_MAX * tested_tokens).then(|| {
            let what = format!(
                "a recorded call of `{name}` has {} tokens, but a tested one only {}, so the capacity may be too high",
                with_separators(&format!("{:.0}", input + output)),
                with_separators(&format!("{tested_tokens:.0}"))
            );
            ImportCaveat::warning(what, "test with prompts and answers of the recorded lengths")
        });
        let config = &self.fit.config;
        let client_count = self.measured_call_count * f64::from(config.replica_count);
        let has_room =
            config.running_max.is_none() && !is_saturated(config, client_count, input - cached, output);
        let unfilled = has_room.then(|| {
            let what = format!(
                "the test has not filled the slots of `{name}`, so the scenario has no limit on them"
            );
            ImportCaveat::warning(what, "import with `--set server.max_running=N`, or test with more clients")
        });
        [too_long, unfilled].into_iter().flatten().map(ImportCaveat::overestimating).collect()
    }
}
