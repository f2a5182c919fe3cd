//! Reads the bottleneck's utilization from the runs of a search.

use std::ops::Range;

use ceiling_core::metrics::{MetricKey, ResourceKind, ResourceLoad, RunStatus};
use ceiling_experiment::analysis::DemandCurve;
use ceiling_experiment::analysis::utilization::SATURATED_RATIO;
use ceiling_experiment::run::{QueueLoad, queue_loads};

use crate::judge::demand::PooledUsage;
use crate::judge::{Trend, Usage};
use crate::search::ceiling::outlook::LIGHT_RATIO;
use crate::search::{Evaluation, FoundCeiling};

/// Runs within this relative distance of the ceiling represent the load at the ceiling.
const NEAR_RATIO: f64 = 0.2;

/// A lighter load shows a trend only with this many tasks, which measure an exponential demand to 5 %.
const TREND_TASK_COUNT_MIN: u64 = 400;

/// A search that has found a ceiling and its bottleneck.
#[derive(Clone, Copy)]
pub(super) struct BottleneckRuns<'a> {
    pub(super) found: &'a FoundCeiling,
    pub(super) bottleneck: &'a ResourceLoad,
    /// The ceiling, or the need.
    pub(super) ceiling: f64,
}

impl<'a> BottleneckRuns<'a> {
    pub(super) fn of(found: &'a FoundCeiling) -> Option<Self> {
        Some(BottleneckRuns { found, bottleneck: found.bottleneck.as_ref()?, ceiling: found.estimate?.mean })
    }

    /// Whether the runs at any value have `metric`.
    pub(super) fn have(self, metric: MetricKey) -> bool {
        self.found.evaluations.iter().any(|one| one.first().figures.value(metric).is_some())
    }

    pub(super) fn have_reuse(self) -> bool {
        self.have(MetricKey::Solves)
    }

    /// Whether closed-loop clients send all the work.
    pub(super) fn are_closed(self) -> bool {
        self.found.evaluations.iter().all(Evaluation::is_closed)
    }

    /// Whether closed-loop clients saturate the bottleneck at the ceiling, as a requirement on latency may allow.
    pub(super) fn are_clients_throttled(self) -> bool {
        self.are_closed() && self.bottleneck.utilization >= SATURATED_RATIO
    }

    /// The bottleneck's curve over `load`, if its demand per task has followed `trend` on the way to the ceiling.
    pub(super) fn bent_curve(
        self,
        trend: Trend,
        load: impl Fn(&Evaluation) -> Option<f64>,
    ) -> Option<DemandCurve> {
        let near = self.found.best_near(self.ceiling).filter(|one| !self.is_saturated_in(one))?;
        let resource = self.queue_in(near)?.resource;
        // A self-hosted model serves larger batches as it fills, so its utilization shows no demand per task.
        if resource.hosting_server().is_some() {
            return None;
        }
        if trend == Trend::Falling && is_one_of_several(near, &resource) {
            return None;
        }
        let usage = |one: &Evaluation| Some(Usage::of(load(one)?, &one.runs));
        let curve = usage(near)?.curve(&resource, &usage(self.start_of_trend(near)?)?, trend);
        (curve.disproportional_fraction() > 0.0).then_some(curve)
    }

    /// The largest light load with enough tasks, if possible at most half of `near`.
    fn start_of_trend(self, near: &Evaluation) -> Option<&'a Evaluation> {
        let is_usable =
            |one: &&Evaluation| self.is_light(one) && one.completed_count() >= TREND_TASK_COUNT_MIN;
        let mut light = self.found.evaluations.iter().filter(is_usable);
        light.clone().rfind(|one| one.value <= near.value / 2.0).or_else(|| light.next_back())
    }

    /// The bottleneck's usage in the selected evaluations.
    pub(super) fn pooled(self, is_selected: impl Fn(&Evaluation) -> bool) -> PooledUsage {
        let mut pooled = PooledUsage::default();
        for one in self.found.evaluations.iter().filter(|one| self.is_precise(one) && is_selected(one)) {
            if let Some(queue) = self.queue_in(one) {
                pooled.add(one.value, &one.runs, &queue);
            }
        }
        pooled
    }

    /// A single run is too noisy, unless the ceiling rests on it.
    fn is_precise(self, evaluation: &Evaluation) -> bool {
        let is_nearest =
            self.found.nearest_evaluation().is_some_and(|nearest| nearest.value == evaluation.value);
        evaluation.runs.len() > 1 || (self.found.per_replicate.len() == 1 && is_nearest)
    }

    /// Whether work hardly waits. With few agents, a role may have a single agent that is overloaded.
    pub(super) fn is_light(self, evaluation: &Evaluation) -> bool {
        evaluation.value <= LIGHT_RATIO * self.ceiling
            && !evaluation.runs.iter().any(|run| run.judged().is_growing)
    }

    /// Whether `evaluation` represents the ceiling.
    pub(super) fn is_near(self, evaluation: &Evaluation) -> bool {
        self.is_close(evaluation) && !self.has_collapsed(evaluation)
    }

    fn is_close(self, evaluation: &Evaluation) -> bool {
        (evaluation.value - self.ceiling).abs() <= NEAR_RATIO * self.ceiling
            && evaluation.runs.len() >= self.found.per_replicate.len()
    }

    /// Whether the runs leave work unfinished, and complete less than those of a slightly lighter load.
    fn has_collapsed(self, evaluation: &Evaluation) -> bool {
        let mut lighter =
            self.found.evaluations.iter().filter(|one| one.value < evaluation.value && self.is_close(one));
        evaluation.runs.iter().any(|run| run.judged().status != RunStatus::Complete)
            && lighter.any(|one| one.throughput_hz() > evaluation.throughput_hz())
    }

    /// The simulated `values` at which the bottleneck is saturated.
    pub(super) fn saturated_values(self, values: Range<f64>) -> impl Iterator<Item = f64> {
        let within = self.found.evaluations.iter().filter(move |one| values.contains(&one.value));
        within.filter(move |one| self.is_saturated_in(one)).map(|one| one.value)
    }

    fn is_saturated_in(self, evaluation: &Evaluation) -> bool {
        self.queue_in(evaluation).is_some_and(|queue| queue.resource.utilization >= SATURATED_RATIO)
    }

    pub(super) fn queue_at_ceiling(self) -> Option<QueueLoad> {
        self.queue_in(self.found.nearest_evaluation()?)
    }

    pub(super) fn queue_in(self, evaluation: &Evaluation) -> Option<QueueLoad> {
        queue_loads(&evaluation.runs).into_iter().find(|queue| queue.resource.id == self.bottleneck.id)
    }
}

/// Whether `resource` is the fullest of a fixed number of instances, such as shards. More load spreads more evenly over
/// them. That looks like a falling demand, but it ends at an even spread, so no curve may follow it.
pub(super) fn is_one_of_several(evaluation: &Evaluation, resource: &ResourceLoad) -> bool {
    let mut loads = evaluation.first().figures.loads().iter();
    resource.kind != ResourceKind::Inbox && loads.any(|one| one.id == resource.id && one.instance.is_some())
}
