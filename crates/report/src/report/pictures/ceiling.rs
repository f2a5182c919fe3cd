//! Ceiling: latency, CPU, redundant work and synthesis paths over one axis of agents, with each topology's ceiling.

use ceiling_charts::{Axis, Chart, Colour, Guide, Heading, Panel, Point, Series, Size, Unit};
use ceiling_core::metrics::MetricKey;

use super::against_size::{
    lines_over, of_topologies, point, points, run_keys, within_shares, without_reasons,
};
use super::heading;
use super::supported::Finding;
use crate::report::Study;
use crate::report::headline_chart::limits;
use crate::report::overview::busiest_cpu;

/// The most topologies among which arrows point to ceilings beyond the axis.
const ARROW_COUNT_MAX: usize = 4;

/// The longest list of names at a line.
const LABEL_LENGTH_MAX: usize = 24;

/// More agents than any scenario can have.
const BEYOND_ANY_SIZE: f64 = 1e12;

pub(super) fn ceiling(study: &Study<'_>) -> Option<Chart> {
    if !study.is_comparison() {
        return None;
    }
    let findings: Vec<Finding> =
        study.topologies().into_iter().map(|topology| Finding::of(study, topology)).collect();
    let panels = [latency(study), cpu(study), redundant_work(study), synthesis_paths(study)];
    let panels = panels.into_iter().filter(Panel::shows_something);
    let mut lines = lines_over(Axis::log("agents", Unit::Count), panels)?.with_keys(run_keys(study));
    for (index, panel) in lines.panels.iter_mut().enumerate() {
        panel.guides.extend(marks(study, &findings, index == 0));
    }
    let panel_px = 190.max(40 + 18 * findings.len() as u32);
    let size = Size { width_px: 1_000, height_px: 210 + panel_px * lines.panels.len().max(3) as u32 };
    let title = match study.loaded.scenario.grows_with_agents() {
        true => "How many agents does each topology support?",
        false => "How many agents does each topology need?",
    };
    let Heading { source, .. } = heading(study, title);
    Some(Chart::lines(Heading::new(title, subtitle(study, &findings), source), lines).with_size(size))
}

/// The findings and the limits that define them.
fn subtitle(study: &Study<'_>, findings: &[Finding]) -> String {
    let stated: Vec<&Finding> = findings.iter().collect();
    let limits: Vec<&str> = study.loaded.scenario.ceiling.limits.iter().map(|limit| &*limit.text).collect();
    let limits = if limits.is_empty() { "stable queues".to_owned() } else { limits.join(", ") };
    let words = |finding: &Finding| match &finding.cause {
        // The CPU panel shows such a bottleneck.
        Some(cause) if !cause.ends_with(" CPU") => format!("{} ({cause})", finding.words),
        _ => finding.words.clone(),
    };
    let groups = groups(&stated, words)
        .into_iter()
        .map(|same| format!("{}: {}", names(&same, usize::MAX), words(same[0])));
    groups.chain([format!("limit: {limits}")]).collect::<Vec<_>>().join("  ·  ")
}

/// The findings, with those that have the same `words` in one group.
fn groups<'a>(findings: &[&'a Finding], words: impl Fn(&Finding) -> String) -> Vec<Vec<&'a Finding>> {
    let mut groups: Vec<Vec<&Finding>> = Vec::new();
    for finding in findings {
        match groups.iter_mut().find(|group| words(group[0]) == words(finding)) {
            Some(group) => group.push(finding),
            None => groups.push(vec![finding]),
        }
    }
    groups
}

/// The names of a group, or their number if several take more than `length_max` bytes.
fn names(group: &[&Finding], length_max: usize) -> String {
    let names = group.iter().map(|finding| &*finding.name).collect::<Vec<_>>().join(", ");
    if group.len() == 1 || names.len() <= length_max { names } else { format!("{} topologies", group.len()) }
}

