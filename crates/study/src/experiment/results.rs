//! Results: those of the cells of a plan.

use ceiling_core::metrics::{MetricKey, ResourceLoad, RunStatus, RunSummary};

use super::Cell;
use crate::analysis::{Estimate, Part, Pooled};

/// A finished run with its wall-clock time.
#[derive(Clone, Debug)]
pub struct RunResult {
    /// Which replicate, from zero.
    pub replicate: u32,
    /// Its figures.
    pub summary: RunSummary,
    /// How long it took, in nanoseconds of wall-clock time. It is part of no hash.
    pub wall_ns: u64,
}

/// A finished cell.
#[derive(Clone, Debug)]
pub struct CellResult {
    /// Which cell.
    pub cell: Cell,
    /// Its runs, by replicate.
    pub runs: Vec<RunResult>,
}

impl CellResult {
    /// The worst status of its runs.
    pub fn status(&self) -> RunStatus {
        self.runs.iter().map(|run| run.summary.status).max().unwrap_or(RunStatus::Complete)
    }

    /// The same cell as it is for one kind of work or phase, in the order of [`ceiling_model::workload::WorkloadPlan::groups`]:
    /// with its latencies alone.
    #[doc(hidden)]
    pub fn of_group(&self, group: usize) -> CellResult {
        let mut cell = self.clone();
        for run in &mut cell.runs {
            run.summary.figures = run.summary.groups.get(group).cloned().unwrap_or_default();
        }
        cell
    }

    /// Whether any task arrived in any of its runs. Without arrivals a run is complete, but has no figures.
    #[doc(hidden)]
    pub fn has_arrivals(&self) -> bool {
        self.runs.iter().any(|run| run.summary.counts.released > 0)
    }

    /// The estimate of a metric over all runs, with its 95 % interval; `None` if the cell is unstable or any run lacks
    /// it.
    pub fn estimate_of(&self, metric: MetricKey) -> Option<Estimate> {
        pooled_estimate(&self.runs, metric)
    }

    /// A metric's figure of every run; none at all if the cell is unstable or any run lacks it.
    pub fn values_of(&self, metric: MetricKey) -> Vec<f64> {
        figures(&self.runs, metric)
    }

    /// How busy the busiest resource of a sort was, with its 95 % interval; `None` if the cell is unstable or any run
    /// lacks it.
    #[doc(hidden)]
    pub fn busy_share(&self, sort: &str) -> Option<Estimate> {
        self.estimate_of_resource(sort, |load| Some(load.busy_ratio))
    }

    /// The mean wait for a unit of a resource that work holds, in seconds, with its 95 % interval.
    #[doc(hidden)]
    pub fn wait_for(&self, sort: &str) -> Option<Estimate> {
        self.estimate_of_resource(sort, |load| load.wait_s)
    }

    fn estimate_of_resource(
        &self,
        sort: &str,
        figure: impl Fn(&ResourceLoad) -> Option<f64>,
    ) -> Option<Estimate> {
        let of_run = |run: &RunResult| {
            let loads = run.summary.figures.resources().iter().filter(|load| load.sort() == sort);
            loads.filter_map(&figure).reduce(f64::max)
        };
        let is_stable = self.status() != RunStatus::Unstable;
        let ratios = self.runs.iter().map(of_run).collect::<Option<Vec<f64>>>();
        ratios.filter(|_| is_stable).and_then(|ratios| Estimate::of(&ratios))
    }
}

/// The resource that is the fullest in the mean of the runs: its name if it is the same in all, else its sort.
pub fn fullest_resource(runs: &[RunResult]) -> Option<ResourceLoad> {
    ResourceLoad::fullest(&mean_resources(runs)).cloned()
}

/// The mean utilization of each resource over the runs.
pub(super) fn mean_resources(runs: &[RunResult]) -> Vec<ResourceLoad> {
    let mean = |first: &ResourceLoad| {
        let loads = runs.iter().flat_map(|run| run.summary.figures.resources());
        let same: Vec<&ResourceLoad> = loads.filter(|load| load.sort() == first.sort()).collect();
        let is_one = same.iter().all(|load| load.name == first.name);
        ResourceLoad {
            kind: first.kind,
            name: if is_one { first.name.clone() } else { first.sort().to_owned() },
            busy_ratio: same.iter().map(|load| load.busy_ratio).sum::<f64>() / same.len() as f64,
            wait_s: None,
        }
    };
    runs.iter().take(1).flat_map(|run| run.summary.figures.resources()).map(mean).collect()
}

