//! Plots each topology over simulated time, at the largest agent count.

use ceiling_charts::{Axis, Chart, Panel, Point, Series, Timeline, Unit};
use ceiling_core::metrics::TimelineBin;
use ceiling_experiment::analysis::Estimate;
use ceiling_experiment::run::CellResult;

use super::by_agent_count::{clamp_fraction, with_estimate};
use super::heading;
use crate::charts::rate_unit::convert_panel;
use crate::data::records::{TIMELINE, timeline_bin_count};
use crate::studies::RunStudy;

pub(super) fn timeline(study: &RunStudy<'_>) -> Option<Chart> {
    let cells = || study.cells.iter().filter(|cell| timeline_bin_count(cell) > 0);
    let panels = [
        Panel::new("hub CPU", Axis::linear("utilization", Unit::Ratio).covering(0.0, 1.0)),
        Panel::new("hub queue length", Axis::linear("jobs waiting", Unit::Count)),
        Panel::new("tasks in progress", Axis::linear("arrived but not completed", Unit::Count)),
        Panel::new("agents", Axis::linear("utilization", Unit::Ratio).covering(0.0, 1.0)),
        Panel::new("throughput", Axis::linear("completed", Unit::Named("tasks/s".to_owned()))),
    ];
    let panels = panels.into_iter().zip(TIMELINE).map(|(panel, (_, value))| {
        let is_fraction = panel.y.unit == Unit::Ratio;
        let series: Vec<Series> =
            cells().filter_map(|cell| over_time(study, cell, value, is_fraction)).collect();
        convert_panel(study.rate_unit(), panel.with_series(series))
    });
    let panels: Vec<Panel> = panels.filter(is_visible).collect();
    let largest = study.loaded.scenario.agents.of_last_cell();
    let runs = cells().flat_map(|cell| &cell.runs);
    let warm_up_s = runs.map(|run| run.summary.warm_up_s).fold(0.0, f64::max);
    if panels.is_empty() {
        return None;
    }
    let timeline = Timeline {
        panels,
        warm_up_s: Some(warm_up_s).filter(|end_s| *end_s > 0.0),
        end_s: cells().map(|cell| cell.closes_at(&study.loaded.scenario).as_s()).fold(0.0, f64::max),
        sets_apart: false,
    };
    Some(Chart::timeline(heading(study, &format!("Timeline with {}", study.agents_label(largest))), timeline))
}

/// Returns `true` for the throughput panel, and for any other panel with a value of at least 0.01.
fn is_visible(panel: &Panel) -> bool {
    let mut values = panel.series.iter().flat_map(|series| &series.points).filter_map(Point::value);
    values.any(|value| value >= 0.01 || matches!(panel.y.unit, Unit::Named(_)))
}

/// One column of a cell's timeline, or `None` if it does not apply to the topology.
fn over_time(
    study: &RunStudy<'_>,
    cell: &CellResult,
    value: fn(&TimelineBin) -> Option<f64>,
    is_fraction: bool,
) -> Option<Series> {
    let bins = 0..timeline_bin_count(cell);
    let points: Option<Vec<Point>> = bins
        .map(|index| {
            let bins = cell.runs.iter().map(|run| &run.summary.timeline[index]);
            let at_s = bins.clone().next()?.at_s;
            let estimate = Estimate::of(&bins.map(value).collect::<Option<Vec<f64>>>()?)?;
            let point = with_estimate(at_s, estimate);
            Some(if is_fraction { clamp_fraction(point) } else { point })
        })
        .collect();
    let series = Series::new(study.topology_name(cell), study.color(cell.cell.topology));
    Some(series.with_points(points?).without_markers())
}
