//! Extrapolates from the runs of a search to the load at which its bottleneck saturates.
//!
//! The capacity is extrapolated from the throughput per agent and the growth of reuse, and has no interval.

use ceiling_core::internal::{ResourceId, ServerLimit};
use ceiling_core::metrics::MetricKey;

use super::evaluation::Evaluation;
use super::found::FoundCeiling;
use crate::experiment::pooled_estimate;
use crate::experiment::queues::queue_loads;

/// Up to this fraction of the ceiling, queueing is negligible.
const LIGHT_RATIO: f64 = 0.6;

/// Below this fraction of the ceiling, runs have too little work to measure utilization.
const EMPTY_RATIO: f64 = 0.1;

/// Runs within this relative distance of the ceiling represent the load at the ceiling.
const NEAR_RATIO: f64 = 0.2;

/// At or above this fraction of the required agent count, all work gets done.
const ENOUGH_RATIO: f64 = 0.97;

impl FoundCeiling {
    /// Returns the value at which the bottleneck would reach 100 % utilization, extrapolated from the per-agent
    /// throughput at light load.
    ///
    /// Returns `None` if the extrapolation puts saturation before the ceiling, or if work fails at the ceiling.
    pub fn capacity(&self) -> Option<f64> {
        self.saturation().filter(|_| self.failed_work().is_none())
    }

    /// Like [`FoundCeiling::capacity`], but also if work fails at the ceiling.
    #[doc(hidden)]
    pub fn saturation(&self) -> Option<f64> {
        let mean = self.estimate.filter(|_| self.violation().is_none())?.mean;
        // Calls slow down as they fill a replica's memory or slots, so these cannot be extrapolated.
        match self.bottleneck.as_ref()?.id.server_limit() {
            Some(ServerLimit::KvCache) => return self.peak().map(|peak| peak.top.value),
            Some(ServerLimit::Slots) => return None,
            _ => (),
        }
        // Posts add more than proportional load with every agent.
        let has_posts = |one: &Evaluation| one.first().figures.value(MetricKey::BranchingFactor).is_some();
        if self.evaluations.iter().all(|one| one.value == f64::from(one.agent_count))
            && self.evaluations.iter().any(has_posts)
        {
            return None;
        }
        let capacity =
            self.capacity_at_light_load(mean).filter(|capacity| (*capacity > mean) != self.is_need);
        capacity.filter(|capacity| self.peak().is_none_or(|peak| *capacity < peak.top.value))
    }

    fn capacity_at_light_load(&self, mean: f64) -> Option<f64> {
        if self.is_need {
            // The total work is fixed, so utilization is inversely proportional to the agent count.
            let (values, loads) =
                self.totals(|one| one.value >= ENOUGH_RATIO * mean, |value, load, _| value * value * load)?;
            return Some(loads / values);
        }
        // With few agents, a role may have a single agent that is overloaded.
        let is_growing = |one: &Evaluation| one.runs.iter().any(|run| run.summary.is_growing);
        let is_light = |one: &Evaluation| one.value <= LIGHT_RATIO * mean && !is_growing(one);
        let is_near = |one: &Evaluation| {
            (one.value - mean).abs() <= NEAR_RATIO * mean && one.runs.len() >= self.per_replicate.len()
        };
        if self.evaluations.iter().any(|one| one.value != f64::from(one.agent_count)) {
            // At light load, utilization is proportional to a value that adds load. Values that reduce load cannot be
            // extrapolated.
            let is_load = self.breaks_at >= self.holds_at;
            let light =
                self.totals(|one| is_light(one) && one.value >= EMPTY_RATIO * mean, |_, load, _| load);
            let (values, loads) =
                light.or_else(|| self.totals(is_near, |_, load, _| load)).filter(|_| is_load)?;
            return (loads > 0.0).then_some(values / loads);
        }
        if let Some(capacity) = self.capacity_with_reuse(mean, is_near) {
            return Some(capacity);
        }
        let (agents, loads) = self.totals(is_near, |_, load, _| load)?;
        let (_, throughputs) = self.totals(is_near, |_, _, throughput| throughput)?;
        // In an open system, queueing does not reduce arrivals, so the more numerous runs near the ceiling are used
        // instead.
        let is_closed = |one: &Evaluation| {
            one.runs.iter().all(|run| run.summary.figures.value(MetricKey::OfferedLoad).is_none())
        };
        let per_agent = self.totals(|one| is_light(one) && is_closed(one), |_, _, throughput| throughput);
        let per_agent = per_agent.map_or(throughputs / agents, |(agents, throughputs)| throughputs / agents);
        (loads > 0.0 && per_agent > 0.0).then(|| throughputs / loads / per_agent)
    }

