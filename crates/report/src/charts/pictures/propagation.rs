//! Plots the fraction of interested agents that an outcome has reached against the time since it was published, at the
//! largest agent count. Each line levels off at the topology's coverage.

use ceiling_charts::{Axis, Chart, Heading, Panel, Point, Series, Size, Unit};
use ceiling_core::metrics::{MetricKey, Propagation, RunStatus};
use ceiling_experiment::analysis::Estimate;
use ceiling_experiment::run::CellResult;

use super::by_agent_count::{clamp_fraction, interval_key, lines_over, with_estimate};
use super::heading;
use crate::studies::RunStudy;

/// Changes smaller than this, relative to the largest value, are not visible.
const VISIBLE: f64 = 0.005;
/// If no line reaches this fraction, a second panel zooms in.
const ENLARGED_BELOW: f64 = 0.25;

pub(super) fn propagation(study: &RunStudy<'_>) -> Option<Chart> {
    let lines = largest_reached(study);
    let bounds = useful_bounds(&lines)?;
    let series: Vec<Series> = lines
        .iter()
        .map(|(cell, ratios)| {
            let points = bounds
                .clone()
                .map(|bound| clamp_fraction(with_estimate(Propagation::BOUNDS_S[bound], ratios[bound])));
            let series = Series::new(study.topology_name(cell), study.color(cell.cell.topology));
            series.with_points(points.collect::<Vec<Point>>()).without_markers()
        })
        .collect();
    let highest = series.iter().flat_map(|line| &line.points).filter_map(Point::value).fold(0.0, f64::max);
    let axis = || Axis::linear("interested agents reached", Unit::Ratio);
    let full_scale = Panel::new("", axis().covering(0.0, 1.0)).with_series(series.clone());
    let x = Axis::log("time since publication", Unit::Seconds);
    let heading = chart_heading(study, lines[0].0.cell.agent_count);
    if highest >= ENLARGED_BELOW {
        let lines = lines_over(x, [full_scale])?.with_keys(interval_key(study));
        return Some(Chart::lines(heading, lines));
    }
    let panels = [
        Panel { title: "full scale".to_owned(), ..full_scale },
        Panel::new("zoomed in", axis()).with_series(series),
    ];
    let lines = lines_over(x, panels)?.side_by_side().with_own_ranges();
    Some(Chart::lines(heading, lines.with_keys(interval_key(study))).with_size(Size::WIDE))
}

/// The title, with a note on the topologies that are not drawn because they are unstable at this agent count.
fn chart_heading(study: &RunStudy<'_>, agent_count: u32) -> Heading {
    let title = format!(
        "Time for an outcome to reach interested agents, {}",
        ceiling_wording::phrases::agents(agent_count)
    );
    let heading = heading(study, &title);
    let is_unstable =
        |cell: &&CellResult| cell.cell.agent_count == agent_count && cell.status() == RunStatus::Unstable;
    let unstable: Vec<&str> =
        study.cells.iter().filter(is_unstable).map(|cell| study.topology_name(cell)).collect();
    if unstable.is_empty() {
        return heading;
    }
    Heading { subtitle: format!("{} · unstable: {}", heading.subtitle, unstable.join("; ")), ..heading }
}

/// Returns the cells at the largest agent count at which outcomes propagated, each with the fraction reached by each
/// time bound.
fn largest_reached<'a>(study: &RunStudy<'a>) -> Vec<(&'a CellResult, Vec<Estimate>)> {
    let cells = study.cells.iter().filter_map(|cell| Some((cell, reached(cell)?)));
    let mut lines: Vec<(&CellResult, Vec<Estimate>)> = cells.collect();
    let largest = lines.iter().map(|(cell, _)| cell.cell.agent_count).max();
    lines.retain(|(cell, _)| Some(cell.cell.agent_count) == largest);
    lines
}

/// The fraction reached by each time bound, or `None` if no agent was reached.
fn reached(cell: &CellResult) -> Option<Vec<Estimate>> {
    let is_any_reached = cell.values_of(MetricKey::Coverage).iter().any(|coverage| *coverage > 0.0);
    let ratios: Option<Vec<&Vec<f64>>> = cell
        .runs
        .iter()
        .map(|run| run.summary.spread.as_ref().map(|spread| &spread.reached_ratios))
        .collect();
    let ratios = ratios.filter(|_| is_any_reached)?;
    let at = |bound: usize| {
        let values: Option<Vec<f64>> = ratios.iter().map(|ratios| ratios.get(bound).copied()).collect();
        Estimate::of(&values?)
    };
    (0..Propagation::BOUNDS_S.len()).map(at).collect()
}

/// The time bounds from the last at which no agent is reached to the first after which the lines are flat.
fn useful_bounds(lines: &[(&CellResult, Vec<Estimate>)]) -> Option<std::ops::RangeInclusive<usize>> {
    let last = Propagation::BOUNDS_S.len() - 1;
    let highest = lines.iter().map(|(_, ratios)| ratios[last].mean).fold(0.0, f64::max);
    if highest <= 0.0 {
        return None;
    }
    let means = |bound: usize| lines.iter().map(move |(_, ratios)| (ratios[bound].mean, ratios[last].mean));
    let is_empty = |bound: &usize| means(*bound).all(|(mean, _)| mean <= VISIBLE * highest);
    let is_done = |bound: &usize| means(*bound).all(|(mean, end)| end - mean <= VISIBLE * highest);
    let lower = (0..last).rev().find(is_empty).unwrap_or(0);
    let upper = (0..=last).find(is_done).unwrap_or(last);
    // Include one more bound, to show that the lines have leveled off.
    Some(lower..=(upper + 1).clamp(lower + 1, last))
}

#[cfg(test)]
mod tests {
    use ceiling_charts::{Body, LineChart};

    use super::*;
    use crate::studies::samples::Sample;

    fn lines() -> LineChart {
        match propagation(&Sample::with_problems().study()) {
            Some(Chart { body: Body::Lines(lines), .. }) => lines,
            _ => panic!("outcomes spread"),
        }
    }

    #[test]
    fn only_topologies_whose_outcomes_spread_have_a_line() {
        let names: Vec<String> = lines().panels[0].series.iter().map(|series| series.label.clone()).collect();
        assert_eq!(names, ["hub that remembers", "routing, dht"]);
    }

    #[test]
    fn the_time_axis_is_trimmed_to_where_the_lines_change() {
        let points = lines().panels[0].series[0].points.clone();
        assert_eq!(points.first().map(|point| point.x), Some(0.05623));
        assert_eq!(points.last().map(|point| point.x), Some(177.8));
    }

    #[test]
    fn a_smaller_agent_count_is_drawn_if_the_largest_is_unstable() {
        let mut sample = Sample::with_problems();
        for cell in sample.cells.iter_mut().filter(|cell| cell.cell.agent_count == 1000) {
            cell.runs[1].summary.status = RunStatus::Unstable;
        }
        let is_routing = |cell: &&mut CellResult| cell.cell.topology == 2 && cell.cell.agent_count == 100;
        for cell in sample.cells.iter_mut().filter(is_routing) {
            cell.runs[0].summary.status = RunStatus::Unstable;
        }
        let heading =
            propagation(&sample.study()).expect("outcomes propagate at smaller agent counts").heading;
        assert!(heading.title.ends_with(", 100 agents"), "{heading:?}");
        assert_eq!(heading.subtitle, "Made up? · unstable: routing, dht");
    }

    #[test]
    fn a_line_ends_at_its_coverage() {
        let points = lines().panels[0].series[1].points.clone();
        assert_eq!(points.last().and_then(Point::value), Some(0.6));
    }
}
