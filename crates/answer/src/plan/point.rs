//! The runs at one load, with their judgement.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::{MetricKey, ResourceId, ResourceLoad};
use ceiling_experiment::analysis::Estimate;
use ceiling_experiment::run::{QueueLoad, queue_loads};
use ceiling_scenario::Scenario;
use ceiling_search::judge::{TOLERANCE, Usage, Violation};
use ceiling_search::search::what_if::JudgedRuns;

/// The runs at one load.
#[derive(Clone, Debug)]
pub struct Point {
    /// The load, in the unit of the plan.
    pub load: f64,
    /// The runs.
    pub done: JudgedRuns,
    /// Whether the runs have exceeded the plan's own budget, which shows nothing about the scenario.
    pub(super) is_cut_off: bool,
    /// The queues that can limit the load, each in its worst period.
    pub(super) queues: Vec<QueueLoad>,
    /// The throughput in the peak phase.
    pub(super) throughput_hz: f64,
}

impl Point {
    pub(super) fn of(load: f64, done: JudgedRuns) -> Point {
        let mut queues = queue_loads(&done.runs);
        queues.retain(|queue| queue.resource.is_limit() && queue.resource.utilization > 0.0);
        let mean_hz = done.mean(MetricKey::Throughput).unwrap_or(0.0);
        let throughput_hz = peak_to_window(&done) * mean_hz;
        Point { load, done, is_cut_off: false, queues, throughput_hz }
    }

    /// Whether the runs have several periods.
    pub fn has_periods(&self) -> bool {
        !self.done.runs[0].judged().figures.queues().periods.is_empty()
    }

    /// The mean of a metric over the whole window.
    pub fn mean(&self, metric: MetricKey) -> Option<f64> {
        let values: Option<Vec<f64>> =
            self.done.runs.iter().map(|run| run.judged().figures.value(metric)).collect();
        Some(Estimate::of(&values?)?.mean)
    }

    pub(super) fn queue(&self, id: &ResourceId) -> Option<&QueueLoad> {
        self.queues.iter().find(|queue| queue.resource.id == *id)
    }

    pub(super) fn utilization(&self, id: &ResourceId) -> f64 {
        self.queue(id).map_or(0.0, |queue| queue.resource.utilization)
    }

    pub(super) fn peak_utilization(&self) -> f64 {
        ResourceLoad::fullest(&self.usage().resources).map_or(0.0, |resource| resource.utilization)
    }

    /// The utilizations at the offered requests per second.
    pub(super) fn usage(&self) -> Usage {
        let resources = self.queues.iter().map(|queue| queue.resource.clone()).collect();
        Usage { load: self.offered_hz(), resources }
    }

    /// The requests per second in the peak phase, including those that fail.
    pub(super) fn offered_hz(&self) -> f64 {
        self.throughput_hz / (1.0 - self.failure_ratio()).max(0.01)
    }

    /// The fraction of the requests that are lost, abandoned or rejected.
    pub(super) fn failure_ratio(&self) -> f64 {
        let ratios = [MetricKey::GivenUp, MetricKey::Lost].into_iter().filter_map(|metric| self.mean(metric));
        ratios.fold(0.0, |sum, ratio| sum + ratio)
    }

    /// Whether more requests fail than the requirements, or else the judge, tolerate.
    pub(super) fn fails_too_often(&self) -> bool {
        let judgement = &self.done.judgement;
        let metrics = [MetricKey::GivenUp, MetricKey::Lost, MetricKey::Rejected];
        let mut exceeded = judgement.checks.iter().filter(|check| !check.limit.holds(check.value.mean));
        judgement.violations.iter().any(|violation| matches!(violation, Violation::Failed(..)))
            || exceeded.any(|check| metrics.iter().any(|metric| check.limit.covers(*metric)))
    }

    /// Whether failures or a fallback take load off the bottleneck, so that more than its capacity can be offered.
    pub(super) fn sheds_load(&self) -> bool {
        self.failure_ratio() >= TOLERANCE || self.mean(MetricKey::Fallbacks) > Some(0.0)
    }

    /// Whether work completes, and the queues do not grow.
    pub(super) fn is_steady(&self) -> bool {
        let growing_count = self.done.runs.iter().filter(|run| run.judged().is_growing).count();
        self.throughput_hz > 0.0 && 2 * growing_count <= self.done.runs.len()
    }
}

/// The load of the peak phase as a multiple of the mean load.
pub(super) fn peak_to_mean(scenario: &Scenario) -> f64 {
    let Some(peak) = scenario.peak_load() else { return 1.0 };
    peak / scenario.workload.phases.mean_load(SimTime::ZERO, SimTime::MAX)
}

/// The load of the peak phase as a multiple of that in the measured window, which need not have whole cycles.
pub(super) fn peak_to_window(JudgedRuns { scenario, cell, runs, .. }: &JudgedRuns) -> f64 {
    let Some(peak) = scenario.peak_load() else { return 1.0 };
    let opens_at = SimTime::ZERO + SimDuration::from_s(runs[0].judged().warm_up_s);
    let closes_at = scenario.length().closes_at(cell.agent_count);
    let mean = (opens_at < closes_at).then(|| scenario.workload.phases.mean_load(opens_at, closes_at));
    mean.filter(|mean| *mean > 0.0).map_or_else(|| peak_to_mean(scenario), |mean| peak / mean)
}
