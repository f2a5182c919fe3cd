//! Plots throughput against the agent count, with a reference line for linear scaling.

use ceiling_charts::{Axis, Chart, Color, Panel, Point, Series, Unit};
use ceiling_core::metrics::MetricKey;

use super::by_agent_count::{agents, keys, lines_over, topology_series};
use super::closed_form::closed_forms;
use super::heading;
use crate::charts::rate_unit::convert_panel;
use crate::studies::RunStudy;

pub(super) fn throughput(study: &RunStudy<'_>) -> Option<Chart> {
    let mut series = topology_series(study, MetricKey::Throughput);
    if series.is_empty() {
        return None;
    }
    let forms = closed_forms(study, |prediction| Some(prediction.throughput_hz));
    let keys = keys(study, !forms.is_empty());
    series.extend(forms);
    series.extend(proportional(study));
    let y = Axis::log("throughput", Unit::Named("tasks/s".to_owned()));
    let panel = convert_panel(study.rate_unit(), Panel::new("", y).with_series(series));
    let lines = lines_over(agents(), [panel])?.with_keys(keys);
    Some(Chart::lines(heading(study, &format!("Throughput{}", super::by_count(study))), lines))
}

/// Linear scaling from the best topology at the smallest agent count. Agents that learn from each other can exceed it,
/// so the line is not labeled as ideal for them.
fn proportional(study: &RunStudy<'_>) -> Option<Series> {
    let scenario = &study.loaded.scenario;
    let first = scenario.agents.of_first_cell();
    let last = scenario.agents.of_last_cell();
    let smallest = study.cells.iter().filter(|cell| cell.cell.agent_count == first);
    let rates = smallest.filter_map(|cell| Some(study.estimate(cell, MetricKey::Throughput)?.mean));
    let best = rates.fold(0.0, f64::max);
    let each_hz = best / f64::from(first);
    let points = [first, last].map(|count| Point::at(f64::from(count), each_hz * f64::from(count)));
    let label = if study.has_problems() { "linear scaling" } else { "ideal (linear scaling)" };
    (first < last && best > 0.0 && scenario.grows_with_agents())
        .then(|| Series::new(label, Color::Ideal).with_points(points).dotted())
}
