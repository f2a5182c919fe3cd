//! Plots the utilization of human gates and the wait at them against the agent count.

use ceiling_charts::{Axis, Chart, Guide, Panel, Size, Unit};
use ceiling_core::metrics::MetricKey;

use super::by_agent_count::{agents, clamp_fractions, lines_over, run_keys, topology_series};
use super::heading;
use crate::studies::RunStudy;

pub(super) fn gates(study: &RunStudy<'_>) -> Option<Chart> {
    let busy = clamp_fractions(topology_series(study, MetricKey::GateBusy));
    if busy.is_empty() {
        return None;
    }
    let utilization = Axis::linear("utilization", Unit::Ratio).covering(0.0, 1.0);
    let time = Axis::log("mean wait per visit", Unit::Seconds);
    let panels = [
        Panel::new("most utilized gate", utilization)
            .with_series(busy)
            .with_guides([Guide::limit(1.0, "saturated")]),
        Panel::new("gate with the longest wait", time)
            .with_series(topology_series(study, MetricKey::GateWaitMean)),
    ];
    let lines = lines_over(agents(), panels)?.side_by_side().with_own_ranges().with_keys(run_keys(study));
    let heading = heading(study, "Utilization and waiting time at human gates");
    Some(Chart::lines(heading, lines).with_size(Size::WIDE))
}
