//! Plots the number of links (pairs of stations that exchanged a message) against the agent count. Reference lines show
//! all pairs of agents and the links of a hub, so quadratic growth is visible as a steeper slope.

use ceiling_charts::{Axis, Chart, Color, Heading, Panel, Point, Series, Unit};
use ceiling_core::metrics::MetricKey;

use super::by_agent_count::{agents, lines_over, run_keys, topology_series};
use super::closed_form::fine_sizes;
use super::heading;
use crate::studies::RunStudy;

pub(super) fn links(study: &RunStudy<'_>) -> Option<Chart> {
    let series = topology_series(study, MetricKey::Links);
    let sends_any =
        |line: &Series| line.points.iter().any(|point| point.value().is_some_and(|links| links > 0.0));
    if !study.loaded.scenario.agents.has_several_counts() || !series.iter().any(sends_any) {
        return None;
    }
    let has_hub = study.cells.iter().any(|cell| !cell.values_of(MetricKey::HubCpu).is_empty());
    let hub = has_hub.then(|| links_of_hub(study));
    let series = series.into_iter().chain([all_pairs(study)]).chain(hub);
    let panel = Panel::new("", Axis::log("pairs of stations", Unit::Count)).with_series(series);
    let lines = lines_over(agents(), [panel])?.with_keys(run_keys(study));
    Some(Chart::lines(chart_heading(study), lines))
}

fn chart_heading(study: &RunStudy<'_>) -> Heading {
    let heading = heading(study, &format!("Communication links{}", super::by_count(study)));
    with_error(heading, study, MetricKey::LinksError)
}

/// Adds a note on the standard error to the heading if any count is estimated. `metric` is that standard error.
pub(super) fn with_error(heading: Heading, study: &RunStudy<'_>, metric: MetricKey) -> Heading {
    let errors = study.cells.iter().flat_map(|cell| cell.values_of(metric));
    let error = errors.fold(0.0, f64::max);
    if error <= 0.0 {
        return heading;
    }
    let estimated = format!("counts above 4 million are estimates (± {:.1} %)", error * 100.0);
    let parts = [heading.subtitle, estimated].into_iter().filter(|part| !part.is_empty());
    Heading { subtitle: parts.collect::<Vec<String>>().join(" · "), ..heading }
}

/// A dotted reference line for the number of all pairs of agents.
pub(super) fn all_pairs(study: &RunStudy<'_>) -> Series {
    guide(study, "all pairs, N(N−1)/2", pairs_of)
}

/// The number of pairs among `agent_count` agents.
pub(super) fn pairs_of(agent_count: f64) -> f64 {
    agent_count * (agent_count - 1.0) / 2.0
}

/// A dotted reference line for a hub, which has one link per agent.
pub(super) fn links_of_hub(study: &RunStudy<'_>) -> Series {
    guide(study, "links of a hub, N", |agent_count| agent_count)
}

fn guide(study: &RunStudy<'_>, label: &str, count_of: fn(f64) -> f64) -> Series {
    let sizes = fine_sizes(study.loaded.scenario.agents.of_cells()).into_iter().map(f64::from);
    let points = sizes.map(|size| Point::at(size, count_of(size)));
    let points = points.filter(|point| point.value().is_some_and(|count| count > 0.0));
    Series::new(label, Color::Ideal).with_points(points.collect::<Vec<Point>>()).dotted()
}

#[cfg(test)]
mod tests {
    use ceiling_charts::Body;

    use super::*;
    use crate::studies::samples::Sample;

    fn labels(sample: &Sample) -> Vec<String> {
        match links(&sample.study()) {
            Some(Chart { body: Body::Lines(lines), .. }) => {
                lines.panels[0].series.iter().map(|line| line.label.clone()).collect()
            }
            _ => Vec::new(),
        }
    }

    #[test]
    fn links_are_drawn_with_reference_lines_for_all_pairs_and_a_hub() {
        let expected = ["hub that forgets", "independent", "all pairs, N(N−1)/2", "links of a hub, N"];
        assert_eq!(labels(&Sample::without_problems()), expected);
    }

    #[test]
    fn a_reference_line_spans_all_agent_counts() {
        let sample = Sample::without_problems();
        let points = all_pairs(&sample.study()).points;
        assert_eq!(points.first(), Some(&Point::at(10.0, 45.0)));
        assert_eq!(points.last(), Some(&Point::at(1000.0, 499_500.0)));
    }

    #[test]
    fn a_study_without_results_has_no_links_chart() {
        assert!(labels(&Sample::without_values()).is_empty());
    }
}
