//! Plots the utilization of the hub and the spread of inbox utilization against the agent count. If routing turns a
//! rendezvous agent into a new hub, the maximum rises far above the median.

use ceiling_charts::{Axis, Chart, Key, Panel, Point, Sample, Series, Size, Stroke, Unit};
use ceiling_core::metrics::MetricKey;

use super::by_agent_count::{agents, lines_over, points, unsettled_key, without_reasons};
use super::heading;
use crate::studies::RunStudy;

pub(super) fn load(study: &RunStudy<'_>) -> Option<Chart> {
    let panels: Vec<Panel> =
        study.topologies().into_iter().filter_map(|topology| panel(study, topology)).collect();
    let has_hub = study.topologies().into_iter().any(|topology| has_any(study, topology, MetricKey::HubCpu));
    let hub_key = has_hub.then(|| Key::new("hub", Sample::Line(Stroke::Solid)));
    let keys = [
        Key::new("maximum inbox", Sample::MarkedLine),
        Key::new("p99 inbox", Sample::Line(Stroke::Dashed)),
        Key::new("median inbox", Sample::Line(Stroke::Dotted)),
        Key::new("range from median to maximum", Sample::Band),
    ];
    let lines = lines_over(agents(), panels)?.side_by_side();
    let lines = lines.with_keys(hub_key.into_iter().chain(keys).chain(unsettled_key(&study.cells)));
    let heading = heading(study, "Utilization of the hub and of the agents' inboxes");
    let size = Size::WIDE.with_room_for(lines.panels.len());
    Some(Chart::lines(heading, lines).with_size(size))
}

/// Draws one topology. Returns `None` if it has no hub and its inboxes are idle.
fn panel(study: &RunStudy<'_>, topology: usize) -> Option<Panel> {
    let has_hub = has_any(study, topology, MetricKey::HubCpu);
    if !has_hub && !has_any(study, topology, MetricKey::InboxBusyMax) {
        return None;
    }
    let color = study.color(topology);
    let line = |metric: MetricKey| {
        Series::new("", color).with_points(without_reasons(means(study, topology, metric)))
    };
    let median = means(study, topology, MetricKey::InboxBusyP50);
    let maximum = means(study, topology, MetricKey::InboxBusyMax).into_iter().zip(&median);
    let maximum = maximum.map(|(point, median)| match (median.value(), point.value()) {
        (Some(lower), Some(upper)) => point.with_interval(lower, upper),
        _ => point,
    });
    let mut series = vec![
        Series::new("", color).with_points(maximum.collect::<Vec<Point>>()),
        line(MetricKey::InboxBusyP99).dashed(),
        line(MetricKey::InboxBusyP50).dotted(),
    ];
    if has_hub {
        series.push(line(MetricKey::HubCpu).without_markers());
    }
    let y = Axis::log("utilization", Unit::Ratio).covering(0.0, 1.0);
    let name = study.loaded.scenario.topologies[topology].name.clone();
    Some(Panel::new(name, y).about(color).with_series(series))
}

fn has_any(study: &RunStudy<'_>, topology: usize, metric: MetricKey) -> bool {
    points(study, topology, metric).iter().any(|point| point.value().is_some_and(|value| value > 0.0))
}

/// The means of a metric without confidence intervals, because this chart uses bands for the range.
fn means(study: &RunStudy<'_>, topology: usize, metric: MetricKey) -> Vec<Point> {
    let points = points(study, topology, metric).into_iter();
    points.map(|point| Point { interval: None, ..point }).collect()
}

#[cfg(test)]
mod tests {
    use ceiling_charts::Body;

    use super::*;
    use crate::studies::samples::Sample;

    #[test]
    fn a_topology_without_messages_has_no_panel() {
        let Some(Chart { body: Body::Lines(lines), .. }) = load(&Sample::with_problems().study()) else {
            panic!("the sample has a load chart");
        };
        let titles: Vec<&str> = lines.panels.iter().map(|panel| panel.title.as_str()).collect();
        assert_eq!(titles, ["hub that forgets", "hub that remembers", "routing, dht"]);
        let line_counts: Vec<usize> = lines.panels.iter().map(|panel| panel.series.len()).collect();
        assert_eq!(line_counts, [4, 4, 3]);
    }
}
