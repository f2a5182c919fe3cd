//! Extrapolates from the runs of a search to the load at which its bottleneck saturates.
//!
//! The bottleneck's curve gives the throughput there, and the pace of the agents turns that into their number. The capacity
//! has no interval.

use ceiling_core::internal::ServerLimit;
use ceiling_core::metrics::{MetricKey, ResourceLoad};

use super::evaluation::Evaluation;
use super::found::{Criterion, FoundCeiling};
use super::outlook::LIGHT_RATIO;
use crate::analysis::log_log_slope;
use crate::analysis::utilization::SATURATED_RATIO;
use crate::judge::demand::PooledUsage;
use crate::judge::{Outlook, Trend, Usage};
use crate::run::{QueueLoad, pooled_estimate, queue_loads};

/// Below this fraction of the ceiling, runs have too little work to measure utilization.
const EMPTY_RATIO: f64 = 0.1;

/// Runs within this relative distance of the ceiling represent the load at the ceiling.
const NEAR_RATIO: f64 = 0.2;

/// At or above this fraction of the required agent count, all work gets done.
const ENOUGH_RATIO: f64 = 0.97;

/// A saturated size contradicts a projection from this multiple of it.
const CONTRADICTING_FACTOR: f64 = 1.1;

/// Waiting clients may seem this much faster than those of a light load by chance.
const PACE_FACTOR_MAX: f64 = 1.03;

/// Tasks count as slowed from this multiple of their time at a light load. Less may be chance.
const SLOWED_FACTOR_MIN: f64 = 1.1;

/// Below this utilization, a self-hosted model is too far from saturation for a projection.
const HOSTED_RATIO_MIN: f64 = 0.75;

impl FoundCeiling {
    /// Returns the value at which the bottleneck would reach 100 % utilization, extrapolated from the per-agent
    /// throughput at light load.
    ///
    /// Returns `None` if only an extrapolation puts saturation before the ceiling, or if work fails or is repeated at the
    /// ceiling.
    pub fn capacity(&self) -> Option<f64> {
        self.saturation().filter(|_| self.failed_work().is_none())
    }

    /// Whether expired leases cause so much of the work at the ceiling that no capacity follows from its utilization.
    #[doc(hidden)]
    pub fn has_many_duplicates(&self) -> bool {
        self.check().is_some_and(|check| check.judgement.has_many_duplicates())
    }

    /// Like [`FoundCeiling::capacity`], but also if work fails at the ceiling.
    #[doc(hidden)]
    pub fn saturation(&self) -> Option<f64> {
        let mean = self.estimate.filter(|_| self.violation().is_none() && !self.has_many_duplicates())?.mean;
        if self.bottleneck.as_ref()?.is_kv_cache() {
            return self.peak().map(|peak| peak.top.value);
        }
        // At a plateau, the throughput stops growing before the bottleneck saturates.
        if self.has_only_own_arrivals() || self.outlook().is_some_and(|outlook| outlook.plateau.is_some()) {
            return None;
        }
        let corrected = self.outlook().and_then(Outlook::corrected_capacity);
        let projected =
            || self.projected_capacity(mean).filter(|capacity| (*capacity > mean) != self.is_need);
        corrected
            .or_else(projected)
            .filter(|capacity| self.peak().is_none_or(|peak| *capacity < peak.top.value))
    }

    /// Whether the agents are the most utilized resource only by their own arrivals, which more agents do not increase.
    fn has_only_own_arrivals(&self) -> bool {
        let is_by_utilization =
            !matches!(&self.broke_first, Some(Criterion::Limit(limit)) if !limit.limited.is_busy_share());
        // A stall fills the agents for a while, whatever their number.
        let is_in_period =
            self.nearest_evaluation().and_then(|one| self.bottleneck_in(one)?.period).is_some();
        let has_fault = is_in_period
            || self.evaluations.iter().any(|one| one.first().figures.value(MetricKey::Halted).is_some());
        self.bottleneck.as_ref().is_some_and(ResourceLoad::is_of_agents)
            && self.is_over_agents()
            && !(self.is_need || is_by_utilization && !has_fault || self.evaluations.iter().all(is_closed))
    }

