//! Divides a recording into *windows* whose requests differ, so that a nightly batch or a slow afternoon is replayed as it was.
//!
//! The requests are put into bins in the order of their arrival. Adjacent bins form the windows that maximize the normal
//! log-likelihood of one property of the requests, minus a penalty for each.

use ceiling_experiment::analysis::Estimate;

use super::checks::PEAK_S_MIN;
use super::deck::Deck;
use crate::common::{Sample, distinct, highest, mean_of, quantile_of};
use crate::limits::{TokenFit, terms, thresholds};
use crate::requests::load::{Load, Profile};
use crate::requests::{Node, Requests, WorkKind, Workload};

const BIN_COUNT_MAX: usize = 40;
/// The fewest requests in a bin. A window has at least two bins.
const BIN_SIZE_MIN: usize = 15;
/// A window starts with a phase of the arrival rate if it is within this fraction of the cycle.
const SNAP_RATIO: f64 = 0.03;
/// Two windows need this many bins.
const BIN_COUNT_MIN: usize = 4;
/// This fraction of the mean is added to each value before its logarithm is taken.
const LOG_OFFSET_RATIO: f64 = 0.1;
/// The least variance of those logarithms, so that tiny differences between constant requests form no window.
const VARIANCE_MIN: f64 = 1e-4;

/// A period with one arrival rate and one window.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Phase {
    pub(crate) name: String,
    /// Its start, in seconds since that of the first, and its duration.
    pub(crate) offset_s: f64,
    pub(crate) seconds: f64,
    /// The arrival rate, if that varies.
    pub(crate) rate_hz: Option<Estimate>,
    pub(crate) window: u16,
}

/// The start of a part of the cycle in seconds, and its window.
type Start = (f64, u16);

/// Returns the phases of a load that varies. If their requests differ, sorts `deck` into windows.
pub(super) fn phases(workload: &Workload, load: &Load, deck: &mut Deck) -> Vec<Phase> {
    let has_times = load.schedule.is_none() && workload.kind != WorkKind::Requests;
    let steady = || Profile::steady(&workload.recordings[load.peak_index]);
    let Some(cycle) = load.profile.clone().or_else(steady).filter(|_| has_times) else { return Vec::new() };
    let of_peak = deck.cards.iter().filter(|card| usize::from(card.recording) == load.peak_index);
    let mut cards: Vec<_> = of_peak.map(|card| (cycle.offset_s(card.arrived_ns), card.request)).collect();
    cards.sort_by(|one, other| one.0.total_cmp(&other.0));
    let mut properties = Vec::from(properties(&workload.requests, &cards));
    // While a queue grows, the later requests wait for unrecorded ones, so their durations keep some waits. Their tokens do not.
    if !load.is_closed() && deck.strains[load.peak_index].utilization >= thresholds::OVERLOAD_RATIO {
        properties.truncate(1);
    }
    let starts = windows(&properties, &cards, &cycle).unwrap_or(vec![(0.0, 0)]);
    if starts.len() > 1 {
        deck.sort_into_windows(load, |card| window_at(&starts, cycle.offset_s(card.arrived_ns)));
    } else if load.profile.is_none() {
        return Vec::new();
    }
    let mut offsets_s: Vec<f64> =
        cycle.offsets_s().map(|(_, offset_s)| offset_s).chain(starts.iter().map(|start| start.0)).collect();
    offsets_s.sort_unstable_by(f64::total_cmp);
    offsets_s.dedup();
    offsets_s.push(cycle.seconds());
    let phase = |ends_s: &[f64]| {
        let offset_s = ends_s[0];
        let seconds = ends_s[1] - ends_s[0];
        let own = cycle.offsets_s().take_while(|own| own.1 <= offset_s && load.profile.is_some()).last();
        let rate_hz = own.map(|(own, _)| cycle.estimate(own.rate_hz(), own.count));
        Phase { name: cycle.name(offset_s), offset_s, seconds, rate_hz, window: window_at(&starts, offset_s) }
    };
    offsets_s.windows(2).map(phase).collect()
}

