//! A stacked bar chart of the components of task latency, by agent count and topology.
//!
//! For a workflow, the components are those of its critical path. The *join barrier* is hatched: it is the execution
//! time by which the slowest branch at a join exceeds the mean branch, and no coordination strategy can shorten it.

use ceiling_charts::{Bar, BarPanel, Chart, Measure, Part, Size, StackedBars, Unit};
use ceiling_core::metrics::{MetricKey, RunStatus};
use ceiling_experiment::run::CellResult;

use super::{heading, short_count};
use crate::studies::RunStudy;
use crate::studies::latency_components::{BARRIER, labeled_parts};
use crate::studies::status::status_label;

/// A segment of a bar: a whole component, or execution time split into the join barrier and the rest.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stacked {
    Whole(MetricKey),
    ExecutionWithoutBarrier,
    Barrier,
}

pub(super) fn time_parts(study: &RunStudy<'_>) -> Option<Chart> {
    let is_nonzero = |stacked: Stacked| study.cells.iter().any(|cell| amount(study, cell, stacked) > 0.0);
    let whole = labeled_parts(study).into_iter().enumerate();
    let whole = whole.map(|(index, (metric, label))| (Stacked::Whole(metric), Part::new(label, index)));
    let mut parts: Vec<(Stacked, Part)> = whole.filter(|(stacked, _)| is_nonzero(*stacked)).collect();
    if parts.is_empty() {
        return None;
    }
    if is_nonzero(Stacked::Barrier) {
        let barrier = Part::new(BARRIER, 0).hatched();
        parts[0].0 = Stacked::ExecutionWithoutBarrier;
        parts.insert(1, (Stacked::Barrier, barrier));
    }
    let bar = |cell: &CellResult| match cell.status() {
        RunStatus::Unstable => Bar::Absent(status_label(cell)),
        _ => Bar::Amounts(parts.iter().map(|(stacked, _)| amount(study, cell, *stacked)).collect()),
    };
    let measure = Measure::shares("task latency", Unit::Seconds).with_shared_unit(study.has_problems());
    let labeled = parts.iter().map(|(_, part)| part.clone()).collect();
    Some(bars_of_cells(study, "Task latency breakdown", measure, labeled, bar))
}

/// A chart with a panel for each topology, and a stacked bar for each agent count.
pub(super) fn bars_of_cells(
    study: &RunStudy<'_>,
    title: &str,
    measure: Measure,
    parts: Vec<Part>,
    bar: impl Fn(&CellResult) -> Bar,
) -> Chart {
    let panels = study.topologies().into_iter().map(|index| BarPanel {
        title: study.loaded.scenario.topologies[index].name.clone(),
        color: study.color(index),
        rows: vec![study.of_topology(index).map(&bar).collect()],
    });
    let bars = StackedBars {
        category_label: "agents".to_owned(),
        categories: study.loaded.scenario.agents.of_cells().iter().copied().map(short_count).collect(),
        measures: vec![measure],
        panels: panels.collect(),
        parts,
    };
    Chart::bars(heading(study, title), bars).with_size(Size::WIDE.with_room_for(study.topologies().len()))
}

fn amount(study: &RunStudy<'_>, cell: &CellResult, stacked: Stacked) -> f64 {
    let mean = |metric| study.estimate(cell, metric).map_or(0.0, |found| found.mean);
    // The barrier is negative if queueing makes short branches finish last. It is then drawn as zero.
    let barrier = || mean(MetricKey::JoinBarrierMean).clamp(0.0, mean(MetricKey::DecideMean));
    match stacked {
        Stacked::Whole(metric) => mean(metric),
        Stacked::ExecutionWithoutBarrier => mean(MetricKey::DecideMean) - barrier(),
        Stacked::Barrier => barrier(),
    }
}

#[cfg(test)]
mod tests {
    use ceiling_charts::Body;

    use super::*;
    use crate::studies::samples::Sample;

    /// Returns the component labels and the first cell's bar, for a join barrier of `barrier_s`.
    fn bars(barrier_s: f64) -> (Vec<String>, Bar) {
        let mut sample = Sample::without_problems();
        for run in sample.cells.iter_mut().flat_map(|cell| &mut cell.runs) {
            run.summary.figures.set(MetricKey::JoinBarrierMean, barrier_s);
            run.summary.figures.set(MetricKey::DecideMean, 8.0);
            run.summary.figures.set(MetricKey::StationServiceMean, 1.0);
        }
        match time_parts(&sample.study()) {
            Some(Chart { body: Body::Bars(bars), .. }) => (
                bars.parts.iter().map(|part| part.label.clone()).collect(),
                bars.panels[0].rows[0][0].clone(),
            ),
            _ => panic!("the sample has a latency breakdown"),
        }
    }

    #[test]
    fn the_join_barrier_is_split_from_execution_time() {
        let (names, bar) = bars(3.0);
        assert_eq!(names, ["execution", "execution: join barrier", "station service"]);
        assert_eq!(bar, Bar::Amounts(vec![5.0, 3.0, 1.0]));
    }

    #[test]
    fn a_negative_join_barrier_is_not_drawn() {
        let (names, bar) = bars(-3.0);
        assert_eq!(names, ["execution", "station service"]);
        assert_eq!(bar, Bar::Amounts(vec![8.0, 1.0]));
    }
}
