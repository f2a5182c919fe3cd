//! Latency parts: the parts of a task's latency as reports show them: their order, their names, and their values in a
//! cell.

use ceiling_core::metrics::{MetricKey, ResourceLoad, RunStatus};
use ceiling_model::swarm::Part;
use ceiling_study::analysis::Estimate;
use ceiling_study::experiment::{CellResult, fullest_resource};

use super::Study;
use super::table::Notation;

/// The parts in the order in which they are shown.
pub(super) const PARTS: [(MetricKey, &str); 10] = [
    (MetricKey::DecideMean, "decide"),
    (MetricKey::WaitForAgentMean, "wait for an agent"),
    (MetricKey::StationWaitMean, "station wait"),
    (MetricKey::StationServiceMean, "station service"),
    (MetricKey::WireMean, "wire"),
    (MetricKey::RetryMean, "retry"),
    (MetricKey::ReplicationMean, "replication"),
    (MetricKey::PollGapMean, "poll gap"),
    (MetricKey::HumanMean, "human"),
    (MetricKey::ProviderMean, "provider"),
];

/// The parts of a task's latency in the order in which they are shown: the name of the metric, and what it is called.
pub fn latency_part_names() -> Vec<(&'static str, &'static str)> {
    PARTS.iter().map(|(metric, label)| (metric.name(), *label)).collect()
}

/// The label of a part.
pub(super) fn label(part: Part) -> &'static str {
    let metric = MetricKey::PARTS[part as usize];
    PARTS.iter().find(|(of, _)| *of == metric).map_or("", |(_, label)| label)
}

/// The part of the decisions for which joins waited.
pub(super) const BARRIER: &str = "decide: join barrier";

/// Parts that do not count as coordination: no coordination could avoid them.
const NOT_COORDINATION: [MetricKey; 4] =
    [MetricKey::DecideMean, MetricKey::WaitForAgentMean, MetricKey::HumanMean, MetricKey::ProviderMean];

/// One part of a latency.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct LatencyPart {
    pub(super) metric: MetricKey,
    pub(super) label: &'static str,
    /// Seconds per task; `None` without data.
    pub(super) estimate: Option<Estimate>,
    /// Share of the whole latency; `None` if that is zero.
    pub(super) share: Option<f64>,
}

/// The parts of a cell's latency, with the barrier of joins after the decisions, then coordination latency and the
/// total. Parts that are zero in every cell of the study are left out.
pub(super) fn latency_parts(study: &Study<'_>, cell: &CellResult) -> Vec<LatencyPart> {
    let whole = study.estimate(cell, MetricKey::TaskLatencyMean).map(|whole| whole.mean);
    let part = |(metric, label): (MetricKey, &'static str)| {
        let estimate = study.estimate(cell, metric);
        let share = estimate.zip(whole).map(|(part, whole)| part.mean / whole);
        LatencyPart { metric, label, estimate, share: share.filter(|share| share.is_finite()) }
    };
    let is_there = |metric: MetricKey| {
        let mut found = study.cells.iter().filter_map(|cell| study.estimate(cell, metric));
        found.any(|estimate| estimate.mean != 0.0)
    };
    let mut lines = PARTS.to_vec();
    lines.insert(1, (MetricKey::JoinBarrierMean, BARRIER));
    lines.retain(|(metric, _)| is_there(*metric));
    lines.push((MetricKey::CoordinationLatencyMean, "coordination latency"));
    lines.push((MetricKey::TaskLatencyMean, "task latency"));
    lines.into_iter().map(part).collect()
}

/// One sentence with the largest part of a cell's coordination latency, and its busiest resource.
pub(super) fn sentence(study: &Study<'_>, cell: &CellResult) -> String {
    let name = study.topology_name(cell);
    if cell.status() == RunStatus::Unstable {
        return format!("{name}: unstable, so there are no figures");
    }
    let of_time = largest(study, cell, MetricKey::TaskLatencyMean, &[]);
    let of_time = of_time.map_or_else(|| "no time".to_owned(), |share| format!("{share} of a task's time"));
    let of_coordination = largest(study, cell, MetricKey::CoordinationLatencyMean, &NOT_COORDINATION);
    let of_coordination = match of_coordination {
        Some(share) => format!("{share} of its coordination latency"),
        None => "no coordination latency".to_owned(),
    };
    let fullest = match fullest_resource(&cell.runs) {
        Some(ResourceLoad { name, busy_ratio, .. }) => {
            format!("what is busiest: {name}, {}", Notation::Percent.number(busy_ratio, 3))
        }
        None => "nothing that work waits for is busy".to_owned(),
    };
    format!("{name}: {of_time}; {of_coordination}; {fullest}")
}

/// The largest part of a latency with its share, without those in `left_out`; `None` if the latency is zero.
fn largest(study: &Study<'_>, cell: &CellResult, whole: MetricKey, left_out: &[MetricKey]) -> Option<String> {
    let whole = study.estimate(cell, whole).filter(|whole| whole.mean > 0.0)?.mean;
    let parts = PARTS.into_iter().filter(|(metric, _)| !left_out.contains(metric));
    let means = parts.filter_map(|(metric, label)| Some((study.estimate(cell, metric)?.mean, label)));
    let (mean, label) = means.max_by(|(one, _), (other, _)| one.total_cmp(other))?;
    Some(format!("{label} is {:.0} %", 100.0 * mean / whole))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::samples::Sample;

    #[test]
    fn every_part_of_the_latency_has_its_place() {
        assert!(MetricKey::PARTS.iter().all(|metric| PARTS.iter().any(|(part, _)| part == metric)));
    }

    #[test]
    fn what_is_zero_everywhere_is_left_out() {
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
        let lines = latency_parts(&study, &study.cells[0]);
        let told: Vec<(&str, Option<f64>)> = lines.iter().map(|line| (line.label, line.share)).collect();
        assert_eq!(told[..2], [("decide", Some(0.8)), ("wire", Some(0.2))]);
        assert_eq!(told[told.len() - 1], ("task latency", Some(1.0)));
    }

    #[test]
    fn an_unstable_cell_is_told_without_figures() {
        let mut sample = Sample::without_problems();
        sample.cells[0].runs[0].summary.status = RunStatus::Unstable;
        let study = sample.study();
        assert!(sentence(&study, &study.cells[0]).ends_with("unstable, so there are no figures"));
    }
}
