//! The overview chart: latency, CPU utilization, avoidable or redundant work and synthesis paths by agent count, with a line at
//! each topology's ceiling.

use ceiling_charts::{Axis, Chart, Colour, Guide, Heading, Panel, Point, Series, Size, Unit};
use ceiling_core::metrics::MetricKey;
use ceiling_numbers::counted;
use ceiling_wording::notation::Notation;
use ceiling_wording::phrases::{agents, limit_label};

use super::answer::LINE_COUNT_MAX;
use super::by_agent_count::{
    clamp_fractions, lines_over, point, points, run_keys, topology_series, without_reasons,
};
use super::heading;
use super::supported::Finding;
use crate::report::Study;
use crate::report::headline_chart::limits;
use crate::report::overview::peak_cpu;
use crate::report::paths::in_window;
use crate::report::sharing_notes::agents_at_end_of_data;
use crate::report::unequal_cores::UnequalCores;

/// With more topologies than this, ceilings beyond the axis get no arrows.
const ARROW_COUNT_MAX: usize = 4;

/// The maximum length of the list of names that labels a ceiling.
const LABEL_LENGTH_MAX: usize = 24;

/// The most agents of a real swarm in `docs/validation.md`.
const REAL_SWARM_SIZE: u32 = 3_000;

/// More agents than any scenario can have.
const BEYOND_ANY_SIZE: f64 = 1e12;

pub(super) fn ceiling(study: &Study<'_>) -> Option<Chart> {
    if !study.is_comparison() {
        return None;
    }
    if study.topologies().len() > LINE_COUNT_MAX {
        return Some(super::supported::supported(study));
    }
    let findings: Vec<Finding> =
        study.topologies().into_iter().map(|topology| Finding::of(study, topology)).collect();
    let reuse = study.loaded.scenario.behavior.reuse;
    let work = match reuse.queries.is_some() && reuse.knows_avoidable_work() {
        true => avoidable_work(study),
        false => redundant_work(study),
    };
    let end_of_data =
        agents_at_end_of_data(study).map(|count| count.max(study.loaded.scenario.agent_counts[0].into()));
    let forecast = |label: &str| end_of_data.map(|count| Guide::vertical(count, label, Colour::Guide));
    let panels = [
        latency(study),
        cpu(study, &findings).with_guides(end_of_real_swarm(study)),
        work.with_guides(forecast("real queries end; forecast →")),
        synthesis_paths(study).with_guides(forecast("")),
    ];
    let panels = panels.into_iter().filter(Panel::shows_something);
    let mut lines = lines_over(Axis::log("agents", Unit::Count), panels)?.with_keys(run_keys(study));
    for (index, panel) in lines.panels.iter_mut().enumerate() {
        panel.guides.extend(marks(study, &findings, index == 0));
    }
    let panel_px = if reuse.queries.is_some() { 230 } else { 190 }.max(40 + 18 * findings.len() as u32);
    let size = Size { width_px: 1_000, height_px: 210 + panel_px * lines.panels.len().max(3) as u32 };
    let title = match study.loaded.scenario.grows_with_agents() {
        true => "How many agents does each topology support?",
        false => "How many agents does each topology need?",
    };
    let Heading { source, .. } = heading(study, title);
    Some(Chart::lines(Heading::new(title, subtitle(study, &findings), source), lines).with_size(size))
}

/// Lists the ceilings, any unequal cores behind them, and the limits that define them.
fn subtitle(study: &Study<'_>, findings: &[Finding]) -> String {
    let stated: Vec<&Finding> = findings.iter().collect();
    let limits = study.loaded.scenario.ceiling.limits.iter();
    let limits: Vec<String> = limits.map(|limit| limit_label(&limit.text)).collect();
    let limits = if limits.is_empty() { "stable queues".to_owned() } else { limits.join(", ") };
    let summary = |finding: &Finding| match &finding.cause {
        // A CPU bottleneck is already visible in the CPU panel.
        Some(cause) if !cause.ends_with(" CPU") => format!("{} ({cause})", finding.summary),
        _ => finding.summary.clone(),
    };
    let groups = groups(&stated, summary)
        .into_iter()
        .map(|same| format!("{}: {}", names(&same, usize::MAX), summary(same[0])));
    let cores = UnequalCores::of(study)
        .map(|cores| format!("unequal cores for results {}", cores.text(|names| names.join(", "))));
    let parts = groups.chain(cores).chain([format!("requirement: {limits}")]).chain(sources(study));
    parts.collect::<Vec<_>>().join("  ·  ")
}

