//! Detects work that slows down under load even after all known waits are subtracted.
//!
//! Such work contends for a resource that the scenario lacks. Durations are compared with the number of recent
//! *arrivals*, not with the concurrency: a random slow period also raises the concurrency, but does not cause more
//! arrivals.

use std::collections::BTreeMap;

use ceiling_experiment::analysis::Estimate;

use super::token_fit::{TokenFit, terms};
use crate::common::{Occupancy, Sample, mean_of, normal_scores};
use crate::limits::thresholds;
use crate::requests::{Label, Node, Outcome, Requests};

/// Consecutive durations are correlated, so errors are estimated by batch means: `BLOCK_COUNT` blocks of at least
/// `TIMES_PER_BLOCK_MIN` durations.
const BLOCK_COUNT: usize = 30;
const TIMES_PER_BLOCK_MIN: usize = 5;
/// The length of the window in which recent arrivals are counted, in mean durations.
const WINDOW_TIMES: f64 = 2.0;
/// Two recordings are compared if their concurrencies differ by at least this factor.
const CONCURRENCY_FACTOR_MIN: u32 = 2;

/// The arrival time and the duration of a span.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Timed {
    pub(crate) arrived_ns: i64,
    pub(crate) work_ns: i64,
}

/// By label: the first leaf of each complete request. By recording: the mean gap of each such request.
pub(crate) fn leaves_and_gaps(requests: &Requests) -> (BTreeMap<Label, Vec<u32>>, Vec<Vec<Timed>>) {
    let mut leaves: BTreeMap<Label, Vec<u32>> = BTreeMap::new();
    let mut gaps: Vec<Vec<Timed>> = vec![Vec::new(); requests.recording_count];
    for request in requests.list.iter().filter(|request| request.is_inner && !request.is_probe) {
        let Some(recording) = request.recording else { continue };
        let root = request.nodes.start;
        let mut total_ns = 0;
        for (index, node) in request.nodes.clone().map(|index| (index, requests.node(index))) {
            let is_leaf = requests.is_leaf(index);
            let own = leaves.entry(node.label).or_default();
            total_ns += node.gap_ns + if is_leaf { 0 } else { node.own_ns };
            // The calls of one request are not independent, so only its first counts.
            let is_first = own.last().is_none_or(|last| *last < root);
            if is_leaf && is_first && node.outcome == Outcome::Done {
                own.push(index);
            }
        }
        let mean_ns = total_ns / request.nodes.len() as i64;
        gaps[usize::from(recording)]
            .push(Timed { arrived_ns: requests.node(root).start_ns, work_ns: mean_ns });
    }
    (leaves, gaps)
}

/// By recording: the starts of the nodes, and the durations that they would have with the mean tokens.
pub(crate) fn without_token_effects(requests: &Requests, nodes: &[u32]) -> Vec<Vec<Timed>> {
    let token_fit = TokenFit::of_calls(requests.select(nodes));
    let mean_s = mean_of(requests.select(nodes).map(Node::own_s));
    let mut times = vec![Vec::new(); requests.recording_count];
    for call in requests.select(nodes) {
        let recording = requests.list[call.request as usize].recording.unwrap_or(0);
        let length_ns = call.own_ns as f64 * mean_s / token_fit.seconds(terms(call));
        times[usize::from(recording)].push(Timed { arrived_ns: call.start_ns, work_ns: length_ns as i64 });
    }
    times
}

/// Returns the factor by which work is slower at high load, if that is at least `least`. `recorded` has the work of each recording.
pub(crate) fn slowdown(mut recorded: Vec<Vec<Timed>>, least: f64) -> Option<f64> {
    recorded.retain(|times| times.len() >= BLOCK_COUNT * TIMES_PER_BLOCK_MIN);
    recorded.iter_mut().for_each(|times| times.sort_by_key(|one| one.arrived_ns));
    let factors =
        recorded.iter().filter_map(|times| within_recording(times)).chain(between_recordings(&recorded));
    factors.filter(|factor| factor.is_finite() && *factor >= least).max_by(f64::total_cmp)
}

/// Within one recording, returns the mean duration after an above-average number of arrivals ÷ the mean of the other
/// durations, if the effect is significant.
fn within_recording(times: &[Timed]) -> Option<f64> {
    let window_ns = (WINDOW_TIMES * seconds(times.iter()).mean_s() * 1e9) as i64;
    let before = |at_ns: i64| times.partition_point(|one| one.arrived_ns < at_ns);
    let recent_count = |at_ns: i64| before(at_ns) - before(at_ns.saturating_sub(window_ns));
    let counts: Sample = times.iter().map(|one| recent_count(one.arrived_ns) as f64).collect();
    let mean_count = counts.mean()?.mean;
    let scores = normal_scores(&times.iter().map(|one| one.work_ns).collect::<Vec<i64>>());
    let products: Vec<f64> =
        counts.values().iter().zip(scores).map(|(count, score)| (count - mean_count) * score).collect();
    let covariance = batch_means(&products)?;
    let mean_s = |is_busy: bool| {
        let selected = times.iter().zip(counts.values()).filter(|one| (*one.1 > mean_count) == is_busy);
        seconds(selected.map(|(timed, _)| timed)).mean_s()
    };
    let quiet_s = mean_s(false);
    let busy_s = mean_s(true);
    let chance = thresholds::SLOWDOWN_HALF_WIDTHS_MIN * covariance.half_width?;
    (covariance.mean > chance && max_in_progress(times) > 1).then(|| busy_s / quiet_s)
}

/// Returns the mean duration in the recording with the highest concurrency ÷ that in the recording with the lowest, if
/// the concurrency differs by at least a factor of 2 and the effect is significant.
fn between_recordings(recorded: &[Vec<Timed>]) -> Option<f64> {
    let by_concurrency: Vec<_> = recorded.iter().map(|times| (max_in_progress(times), times)).collect();
    let least = by_concurrency.iter().min()?;
    let most = by_concurrency.iter().max()?;
    let mean = |times: &[Timed]| batch_means(seconds(times.iter()).values());
    let quiet = mean(least.1)?;
    let busy = mean(most.1)?;
    let is_significant = busy.mean - quiet.mean
        > thresholds::SLOWDOWN_HALF_WIDTHS_MIN * (quiet.half_width? + busy.half_width?);
    (most.0 / CONCURRENCY_FACTOR_MIN >= least.0 && is_significant).then(|| busy.mean / quiet.mean)
}

fn max_in_progress(times: &[Timed]) -> u32 {
    Occupancy::new(times.iter().map(|one| (one.arrived_ns, one.arrived_ns + one.work_ns))).peak().max(1)
}

fn seconds<'t>(times: impl Iterator<Item = &'t Timed>) -> Sample {
    times.map(|one| one.work_ns as f64 / 1e9).collect()
}

fn batch_means(values: &[f64]) -> Option<Estimate> {
    let blocks = values.chunks_exact(values.len() / BLOCK_COUNT);
    Estimate::of(&blocks.map(|block| block.iter().sum::<f64>() / block.len() as f64).collect::<Vec<f64>>())
}
