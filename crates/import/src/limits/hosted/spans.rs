//! Fits a self-hosted model to the calls of each model that slows down under load without a limit that explains it.

use ceiling_serving::fit::Fit;

use super::evidence::{Evidence, window};
use super::{FittedServer, REPLAYED_COUNT_MAX};
use crate::common::mean_of;
use crate::limits::contention::{leaves_and_gaps, slowdown, without_token_effects};
use crate::limits::thresholds;
use crate::limits::token_fit::{TokenFit, terms};
use crate::read::record::{GeneratedCall, KnownServer, Lengths, Tool, levels};
use crate::requests::{Label, Node, Outcome, Requests};

/// The most recordings that a fit replays.
const RECORDING_COUNT_MAX: usize = 4;
/// With fewer calls at once, a slowdown has another cause than batching.
const LEVEL_MIN: f64 = 3.0;
/// A fit is used if its error is at most this, and at most this fraction of the error of a latency that ignores the load.
/// The noisy latencies of a provider's API fail this test.
const ERROR_RATIO_MAX: f64 = 0.2;
const RELATIVE_ERROR_MAX: f64 = 0.7;
/// The percentage of the calls that must state their tokens.
const COUNTED_PCT_MIN: usize = 90;
/// The quantile of the calls in progress that stands for their maximum.
const LEVEL_QUANTILE: f64 = 0.9;

/// Returns the server of the model `label`, if one explains the durations of its calls.
pub(crate) fn fitted(requests: &Requests, label: Label, known: KnownServer) -> Option<FittedServer> {
    // The calls of dropped requests would be missing from the load.
    if requests.is_sampled() {
        return None;
    }
    let times = without_token_effects(requests, leaves_and_gaps(requests).0.get(&label)?);
    // Only a model that slows down under load may be self-hosted.
    slowdown(times, thresholds::BATCH_SLOWDOWN_MIN)?;
    let recordings = calls_of(requests, label, false)?;
    let mut evidence = Evidence::default();
    add_recordings(&mut evidence, &recordings);
    let level = levels(&recordings[0], 0.5).quantile(LEVEL_QUANTILE);
    if level < LEVEL_MIN {
        return None;
    }
    let fit = evidence.fit(known)?;
    let calls = recordings.concat();
    let points =
        || answers(requests, label, false).map(|node| (terms(node), node.recorded_ns().max(1) as f64 / 1e9));
    let token_fit = TokenFit::fit(points());
    let errors = points().map(|(terms, seconds)| libm::log(token_fit.seconds(terms) / seconds));
    let plain_error_ratio = (errors.map(|error| error * error).sum::<f64>() / points().count() as f64).sqrt();
    let is_explained = fit.error_ratio <= ERROR_RATIO_MAX.min(RELATIVE_ERROR_MAX * plain_error_ratio);
    is_explained.then(|| FittedServer {
        name: requests.labels.text(label).to_owned(),
        ..server_of(fit, known, &calls, level)
    })
}

/// Describes a `fit` to `calls`, of which `level` were in progress at once. It has no name yet.
pub(super) fn server_of(fit: Fit, known: KnownServer, calls: &[GeneratedCall], level: f64) -> FittedServer {
    let lengths = mean_lengths(calls);
    FittedServer {
        name: String::new(),
        fit,
        known,
        measured_call_count: level / f64::from(fit.config.replica_count),
        lengths,
        input_tokens_max: lengths.input,
        call_count: calls.len(),
        tool: Tool::default(),
    }
}

pub(super) fn mean_lengths(calls: &[GeneratedCall]) -> Lengths {
    let mean = |tokens: fn(&Lengths) -> f64| mean_of(calls.iter().map(|call| tokens(&call.lengths)));
    Lengths { input: mean(|one| one.input), cached: mean(|one| one.cached), output: mean(|one| one.output) }
}

/// The answered calls of the model `label` in each recording of real requests, or else of probes. The recording with the most
/// calls at once comes first. Returns `None` if calls without tokens would be missing from the load.
pub(super) fn calls_of(
    requests: &Requests,
    label: Label,
    of_probes: bool,
) -> Option<Vec<Vec<GeneratedCall>>> {
    let mut recordings: Vec<Vec<GeneratedCall>> = vec![Vec::new(); requests.recording_count];
    for node in answers(requests, label, of_probes).filter(|node| node.recorded_ns() > 0) {
        let recording = requests.list[node.request as usize].recording;
        let Some((recording, lengths)) = recording.zip(lengths_of(node)) else { continue };
        let start_s = node.start_ns as f64 / 1e9;
        let latency_s = Some(node.recorded_s());
        recordings[usize::from(recording)].push(GeneratedCall {
            start_s,
            lengths,
            first_token_s: None,
            latency_s,
        });
    }
    recordings.retain(|calls| !calls.is_empty());
    let counted_count: usize = recordings.iter().map(Vec::len).sum();
    if 100 * counted_count < COUNTED_PCT_MIN * answers(requests, label, of_probes).count().max(1) {
        return None;
    }
    recordings.iter_mut().for_each(|calls| calls.sort_by(|one, other| one.start_s.total_cmp(&other.start_s)));
    recordings.sort_by_cached_key(|calls| std::cmp::Reverse(levels(calls, 0.5).mean_s().to_bits()));
    Some(recordings)
}

pub(super) fn lengths_of(call: &Node) -> Option<Lengths> {
    let cached = f64::from(call.tokens.cache_read);
    Lengths::new(Some(call.new_tokens() + cached), Some(cached), Some(call.tokens.output.into()))
}

fn answers(requests: &Requests, label: Label, of_probes: bool) -> impl Iterator<Item = &Node> + Clone {
    let is_answer = move |(index, node): &(u32, &Node)| {
        let is_chosen = requests.request_of(*index).is_probe == of_probes;
        node.label == label && node.outcome == Outcome::Done && requests.is_leaf(*index) && is_chosen
    };
    requests.indexed().filter(is_answer).map(|(_, node)| node)
}

/// Adds the densest calls of some of the `recordings`, which are replayed at their own times.
pub(super) fn add_recordings(evidence: &mut Evidence, recordings: &[Vec<GeneratedCall>]) {
    let chosen = || recordings.iter().step_by(recordings.len().div_ceil(RECORDING_COUNT_MAX));
    for (calls, measured) in chosen().map(|calls| window(calls, REPLAYED_COUNT_MAX / chosen().count())) {
        evidence.add_calls(calls, measured);
    }
}
