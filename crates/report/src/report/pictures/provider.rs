//! Plots the utilization of the model provider's limits, and the wait per call, against the agent count.

use ceiling_charts::{Axis, Chart, Guide, Panel, Size, Unit};
use ceiling_core::metrics::MetricKey;

use super::by_agent_count::{agents, lines_over, run_keys, topology_series};
use super::heading;
use crate::report::Study;

pub(super) fn provider(study: &Study<'_>) -> Option<Chart> {
    let fraction = |label: &str| Axis::linear(label, Unit::Ratio).covering(0.0, 1.0);
    let limit = || [Guide::limit(1.0, "limit")];
    let panels = [
        Panel::new("concurrent calls", fraction("utilization"))
            .with_series(topology_series(study, MetricKey::ProviderBusy))
            .with_guides(limit()),
        Panel::new("tokens", fraction("utilization"))
            .with_series(topology_series(study, MetricKey::ProviderTokens))
            .with_guides(limit()),
        Panel::new("requests", fraction("utilization"))
            .with_series(topology_series(study, MetricKey::ProviderRequests))
            .with_guides(limit()),
        Panel::new("wait per call", Axis::linear("mean", Unit::Seconds))
            .with_series(topology_series(study, MetricKey::ProviderWaitMean)),
    ];
    let lines = lines_over(agents(), panels)?.side_by_side().with_own_ranges().with_keys(run_keys(study));
    let heading = heading(study, "Utilization of the provider's limits");
    Some(Chart::lines(heading, lines).with_size(Size::WIDE))
}
