//! The results of runs and cells, and estimates over their replicates.

use ceiling_core::kernel::SimTime;
use ceiling_core::metrics::{MetricKey, Readings, ResourceId, ResourceLoad, RunStatus, RunSummary};
use ceiling_scenario::{Horizon, Scenario};

use super::{Cell, FailedWork};
use crate::analysis::{Estimate, Part, Pooled, Precision};

/// A finished run with its wall-clock time.
#[derive(Clone, Debug)]
pub struct RunResult {
    /// The zero-based replicate number.
    pub replicate: u32,
    /// The run's status and metrics.
    pub summary: RunSummary,
    /// The wall-clock time in nanoseconds. It is not included in any hash.
    pub wall_ns: u64,
}

impl RunResult {
    /// The run by which the load is judged. It has no events, but their periods and their effects.
    pub fn judged(&self) -> &RunSummary {
        self.summary.judged()
    }

    /// The run with its events, as if they were part of the load.
    pub fn as_written(&self) -> RunResult {
        RunResult { summary: RunSummary { without_events: None, ..self.summary.clone() }, ..*self }
    }
}

/// Which summary of a run an estimate uses.
#[derive(Clone, Copy)]
enum View {
    /// That of the tables, which seed their bootstrap with the digest, so that stored results can be reproduced.
    Written,
    /// That of verdicts. The digest changes with every event, even with those of a limit that is never reached.
    Judged,
}

impl View {
    fn of(self, run: &RunResult) -> &RunSummary {
        match self {
            View::Written => &run.summary,
            View::Judged => run.judged(),
        }
    }

    fn seed(self, run: &RunResult) -> u64 {
        match self {
            View::Written => run.summary.digest,
            View::Judged => run.judged().counts.released,
        }
    }
}

/// A finished cell.
#[derive(Clone, Debug)]
pub struct CellResult {
    /// The topology and agent count.
    pub cell: Cell,
    /// Its runs, by replicate.
    pub runs: Vec<RunResult>,
    /// The events of the runs before them, which had not settled.
    pub discarded_event_count: u64,
}

impl CellResult {
    /// A cell whose first runs are its last.
    pub fn new(cell: Cell, runs: Vec<RunResult>) -> CellResult {
        CellResult { cell, runs, discarded_event_count: 0 }
    }

    /// The end of the window of its runs, which are those of `scenario`.
    pub fn closes_at(&self, scenario: &Scenario) -> SimTime {
        closes_at(scenario, self.cell.agent_count, &self.runs)
    }

    /// The worst status of its runs.
    pub fn status(&self) -> RunStatus {
        self.runs.iter().map(|run| run.summary.status).max().unwrap_or(RunStatus::Complete)
    }

    /// Returns a copy of the cell that has only the metrics of one kind of work or period, by its index among the groups.
    pub fn of_group(&self, group: usize) -> CellResult {
        let mut cell = self.clone();
        for run in &mut cell.runs {
            run.summary.change_both(|one| one.figures = one.groups.get(group).cloned().unwrap_or_default());
        }
        cell
    }

    /// Returns `true` if a task arrived in any run. A run without arrivals is complete, but has no metrics.
    pub fn has_arrivals(&self) -> bool {
        self.runs.iter().any(|run| run.summary.counts.released > 0)
    }

    /// The estimate of a metric over all runs, with its 95 % interval; `None` if the cell is unstable or any run lacks
    /// it.
    pub fn estimate_of(&self, metric: MetricKey) -> Option<Estimate> {
        pooled_estimate(&self.runs, metric)
    }

    /// Returns a metric's value in each run. The result is empty if the cell is unstable or any run lacks the metric.
    pub fn values_of(&self, metric: MetricKey) -> Vec<f64> {
        figures(&self.runs, metric, View::Written)
    }

    /// Whether any run has ended in its longest period of unavailability, and so has no recovery time.
    pub fn has_not_recovered(&self) -> bool {
        self.runs.iter().map(|run| &run.summary.figures).any(|figures| {
            figures.value(MetricKey::Availability).is_some_and(|ratio| ratio < 1.0)
                && figures.value(MetricKey::Recovery).is_none()
        })
    }

