//! Plots the utilization of the model provider's limits, and the wait per call, against the agent count.

use ceiling_charts::{Axis, Chart, Guide, Panel, Size, Unit};
use ceiling_core::metrics::MetricKey;

use super::by_agent_count::{agents, lines_over, run_keys, topology_series};
use super::heading;
use crate::studies::RunStudy;

/// The title with named models. Each metric is then the maximum over the models.
pub(crate) const TITLE_OF_MODELS: &str = "Peak utilization among the models' limits";

pub(super) fn provider(study: &RunStudy<'_>) -> Option<Chart> {
    let limits = [MetricKey::ProviderBusy, MetricKey::ProviderTokens, MetricKey::ProviderRequests];
    let has_limit =
        study.cells.iter().any(|cell| limits.iter().any(|limit| cell.estimate_of(*limit).is_some()));
    if !has_limit && study.loaded.scenario.hosted().next().is_some() {
        return None;
    }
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
    let title = match study.loaded.file.model.is_empty() {
        true => "Utilization of the provider's limits",
        false => TITLE_OF_MODELS,
    };
    Some(Chart::lines(heading(study, title), lines).with_size(Size::WIDE))
}
