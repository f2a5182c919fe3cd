//! Plots synthesis paths against the agent count: the pairs of agents in which one can reuse the other's outcome
//! (potential), and those in which one did (realized). Reference lines show all pairs and the links of a hub.

use ceiling_charts::{Axis, Chart, Heading, Key, Panel, Point, Sample, Series, Stroke, Unit};
use ceiling_core::metrics::{EXACT_PAIRS_MAX, MetricKey};

use super::by_agent_count::{agents, lines_over, points, run_keys, topology_series, without_reasons};
use super::heading;
use super::links::{all_pairs, links_of_hub, pairs_of, with_error};
use crate::studies::RunStudy;
use crate::studies::paths::in_window;

pub(super) fn synthesis_paths(study: &RunStudy<'_>) -> Option<Chart> {
    let sharing = Some(sharing(study)).filter(|sharing| !sharing.is_empty())?;
    let realized = topology_series(study, MetricKey::PathsInWindow).into_iter();
    let potential = sharing.iter().map(|topology| {
        let points = without_reasons(points(study, *topology, MetricKey::PathsPotential));
        Series::new("", study.color(*topology)).with_points(points).dashed()
    });
    let potential: Vec<Series> = potential.collect();
    let guides = guides(study, &potential);
    let series: Vec<Series> = realized.chain(potential).chain(guides).collect();
    let panel = Panel::new("", Axis::log("pairs of agents", Unit::Count)).with_series(series);
    let keys =
        [Key::new("realized", Sample::MarkedLine), Key::new("potential", Sample::Line(Stroke::Dashed))];
    let keys = keys.into_iter().chain(run_keys(study));
    let lines = lines_over(agents(), [panel])?.with_keys(keys);
    Some(Chart::lines(chart_heading(study), lines))
}

fn chart_heading(study: &RunStudy<'_>) -> Heading {
    let heading = heading(study, &format!("Synthesis paths {}", in_window(study)));
    let mut counts = study.cells.iter().flat_map(|cell| cell.values_of(MetricKey::PathsInWindow));
    match counts.any(|count| count > EXACT_PAIRS_MAX as f64) {
        true => with_error(heading, study, MetricKey::PathsRealisedError),
        false => heading,
    }
}

/// The topologies in which an agent can reuse another agent's outcome.
fn sharing(study: &RunStudy<'_>) -> Vec<usize> {
    let can_share = |topology: &usize| {
        let points = points(study, *topology, MetricKey::PathsPotential);
        points.iter().any(|point| point.value().is_some_and(|count| count > 0.0))
    };
    study.topologies().into_iter().filter(can_share).collect()
}

/// The reference lines for all pairs and for a hub. If a topology's line coincides with all pairs, that reference line
/// is reduced to its label.
fn guides(study: &RunStudy<'_>, potential: &[Series]) -> [Series; 2] {
    let mut all_pairs = all_pairs(study);
    let is_all = |point: &Point| point.value() == Some(pairs_of(point.x));
    let is_drawn = |line: &Series| line.points.iter().all(is_all);
    if potential.iter().any(is_drawn) {
        all_pairs.points.drain(..all_pairs.points.len().saturating_sub(1));
    }
    [all_pairs, links_of_hub(study)]
}

#[cfg(test)]
mod tests {
    use ceiling_charts::{Body, LineChart, Reading};

    use super::*;
    use crate::studies::samples::Sample as Studied;

    fn lines() -> LineChart {
        match synthesis_paths(&Studied::with_problems().study()) {
            Some(Chart { body: Body::Lines(lines), .. }) => lines,
            _ => panic!("agents share"),
        }
    }

    fn readings(index: usize) -> Vec<Reading> {
        lines().panels[0].series[index].points.iter().map(|point| point.reading.clone()).collect()
    }

    #[test]
    fn the_chart_shows_the_paths_of_the_window_and_states_its_length() {
        let chart = synthesis_paths(&Studied::with_problems().study()).expect("agents share");
        assert_eq!(chart.heading.title, "Synthesis paths in the window of 80.0 s");
        assert_eq!(readings(2), [11.25, 1_237.5, 124_875.0].map(Reading::Value));
    }

    #[test]
    fn all_pairs_are_drawn_once_and_named() {
        let series = lines().panels[0].series.clone();
        let dashed: Vec<&Series> = series.iter().filter(|line| line.stroke == Stroke::Dashed).collect();
        assert_eq!(dashed.len(), 2);
        let all_pairs =
            series.iter().find(|line| line.label.starts_with("all pairs")).expect("the line has a label");
        assert_eq!(all_pairs.points, [Point::at(1000.0, 499_500.0)]);
    }

    #[test]
    fn a_topology_that_never_shares_has_no_paths() {
        assert_eq!(readings(0), [Reading::Value(0.0), Reading::Value(0.0), Reading::Value(0.0)]);
    }
}
