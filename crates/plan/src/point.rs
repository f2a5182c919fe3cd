//! The runs at one load, and what a plan reads from them.

use ceiling_core::metrics::{MetricKey, ResourceLoad};
use ceiling_experiment::analysis::Estimate;
use ceiling_experiment::run::{Cell, QueueLoad, RunResult, pooled_estimate, queue_loads};
use ceiling_scenario::Scenario;
use ceiling_search::judge::{Doubt, Extrapolation, Judgement, LimitCheck, Sample, Standing, Usage, judge};

use crate::runner::peak_to_mean;
use crate::survey::{FAILURE_RATIO_MAX, HOPELESS_RATIO};

/// More runs do not change the verdict on a metric that is this many half-widths of its interval from its limit.
const CLEAR_WIDTH_COUNT: f64 = 3.0;
/// Above this utilization, a further run may have a growing queue.
const CLEAR_UTILIZATION_MAX: f64 = 0.85;
/// The metrics that violate a requirement of every scenario if they are more than slightly above zero.
const FAILURES: [MetricKey; 5] = [
    MetricKey::GivenUp,
    MetricKey::Lost,
    MetricKey::LateRatio,
    MetricKey::LateStarts,
    MetricKey::LostUpdates,
];

/// The runs at one load.
#[derive(Clone, Debug)]
pub(crate) struct Point {
    pub(crate) load: f64,
    pub(crate) scenario: Scenario,
    pub(crate) cell: Cell,
    pub(crate) runs: Vec<RunResult>,
    pub(crate) judgement: Judgement,
    /// Whether the runs have exceeded the plan's own budget, which shows nothing about the scenario.
    pub(crate) is_cut_off: bool,
    pub(crate) queues: Vec<QueueLoad>,
    /// The utilization of each queue in its worst period, and the throughput in the peak phase.
    pub(crate) resources: Vec<ResourceLoad>,
    pub(crate) throughput_hz: f64,
}

impl Point {
    /// Whether its runs have several periods.
    pub(crate) fn has_periods(&self) -> bool {
        !self.runs[0].summary.figures.queues().latencies.is_empty()
    }

    pub(crate) fn of(load: f64, scenario: Scenario, cell: Cell, runs: Vec<RunResult>) -> Point {
        let Cell { topology, agent_count } = cell;
        let judgement = judge(Sample {
            scenario: &scenario,
            topology,
            agent_count,
            runs: &runs,
            solo_throughput_hz: None,
        });
        let (queues, factor) = (queue_loads(&runs), peak_to_mean(&scenario));
        let resources = queues
            .iter()
            .map(|queue| queue.resource.clone())
            .filter(|one| one.is_limit() && one.utilization > 0.0)
            .collect();
        let throughput_hz = pooled_estimate(&runs, MetricKey::Throughput).map_or(0.0, |hz| factor * hz.mean);
        Point { load, scenario, cell, runs, judgement, is_cut_off: false, queues, resources, throughput_hz }
    }

    pub(crate) fn mean(&self, metric: MetricKey) -> Option<f64> {
        let values: Option<Vec<f64>> =
            self.runs.iter().map(|run| run.summary.figures.value(metric)).collect();
        Some(Estimate::of(&values?)?.mean)
    }

    /// The estimate of a metric in its worst period, with the errors of a recording and of a fitted server.
    pub(crate) fn estimate(&self, metric: MetricKey) -> Option<Estimate> {
        let Cell { topology, agent_count } = self.cell;
        let sample = Sample {
            scenario: &self.scenario,
            topology,
            agent_count,
            runs: &self.runs,
            solo_throughput_hz: None,
        };
        Some(sample.worst_estimate(metric)?.0)
    }

    pub(crate) fn queue(&self, resource: &ResourceLoad) -> Option<&QueueLoad> {
        self.queues.iter().find(|queue| queue.resource.id == resource.id)
    }

    /// The error of a fitted server at this load.
    pub(crate) fn extrapolation(&self) -> Option<Extrapolation> {
        Extrapolation::of(&self.runs)
    }

    pub(crate) fn busiest(&self) -> Option<&ResourceLoad> {
        ResourceLoad::fullest(&self.resources)
    }

    pub(crate) fn peak_utilization(&self) -> f64 {
        self.busiest().map_or(0.0, |resource| resource.utilization)
    }

    pub(crate) fn utilization(&self, resource: &ResourceLoad) -> f64 {
        self.resources.iter().find(|own| own.id == resource.id).map_or(0.0, |own| own.utilization)
    }

    /// The utilizations at the offered requests per second.
    pub(crate) fn usage(&self) -> Usage {
        Usage { load: self.offered_hz(), resources: self.resources.clone() }
    }

    /// The requests per second in the peak phase, including those that fail.
    pub(crate) fn offered_hz(&self) -> f64 {
        self.throughput_hz / (1.0 - self.failure_ratio()).max(0.01)
    }

    /// The fraction of the requests that are lost, abandoned or rejected.
    pub(crate) fn failure_ratio(&self) -> f64 {
        [MetricKey::GivenUp, MetricKey::Lost]
            .into_iter()
            .filter_map(|metric| self.mean(metric))
            .fold(0.0, |sum, ratio| sum + ratio)
    }

    /// Whether failures or a fallback take load off the bottleneck, so that more than its capacity can be offered.
    pub(crate) fn sheds_load(&self) -> bool {
        self.failure_ratio() >= FAILURE_RATIO_MAX
            || self.mean(MetricKey::Fallbacks).is_some_and(|ratio| ratio > 0.0)
    }

    /// Whether further replicates would give the same verdict.
    pub(crate) fn is_clear(&self) -> bool {
        let Judgement { violations, doubt, checks, .. } = &self.judgement;
        let is_far = |LimitCheck { limit, value, .. }: &LimitCheck| {
            value.half_width.is_some_and(|half| (value.mean - limit.level).abs() >= CLEAR_WIDTH_COUNT * half)
        };
        let is_broken = checks.iter().any(|check| check.standing == Standing::Broken && is_far(check));
        let is_overloaded = !violations.is_empty() && self.peak_utilization() >= HOPELESS_RATIO;
        let is_calm = |run: &RunResult| {
            let has = |metric| run.summary.figures.value(metric) > Some(0.0);
            !run.summary.is_growing && !FAILURES.into_iter().any(has)
        };
        let holds = violations.is_empty()
            && doubt.is_none_or(Doubt::is_of_scenario)
            && checks.iter().all(is_far)
            && self.peak_utilization() <= CLEAR_UTILIZATION_MAX
            && self.runs.iter().all(is_calm);
        is_broken || is_overloaded || holds
    }

    /// Whether a budget has stopped the runs before they showed anything.
    pub(crate) fn is_over_budget(&self) -> bool {
        matches!(self.judgement.doubt, Some(Doubt::OverBudget(_))) && self.judgement.violations.is_empty()
    }

    /// Whether work completes, and the queues do not grow.
    pub(crate) fn is_steady(&self) -> bool {
        let growing_count = self.runs.iter().filter(|run| run.summary.is_growing).count();
        self.throughput_hz > 0.0 && 2 * growing_count <= self.runs.len()
    }
}
