//! Plots the CPU utilization of the hub and of the most utilized station against the agent count.

use ceiling_charts::{Axis, Chart, Panel, Point, Size, Unit};
use ceiling_core::metrics::MetricKey;

use super::by_agent_count::{agents, clamp_fractions, keys, lines_over, topology_series};
use super::closed_form::closed_forms;
use super::heading;
use crate::charts::headline_chart::limits;
use crate::studies::RunStudy;

/// A panel is dropped if utilization never reaches this value.
const VISIBLE_MIN: f64 = 0.01;

pub(super) fn hub_cpu(study: &RunStudy<'_>) -> Option<Chart> {
    let forms = closed_forms(study, |prediction| Some(prediction.utilisation));
    let has_closed_form = !forms.is_empty();
    let axis = || Axis::linear("CPU utilization", Unit::Ratio).covering(0.0, 1.0);
    // A topology without a hub gets no line, rather than a line at 0 %.
    let busy = |metric: MetricKey| {
        let lines = clamp_fractions(topology_series(study, metric));
        let mut values = lines.iter().flat_map(|line| &line.points).filter_map(Point::value);
        if values.any(|value| value >= VISIBLE_MIN) { lines } else { Vec::new() }
    };
    let mut hub = busy(MetricKey::HubCpu);
    // Without a hub, the stations of a replay are its limits, which are no CPUs and have their own chart.
    if hub.is_empty() && study.loaded.scenario.recording.is_some() {
        return None;
    }
    if !hub.is_empty() {
        hub.extend(forms);
    }
    let peak = busy(MetricKey::HottestStation);
    let panels =
        [
            Panel::new("hub", axis()).with_series(hub).with_guides(limits(
                study.loaded,
                &study.topologies(),
                MetricKey::HubCpu,
            )),
            Panel::new("most utilized station, including inboxes", axis())
                .with_series(peak)
                .with_guides(limits(study.loaded, &study.topologies(), MetricKey::HottestStation)),
        ];
    let lines = lines_over(agents(), panels)?.side_by_side().with_keys(keys(study, has_closed_form));
    let heading = heading(study, "CPU utilization of the hub and of the most utilized station");
    Some(Chart::lines(heading, lines).with_size(Size::WIDE))
}