/// A vertical line at each ceiling. Topologies with the same ceiling share one.
fn marks(study: &Study<'_>, findings: &[Finding], is_labelled: bool) -> Vec<Guide> {
    let noun = if study.loaded.scenario.grows_with_agents() { "ceiling" } else { "needs" };
    let marked: Vec<&Finding> = findings.iter().filter(|finding| finding.is_bounded).collect();
    let words = |finding: &Finding| finding.words.clone();
    let colour = |same: &[&Finding]| if same.len() == 1 { same[0].colour } else { Colour::Guide };
    let mark = |same: Vec<&Finding>| {
        let label =
            is_labelled.then(|| format!("{}: {noun} {}", names(&same, LABEL_LENGTH_MAX), same[0].words));
        Some(Guide::vertical(same[0].at?, label.unwrap_or_default(), colour(&same)))
    };
    let mut guides: Vec<Guide> = groups(&marked, words).into_iter().filter_map(mark).collect();
    if is_labelled && study.loaded.scenario.grows_with_agents() && findings.len() <= ARROW_COUNT_MAX {
        // A guide beyond the axis is drawn as an arrow at its edge.
        let unbounded = findings.iter().filter(|finding| !finding.is_bounded && finding.at.is_some());
        guides.extend(groups(&unbounded.collect::<Vec<_>>(), words).into_iter().map(|same| {
            let label = format!("{}: {}", names(&same, LABEL_LENGTH_MAX), same[0].words);
            Guide::vertical(BEYOND_ANY_SIZE, label, colour(&same))
        }));
    }
    guides
}

fn latency(study: &Study<'_>) -> Panel {
    let series = of_topologies(study, MetricKey::TaskLatencyMean);
    Panel::new("Latency", Axis::log("mean per task", Unit::Seconds)).with_series(series)
}

fn cpu(study: &Study<'_>) -> Panel {
    let series = study.topologies().into_iter().map(|topology| {
        let points = study.of_topology(topology).map(|cell| point(cell, busiest_cpu(cell)));
        Series::new(&study.loaded.scenario.topologies[topology].name, Colour::Topology(topology))
            .with_points(points)
    });
    let limit = [MetricKey::HubCpu, MetricKey::HottestStation, MetricKey::BusiestResource]
        .into_iter()
        .flat_map(|metric| limits(study.loaded, metric))
        .find_map(|guide| match guide {
            Guide::Limit { at, label, .. } if label.starts_with("limit") => {
                Some(Guide::horizontal(at, label))
            }
            _ => None,
        });
    let axis = Axis::linear("utilization of the hub, or of the busiest node", Unit::Ratio).covering(0.0, 1.0);
    Panel::new("CPU", axis).with_series(within_shares(series.collect())).with_guides(limit)
}

fn redundant_work(study: &Study<'_>) -> Panel {
    let axis = Axis::linear("tasks that solve a solved problem again", Unit::Ratio);
    Panel::new("Redundant work", axis)
        .with_series(within_shares(of_topologies(study, MetricKey::RedundantSolves)))
}

/// Realised paths of each topology, below the largest potential that any has.
fn synthesis_paths(study: &Study<'_>) -> Panel {
    let mut series = of_topologies(study, MetricKey::PathsRealised);
    let total = |points: &Vec<Point>| points.iter().filter_map(Point::value).sum::<f64>();
    let potentials =
        study.topologies().into_iter().map(|topology| points(study, topology, MetricKey::PathsPotential));
    let largest = potentials.max_by(|one, other| total(one).total_cmp(&total(other)));
    let largest = largest.filter(|points| total(points) > 0.0);
    series.extend(
        largest.map(|points| {
            Series::new("potential", Colour::Ideal).with_points(without_reasons(points)).dotted()
        }),
    );
    let axis = Axis::log(
        "pairs of agents that shared an outcome (realised), and that could (potential)",
        Unit::Count,
    );
    Panel::new("Synthesis paths", axis).with_series(series)
}
