//! Provider: how busy the limits of the model's provider are, and how long calls wait for it, against N.

use ceiling_charts::{Axis, Chart, Guide, Panel, Size, Unit};
use ceiling_core::metrics::MetricKey;

use super::against_size::{agents, lines_over, of_topologies, run_keys};
use super::heading;
use crate::report::Study;

pub(super) fn provider(study: &Study<'_>) -> Option<Chart> {
    let share = |what: &str| Axis::linear(what, Unit::Ratio).covering(0.0, 1.0);
    let all = || [Guide::limit(1.0, "all")];
    let panels = [
        Panel::new("calls", share("of those served at a time"))
            .with_series(of_topologies(study, MetricKey::ProviderBusy))
            .with_guides(all()),
        Panel::new("tokens", share("of those allowed"))
            .with_series(of_topologies(study, MetricKey::ProviderTokens))
            .with_guides(all()),
        Panel::new("requests", share("of those allowed"))
            .with_series(of_topologies(study, MetricKey::ProviderRequests))
            .with_guides(all()),
        Panel::new("wait of a call", Axis::linear("mean", Unit::Seconds))
            .with_series(of_topologies(study, MetricKey::ProviderWaitMean)),
    ];
    let lines = lines_over(agents(), panels)?.side_by_side().with_own_ranges().with_keys(run_keys(study));
    let heading = heading(study, "How much of what the provider allows is taken?");
    Some(Chart::lines(heading, lines).with_size(Size::WIDE))
}