    /// The capacity that the search's own runs project, which may lie on either side of the ceiling `mean`.
    pub(crate) fn projected_capacity(&self, mean: f64) -> Option<f64> {
        // Posts add more than proportional load with every agent.
        let has_posts = |one: &Evaluation| one.first().figures.value(MetricKey::BranchingFactor).is_some();
        // Calls slow down as they fill a replica's memory or slots, so these cannot be extrapolated.
        let is_filling = matches!(
            self.bottleneck.as_ref()?.id.server_limit(),
            Some(ServerLimit::KvCache | ServerLimit::Slots)
        );
        // Larger batches slow closed-loop clients down, so that they may never saturate a replica's compute.
        // A stall fills it only for a while.
        let lasting =
            self.nearest_evaluation().and_then(|one| Some(self.bottleneck_in(one)?.lasting_ratio()));
        let is_light = |one: &ResourceLoad| lasting.unwrap_or(1.0).min(one.busy_ratio) < HOSTED_RATIO_MIN;
        let is_slowing =
            self.bottleneck.as_ref().is_some_and(|one| one.hosting_server().is_some() && is_light(one))
                && self.evaluations.iter().all(is_closed);
        if is_filling || is_slowing || self.is_over_agents() && self.evaluations.iter().any(has_posts) {
            return None;
        }
        match () {
            () if self.is_need => self.capacity_of_size(mean),
            () if !self.is_over_agents() => self.capacity_of_load(mean),
            () => self.capacity_with_reuse(mean).or_else(|| self.capacity_of_agents(mean)),
        }
    }

    /// The size that a fixed load saturates.
    fn capacity_of_size(&self, need: f64) -> Option<f64> {
        let projected = self.pooled(|one| one.value >= ENOUGH_RATIO * need).over_size()?.reaches(1.0)?;
        // Waiting can add work, as when it lets outcomes expire. The search's own runs then saturate a larger size.
        let is_saturated = |one: &&Evaluation| {
            self.bottleneck_in(one).is_some_and(|queue| queue.resource.busy_ratio >= SATURATED_RATIO)
        };
        let larger = self
            .evaluations
            .iter()
            .filter(|one| (CONTRADICTING_FACTOR * projected..need).contains(&one.value));
        Some(larger.filter(is_saturated).map(|one| one.value).fold(projected, f64::max))
    }

    /// The value of a parameter that adds load. One that reduces the load cannot be extrapolated.
    fn capacity_of_load(&self, ceiling: f64) -> Option<f64> {
        let light = self.pooled(|one| is_light(one, ceiling) && one.value >= EMPTY_RATIO * ceiling);
        let curve =
            light.over_load().or_else(|| self.pooled(|one| self.is_near(one, ceiling)).over_load())?;
        curve.reaches(1.0).filter(|_| self.breaks_at >= self.holds_at)
    }

    /// The number of agents that would send the saturating throughput if they never waited.
    fn capacity_of_agents(&self, ceiling: f64) -> Option<f64> {
        let near = self.pooled(|one| self.is_near(one, ceiling));
        // In an open system, queueing does not reduce arrivals, so the more numerous runs near the ceiling give the pace.
        let light = self.pooled(|one| is_light(one, ceiling) && is_closed(one));
        let is_hindered =
            self.evaluations.iter().all(is_closed) && self.bottleneck.as_ref()?.busy_ratio >= SATURATED_RATIO;
        // A few agents may be no whole number of clients, which then seem slower than those at the ceiling.
        let light_hz = light
            .pace_hz()
            .map(|hz| near.pace_hz().filter(|near_hz| *near_hz > PACE_FACTOR_MAX * hz).unwrap_or(hz));
        let pace_hz = light_hz
            .filter(|_| is_hindered || !self.is_slowed_by_load(ceiling))
            .or(near.pace_hz().filter(|_| !is_hindered))
            .filter(|hz| *hz > 0.0)?;
        Some(near.over_throughput()?.reaches(1.0)? / pace_hz)
    }

    /// Whether model calls take longer at the ceiling than at a light load. Those of a self-hosted model always do, but that
    /// is a wait if the model is the bottleneck.
    fn is_slowed_by_load(&self, ceiling: f64) -> bool {
        let is_hosted = |resource: &ResourceLoad| resource.hosting_server().is_some();
        let execution_s = |one: &Evaluation| Some(pooled_estimate(&one.runs, MetricKey::DecideMean)?.mean);
        let light = self.lighter_than(ceiling / 2.0).or_else(|| self.lighter_than(ceiling));
        let times = light.and_then(execution_s).zip(self.best_near(ceiling).and_then(execution_s));
        let has_server =
            self.nearest_evaluation().is_some_and(|one| one.first().figures.loads().iter().any(is_hosted));
        !self.bottleneck.as_ref().is_some_and(is_hosted)
            && (has_server || times.is_some_and(|(light_s, near_s)| near_s > SLOWED_FACTOR_MIN * light_s))
    }

