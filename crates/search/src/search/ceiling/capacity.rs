//! Extrapolates from the runs of a search to the load at which its bottleneck saturates.
//!
//! The bottleneck's curve gives the throughput there, and the pace of the agents turns that into their number. The capacity
//! has no interval, and no further run confirms it.

use ceiling_core::metrics::{MetricKey, ResourceKind, ResourceLoad, RunStatus, ServerLimit};
use ceiling_experiment::analysis::utilization::SATURATED_RATIO;
use ceiling_experiment::analysis::{DemandCurve, log_log_slope};
use ceiling_experiment::run::{QueueLoad, pooled_estimate, queue_loads};

use super::evaluation::Evaluation;
use super::found::{Criterion, FoundCeiling};
use super::outlook::LIGHT_RATIO;
use crate::judge::demand::PooledUsage;
use crate::judge::{Trend, Usage};

/// Below this fraction of the ceiling, runs have too little work to measure utilization.
const EMPTY_RATIO: f64 = 0.1;

/// Runs within this relative distance of the ceiling represent the load at the ceiling.
const NEAR_RATIO: f64 = 0.2;

/// At or above this fraction of the required agent count, all work gets done.
const ENOUGH_RATIO: f64 = 0.97;

/// A saturated run contradicts a projection if their values differ by this factor.
const CONTRADICTING_FACTOR: f64 = 1.1;

/// Waiting clients may seem this much faster than those of a light load by chance.
const PACE_FACTOR_MAX: f64 = 1.03;

/// Tasks count as slowed from this multiple of their time at a light load. Less may be chance.
const SLOWED_FACTOR_MIN: f64 = 1.1;

/// Below this utilization, a self-hosted model is too far from saturation for a projection.
const HOSTED_RATIO_MIN: f64 = 0.75;

/// A lighter load shows a trend only with this many tasks, which measure an exponential demand to 5 %.
const TREND_TASK_COUNT_MIN: u64 = 400;

/// The trends of reuse are followed up to this multiple of the throughput at the ceiling.
const REUSE_FACTOR_MAX: f64 = 2.0;

impl FoundCeiling {
    /// Returns the value at which the bottleneck would reach 100 % utilization, extrapolated from the per-agent
    /// throughput at light load.
    ///
    /// Returns `None` if only an extrapolation puts saturation before the ceiling, if the search's runs contradict the
    /// extrapolation, or if work fails or is repeated at the ceiling.
    pub fn capacity(&self) -> Option<f64> {
        self.saturation().filter(|_| self.failed_work().is_none())
    }

    /// Whether expired leases cause so much of the work at the ceiling that no capacity follows from its utilization.
    pub fn has_many_duplicates(&self) -> bool {
        self.check().is_some_and(|check| check.judgement.has_many_duplicates())
    }

    /// Like [`FoundCeiling::capacity`], but also if work fails at the ceiling.
    pub fn saturation(&self) -> Option<f64> {
        let mean = self.estimate.filter(|_| self.violation().is_none() && !self.has_many_duplicates())?.mean;
        if self.bottleneck.as_ref()?.is_kv_cache() {
            return self.peak().map(|peak| peak.top.value);
        }
        // At a plateau, the throughput stops growing before the bottleneck saturates.
        if self.has_only_own_arrivals() || self.outlook().is_some_and(|outlook| outlook.plateau.is_some()) {
            return None;
        }
        let capacity = self.projected_capacity(mean)?;
        let is_credible = if self.is_need {
            capacity <= mean
        } else {
            let mut before = self
                .evaluations
                .iter()
                .filter(|one| (mean..capacity / CONTRADICTING_FACTOR).contains(&one.value));
            (capacity > mean || self.has_passed_capacity()) && !before.any(|one| self.is_saturated_in(one))
        };
        (is_credible && self.peak().is_none_or(|peak| capacity < peak.top.value)).then_some(capacity)
    }