    /// With reuse, tasks get shorter as the swarm grows, and their demand changes. So both are taken near the ceiling, and
    /// follow their trend in the throughput from there. Returns `None` without reuse.
    fn capacity_with_reuse(&self, mean: f64, is_near: impl Fn(&Evaluation) -> bool) -> Option<f64> {
        let id = &self.bottleneck.as_ref()?.id;
        let near = self.evaluations.iter().filter(|one| is_near(one)).max_by_key(|one| one.runs.len())?;
        near.first().figures.value(MetricKey::Solves)?;
        let light = self.evaluations.iter().rfind(|one| one.value <= LIGHT_RATIO * mean);
        let (near, light) = (Operation::of(near, id)?, light.and_then(|one| Operation::of(one, id)));
        let exponent = |of: fn(&Operation) -> f64| {
            let slope = |light: &Operation| {
                libm::log(of(&near) / of(light)) / libm::log(near.throughput_hz / light.throughput_hz)
            };
            light.as_ref().map(slope).filter(|slope| slope.is_finite()).unwrap_or(0.0)
        };
        let demand_exponent = exponent(|one| one.utilization / one.throughput_hz).clamp(-0.5, 1.0);
        let factor = libm::pow(near.utilization, -1.0 / (1.0 + demand_exponent));
        if !near.is_closed {
            return Some(factor * near.agent_count);
        }
        let processing_s =
            near.processing_s * libm::pow(factor, exponent(|one| one.processing_s).clamp(-1.0, 0.0));
        let other_s = near.agent_count / near.throughput_hz - near.processing_s - near.wait_s;
        Some(factor * near.throughput_hz * (processing_s + other_s))
    }

    /// Sums the searched value and `term(value, bottleneck utilization, throughput)` over the runs of the selected
    /// evaluations. Skips evaluations with a single run unless the ceiling rests on one, and returns `None` if no runs remain.
    fn totals(
        &self,
        is_selected: impl Fn(&Evaluation) -> bool,
        term: impl Fn(f64, f64, f64) -> f64,
    ) -> Option<(f64, f64)> {
        let id = &self.bottleneck.as_ref()?.id;
        let is_precise = |one: &Evaluation| {
            let is_confirmation =
                || self.nearest_evaluation().is_some_and(|nearest| nearest.value == one.value);
            one.runs.len() > 1 || (self.per_replicate.len() == 1 && is_confirmation())
        };
        let selected = self.evaluations.iter().filter(|one| is_precise(one) && is_selected(one));
        let mut totals = (0.0, 0.0);
        for one in selected {
            let queues = queue_loads(&one.runs);
            let queue = queues.iter().find(|queue| queue.resource.id == *id);
            let throughputs =
                one.runs.iter().filter_map(|run| run.summary.figures.value(MetricKey::Throughput));
            for (load, throughput) in queue.into_iter().flat_map(|queue| &queue.values).zip(throughputs) {
                totals = (totals.0 + one.value, totals.1 + term(one.value, *load, throughput));
            }
        }
        (totals.0 > 0.0).then_some(totals)
    }
}

/// The means of the runs at one agent count.
struct Operation {
    agent_count: f64,
    is_closed: bool,
    throughput_hz: f64,
    /// The utilization of the bottleneck.
    utilization: f64,
    /// The time per task in which agents work on it.
    processing_s: f64,
    /// The time per task in the queues of stations and of the provider.
    wait_s: f64,
}

impl Operation {
    fn of(evaluation: &Evaluation, bottleneck: &ResourceId) -> Option<Operation> {
        let mean = |metric| Some(pooled_estimate(&evaluation.runs, metric)?.mean);
        let mut resources = queue_loads(&evaluation.runs).into_iter().map(|queue| queue.resource);
        let resource = resources.find(|one| one.id == *bottleneck)?;
        Some(Operation {
            agent_count: evaluation.value,
            is_closed: mean(MetricKey::OfferedLoad).is_none(),
            throughput_hz: mean(MetricKey::Throughput).filter(|hz| *hz > 0.0)?,
            utilization: Some(resource.busy_ratio).filter(|ratio| *ratio > 0.0)?,
            processing_s: mean(MetricKey::DecideMean)?,
            wait_s: mean(MetricKey::StationWaitMean)? + mean(MetricKey::ProviderMean).unwrap_or(0.0),
        })
    }
}
