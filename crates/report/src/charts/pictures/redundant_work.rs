//! Plots the work that sharing saves or could save, and the answers that it makes wrong, against the agent count.

use ceiling_charts::{Axis, Chart, Color, Guide, Panel, Size, Unit};
use ceiling_core::metrics::MetricKey;

use super::by_agent_count::{agents, clamp_fractions, lines_over, run_keys, topology_series};
use super::heading;
use crate::studies::RunStudy;

pub(super) fn redundant_work(study: &RunStudy<'_>) -> Option<Chart> {
    let panel = |title: &str, metric| {
        let axis = Axis::linear("per completed task", Unit::Count);
        Panel::new(title, axis).with_series(topology_series(study, metric))
    };
    let panels = [
        panel("repeated solves", MetricKey::RedundantSolves),
        panel("simultaneous duplicates", MetricKey::ConcurrentDuplicates),
        reuse(study),
    ];
    side_by_side(study, panels, &format!("Repeated solves and reuse{}", super::by_count(study)))
}

pub(super) fn sharing(study: &RunStudy<'_>) -> Option<Chart> {
    let panels = [
        reuse(study),
        fraction(study, "redundant work", MetricKey::AvoidableWork, 1.0),
        fraction(study, "wrong answers caused by reuse", MetricKey::WrongByReuse, 0.0),
    ];
    let title = match study.loaded.scenario.workload.knows_wrong_answers() {
        true => "What reuse saves, and what it gets wrong",
        false => "What reuse saves; its wrong answers are unknown",
    };
    side_by_side(study, panels, title)
}

fn reuse(study: &RunStudy<'_>) -> Panel {
    fraction(study, "reuse", MetricKey::Reuse, 1.0)
}

/// A panel whose axis covers at least the fractions up to `ratio_max`.
fn fraction(study: &RunStudy<'_>, title: &str, metric: MetricKey, ratio_max: f64) -> Panel {
    let axis = Axis::linear("fraction of all steps", Unit::Ratio).covering(0.0, ratio_max);
    Panel::new(title, axis).with_series(clamp_fractions(topology_series(study, metric)))
}

fn side_by_side(study: &RunStudy<'_>, panels: [Panel; 3], title: &str) -> Option<Chart> {
    let end_of_data = study.findings.agents_at_end_of_data();
    let title = &format!("{title}{}", if end_of_data == Some(0.0) { " (a forecast)" } else { "" });
    let end_of_data = end_of_data.filter(|count| *count > 0.0);
    let panels = panels.map(|panel| {
        panel.with_guides(end_of_data.map(|count| Guide::vertical(count, "forecast →", Color::Guide)))
    });
    let lines = lines_over(agents(), panels)?.side_by_side().with_own_ranges();
    Some(Chart::lines(heading(study, title), lines.with_keys(run_keys(study))).with_size(Size::WIDE))
}