/// The estimate of a metric over replicates, with its 95 % interval: the mean of their figures or, for percentiles of
/// durations, the percentile of all their observations together. `None` if a run lacks it.
pub fn pooled_estimate(runs: &[RunResult], metric: MetricKey) -> Option<Estimate> {
    let figures = not_below_percentile(runs, metric);
    let Some((parts, ratio)) = parts(runs, metric, &figures) else { return Estimate::of(&figures) };
    // The digest follows from the scenario, so the same runs are drawn wherever this is asked.
    Pooled::new(&parts, ratio).map(|mut pooled| pooled.estimate(runs[0].summary.digest))
}

/// A value for each replicate, whose mean and Student-t interval are the pooled estimate: its figure, or, where the
/// metric is a percentile of durations, its pseudo-value, which may be below zero ([`Pooled::values`]). Empty if a run
/// lacks it.
pub fn pooled_values(runs: &[RunResult], metric: MetricKey) -> Vec<f64> {
    let figures = not_below_percentile(runs, metric);
    let Some((parts, ratio)) = parts(runs, metric, &figures) else { return figures };
    Pooled::new(&parts, ratio).map_or_else(Vec::new, |mut pooled| pooled.values(runs[0].summary.digest))
}

/// The same for comparisons by logarithms: of a percentile, values above zero. `None` if a run lacks it.
pub(super) fn values_above_zero(runs: &[RunResult], metric: MetricKey) -> Option<Vec<f64>> {
    let values = pooled_values(runs, metric);
    let values = if metric.is_percentile() { above_zero(&values) } else { values };
    Some(values).filter(|values| !values.is_empty())
}

/// Values above zero, the mean of whose logarithms is that of the mean, and whose logarithms scatter as the values do
/// in proportion to it. Where the mean is not above zero there are none, and the values stay.
pub(super) fn above_zero(values: &[f64]) -> Vec<f64> {
    let mean = values.iter().sum::<f64>() / values.len() as f64;
    let above_zero = |value: &f64| if mean > 0.0 { mean * libm::exp(value / mean - 1.0) } else { *value };
    values.iter().map(above_zero).collect()
}

/// The figure of every run. In runs of a few tasks, the mean of the largest latencies can be below the 99th percentile
/// of all runs together; the largest latencies are then raised to it.
fn not_below_percentile(runs: &[RunResult], metric: MetricKey) -> Vec<f64> {
    let own = figures(runs, metric);
    let percentile = match metric {
        MetricKey::TaskLatencyMax => MetricKey::TaskLatencyP99,
        MetricKey::CoordinationLatencyMax => MetricKey::CoordinationLatencyP99,
        _ => return own,
    };
    let pooled_s = parts(runs, percentile, &figures(runs, percentile))
        .and_then(|(parts, ratio)| Some(Pooled::new(&parts, ratio)?.percentile_s()));
    let shortfall_s = pooled_s.unwrap_or(0.0) - own.iter().sum::<f64>() / own.len() as f64;
    own.into_iter().map(|largest_s| largest_s + shortfall_s.max(0.0)).collect()
}

/// The figure of every run; none at all if one is unstable or lacks it.
fn figures(runs: &[RunResult], metric: MetricKey) -> Vec<f64> {
    let of_run = |run: &RunResult| {
        run.summary.figures.value(metric).filter(|_| run.summary.status != RunStatus::Unstable)
    };
    runs.iter().map(of_run).collect::<Option<Vec<f64>>>().unwrap_or_default()
}

/// The observations of several runs, and the share that a percentile stands for; `None` if the metric is no percentile
/// of durations, or if a run has no distribution.
fn parts<'r>(runs: &'r [RunResult], metric: MetricKey, figures: &[f64]) -> Option<(Vec<Part<'r>>, f64)> {
    // The time until a part of a backlog is done is one value for each run, like the time until all of it is.
    let is_per_run =
        matches!(metric, MetricKey::BacklogDoneP50 | MetricKey::BacklogDoneP90 | MetricKey::BacklogDoneP99);
    let ([first, _, ..], false) = (runs, is_per_run) else { return None };
    let (_, ratio) = first.summary.figures.distribution(metric)?;
    let part = |(run, own_s): (&'r RunResult, &f64)| {
        let (observed, _) = run.summary.figures.distribution(metric)?;
        Some(Part { observed, own_s: *own_s })
    };
    let parts: Vec<Part<'r>> = runs.iter().zip(figures).map(part).collect::<Option<_>>()?;
    Some((parts, ratio))
}