fn window_at(starts: &[Start], offset_s: f64) -> u16 {
    starts[starts.partition_point(|start| start.0 <= offset_s) - 1].1
}

/// The highest product of a phase's load and the mean of its `latencies`, which are in the order of the deck.
pub(super) fn busy_s(phases: &[Phase], deck: &Deck, latencies: &Sample) -> f64 {
    let rate_hz = |phase: &Phase| phase.rate_hz.map_or(1.0, |rate_hz| rate_hz.mean);
    let peak_hz = phases.iter().map(rate_hz).fold(0.0, f64::max);
    let of_phase = |phase: &Phase| {
        let own = deck.cards.iter().zip(latencies.values()).filter(|(card, _)| card.window == phase.window);
        mean_of(own.map(|(_, seconds)| *seconds)) * rate_hz(phase) / peak_hz
    };
    phases.iter().map(of_phase).reduce(f64::max).unwrap_or(latencies.mean_s())
}

/// The starts of the windows of `cards`, which are requests sorted by their offset in the cycle. Alike parts share a window.
fn windows(properties: &[Vec<f64>], cards: &[(f64, u32)], cycle: &Profile) -> Option<Vec<Start>> {
    let bin_count = (cards.len() / BIN_SIZE_MIN).min(BIN_COUNT_MAX);
    if bin_count < BIN_COUNT_MIN {
        return None;
    }
    let edges: Vec<usize> = (0..=bin_count).map(|bin| bin * cards.len() / bin_count).collect();
    let (best, gain) = highest(properties.iter().map(|values| partition(values, &edges)), |one| one.1)?;
    let is_significant = gain >= thresholds::WINDOW_GAIN_MIN / 2.0;
    if !is_significant {
        return None;
    }
    let mut starts: Vec<Start> = Vec::new();
    for (first, window) in best {
        let offset_s = if first == 0 { 0.0 } else { snapped(cards[first].0, cycle) };
        starts.retain(|start| start.0 < offset_s);
        if offset_s < cycle.seconds() && starts.last().is_none_or(|last| last.1 != window) {
            starts.push((offset_s, window));
        }
    }
    // Number the windows that are left.
    let numbers = distinct(starts.iter().map(|start| start.1));
    starts.iter_mut().for_each(|start| start.1 = numbers.partition_point(|number| *number < start.1) as u16);
    let of_window = |window: usize, values: &[f64]| -> Sample {
        let own =
            cards.iter().zip(values).filter(|(card, _)| usize::from(window_at(&starts, card.0)) == window);
        own.map(|(_, value)| *value).collect()
    };
    let ends_s = || starts.iter().skip(1).map(|start| start.0).chain([cycle.seconds()]);
    let least_factor = |window: usize| {
        let own = starts.iter().zip(ends_s()).filter(|(start, _)| usize::from(start.1) == window);
        let is_short = own.map(|(start, end_s)| end_s - start.0).sum::<f64>() < PEAK_S_MIN;
        if is_short { thresholds::PEAK_FACTOR_MAX } else { thresholds::WINDOW_FACTOR_MIN }
    };
    let is_larger = |values: &Vec<f64>| {
        let mean = values.iter().sum::<f64>() / values.len() as f64;
        (0..numbers.len()).any(|window| of_window(window, values).mean_s() > least_factor(window) * mean)
    };
    let are_filled =
        (0..numbers.len()).all(|window| of_window(window, &properties[0]).count() >= BIN_SIZE_MIN);
    (are_filled && properties.iter().any(is_larger)).then(|| starts.clone())
}

/// The nearest start of a phase if there is one nearby, and otherwise the nearest minute, or hour of a day.
fn snapped(offset_s: f64, cycle: &Profile) -> f64 {
    let step_s = if cycle.period_ns.is_some() { 3_600.0 } else { 60.0 };
    let mut starts_s = cycle.offsets_s().map(|(_, start_s)| start_s).chain([cycle.seconds()]);
    let reach_s = (SNAP_RATIO * cycle.seconds()).max(step_s / 2.0);
    let near = starts_s.find(|start_s| (start_s - offset_s).abs() <= reach_s);
    near.unwrap_or((offset_s / step_s).round() * step_s)
}

