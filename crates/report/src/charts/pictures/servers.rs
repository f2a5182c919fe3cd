//! Plots the throughput of self-hosted models next to their cache hits and their time to first token.

use ceiling_charts::{Axis, Chart, Panel, Size, Unit};
use ceiling_core::metrics::MetricKey;

use super::by_agent_count::{agents, lines_over, run_keys, topology_series};
use super::heading;
use crate::charts::rate_unit::convert_panel;
use crate::studies::RunStudy;

pub(super) fn servers(study: &RunStudy<'_>) -> Option<Chart> {
    study.loaded.scenario.hosted().next()?;
    let panel =
        |title: &str, axis: Axis, metric| Panel::new(title, axis).with_series(topology_series(study, metric));
    let throughput = Axis::linear("completed", Unit::Named("tasks/s".to_owned()));
    let panels = [
        convert_panel(study.rate_unit(), panel("throughput", throughput, MetricKey::Throughput)),
        panel(
            "cache hits",
            Axis::linear("of input tokens", Unit::Ratio).covering(0.0, 1.0),
            MetricKey::CacheHits,
        ),
        panel("time to first token", Axis::log("mean", Unit::Seconds), MetricKey::FirstTokenMean),
    ];
    let lines = lines_over(agents(), panels)?.side_by_side().with_own_ranges().with_keys(run_keys(study));
    Some(
        Chart::lines(heading(study, "Throughput and cache hits of the self-hosted models"), lines)
            .with_size(Size::WIDE),
    )
}