    /// Returns the load on the fullest queue of a resource in its worst period, with its 95 % interval. Returns `None` if the cell
    /// is unstable or any run lacks the resource.
    pub fn utilization_of(&self, id: &ResourceId) -> Option<Estimate> {
        let whole = self.estimate_of_resource(id, |load| Some(load.utilization))?;
        let worst = super::queue_loads(&self.runs).into_iter().find(|load| load.resource.id == *id);
        Some(worst.and_then(|load| load.estimate()).unwrap_or(whole))
    }

    /// Returns the mean wait to acquire a lock or a unit of a pool, in seconds, with its 95 % interval.
    pub fn wait_at(&self, id: &ResourceId) -> Option<Estimate> {
        self.estimate_of_resource(id, |load| load.wait_s)
    }

    /// Whether its intervals have `precision`.
    pub fn meets(&self, precision: &Precision) -> bool {
        is_precise(&self.runs, precision)
    }

    fn estimate_of_resource(
        &self,
        id: &ResourceId,
        value: impl Fn(&ResourceLoad) -> Option<f64>,
    ) -> Option<Estimate> {
        let run_value =
            |run: &RunResult| value(run.summary.figures.loads().iter().find(|load| load.id == *id)?);
        let is_stable = self.status() != RunStatus::Unstable;
        let ratios = self.runs.iter().map(run_value).collect::<Option<Vec<f64>>>();
        ratios.filter(|_| is_stable).and_then(|ratios| Estimate::of(&ratios))
    }

    /// Whether every run has finished its job, with no more than a negligible part failing.
    pub fn has_finished_job(&self) -> bool {
        self.status() == RunStatus::Complete && FailedWork::of(&self.runs).is_none()
    }
}

/// The horizon with which `scenario` repeats its `runs`, which may have been lengthened until they settled.
pub fn horizon_of(scenario: &Scenario, runs: &[RunResult]) -> Horizon {
    let own = |one: &Readings| Horizon {
        duration: Some(one.duration),
        warm_up: Some(one.warm_up),
        ramp: one.ramp,
        ..scenario.horizon
    };
    runs.first().and_then(|run| run.summary.figures.readings()).map_or(scenario.horizon, own)
}

/// The end of the window of those runs, which have `agent_count` agents.
pub fn closes_at(scenario: &Scenario, agent_count: u32, runs: &[RunResult]) -> SimTime {
    let duration = horizon_of(scenario, runs).duration;
    duration.map_or_else(|| scenario.length().closes_at(agent_count), |duration| SimTime::ZERO + duration)
}

/// Returns `true` if all [`Precision::METRICS`] are precise enough. Unstable runs also return `true`, because
/// they have no means and more replicates would not help.
pub(super) fn is_precise(runs: &[RunResult], precision: &Precision) -> bool {
    Precision::METRICS.iter().all(|metric| precision.is_met(&figures(runs, *metric, View::Written)))
}

/// Estimates a metric over replicates, with its 95 % interval. Duration percentiles pool the observations of all runs,
/// and other metrics are averaged. Returns `None` if a run lacks the metric.
pub fn pooled_estimate(runs: &[RunResult], metric: MetricKey) -> Option<Estimate> {
    estimate_by(runs, metric, View::Written)
}

/// Like [`pooled_estimate`], for verdicts, and so without the events.
pub fn judged_estimate(runs: &[RunResult], metric: MetricKey) -> Option<Estimate> {
    estimate_by(runs, metric, View::Judged)
}

fn estimate_by(runs: &[RunResult], metric: MetricKey, view: View) -> Option<Estimate> {
    let figures = not_below_percentile(runs, metric, view);
    let Some((parts, ratio)) = parts(runs, metric, &figures, view) else { return Estimate::of(&figures) };
    Pooled::new(&parts, ratio).map(|mut pooled| pooled.estimate(view.seed(&runs[0])))
}

