//! Ceiling: latency, CPU, redundant work and synthesis paths over one axis of agents, with each topology's ceiling.

use super::against_size::{
    lines_over, of_topologies, point, points, run_keys, within_shares, without_reasons,
};
use super::heading;
use super::supported::Finding;
use crate::metrics::Metric;
use crate::report::Study;
use crate::report::charts::{Axis, Chart, Colour, Guide, Heading, Panel, Point, Series, Size, Unit};
use crate::report::headline_chart::limits;
use crate::report::overview::busiest_cpu;

/// The most topologies whose ceilings the subtitle states.
const STATED_COUNT_MAX: usize = 4;

/// More agents than any scenario can have.
const BEYOND_ANY_SIZE: f64 = 1e12;

pub(super) fn ceiling(study: &Study<'_>) -> Option<Chart> {
    if !study.is_comparison() {
        return None;
    }
    let findings: Vec<Finding> =
        study.topologies().into_iter().map(|topology| Finding::of(study, topology)).collect();
    let panels = [latency(study), cpu(study), redundant_work(study), synthesis_paths(study)];
    let mut lines = lines_over(Axis::log("agents", Unit::Count), panels)?.with_keys(run_keys(study));
    for (index, panel) in lines.panels.iter_mut().enumerate() {
        panel.guides.extend(marks(study, &findings, index == 0));
    }
    let panel_px = 190.max(40 + 18 * findings.len() as u32);
    let size = Size { width_px: 1_000, height_px: 210 + panel_px * lines.panels.len().max(2) as u32 };
    let title = match study.loaded.scenario.grows_with_agents() {
        true => "How many agents does each topology support?",
        false => "How many agents does each topology need?",
    };
    let Heading { source, .. } = heading(study, title);
    Some(Chart::lines(Heading::new(title, subtitle(study, &findings), source), lines).with_size(size))
}

/// The ceiling of each topology, if they are few, and the limits that define it.
fn subtitle(study: &Study<'_>, findings: &[Finding]) -> String {
    let stated = findings.iter().map(|finding| format!("{}: {}", finding.name, finding.words));
    let stated: Vec<String> = stated.filter(|_| findings.len() <= STATED_COUNT_MAX).collect();
    let limits: Vec<&str> = study.loaded.scenario.ceiling.limits.iter().map(|limit| &*limit.text).collect();
    let limits = if limits.is_empty() { "stable queues".to_owned() } else { limits.join(", ") };
    let stated =
        if stated.is_empty() { "Dashed lines mark the ceilings".to_owned() } else { stated.join("  ·  ") };
    format!("{stated}  ·  limit: {limits}")
}

/// A vertical line at each ceiling. Topologies with the same ceiling share one.
fn marks(study: &Study<'_>, findings: &[Finding], is_labelled: bool) -> Vec<Guide> {
    let noun = if study.loaded.scenario.grows_with_agents() { "ceiling" } else { "needs" };
    let marked = findings.iter().filter(|finding| finding.is_bounded);
    let mut guides = Vec::new();
    for (index, finding) in marked.clone().enumerate() {
        let same = |other: &&Finding| other.words == finding.words;
        let (Some(at), false) = (finding.at, marked.clone().take(index).any(|other| same(&other))) else {
            continue;
        };
        let (names, colour) = match marked.clone().filter(same).count() {
            1 => (finding.name.clone(), finding.colour),
            count => (format!("{count} topologies"), Colour::Guide),
        };
        let label = if is_labelled { format!("{names}: {noun} {}", finding.words) } else { String::new() };
        guides.push(Guide::vertical(at, label, colour));
    }
    if is_labelled && study.loaded.scenario.grows_with_agents() && findings.len() <= STATED_COUNT_MAX {
        // A guide beyond the axis is drawn as an arrow at its edge.
        let unbounded = findings.iter().filter(|finding| !finding.is_bounded && finding.at.is_some());
        guides.extend(
            unbounded.map(|one| {
                Guide::vertical(BEYOND_ANY_SIZE, format!("{}: {}", one.name, one.words), one.colour)
            }),
        );
    }
    guides
}

fn latency(study: &Study<'_>) -> Panel {
    let series = of_topologies(study, Metric::TaskLatencyMean);
    Panel::new("Latency", Axis::log("mean per task", Unit::Seconds)).with_series(series)
}

fn cpu(study: &Study<'_>) -> Panel {
    let series = study.topologies().into_iter().map(|topology| {
        let points = study.of_topology(topology).map(|cell| point(cell, busiest_cpu(cell)));
        Series::new(&study.loaded.scenario.topologies[topology].name, Colour::Topology(topology))
            .with_points(points)
    });
    let limit = [Metric::HubCpu, Metric::HottestStation, Metric::BusiestResource]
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
        .with_series(within_shares(of_topologies(study, Metric::RedundantSolves)))
}

/// Realised paths of each topology, below the largest potential that any has.
fn synthesis_paths(study: &Study<'_>) -> Panel {
    let mut series = of_topologies(study, Metric::PathsRealised);
    let total = |points: &Vec<Point>| points.iter().filter_map(Point::value).sum::<f64>();
    let potentials =
        study.topologies().into_iter().map(|topology| points(study, topology, Metric::PathsPotential));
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