/// Names the measured hub, the queries and the hosts, if the scenario has them.
fn sources(study: &Study<'_>) -> impl Iterator<Item = String> {
    let file = &study.loaded.file;
    let hub_of = |topology| study.loaded.measured_hub(topology);
    let name_of = |topology| hub_of(topology).map(|(preset, history)| (&preset.name, history));
    let result = hub_of(0).filter(|_| (1..file.topology.len()).all(|other| name_of(other) == name_of(0)));
    let result = result.map(|(preset, history)| {
        let cpu = Notation::Seconds.number(preset.cpu_at(history).as_s(), 2);
        format!("work per result: {cpu}, as measured in {}", preset.label)
    });
    let queries = file.workload.queries.and_then(|queries| queries.preset).map(|preset| {
        let lifetime =
            file.knowledge.time_to_live.map(|lifetime| format!(", outcomes retained for {lifetime}"));
        format!("workload: {}{}", preset.label(), lifetime.unwrap_or_default())
    });
    let hosts = study.loaded.scenario.behavior.hosts.map(|hosts| match hosts.agents_each {
        Some(each) => format!("hosts: {} for {} each", counted(hosts.cores, "core"), agents(each)),
        None => format!("hosts: {} × {}", hosts.fixed_count, counted(hosts.cores, "core")),
    });
    [result, queries, hosts].into_iter().flatten()
}

/// Marks the largest real swarm against which the sharing of queries was checked, if the chart goes beyond it.
fn end_of_real_swarm(study: &Study<'_>) -> Option<Guide> {
    let scenario = &study.loaded.scenario;
    (scenario.behavior.reuse.queries.is_some() && scenario.agent_counts.last() > Some(&REAL_SWARM_SIZE))
        .then(|| Guide::vertical(REAL_SWARM_SIZE.into(), "largest real swarm", Colour::Guide))
}

/// Groups the findings that have the same `summary`.
fn groups<'a>(findings: &[&'a Finding], summary: impl Fn(&Finding) -> String) -> Vec<Vec<&'a Finding>> {
    let mut groups: Vec<Vec<&Finding>> = Vec::new();
    for finding in findings {
        match groups.iter_mut().find(|group| summary(group[0]) == summary(finding)) {
            Some(group) => group.push(finding),
            None => groups.push(vec![finding]),
        }
    }
    groups
}

/// Lists the names in a group, or counts them if the list would exceed `length_max` bytes.
fn names(group: &[&Finding], length_max: usize) -> String {
    let names = group.iter().map(|finding| &*finding.name).collect::<Vec<_>>().join(", ");
    if group.len() == 1 || names.len() <= length_max { names } else { format!("{} topologies", group.len()) }
}

/// A vertical line at each ceiling. Topologies with the same ceiling share one.
pub(super) fn marks(study: &Study<'_>, findings: &[Finding], is_labeled: bool) -> Vec<Guide> {
    let noun = if study.loaded.scenario.grows_with_agents() { "ceiling" } else { "needs" };
    let marked: Vec<&Finding> = findings.iter().filter(|finding| finding.is_bounded).collect();
    let summary = |finding: &Finding| finding.summary.clone();
    let colour = |same: &[&Finding]| if same.len() == 1 { same[0].colour } else { Colour::Guide };
    let mark = |same: Vec<&Finding>| {
        let label =
            is_labeled.then(|| format!("{}: {noun} {}", names(&same, LABEL_LENGTH_MAX), same[0].summary));
        Some(Guide::vertical(same[0].at?, label.unwrap_or_default(), colour(&same)))
    };
    let mut guides: Vec<Guide> = groups(&marked, summary).into_iter().filter_map(mark).collect();
    if is_labeled && study.loaded.scenario.grows_with_agents() && findings.len() <= ARROW_COUNT_MAX {
        // A guide beyond the axis is drawn as an arrow at its edge.
        let unbounded = findings.iter().filter(|finding| !finding.is_bounded && finding.at.is_some());
        guides.extend(groups(&unbounded.collect::<Vec<_>>(), summary).into_iter().map(|same| {
            let label = format!("{}: {}", names(&same, LABEL_LENGTH_MAX), same[0].summary);
            Guide::vertical(BEYOND_ANY_SIZE, label, colour(&same))
        }));
    }
    guides
}

