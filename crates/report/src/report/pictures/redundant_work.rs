//! Plots redundant solves and reuse against the agent count. Concurrent duplicates are negligible by comparison, and
//! appear only in the CSV files.

use ceiling_charts::{Axis, Chart, Panel, Size, Unit};
use ceiling_core::metrics::MetricKey;

use super::by_agent_count::{agents, clamp_fractions, lines_over, run_keys, topology_series};
use super::heading;
use crate::report::Study;

pub(super) fn redundant_work(study: &Study<'_>) -> Option<Chart> {
    let per_task = Axis::linear("per completed task", Unit::Count);
    let per_step = Axis::linear("fraction of steps", Unit::Ratio).covering(0.0, 1.0);
    let panels = [
        Panel::new("redundant solves", per_task)
            .with_series(topology_series(study, MetricKey::RedundantSolves)),
        Panel::new("reuse", per_step).with_series(clamp_fractions(topology_series(study, MetricKey::Reuse))),
    ];
    let lines = lines_over(agents(), panels)?.side_by_side().with_own_ranges();
    let lines = lines.with_keys(run_keys(study));
    let heading = heading(study, "Redundant work and reuse by number of agents");
    Some(Chart::lines(heading, lines).with_size(Size::WIDE))
}
