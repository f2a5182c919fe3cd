//! Backlog: what is left over time of the work that waited as a run began.

use ceiling_charts::{Axis, Chart, Colour, Guide, Panel, Point, Series, Unit};
use ceiling_core::metrics::{MetricKey, Observations};
use ceiling_study::experiment::CellResult;

use super::against_size::{lines_over, marked};
use super::heading;
use crate::report::Study;

/// Points of a line.
const POINT_COUNT: u32 = 80;
/// More lines cannot be told apart.
const LINES_MAX: usize = 8;

/// A line for each size of the only topology, or for the largest swarm of each.
pub(super) fn backlog(study: &Study<'_>) -> Option<Chart> {
    let topologies = study.topologies();
    let is_of_sizes = topologies.len() == 1;
    let cells: Vec<&CellResult> = match is_of_sizes {
        true => study.of_topology(topologies[0]).take(LINES_MAX).collect(),
        false => topologies.iter().filter_map(|topology| study.of_topology(*topology).last()).collect(),
    };
    let backlog = study.loaded.scenario.workload.backlog?;
    let end_s =
        cells.iter().filter_map(|cell| cell.estimate_of(MetricKey::BacklogDoneMax)).map(|end| end.mean);
    let end_s = end_s.reduce(f64::max)?;
    let line = |(place, cell): (usize, &&CellResult)| {
        let (name, colour) = match is_of_sizes {
            true => (format!("{} agents", cell.cell.agent_count), place),
            false => (study.topology_name(cell).to_owned(), cell.cell.topology),
        };
        let at = |step: u32| 1.02 * end_s * f64::from(step) / f64::from(POINT_COUNT);
        let points = (0..=POINT_COUNT).filter_map(|step| Some((at(step), left_ratio(cell, at(step))?)));
        let points: Vec<Point> = points.map(|(at_s, left)| marked(Point::at(at_s, left), cell)).collect();
        Series::new(name, Colour::Topology(colour)).with_points(points).without_markers()
    };
    let deadline = backlog.deadline.filter(|deadline| deadline.as_s() <= end_s);
    let guides =
        deadline.map(|deadline| Guide::vertical(deadline.as_s(), format!("{deadline}"), Colour::Guide));
    let axis = Axis::linear("left", Unit::Ratio).covering(0.0, 1.0);
    let panel = Panel::new("", axis).with_series(cells.iter().enumerate().map(line)).with_guides(guides);
    let lines = lines_over(Axis::linear("time", Unit::Seconds), [panel])?;
    let title = match study.loaded.scenario.workload.arrivals.rate_hz(1) {
        Some(hz) if hz > 0.0 => {
            format!(
                "What is left of the {} jobs that waited, without those that came later",
                backlog.job_count
            )
        }
        _ => format!("What is left of {} jobs", backlog.job_count),
    };
    Some(Chart::lines(heading(study, &title), lines))
}

/// The share that is not done at an instant, in the mean of the runs.
fn left_ratio(cell: &CellResult, at_s: f64) -> Option<f64> {
    let done: Option<Vec<&Observations>> = cell
        .runs
        .iter()
        .map(|run| run.summary.figures.distribution(MetricKey::BacklogDoneP50).map(|(done, _)| done))
        .collect();
    let done = done.filter(|done| !done.is_empty())?;
    let left = |one: &&Observations| 1.0 - one.ranks_of(at_s as f32)[0] / one.count() as f64;
    Some(done.iter().map(left).sum::<f64>() / done.len() as f64)
}
