//! The components of task latency: their display order, their labels, and their values in a cell.

use ceiling_core::metrics::{MetricKey, RunStatus};
use ceiling_experiment::analysis::Estimate;
use ceiling_experiment::run::{CellResult, fullest_resource};
use ceiling_model::swarm::Part;
use ceiling_numbers::percent;
use ceiling_wording::metrics::{PARTS, component_label};
use ceiling_wording::phrases::resource;

use super::RunStudy;
use super::status::deadlock;

/// Returns the metric name and the label of each latency component, in display order.
pub fn latency_part_names() -> Vec<(&'static str, &'static str)> {
    PARTS.iter().map(|(metric, label)| (metric.name(), *label)).collect()
}

/// [`PARTS`] with the labels for a study. The wait for admission is measured together with the wait for an agent.
pub(crate) fn labeled_parts(study: &RunStudy<'_>) -> [(MetricKey, &'static str); 10] {
    let has_admission = study.loaded.scenario.admission.is_some();
    PARTS.map(|(metric, label)| match metric {
        MetricKey::WaitForAgentMean if has_admission => (metric, "wait for admission or an agent"),
        _ => (metric, label),
    })
}

/// The name of a component in CSV, JSON and trace files. Unlike the labels, these names are stable.
pub(crate) fn stable_name(part: Part) -> &'static str {
    match MetricKey::PARTS[part as usize] {
        MetricKey::DecideMean => "decide",
        MetricKey::WireMean => "wire",
        _ => component_label(part),
    }
}

/// The label of the execution time that joins spend waiting for their slowest branch.
pub(crate) const BARRIER: &str = "execution: join barrier";

/// Components that do not count as coordination latency, because no coordination strategy could avoid them.
const NOT_COORDINATION: [MetricKey; 4] =
    [MetricKey::DecideMean, MetricKey::WaitForAgentMean, MetricKey::HumanMean, MetricKey::ProviderMean];

/// One component of task latency.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct LatencyPart {
    pub(crate) metric: MetricKey,
    pub(crate) label: &'static str,
    /// Seconds per task; `None` without data.
    pub(crate) estimate: Option<Estimate>,
    /// The fraction of task latency, or `None` if task latency is zero.
    pub(crate) share: Option<f64>,
}

/// Returns the latency components of a cell, with the join barrier after execution, followed by coordination latency
/// and task latency. Components that are zero in every cell of the study are omitted.
pub(crate) fn latency_components(study: &RunStudy<'_>, cell: &CellResult) -> Vec<LatencyPart> {
    let total = study.estimate(cell, MetricKey::TaskLatencyMean).map(|total| total.mean);
    let part = |(metric, label): (MetricKey, &'static str)| {
        let estimate = study.estimate(cell, metric);
        let share = estimate.zip(total).map(|(part, total)| part.mean / total);
        LatencyPart { metric, label, estimate, share: share.filter(|share| share.is_finite()) }
    };
    let is_nonzero = |metric: MetricKey| {
        let mut found = study.cells.iter().filter_map(|cell| study.estimate(cell, metric));
        found.any(|estimate| estimate.mean != 0.0)
    };
    let mut lines = labeled_parts(study).to_vec();
    lines.insert(1, (MetricKey::JoinBarrierMean, BARRIER));
    lines.retain(|(metric, _)| is_nonzero(*metric));
    lines.push((MetricKey::CoordinationLatencyMean, "coordination latency"));
    lines.push((MetricKey::TaskLatencyMean, "task latency"));
    lines.into_iter().map(part).collect()
}

/// Summarizes a cell: the largest component of its task latency and of its coordination latency, and its peak
/// utilization.
pub(crate) fn sentence(study: &RunStudy<'_>, cell: &CellResult) -> String {
    let name = study.topology_name(cell);
    if deadlock(cell).is_some() {
        return format!("{name}: there are no results, because of the deadlock.");
    }
    if cell.status() == RunStatus::Unstable {
        return format!("{name}: the runs are unstable, so there are no results.");
    }
    let task_clause = largest(study, cell, MetricKey::TaskLatencyMean, &[]);
    let task_clause = task_clause
        .map_or_else(|| "tasks take no time".to_owned(), |share| format!("{share} of task latency"));
    let coordination_clause = largest(study, cell, MetricKey::CoordinationLatencyMean, &NOT_COORDINATION);
    let coordination_clause = match coordination_clause {
        Some(share) => format!("{share} of coordination latency"),
        None => "there is no coordination latency".to_owned(),
    };
    let peak = match fullest_resource(&cell.runs) {
        Some(load) => format!("Peak utilization: {} ({}).", percent(load.utilization), resource(&load)),
        None => "No resource that limits the agent count is in use.".to_owned(),
    };
    let has_models = study.loaded.scenario.named_models().is_some();
    if has_models && study.estimate(cell, MetricKey::TaskLatencyMean).is_none() {
        let runs = if has_any_latency(cell) { " in some runs" } else { "" };
        return format!("{name}: no task completes{runs}. {peak}");
    }
    format!("{name}: {task_clause}; {coordination_clause}. {peak}")
}

fn has_any_latency(cell: &CellResult) -> bool {
    cell.runs.iter().any(|run| run.summary.figures.value(MetricKey::TaskLatencyMean).is_some())
}

/// Describes the largest component of the `total` latency that is not `excluded`. Returns `None` if the total is zero.
fn largest(
    study: &RunStudy<'_>,
    cell: &CellResult,
    total: MetricKey,
    excluded: &[MetricKey],
) -> Option<String> {
    let total = study.estimate(cell, total).filter(|total| total.mean > 0.0)?.mean;
    let parts = labeled_parts(study).into_iter().filter(|(metric, _)| !excluded.contains(metric));
    let means = parts.filter_map(|(metric, label)| Some((study.estimate(cell, metric)?.mean, label)));
    let (mean, label) = means.max_by(|(one, _), (other, _)| one.total_cmp(other))?;
    Some(format!("{label} accounts for {:.0} %", 100.0 * mean / total))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::studies::samples::Sample;

    #[test]
    fn every_latency_component_has_a_label() {
        assert!(MetricKey::PARTS.iter().all(|metric| PARTS.iter().any(|(part, _)| part == metric)));
    }

    #[test]
    fn components_that_are_always_zero_are_omitted() {
        let mut sample = Sample::without_problems();
        for run in sample.cells.iter_mut().flat_map(|cell| &mut cell.runs) {
            for metric in MetricKey::PARTS {
                run.summary.figures.set(metric, 0.0);
            }
            run.summary.figures.set(MetricKey::DecideMean, 8.0);
            run.summary.figures.set(MetricKey::WireMean, 2.0);
            run.summary.figures.set(MetricKey::TaskLatencyMean, 10.0);
        }
        let study = sample.study();
        let lines = latency_components(&study, &study.cells[0]);
        let fractions: Vec<(&str, Option<f64>)> = lines.iter().map(|line| (line.label, line.share)).collect();
        assert_eq!(fractions[..2], [("execution", Some(0.8)), ("network", Some(0.2))]);
        assert_eq!(fractions[fractions.len() - 1], ("task latency", Some(1.0)));
    }

    #[test]
    fn an_unstable_cell_is_reported_without_results() {
        let mut sample = Sample::without_problems();
        sample.cells[0].runs[0].summary.status = RunStatus::Unstable;
        let study = sample.study();
        assert!(
            sentence(&study, &study.cells[0]).ends_with("the runs are unstable, so there are no results.")
        );
    }
}