/// Returns one value per replicate, such that their mean and Student-t interval equal the pooled estimate. For duration
/// percentiles these are pseudo-values, which may be negative ([`Pooled::values`]). The result is empty if a run lacks
/// the metric.
pub fn pooled_values(runs: &[RunResult], metric: MetricKey) -> Vec<f64> {
    values_by(runs, metric, View::Written)
}

fn values_by(runs: &[RunResult], metric: MetricKey, view: View) -> Vec<f64> {
    let figures = not_below_percentile(runs, metric, view);
    let Some((parts, ratio)) = parts(runs, metric, &figures, view) else { return figures };
    Pooled::new(&parts, ratio).map_or_else(Vec::new, |mut pooled| pooled.values(view.seed(&runs[0])))
}

/// Returns the values of a [`judged_estimate`] for comparison on a log scale, with percentiles transformed to be positive. Returns
/// `None` if a run lacks the metric.
pub fn values_above_zero(runs: &[RunResult], metric: MetricKey) -> Option<Vec<f64>> {
    let values = values_by(runs, metric, View::Judged);
    let values = if metric.is_percentile() { above_zero(&values) } else { values };
    Some(values).filter(|values| !values.is_empty())
}

/// Maps each value v to m · exp(v ÷ m − 1), where m is the mean. The results are positive, and their logarithms have
/// the mean ln m and the relative spread of the input. If m is not positive, the values are returned unchanged.
pub fn above_zero(values: &[f64]) -> Vec<f64> {
    let mean = values.iter().sum::<f64>() / values.len() as f64;
    let above_zero = |value: &f64| if mean > 0.0 { mean * libm::exp(value / mean - 1.0) } else { *value };
    values.iter().map(above_zero).collect()
}

/// Returns a metric's value in each run. In runs with few tasks, the mean of the maximum latencies can be below the
/// pooled 99th percentile. The maxima are then shifted up to match it.
fn not_below_percentile(runs: &[RunResult], metric: MetricKey, view: View) -> Vec<f64> {
    let own = figures(runs, metric, view);
    let percentile = match metric {
        MetricKey::TaskLatencyMax => MetricKey::TaskLatencyP99,
        MetricKey::CoordinationLatencyMax => MetricKey::CoordinationLatencyP99,
        _ => return own,
    };
    let pooled_s = parts(runs, percentile, &figures(runs, percentile, view), view)
        .and_then(|(parts, ratio)| Some(Pooled::new(&parts, ratio)?.percentile_s()));
    let shortfall_s = pooled_s.unwrap_or(0.0) - own.iter().sum::<f64>() / own.len() as f64;
    own.into_iter().map(|largest_s| largest_s + shortfall_s.max(0.0)).collect()
}

/// Returns a metric's value in each run. The result is empty if any run is unstable or lacks the metric.
fn figures(runs: &[RunResult], metric: MetricKey, view: View) -> Vec<f64> {
    let run_value = |run: &RunResult| {
        view.of(run).figures.value(metric).filter(|_| view.of(run).status != RunStatus::Unstable)
    };
    runs.iter().map(run_value).collect::<Option<Vec<f64>>>().unwrap_or_default()
}

/// Returns the observations of the runs, and the quantile that `metric` represents. Returns `None` if the metric is not
/// a duration percentile, or if a run has no distribution.
fn parts<'r>(
    runs: &'r [RunResult],
    metric: MetricKey,
    figures: &[f64],
    view: View,
) -> Option<(Vec<Part<'r>>, f64)> {
    // The time to finish part of a backlog is a single value per run, like the time to finish all of it, so it is not
    // pooled.
    let is_per_run =
        matches!(metric, MetricKey::BacklogDoneP50 | MetricKey::BacklogDoneP90 | MetricKey::BacklogDoneP99);
    let ([first, _, ..], false) = (runs, is_per_run) else { return None };
    let (_, ratio) = view.of(first).figures.distribution(metric)?;
    let part = |(run, own_s): (&'r RunResult, &f64)| {
        let (observed, _) = view.of(run).figures.distribution(metric)?;
        Some(Part { observed, own_s: *own_s })
    };
    let parts: Vec<Part<'r>> = runs.iter().zip(figures).map(part).collect::<Option<_>>()?;
    Some((parts, ratio))
}
