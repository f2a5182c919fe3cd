//! Stacked bar charts of messages and coordination CPU per task, by message type, agent count and topology.

use ceiling_charts::{Bar, BarPanel, Chart, Measure, Part, Size, StackedBars, Unit};
use ceiling_core::metrics::{KindTraffic, RunStatus};
use ceiling_experiment::analysis::Estimate;
use ceiling_experiment::run::CellResult;

use super::{heading, short_count};
use crate::studies::RunStudy;
use crate::studies::status::status_label;

/// Selects the quantity to stack for a message type.
type Amount = fn(&KindTraffic) -> Option<f64>;

const MESSAGES: Amount = |traffic| traffic.messages_per_task;
const CPU: Amount = |traffic| traffic.cpu_s_per_task;

/// Two rows of panels.
const SIZE: Size = Size { width_px: 1200, height_px: 800 };

pub(super) fn traffic(study: &RunStudy<'_>) -> Option<Chart> {
    let is_used = |kind: &&'static str| {
        study.cells.iter().any(|cell| mean(cell, kind, MESSAGES) > 0.0 || mean(cell, kind, CPU) > 0.0)
    };
    let kinds: Vec<&'static str> = study.kinds().into_iter().filter(is_used).collect();
    if kinds.is_empty() {
        return None;
    }
    let bar = |cell: &CellResult, amount: Amount| match cell.status() {
        RunStatus::Unstable => Bar::Absent(status_label(cell)),
        _ => Bar::Amounts(kinds.iter().map(|kind| mean(cell, kind, amount)).collect()),
    };
    let bars =
        |index: usize, amount: Amount| study.of_topology(index).map(|cell| bar(cell, amount)).collect();
    let panels = study.topologies().into_iter().map(|index| BarPanel {
        title: study.loaded.scenario.topologies[index].name.clone(),
        color: study.color(index),
        rows: vec![bars(index, MESSAGES), bars(index, CPU)],
    });
    let chart = StackedBars {
        category_label: "agents".to_owned(),
        categories: study.loaded.scenario.agents.of_cells().iter().copied().map(short_count).collect(),
        parts: kinds.iter().enumerate().map(|(index, kind)| Part::new(kind_label(kind), index)).collect(),
        measures: vec![
            Measure::amounts("messages per task", Unit::Count),
            Measure::amounts("CPU time per task, excluding step execution", Unit::Seconds),
        ],
        panels: panels.collect(),
    };
    let heading = heading(study, "Coordination and learning overhead per task, by message type");
    Some(Chart::bars(heading, chart).with_size(SIZE.with_room_for(study.topologies().len())))
}

fn kind_label(kind: &str) -> String {
    kind.replace('_', " ")
}

/// The mean over a cell's replicates, or 0 if a replicate lacks this message type.
fn mean(cell: &CellResult, kind: &str, amount: Amount) -> f64 {
    let of_run = |traffic: &[KindTraffic]| traffic.iter().find(|found| found.kind == kind).and_then(amount);
    let amounts: Option<Vec<f64>> = cell.runs.iter().map(|run| of_run(&run.summary.traffic)).collect();
    amounts.and_then(|amounts| Estimate::of(&amounts)).map_or(0.0, |estimate| estimate.mean)
}

#[cfg(test)]
mod tests {
    use ceiling_charts::Body;

    use super::*;
    use crate::studies::samples::Sample;

    #[test]
    fn unused_message_types_are_hidden_and_the_rest_stay_separate() {
        let Some(Chart { body: Body::Bars(bars), .. }) = traffic(&Sample::with_problems().study()) else {
            panic!("there is traffic");
        };
        let names: Vec<&str> = bars.parts.iter().map(|part| part.label.as_str()).collect();
        assert_eq!(names, ["result", "instruction", "publish", "push", "index update"]);
        assert_eq!(bars.panels.len(), 4);
    }
}
