//! How the runs of a cell have ended, for tables and charts.

use ceiling_core::metrics::{Deadlock, MetricKey, RunStatus};
use ceiling_experiment::analysis::utilization::SATURATED_RATIO;
use ceiling_experiment::run::{CellResult, pooled_estimate};
use ceiling_search::search::SizeJudgement;

/// The deadlock of the first run of the cell that has one.
pub(crate) fn deadlock(cell: &CellResult) -> Option<&Deadlock> {
    cell.runs.iter().find_map(|run| run.summary.figures.deadlock())
}

/// The status of a cell in tables and charts.
pub(crate) fn status_label(cell: &CellResult) -> String {
    match cell.status() {
        RunStatus::Unstable if deadlock(cell).is_some() => "deadlock".to_owned(),
        status => status.name().replace('_', " "),
    }
}

/// Whether the requests of an overload take so long that the window still has the first wave of them. It then has more
/// model calls than its completed requests have made, which makes the cost of a request too high.
pub(crate) fn is_in_first_wave(size: &SizeJudgement<'_>) -> bool {
    let runs = &size.cell.runs;
    let warm_up_s = runs.iter().map(|run| run.summary.warm_up_s).fold(0.0, f64::max);
    size.judgement.most_utilized.as_ref().is_some_and(|queue| queue.resource.utilization >= SATURATED_RATIO)
        && pooled_estimate(runs, MetricKey::TaskLatencyMean)
            .is_none_or(|latency| 2.0 * latency.mean > warm_up_s)
}
