//! Extrapolates from the runs of a search to the load at which its bottleneck saturates.
//!
//! The bottleneck's curve gives the throughput there, and the pace of the agents turns that into their number. The capacity
//! has no interval, and no further run confirms it.

mod agents;
mod reuse;
mod runs;

use ceiling_core::metrics::{MetricKey, ServerLimit};

use self::runs::BottleneckRuns;
use super::evaluation::Evaluation;
use super::found::{Criterion, FoundCeiling};
use crate::judge::Trend;

/// Below this fraction of the ceiling, runs have too little work to measure utilization.
const EMPTY_RATIO: f64 = 0.1;

/// At or above this fraction of the required agent count, all work gets done.
const ENOUGH_RATIO: f64 = 0.97;

/// A saturated run contradicts a projection if their values differ by this factor.
const CONTRADICTING_FACTOR: f64 = 1.1;

/// Below this utilization, a self-hosted model is too far from saturation for a projection.
const HOSTED_RATIO_MIN: f64 = 0.75;

impl FoundCeiling {
    /// The value at which the bottleneck would reach 100 % utilization.
    ///
    /// Returns `None` if work fails or is repeated at the ceiling, or if the search's runs contradict the extrapolation. A
    /// value below the ceiling counts only if runs have shown saturation there.
    pub fn capacity(&self) -> Option<f64> {
        self.saturation().filter(|_| self.failed_work().is_none())
    }

    /// Like [`FoundCeiling::capacity`], but also if work fails at the ceiling.
    pub fn saturation(&self) -> Option<f64> {
        if self.violation().is_some() || self.has_many_duplicates() {
            return None;
        }
        let runs = BottleneckRuns::of(self)?;
        let peak = self.peak().map(|peak| peak.top.value);
        if runs.bottleneck.is_kv_cache() {
            return peak;
        }
        if !can_extrapolate(runs) {
            return None;
        }
        let capacity = extrapolated(runs)?;
        (is_credible(runs, capacity) && peak.is_none_or(|peak| capacity < peak)).then_some(capacity)
    }

    /// Whether expired leases cause so much of the work at the ceiling that no capacity follows from its utilization.
    pub fn has_many_duplicates(&self) -> bool {
        self.check().is_some_and(|check| check.judgement.has_many_duplicates())
    }

    /// Whether the bottleneck is a limit on the calls at once, and each further call slows the others down markedly.
    pub fn has_slowing_calls(&self) -> bool {
        self.outlook().is_some_and(|outlook| outlook.has_slowing_calls)
    }
}

/// Whether the bottleneck's utilization follows a curve up to saturation.
fn can_extrapolate(runs: BottleneckRuns<'_>) -> bool {
    let found = runs.found;
    // At a plateau, the throughput stops growing before the bottleneck saturates.
    let has_plateau = found.outlook().is_some_and(|outlook| outlook.plateau.is_some());
    // Calls slow down as they fill a replica's memory or slots.
    let is_filling =
        matches!(runs.bottleneck.id.server_limit(), Some(ServerLimit::KvCache | ServerLimit::Slots));
    // Closed-loop clients whose calls slow down may never saturate the model.
    let slows_clients = runs.are_closed() && (found.has_slowing_calls() || has_room_for_batches(runs));
    // Posts add more than proportional load with every agent.
    let has_posts = found.is_over_agents() && runs.have(MetricKey::BranchingFactor);

    !(has_plateau || is_filling || slows_clients || has_posts || has_agents_with_own_load(runs))
}

/// Whether the bottleneck is a self-hosted model that can still serve larger batches. A stall fills it only for a while.
fn has_room_for_batches(runs: BottleneckRuns<'_>) -> bool {
    let lasting_ratio = runs.queue_at_ceiling().map_or(1.0, |queue| queue.lasting_ratio());
    runs.bottleneck.hosting_server().is_some()
        && lasting_ratio.min(runs.bottleneck.utilization) < HOSTED_RATIO_MIN
}

/// Whether the bottleneck is agents that each bring their own arrivals, so that more of them are no fuller. They only look
/// like a limit if a fault fills them for a while, or if another requirement than a utilization has ended the search.
fn has_agents_with_own_load(runs: BottleneckRuns<'_>) -> bool {
    let found = runs.found;
    if !runs.bottleneck.is_of_agents() || !found.is_over_agents() || found.is_need || runs.are_closed() {
        return false;
    }
    let is_in_period = runs.queue_at_ceiling().is_some_and(|queue| queue.period.is_some());
    let has_fault = is_in_period || runs.have(MetricKey::Halted);
    has_fault
        || matches!(&found.broke_first, Some(Criterion::Limit(limit)) if !limit.limited.is_utilization())
}

/// The capacity that the runs project, which may lie on either side of the ceiling.
fn extrapolated(runs: BottleneckRuns<'_>) -> Option<f64> {
    if runs.found.is_need {
        saturated_size(runs)
    } else if !runs.found.is_over_agents() {
        saturating_value(runs)
    } else if runs.have_reuse() {
        reuse::saturating_count(runs)
    } else {
        agents::saturating_count(runs)
    }
}

/// The agent count that a fixed load saturates.
fn saturated_size(runs: BottleneckRuns<'_>) -> Option<f64> {
    let need = runs.ceiling;
    let projected = runs.pooled(|one| one.value >= ENOUGH_RATIO * need).over_size()?.reaches(1.0)?;
    // Waiting can add work, as when it lets outcomes expire. The search's own runs then saturate a larger size.
    Some(runs.saturated_values(CONTRADICTING_FACTOR * projected..need).fold(projected, f64::max))
}

/// The value of a key that saturates the bottleneck. A key that reduces the load cannot be extrapolated.
fn saturating_value(runs: BottleneckRuns<'_>) -> Option<f64> {
    let reduces_load = runs.found.breaks_at < runs.found.holds_at;
    if reduces_load {
        return None;
    }
    // Closed-loop clients send less as they wait, which is no trend of the demand.
    let open_load = |one: &Evaluation| (!one.is_closed()).then_some(one.value);
    let is_measurable = |one: &Evaluation| runs.is_light(one) && one.value >= EMPTY_RATIO * runs.ceiling;
    let curve = runs
        .bent_curve(Trend::Rising, open_load)
        .or_else(|| runs.bent_curve(Trend::Falling, open_load))
        .or_else(|| runs.pooled(is_measurable).over_load())
        .or_else(|| runs.pooled(|one| runs.is_near(one)).over_load())?;
    curve.reaches(1.0)
}

/// Whether the runs agree with an extrapolated `capacity`.
fn is_credible(runs: BottleneckRuns<'_>, capacity: f64) -> bool {
    if runs.found.is_need {
        return capacity <= runs.ceiling;
    }
    let saturates_earlier =
        runs.saturated_values(runs.ceiling..capacity / CONTRADICTING_FACTOR).next().is_some();
    !saturates_earlier && (capacity > runs.ceiling || has_passed_capacity(runs))
}

/// Whether the runs, and not only an extrapolation, show a capacity below the ceiling.
fn has_passed_capacity(runs: BottleneckRuns<'_>) -> bool {
    let is_steady_and_not_hosted = runs
        .queue_at_ceiling()
        .is_some_and(|one| one.period.is_none() && one.resource.hosting_server().is_none());
    is_steady_and_not_hosted
        && runs.are_clients_throttled()
        && runs.found.is_over_agents()
        && !runs.have_reuse()
}