fn latency(study: &Study<'_>) -> Panel {
    let series = topology_series(study, MetricKey::TaskLatencyMean);
    Panel::new("Latency", Axis::log("mean per task", Unit::Seconds)).with_series(series)
}

fn cpu(study: &Study<'_>, findings: &[Finding]) -> Panel {
    let series = study.topologies().into_iter().map(|topology| {
        let points = study.of_topology(topology).map(|cell| point(cell, peak_cpu(cell)));
        Series::new(&study.loaded.scenario.topologies[topology].name, Colour::Topology(topology))
            .with_points(points)
    });
    let limit = [MetricKey::HubCpu, MetricKey::HottestStation, MetricKey::BusiestResource]
        .into_iter()
        .filter(|metric| {
            study.loaded.scenario.ceiling.limits.iter().any(|limit| limit.figure() == Some(*metric))
        })
        .flat_map(|metric| limits(study.loaded, metric))
        .next();
    let last = if study.loaded.scenario.behavior.hosts.is_some() { "host" } else { "inbox" };
    let label = format!("utilization of the most loaded hub, store or {last}");
    let axis = Axis::linear(label, Unit::Ratio).covering(0.0, 1.0);
    let mut series = clamp_fractions(series.collect());
    for finding in
        findings.iter().filter(|finding| finding.cause.as_ref().is_some_and(|cause| cause.ends_with(" CPU")))
    {
        finding.add_to(&mut series, |limit| limit.limited.is_busy_share());
    }
    Panel::new("CPU", axis).with_series(series).with_guides(limit)
}

/// Plots the work that sharing could still save, and the most answers that it has made wrong in any topology.
fn avoidable_work(study: &Study<'_>) -> Panel {
    let wrong = largest(study, MetricKey::WrongByReuse, "wrong by reuse").map(Series::dashed);
    let most = wrong.iter().flat_map(|series| &series.points).filter_map(Point::value).reduce(f64::max);
    let price = most.map(|ratio| {
        format!("; reuse makes up to {} of all answers wrong", Notation::Percent.number(ratio, 2))
    });
    let label =
        format!("solved from scratch although an agent has or seeks the answer{}", price.unwrap_or_default());
    let series = topology_series(study, MetricKey::AvoidableWork).into_iter().chain(wrong);
    Panel::new("Avoidable work", Axis::linear(label, Unit::Ratio).covering(0.0, 1.0))
        .with_series(clamp_fractions(series.collect()))
}

fn redundant_work(study: &Study<'_>) -> Panel {
    let mut series = topology_series(study, MetricKey::RedundantSolves);
    series.extend(largest(study, MetricKey::ConcurrentDuplicates, "simultaneous"));
    let axis =
        Axis::linear("tasks that solve a problem again, or at the same time as another agent", Unit::Ratio);
    Panel::new("Redundant work", axis).with_series(clamp_fractions(series))
}

/// Plots the realized paths of each topology, and the largest potential of any topology.
fn synthesis_paths(study: &Study<'_>) -> Panel {
    let mut series = topology_series(study, MetricKey::PathsInWindow);
    series.extend(largest(study, MetricKey::PathsPotential, "potential"));
    let axis =
        Axis::log("pairs of agents that shared an outcome (realized) or could have (potential)", Unit::Count);
    Panel::new(format!("Synthesis paths {}", in_window(study)), axis).with_series(series)
}

/// A dotted line for the topology with the largest values of `metric`, unless all are zero.
fn largest(study: &Study<'_>, metric: MetricKey, name: &str) -> Option<Series> {
    let total = |points: &Vec<Point>| points.iter().filter_map(Point::value).sum::<f64>();
    let all = study.topologies().into_iter().map(|topology| points(study, topology, metric));
    let points =
        all.max_by(|one, other| total(one).total_cmp(&total(other))).filter(|points| total(points) > 0.0)?;
    Some(Series::new(name, Colour::Ideal).with_points(without_reasons(points)).dotted())
}
