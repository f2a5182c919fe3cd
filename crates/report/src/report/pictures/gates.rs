//! Gates: how busy the people at human gates are, and what workflows wait for them, against N.

use ceiling_charts::{Axis, Chart, Guide, Panel, Size, Unit};
use ceiling_core::metrics::MetricKey;

use super::against_size::{agents, lines_over, of_topologies, run_keys, within_shares};
use super::heading;
use crate::report::Study;

pub(super) fn gates(study: &Study<'_>) -> Option<Chart> {
    let busy = within_shares(of_topologies(study, MetricKey::GateBusy));
    if busy.is_empty() {
        return None;
    }
    let share = Axis::linear("busy share of the people", Unit::Ratio).covering(0.0, 1.0);
    let time = Axis::log("wait of one visit, mean", Unit::Seconds);
    let panels = [
        Panel::new("busiest gate", share).with_series(busy).with_guides([Guide::limit(1.0, "all are busy")]),
        Panel::new("longest queue", time).with_series(of_topologies(study, MetricKey::GateWaitMean)),
    ];
    let lines = lines_over(agents(), panels)?.side_by_side().with_own_ranges().with_keys(run_keys(study));
    let heading = heading(study, "How busy are the people, and how long are they waited for?");
    Some(Chart::lines(heading, lines).with_size(Size::WIDE))
}