/// For each request: its tokens, its work, its time outside the models, and its model time relative to its tokens.
fn properties(requests: &Requests, cards: &[(f64, u32)]) -> [Vec<f64>; 4] {
    let calls = |request: u32| requests.spans_of(request).iter().filter(|node| node.is_answer());
    let token_fit = TokenFit::of_calls(cards.iter().flat_map(|card| calls(card.1)));
    let of_request = |request: u32| {
        let work_s: f64 = requests.spans_of(request).iter().map(Node::own_s).sum();
        let model_s: f64 = calls(request).map(Node::own_s).sum();
        let expected_s: f64 = calls(request).map(|call| token_fit.seconds(terms(call))).sum();
        let slowness = if model_s > 0.0 { model_s / expected_s } else { 1.0 };
        [calls(request).map(Node::all_tokens).sum(), work_s, work_s - model_s, slowness]
    };
    let all: Vec<[f64; 4]> = cards.iter().map(|card| of_request(card.1)).collect();
    std::array::from_fn(|index| all.iter().map(|values| values[index]).collect())
}

/// The most likely parts of a sequence, which may start or end at the indices `edges`. Returns the first index and the window of
/// each, and the penalized gain in log-likelihood over one part.
fn partition(values: &[f64], edges: &[usize]) -> (Vec<(usize, u16)>, f64) {
    // The logarithm tames heavy tails, and the offset admits zeros.
    let offset = LOG_OFFSET_RATIO * values.iter().sum::<f64>() / values.len() as f64 + 1e-9;
    let logs: Vec<f64> = values.iter().map(|value| libm::log(value.max(0.0) + offset)).collect();
    let mean = logs.iter().sum::<f64>() / logs.len() as f64;
    let sums: Vec<f64> = edges.iter().map(|edge| logs[..*edge].iter().map(|log| log - mean).sum()).collect();
    let part = |from: usize, until: usize| (sums[until] - sums[from], (edges[until] - edges[from]) as f64);
    // Neighbors may be alike, as in a session. The differences of adjacent bins then show more noise than single values do.
    let bin_mean = |bin: usize| part(bin, bin + 1).0 / part(bin, bin + 1).1;
    let median = quantile_of((2..edges.len()).map(|end| (bin_mean(end - 1) - bin_mean(end - 2)).abs()), 0.5);
    let squares = logs.windows(2).map(|pair| (pair[1] - pair[0]) * (pair[1] - pair[0]));
    let of_values = squares.sum::<f64>() / (2 * logs.len()) as f64;
    let variance = of_values.max(part(0, 1).1 * median * median).max(VARIANCE_MIN);
    let likelihood = |(sum, count): (f64, f64)| sum * sum / count / (2.0 * variance);
    let penalty = thresholds::WINDOW_GAIN_MIN / 2.0;
    // For each edge: the best score up to it, and the edge at which its last part starts.
    let mut best = vec![(penalty, 0), (f64::MIN, 0)];
    for until in 2..edges.len() {
        let scores =
            (0..until - 1).map(|from| (best[from].0 + likelihood(part(from, until)) - penalty, from));
        best.extend(highest(scores, |score| score.0));
    }
    let mut cuts: Vec<usize> =
        std::iter::successors(Some(edges.len() - 1), |until| (*until > 0).then(|| best[*until].1)).collect();
    cuts.reverse();
    let mut windows: Vec<(f64, f64)> = Vec::new();
    let start = |ends: &[usize]| {
        let own = part(ends[0], ends[1]);
        let joined = |other: (f64, f64)| (own.0 + other.0, own.1 + other.1);
        let is_alike =
            |other: &(f64, f64)| likelihood(own) + likelihood(*other) - likelihood(joined(*other)) < penalty;
        let alike = windows.iter().position(is_alike);
        match alike {
            Some(window) => windows[window] = joined(windows[window]),
            None => windows.push(own),
        }
        (edges[ends[0]], alike.unwrap_or(windows.len() - 1) as u16)
    };
    (cuts.windows(2).map(start).collect(), best[edges.len() - 1].0)
}