    /// Whether the agents are the most utilized resource only by their own arrivals, which more agents do not increase.
    fn has_only_own_arrivals(&self) -> bool {
        let is_by_utilization =
            !matches!(&self.broke_first, Some(Criterion::Limit(limit)) if !limit.limited.is_utilization());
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
    fn projected_capacity(&self, mean: f64) -> Option<f64> {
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
        let is_light = |one: &ResourceLoad| lasting.unwrap_or(1.0).min(one.utilization) < HOSTED_RATIO_MIN;
        let has_batches =
            self.bottleneck.as_ref().is_some_and(|one| one.hosting_server().is_some() && is_light(one));
        let is_slowing = (has_batches || self.has_slowing_calls()) && self.evaluations.iter().all(is_closed);
        if is_filling || is_slowing || self.is_over_agents() && self.evaluations.iter().any(has_posts) {
            return None;
        }
        match () {
            () if self.is_need => self.capacity_of_size(mean),
            () if !self.is_over_agents() => self.capacity_of_load(mean),
            () if self.has_reuse() => self.capacity_with_reuse(mean),
            () => self.capacity_of_agents(mean),
        }
    }

    /// Whether the bottleneck is a limit on the calls at once, and each further call slows the others down markedly.
    pub fn has_slowing_calls(&self) -> bool {
        self.outlook().is_some_and(|outlook| outlook.has_slowing_calls)
    }

    /// The size that a fixed load saturates.
    fn capacity_of_size(&self, need: f64) -> Option<f64> {
        let projected = self.pooled(|one| one.value >= ENOUGH_RATIO * need).over_size()?.reaches(1.0)?;
        // Waiting can add work, as when it lets outcomes expire. The search's own runs then saturate a larger size.
        let larger = self
            .evaluations
            .iter()
            .filter(|one| (CONTRADICTING_FACTOR * projected..need).contains(&one.value));
        Some(larger.filter(|one| self.is_saturated_in(one)).map(|one| one.value).fold(projected, f64::max))
    }

    /// The value of a parameter that adds load. One that reduces the load cannot be extrapolated.
    fn capacity_of_load(&self, ceiling: f64) -> Option<f64> {
        let light = self.pooled(|one| is_light(one, ceiling) && one.value >= EMPTY_RATIO * ceiling);
        // Closed-loop clients send less as they wait, which is no trend of the demand.
        let load = |one: &Evaluation| (!is_closed(one)).then_some(one.value);
        let curve = [Trend::Rising, Trend::Falling]
            .into_iter()
            .find_map(|trend| self.bent_curve(ceiling, trend, load))
            .or_else(|| light.over_load())
            .or_else(|| self.pooled(|one| self.is_near(one, ceiling)).over_load())?;
        curve.reaches(1.0).filter(|_| self.breaks_at >= self.holds_at)
    }

    /// The number of agents that would send the saturating throughput if they never waited.
    fn capacity_of_agents(&self, ceiling: f64) -> Option<f64> {
        let near = self.pooled(|one| self.is_near(one, ceiling));
        let is_hindered = self.is_hindered();
        let is_slowed = self.is_slowed_by_load(ceiling);
        // A ceiling may lie so far beyond the capacity that a fraction of it is no light load.
        let is_free = |one: &Evaluation| {
            !is_hindered
                || self.bottleneck_in(one).is_some_and(|queue| queue.resource.utilization <= LIGHT_RATIO)
        };
        // In an open system, queueing does not reduce arrivals, so the more numerous runs near the ceiling give the pace.
        let light = self.pooled(|one| is_light(one, ceiling) && is_closed(one) && is_free(one));
        // A few agents may be no whole number of clients, which then seem slower than those at the ceiling.
        let light_hz = light
            .pace_hz()
            .map(|hz| near.pace_hz().filter(|near_hz| *near_hz > PACE_FACTOR_MAX * hz).unwrap_or(hz));
        let pace_hz = light_hz
            .filter(|_| !is_slowed)
            .or(near.pace_hz().filter(|_| !is_hindered))
            .filter(|hz| *hz > 0.0)?;
        // Slower clients hold a resource for longer, but also send less.
        let is_offset = is_slowed && self.evaluations.iter().all(is_closed);
        let rising = self.bent_curve(ceiling, Trend::Rising, throughput_hz).filter(|_| !is_offset);
        Some(rising.or_else(|| near.over_throughput())?.reaches(1.0)? / pace_hz)
    }

    /// The bottleneck's curve over `load`, if its demand per task has followed `trend` on the way to the ceiling.
    fn bent_curve(
        &self,
        ceiling: f64,
        trend: Trend,
        load: impl Fn(&Evaluation) -> Option<f64>,
    ) -> Option<DemandCurve> {
        let near = self.best_near(ceiling).filter(|one| !self.is_saturated_in(one))?;
        let resource = self.bottleneck_in(near)?.resource;
        // A self-hosted model serves larger batches as it fills, so its utilization shows no demand per task.
        if resource.hosting_server().is_some()
            || trend == Trend::Falling && is_one_of_several(near, &resource)
        {
            return None;
        }
        let task_count =
            |one: &Evaluation| one.runs.iter().map(|run| run.summary.counts.completed).sum::<u64>();
        let mut light = self
            .evaluations
            .iter()
            .filter(|one| is_light(one, ceiling) && task_count(one) >= TREND_TASK_COUNT_MIN);
        let lighter =
            light.clone().rfind(|one| one.value <= near.value / 2.0).or_else(|| light.next_back())?;
        let usage = |one: &Evaluation| Some(Usage::of(load(one)?, &one.runs));
        let curve = usage(near)?.curve(&resource, &usage(lighter)?, trend);
        (curve.disproportional_fraction() > 0.0).then_some(curve)
    }

    /// Whether closed-loop clients saturate the bottleneck at the ceiling, as a requirement on latency may allow.
    fn is_hindered(&self) -> bool {
        self.evaluations.iter().all(is_closed)
            && self.bottleneck.as_ref().is_some_and(|one| one.utilization >= SATURATED_RATIO)
    }

    /// Whether the runs, and not only an extrapolation, show a capacity below the ceiling.
    fn has_passed_capacity(&self) -> bool {
        let queue = self.nearest_evaluation().and_then(|one| self.bottleneck_in(one));
        let is_plain =
            queue.is_some_and(|one| one.period.is_none() && one.resource.hosting_server().is_none());
        self.is_hindered() && self.is_over_agents() && is_plain && !self.has_reuse()
    }

    fn has_reuse(&self) -> bool {
        self.evaluations.iter().any(|one| one.first().figures.value(MetricKey::Solves).is_some())
    }

    fn is_saturated_in(&self, evaluation: &Evaluation) -> bool {
        self.bottleneck_in(evaluation).is_some_and(|queue| queue.resource.utilization >= SATURATED_RATIO)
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
    /// follow their trend in the throughput from there.
    fn capacity_with_reuse(&self, ceiling: f64) -> Option<f64> {
        let near = self.evaluations.iter().filter(|one| self.is_near(one, ceiling));
        let evaluation = near.max_by_key(|one| one.runs.len())?;
        let near = Operation::of(evaluation)?;
        let light = self.lighter_than(ceiling).and_then(Operation::of).unwrap_or_default();

        // The throughput at which the bottleneck saturates.
        let bottleneck = self.bottleneck_in(evaluation)?.resource;
        let mut capacity_hz = near.usage.curve(&bottleneck, &light.usage, Trend::Power).reaches(1.0)?;
        if is_one_of_several(evaluation, &bottleneck) {
            capacity_hz = capacity_hz.min(near.usage.proportional(&bottleneck).reaches(1.0)?);
        }
        let factor = Some(capacity_hz / near.usage.load).filter(|factor| *factor <= REUSE_FACTOR_MAX)?;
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

    /// Whether `evaluation` represents the ceiling. Runs that have collapsed do not: they leave work unfinished, and complete
    /// less than those of a lighter load.
    fn is_near(&self, evaluation: &Evaluation, ceiling: f64) -> bool {
        let is_close = |one: &Evaluation| {
            (one.value - ceiling).abs() <= NEAR_RATIO * ceiling && one.runs.len() >= self.per_replicate.len()
        };
        let mut lighter = self.evaluations.iter().filter(|one| one.value < evaluation.value && is_close(one));
        let has_collapsed = evaluation.runs.iter().any(|run| run.summary.status != RunStatus::Complete)
            && lighter.any(|one| throughput_hz(one) > throughput_hz(evaluation));
        is_close(evaluation) && !has_collapsed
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

/// Whether `resource` is the fullest of a fixed number of instances, such as shards. More load spreads more evenly over
/// them. That looks like a falling demand, but it ends at an even spread, so no curve may follow it.
fn is_one_of_several(evaluation: &Evaluation, resource: &ResourceLoad) -> bool {
    let mut loads = evaluation.first().figures.loads().iter();
    resource.kind != ResourceKind::Inbox && loads.any(|one| one.id == resource.id && one.instance.is_some())
}

fn throughput_hz(evaluation: &Evaluation) -> Option<f64> {
    Some(pooled_estimate(&evaluation.runs, MetricKey::Throughput)?.mean).filter(|hz| *hz > 0.0)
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
            usage: Usage::of(throughput_hz(evaluation)?, &evaluation.runs),
            processing_s: mean(MetricKey::DecideMean)?,
            wait_s: mean(MetricKey::StationWaitMean)? + mean(MetricKey::ProviderMean).unwrap_or(0.0),
        })
    }
}