    /// With reuse, tasks get shorter as the swarm grows, and their demand changes. So both are taken near the ceiling, and
    /// follow their trend in the throughput from there. Returns `None` without reuse.
    fn capacity_with_reuse(&self, ceiling: f64) -> Option<f64> {
        let near = self.evaluations.iter().filter(|one| self.is_near(one, ceiling));
        let evaluation = near.max_by_key(|one| one.runs.len())?;
        evaluation.first().figures.value(MetricKey::Solves)?;
        let near = Operation::of(evaluation)?;
        let light = self.lighter_than(ceiling).and_then(Operation::of).unwrap_or_default();

        // The throughput at which the bottleneck saturates.
        let bottleneck = self.bottleneck_in(evaluation)?.resource;
        let capacity_hz = near.usage.curve(&bottleneck, &light.usage, Trend::Power).reaches(1.0)?;
        let factor = capacity_hz / near.usage.load;
        if !is_closed(evaluation) {
            return Some(factor * evaluation.value);
        }

        // By Little's law, the clients are that throughput times their cycle without waits. Reuse can only shorten the
        // processing time, and at most in inverse proportion to the throughput.
        let points = [&light, &near].map(|one| (one.usage.load, one.processing_s));
        let exponent = log_log_slope(&points).unwrap_or(0.0).clamp(-1.0, 0.0);
        let other_s = evaluation.value / near.usage.load - near.processing_s - near.wait_s;
        Some(capacity_hz * (near.processing_s * libm::pow(factor, exponent) + other_s))
    }

    fn is_near(&self, evaluation: &Evaluation, ceiling: f64) -> bool {
        (evaluation.value - ceiling).abs() <= NEAR_RATIO * ceiling
            && evaluation.runs.len() >= self.per_replicate.len()
    }

    /// The bottleneck's usage in the selected evaluations.
    fn pooled(&self, is_selected: impl Fn(&Evaluation) -> bool) -> PooledUsage {
        let mut pooled = PooledUsage::default();
        for one in self.evaluations.iter().filter(|one| self.is_precise(one) && is_selected(one)) {
            if let Some(queue) = self.bottleneck_in(one) {
                pooled.add(one.value, &one.runs, &queue);
            }
        }
        pooled
    }

    /// A single run is too noisy, unless the ceiling rests on it.
    fn is_precise(&self, evaluation: &Evaluation) -> bool {
        let is_nearest = self.nearest_evaluation().is_some_and(|nearest| nearest.value == evaluation.value);
        evaluation.runs.len() > 1 || (self.per_replicate.len() == 1 && is_nearest)
    }

    fn bottleneck_in(&self, evaluation: &Evaluation) -> Option<QueueLoad> {
        let id = &self.bottleneck.as_ref()?.id;
        queue_loads(&evaluation.runs).into_iter().find(|queue| queue.resource.id == *id)
    }
}

/// Whether work hardly waits. With few agents, a role may have a single agent that is overloaded.
fn is_light(evaluation: &Evaluation, ceiling: f64) -> bool {
    evaluation.value <= LIGHT_RATIO * ceiling && !evaluation.runs.iter().any(|run| run.summary.is_growing)
}

fn is_closed(evaluation: &Evaluation) -> bool {
    evaluation.runs.iter().all(|run| run.summary.figures.value(MetricKey::OfferedLoad).is_none())
}

/// The means of the runs at one agent count.
#[derive(Default)]
struct Operation {
    /// The utilizations, at the throughput in tasks per second.
    usage: Usage,
    /// The time per task in which agents work on it.
    processing_s: f64,
    /// The time per task in the queues of stations and of the provider.
    wait_s: f64,
}

impl Operation {
    fn of(evaluation: &Evaluation) -> Option<Operation> {
        let mean = |metric| Some(pooled_estimate(&evaluation.runs, metric)?.mean);
        Some(Operation {
            usage: Usage::of(mean(MetricKey::Throughput).filter(|hz| *hz > 0.0)?, &evaluation.runs),
            processing_s: mean(MetricKey::DecideMean)?,
            wait_s: mean(MetricKey::StationWaitMean)? + mean(MetricKey::ProviderMean).unwrap_or(0.0),
        })
    }
}
