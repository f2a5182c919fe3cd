//! Converts a line chart to bars if there is only one agent count, because single points would overlap.

use ceiling_charts::{Body, Chart, Heading};

use super::by_agent_count::agents;
use super::{by_count, size};
use crate::charts::panel_bars::{grouped_bars, single_bars};
use crate::studies::RunStudy;

/// Converts the chart to bars if its x axis is the agent count and all panels share a y axis.
pub(super) fn as_bars(study: &RunStudy<'_>, chart: Chart, agent_count: u32) -> Chart {
    let Body::Lines(lines) = &chart.body else { return chart };
    let bars = match &lines.panels[..] {
        _ if lines.x != agents() => return chart,
        [panel] if panel.title.is_empty() => single_bars(panel),
        [first, others @ ..] if others.iter().all(|panel| panel.y == first.y) => {
            grouped_bars(first, &lines.panels)
        }
        _ => return chart,
    };
    let size = size(study, agent_count);
    let Heading { title, subtitle, source } = chart.heading;
    let [title, subtitle] =
        [title, subtitle].map(|text| text.replace(&by_count(study), &format!(", {size}")));
    Chart::intervals(Heading { title, subtitle, source: format!("{source} · {size}") }, bars)
}
