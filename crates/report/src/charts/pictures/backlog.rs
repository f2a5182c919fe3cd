//! Plots the remaining fraction of the initial backlog over time.

use ceiling_charts::{Axis, Chart, Color, Guide, Panel, Point, Series, Unit};
use ceiling_core::metrics::{MetricKey, Observations};
use ceiling_experiment::run::CellResult;
use ceiling_numbers::with_separators;

use super::by_agent_count::{lines_over, marked};
use super::heading;
use crate::studies::RunStudy;

/// The number of points per line.
const POINT_COUNT: u32 = 80;
/// The most lines that remain distinguishable.
const LINES_MAX: usize = 8;

/// Draws a line per agent count if there is one topology, and otherwise a line per topology at the largest agent count.
pub(super) fn backlog(study: &RunStudy<'_>) -> Option<Chart> {
    let topologies = study.topologies();
    let has_one_topology = topologies.len() == 1;
    let cells: Vec<&CellResult> = match has_one_topology {
        true => study.of_topology(topologies[0]).take(LINES_MAX).collect(),
        false => topologies.iter().filter_map(|topology| study.of_topology(*topology).last()).collect(),
    };
    let backlog = study.loaded.scenario.workload.backlog?;
    let end_s =
        cells.iter().filter_map(|cell| cell.estimate_of(MetricKey::BacklogDoneMax)).map(|end| end.mean);
    let end_s = end_s.reduce(f64::max)?;
    let line = |(index, cell): (usize, &&CellResult)| {
        let (name, color) = match has_one_topology {
            true => (study.agents_label(cell.cell.agent_count), index),
            false => {
                (study.topology_name(cell).to_owned(), study.loaded.file.color_index(cell.cell.topology))
            }
        };
        let at = |step: u32| 1.02 * end_s * f64::from(step) / f64::from(POINT_COUNT);
        let points = (0..=POINT_COUNT).filter_map(|step| Some((at(step), remaining_ratio(cell, at(step))?)));
        let points: Vec<Point> =
            points.map(|(at_s, remaining)| marked(Point::at(at_s, remaining), cell)).collect();
        Series::new(name, Color::Topology(color)).with_points(points).without_markers()
    };
    let deadline = backlog.deadline.filter(|deadline| deadline.as_s() <= end_s);
    let guides =
        deadline.map(|deadline| Guide::vertical(deadline.as_s(), format!("{deadline}"), Color::Guide));
    let axis = Axis::linear("backlog remaining", Unit::Ratio).covering(0.0, 1.0);
    let panel = Panel::new("", axis).with_series(cells.iter().enumerate().map(line)).with_guides(guides);
    let lines = lines_over(Axis::linear("time", Unit::Seconds), [panel])?;
    let has_arrivals = study.loaded.scenario.workload.arrivals.rate_hz(1).is_some_and(|hz| hz > 0.0);
    let title = format!(
        "Progress on the backlog of {} jobs{}",
        with_separators(&backlog.job_count.to_string()),
        if has_arrivals { ", excluding later arrivals" } else { "" }
    );
    Some(Chart::lines(heading(study, &title), lines))
}

/// The fraction of the backlog that is unfinished at `at_s`, averaged over the replicates.
fn remaining_ratio(cell: &CellResult, at_s: f64) -> Option<f64> {
    let done: Option<Vec<&Observations>> = cell
        .runs
        .iter()
        .map(|run| run.summary.figures.distribution(MetricKey::BacklogDoneP50).map(|(done, _)| done))
        .collect();
    let done = done.filter(|done| !done.is_empty())?;
    let remaining = |one: &&Observations| 1.0 - one.ranks_of(at_s as f32)[0] / one.count() as f64;
    Some(done.iter().map(remaining).sum::<f64>() / done.len() as f64)
}
