//! Fits a self-hosted model to the calls of each model that slows down under load without a limit that explains it.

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
    let times = without_token_effects(requests, leaves_and_gaps(requests).0.get(&label)?);
    // Only a model that slows down under load may be self-hosted.
    slowdown(times, thresholds::BATCH_SLOWDOWN_MIN.get())?;
    let is_call = |(index, node): &(u32, &Node)| {
        let is_real = !requests.request_of(*index).is_sampled && !requests.request_of(*index).is_probe;
        node.label == label && node.outcome == Outcome::Done && requests.is_leaf(*index) && is_real
    };
    let nodes = || requests.indexed().filter(is_call);
    let mut recordings: Vec<Vec<GeneratedCall>> = vec![Vec::new(); requests.recording_count];
    for (index, node) in nodes().filter(|(_, node)| node.recorded_ns() > 0) {
        let cached = f64::from(node.tokens.cache_read);
        let lengths =
            Lengths::new(Some(node.new_tokens() + cached), Some(cached), Some(node.tokens.output.into()));
        let Some((recording, lengths)) = requests.request_of(index).recording.zip(lengths) else { continue };
        let start_s = node.start_ns as f64 / 1e9;
        let latency_s = Some(node.recorded_s());
        let call = GeneratedCall { start_s, lengths, first_token_s: None, latency_s };
        recordings[usize::from(recording)].push(call);
    }
    recordings.retain(|calls| !calls.is_empty());
    // Calls without tokens would be missing from the load.
    let counted_count: usize = recordings.iter().map(Vec::len).sum();
    if 100 * counted_count < COUNTED_PCT_MIN * nodes().count().max(1) {
        return None;
    }
    recordings.iter_mut().for_each(|calls| calls.sort_by(|one, other| one.start_s.total_cmp(&other.start_s)));
    recordings.sort_by_cached_key(|calls| std::cmp::Reverse(levels(calls, 0.5).mean_s().to_bits()));
    let chosen = || recordings.iter().step_by(recordings.len().div_ceil(RECORDING_COUNT_MAX));
    let mut evidence = Evidence::default();
    for (calls, measured) in chosen().map(|calls| window(calls, REPLAYED_COUNT_MAX / chosen().count())) {
        evidence.add_calls(calls, measured);
    }
    let level = levels(&recordings[0], 0.5).quantile(LEVEL_QUANTILE);
    if level < LEVEL_MIN {
        return None;
    }
    let fit = evidence.fit(known)?;
    let calls = recordings.concat();
    let points = || nodes().map(|(_, node)| (terms(node), node.recorded_ns().max(1) as f64 / 1e9));
    let token_fit = TokenFit::fit(points());
    let errors = points().map(|(terms, seconds)| libm::log(token_fit.seconds(terms) / seconds));
    let plain_error_ratio = (errors.map(|error| error * error).sum::<f64>() / points().count() as f64).sqrt();
    let mean = |tokens: fn(&Lengths) -> f64| mean_of(calls.iter().map(|call| tokens(&call.lengths)));
    let input = mean(|one| one.input);
    let cached = mean(|one| one.cached);
    let output = mean(|one| one.output);
    (fit.error_ratio <= ERROR_RATIO_MAX.min(RELATIVE_ERROR_MAX * plain_error_ratio)).then(|| FittedServer {
        name: requests.labels.text(label).to_owned(),
        fit,
        known,
        measured_call_count: level / f64::from(fit.config.replica_count),
        lengths: Lengths { input, cached, output },
        input_tokens_max: input,
        call_count: calls.len(),
        tool: Tool::default(),
    })
}
