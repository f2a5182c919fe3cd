//! Shared building blocks for charts that plot a metric against the agent count.

use ceiling_charts::{Axis, Key, LineChart, Panel, Point, Reading, Sample, Series, Stroke, Unit};
use ceiling_core::metrics::{MetricKey, RunStatus};
use ceiling_experiment::analysis::Estimate;
use ceiling_experiment::run::CellResult;

use crate::studies::RunStudy;
use crate::studies::status::status_label;

/// The x axis.
pub(super) fn agents() -> Axis {
    Axis::log("agents", Unit::Count)
}

/// The legend entries for theory curves, confidence bands and hollow markers.
pub(super) fn keys(study: &RunStudy<'_>, has_closed_form: bool) -> Vec<Key> {
    let closed_form = has_closed_form.then(|| Key::new("predicted by theory", Sample::Line(Stroke::Dashed)));
    closed_form.into_iter().chain(run_keys(study)).collect()
}

/// The legend entries for confidence bands and hollow markers, if the chart has any.
pub(super) fn run_keys(study: &RunStudy<'_>) -> Vec<Key> {
    interval_key(study).into_iter().chain(unsettled_key(&study.cells)).collect()
}

/// The legend entry for hollow markers, if the chart has any.
pub(crate) fn unsettled_key<'a>(cells: &(impl IntoIterator<Item = &'a CellResult> + Clone)) -> Option<Key> {
    let has = |status: RunStatus| cells.clone().into_iter().any(|cell| shown_status(cell) == status);
    let label = match (has(RunStatus::NoSteadyState), has(RunStatus::Censored)) {
        (true, true) => "no steady state, or unfinished tasks",
        (true, false) => "no steady state",
        (false, true) => "unfinished tasks",
        (false, false) => return None,
    };
    Some(Key::new(label, Sample::UnsettledLine))
}

/// The status of a cell. A cell counts as complete if too few workflows are censored to affect a chart.
fn shown_status(cell: &CellResult) -> RunStatus {
    const ONE_IN: u64 = 200;
    let counts = || cell.runs.iter().map(|run| run.summary.counts);
    let censored: u64 = counts().map(|counts| counts.censored).sum();
    let is_negligible = censored > 0 && censored * ONE_IN < counts().map(|counts| counts.released).sum();
    if cell.status() == RunStatus::Censored && is_negligible { RunStatus::Complete } else { cell.status() }
}

/// Gives the point a hollow marker if its cell has no steady state or is censored.
pub(crate) fn marked(point: Point, cell: &CellResult) -> Point {
    match shown_status(cell) {
        RunStatus::Complete | RunStatus::Unstable => point,
        RunStatus::Censored | RunStatus::NoSteadyState => point.unsettled(),
    }
}

/// The legend entry for confidence bands, if the chart has any.
pub(super) fn interval_key(study: &RunStudy<'_>) -> Option<Key> {
    let has_intervals = study.cells.iter().any(|cell| cell.runs.len() > 1);
    has_intervals.then(|| Key::new("95 % interval", Sample::Band))
}

/// One series per topology that has values for `metric`.
pub(super) fn topology_series(study: &RunStudy<'_>, metric: MetricKey) -> Vec<Series> {
    // If no stable run has the metric, it does not apply: do not draw lines that only mark unstable cells.
    let mut measured = study.cells.iter().filter(|cell| cell.status() != RunStatus::Unstable).peekable();
    if measured.peek().is_some() && measured.all(|cell| study.estimate(cell, metric).is_none()) {
        return Vec::new();
    }
    let topologies = study.topologies().into_iter();
    let lines = topologies.map(|index| {
        let name = study.loaded.scenario.topologies[index].name.clone();
        Series::new(name, study.color(index)).with_points(points(study, index, metric))
    });
    lines.filter(is_shown).collect()
}

/// Whether a line has anything to draw.
pub(super) fn is_shown(series: &Series) -> bool {
    series.points.iter().any(|point| point.reading != Reading::Missing)
}

/// The values of a metric for one topology, by agent count.
pub(super) fn points(study: &RunStudy<'_>, topology: usize, metric: MetricKey) -> Vec<Point> {
    let cells = study.of_topology(topology);
    cells.map(|cell| point(cell, study.estimate(cell, metric))).collect()
}

/// The point for an estimate at the cell's agent count.
pub(super) fn point(cell: &CellResult, estimate: Option<Estimate>) -> Point {
    let agent_count = f64::from(cell.cell.agent_count);
    match estimate {
        Some(estimate) => marked(with_estimate(agent_count, estimate), cell),
        None if cell.status() == RunStatus::Unstable => Point::absent(agent_count, status_label(cell)),
        None => Point::missing(agent_count),
    }
}

/// Removes the labels of missing values, for a line whose gaps another line already explains.
pub(super) fn without_reasons(points: Vec<Point>) -> Vec<Point> {
    let unlabeled = |point: Point| match point.reading {
        Reading::Absent(_) => Point::missing(point.x),
        _ => point,
    };
    points.into_iter().map(unlabeled).collect()
}

/// A point at the mean, with the confidence interval if there is one.
pub(super) fn with_estimate(x: f64, estimate: Estimate) -> Point {
    match estimate.half_width {
        Some(half_width) => Point::at(x, estimate.mean).with_half_width(half_width),
        None => Point::at(x, estimate.mean),
    }
}

/// Clamps the intervals of all points to the range from 0 to 1.
pub(super) fn clamp_fractions(lines: Vec<Series>) -> Vec<Series> {
    let cut =
        |series: Series| Series { points: series.points.into_iter().map(clamp_fraction).collect(), ..series };
    lines.into_iter().map(cut).collect()
}

/// Clamps the interval of a point to the range from 0 to 1.
pub(super) fn clamp_fraction(point: Point) -> Point {
    // The load offered to a quota or to admission control can exceed its capacity.
    let max = if point.value() > Some(1.0) { f64::INFINITY } else { 1.0 };
    Point { interval: point.interval.map(|(lower, upper)| (lower.max(0.0), upper.min(max))), ..point }
}

/// Builds a chart from the panels that have series, or returns `None` if there are none. All-zero panels are dropped
/// unless all panels are zero.
pub(super) fn lines_over(x: Axis, panels: impl IntoIterator<Item = Panel>) -> Option<LineChart> {
    let mut panels: Vec<Panel> = panels.into_iter().filter(|panel| !panel.series.is_empty()).collect();
    if panels.iter().any(Panel::shows_something) {
        panels.retain(Panel::shows_something);
    }
    (!panels.is_empty()).then(|| LineChart::new(x).with_panels(panels))
}
