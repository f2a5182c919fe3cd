//! The small panels of the overview chart.

use ceiling_answer::answer::JudgedCount;
use ceiling_charts::{Axis, Guide, Panel, Point, Reading, Series, SmallPanel, Stroke, Unit};
use ceiling_core::metrics::{MetricKey, ResourceKind};
use ceiling_experiment::run::CellResult;

use crate::charts::headline_chart::limits;
use crate::charts::pictures::by_agent_count::{topology_series, without_reasons};
use crate::charts::pictures::links::{all_pairs, links_of_hub};
use crate::studies::RunStudy;
use crate::studies::paths::in_time;
use crate::text::brief_ceiling::BriefCeiling;

/// A lower utilization looks like zero.
const VISIBLE_MIN: f64 = 0.01;

/// The panels that apply.
pub(super) fn small(study: &RunStudy<'_>, briefs: &[BriefCeiling]) -> Vec<SmallPanel> {
    let latency = Panel::new("Latency", Axis::log("mean per task", Unit::Seconds))
        .with_series(lines(study, MetricKey::TaskLatencyMean));
    let mut all: Vec<SmallPanel> = vec![latency.into(), utilization(study, briefs).into()];
    if study.topologies().into_iter().any(|topology| study.shares(topology)) {
        all.extend([redundant_work(study), synthesis_paths(study).into()]);
    }
    all.retain(|small| small.panel.shows_something());
    all
}

/// The large panel has the reasons for missing values.
fn lines(study: &RunStudy<'_>, metric: MetricKey) -> Vec<Series> {
    let unlabeled = |series: Series| Series { points: without_reasons(series.points), ..series };
    topology_series(study, metric).into_iter().map(unlabeled).collect()
}

/// The CPU of the hubs, or the most utilized resource if only others set ceilings, or no hub is busy enough to show.
fn utilization(study: &RunStudy<'_>, briefs: &[BriefCeiling]) -> Panel {
    let has_busy_hub =
        |cell: &CellResult| cell.estimate_of(MetricKey::HubCpu).is_some_and(|cpu| cpu.mean >= VISIBLE_MIN);
    let bottleneck_of = |topology| Some(study.counts(topology).limiting_resource.as_ref()?.kind);
    let kinds: Vec<ResourceKind> = study.topologies().into_iter().filter_map(bottleneck_of).collect();
    let is_of_hub = kinds.is_empty() || kinds.contains(&ResourceKind::Coordinator);
    let (title, metric) = match is_of_hub && study.cells.iter().any(has_busy_hub) {
        true => ("Hub CPU", MetricKey::HubCpu),
        false => ("Bottleneck", MetricKey::BusiestResource),
    };
    let mut series = match metric {
        MetricKey::HubCpu => lines(study, metric),
        _ => study.topologies().into_iter().map(|topology| bottleneck(study, topology)).collect(),
    };
    let is_drawn =
        |brief: &&BriefCeiling| metric != MetricKey::HubCpu || brief.cause.as_deref() == Some("hub CPU");
    for brief in briefs.iter().filter(is_drawn) {
        brief.add_to(&mut series, |limit| limit.limited.is_utilization());
    }
    let mut guides = limits(study.loaded, &study.topologies(), metric);
    // Only a limit of some topologies needs its label.
    if study.loaded.own_limits.is_empty() {
        guides = guides.into_iter().take(1).map(without_label).collect();
    }
    Panel::new(title, Axis::linear("utilization", Unit::Ratio).covering(0.0, 1.0))
        .with_series(series)
        .with_guides(guides)
}

/// The large panel names the limit.
fn without_label(guide: Guide) -> Guide {
    if let Guide::Limit { at, .. } = guide { Guide::limit(at, "") } else { guide }
}

/// The utilization on which the verdicts rest.
fn bottleneck(study: &RunStudy<'_>, topology: usize) -> Series {
    let point = |size: &JudgedCount| match &size.judgement.most_utilized {
        Some(queue) => Point::at(size.agent_count.into(), queue.resource.utilization),
        None => Point::missing(size.agent_count.into()),
    };
    Series::new("", study.color(topology)).with_points(study.counts(topology).all.iter().map(point))
}

/// The gap lies between the best topology without sharing and the best with it. If the answers are unknown, so is the
/// redundant part of the work that is solved from scratch.
fn redundant_work(study: &RunStudy<'_>) -> SmallPanel {
    let (title, label, series) = match study.has_values(MetricKey::AvoidableWork) {
        true => ("Redundant work", "solved again", lines(study, MetricKey::AvoidableWork)),
        false => ("Solved from scratch", "without reuse", complements(lines(study, MetricKey::Reuse))),
    };
    let least = |index: &usize| series[*index].points.iter().filter_map(Point::value).fold(1.0, f64::min);
    let best = |shares: bool| {
        let topologies = study.topologies().into_iter().filter(|topology| study.shares(*topology) == shares);
        let indices = topologies
            .filter_map(|topology| series.iter().position(|line| line.color == study.color(topology)));
        indices.min_by(|one, other| least(one).total_cmp(&least(other)))
    };
    let pair = best(false).zip(best(true)).filter(|(alone, sharing)| least(sharing) < least(alone));
    let noun = if study.loaded.file.workload.workflow.is_some() { "steps" } else { "tasks" };
    let axis = Axis::linear(format!("{noun} {label}"), Unit::Ratio).covering(0.0, 1.0);
    SmallPanel {
        panel: Panel::new(title, axis).with_series(series),
        gap: pair.map(|pair| (pair.into(), "saved".to_owned())),
    }
}

fn complements(mut series: Vec<Series>) -> Vec<Series> {
    for point in series.iter_mut().flat_map(|line| &mut line.points) {
        if let Reading::Value(ratio) | Reading::Unsettled(ratio) = &mut point.reading {
            *ratio = 1.0 - *ratio;
        }
    }
    series
}

/// A topology without sharing has no paths, which a log axis cannot show.
fn synthesis_paths(study: &RunStudy<'_>) -> Panel {
    let mut series = lines(study, MetricKey::PathsInWindow);
    for line in &mut series {
        line.points.retain(|point: &Point| point.value().is_some_and(|count| count > 0.0));
    }
    if series.iter().any(|line| !line.points.is_empty()) {
        series.push(Series { label: "N(N−1)/2".to_owned(), stroke: Stroke::Solid, ..all_pairs(study) });
        series.push(Series { label: "N".to_owned(), ..links_of_hub(study) });
    }
    let label = format!("pairs used {}", in_time(study));
    Panel::new("Synthesis paths", Axis::log(label, Unit::Count)).with_series(series)
}
