//! Plots the mean and percentiles of task latency against the agent count.

use ceiling_charts::{Axis, Chart, Panel, Size, Unit};
use ceiling_core::metrics::MetricKey;

use super::by_agent_count::{agents, keys, lines_over, topology_series};
use super::closed_form::closed_forms;
use super::heading;
use crate::studies::RunStudy;

pub(super) fn latency(study: &RunStudy<'_>) -> Option<Chart> {
    let panels = [
        ("mean", MetricKey::TaskLatencyMean),
        ("p50", MetricKey::TaskLatencyP50),
        ("p99", MetricKey::TaskLatencyP99),
    ];
    let forms = closed_forms(study, |prediction| prediction.task_latency_s);
    let has_closed_form = !forms.is_empty();
    let panels = panels.map(|(title, metric)| {
        let mut series = topology_series(study, metric);
        if metric == MetricKey::TaskLatencyMean && !series.is_empty() {
            series.extend(forms.clone());
        }
        let y = Axis::log("task latency", Unit::Seconds);
        Panel::new(title, y).with_series(series)
    });
    let lines = lines_over(agents(), panels)?.side_by_side().with_keys(keys(study, has_closed_form));
    let heading = heading(study, &format!("Task latency{}", super::by_count(study)));
    Some(Chart::lines(heading, lines).with_size(Size::WIDE))
}
