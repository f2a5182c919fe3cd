//! One size: a chart against the number of agents as bars, since lines of one point each would cover each other.

use ceiling_charts::{Body, Chart, Heading};

use super::against_size::agents;
use crate::report::panel_bars::{grouped_bars, single_bars};

/// The end of titles that does not fit one size.
const AGAINST: &str = " against the number of agents";

/// The chart as bars, if it is against the number of agents and its panels have one axis.
pub(super) fn as_bars(chart: Chart, agent_count: u32) -> Chart {
    let Body::Lines(lines) = &chart.body else { return chart };
    let bars = match &lines.panels[..] {
        _ if lines.x != agents() => return chart,
        [panel] if panel.title.is_empty() => single_bars(panel),
        [first, others @ ..] if others.iter().all(|panel| panel.y == first.y) => {
            grouped_bars(first, &lines.panels)
        }
        _ => return chart,
    };
    let size = format!("{agent_count} {}", if agent_count == 1 { "agent" } else { "agents" });
    let Heading { title, subtitle, source } = chart.heading;
    let [title, subtitle] = [title, subtitle].map(|text| text.replace(AGAINST, &format!(", {size}")));
    Chart::intervals(Heading { title, subtitle, source: format!("{source} · {size}") }, bars)
}
