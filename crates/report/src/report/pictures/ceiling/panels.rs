//! The small panels of the overview chart.

use ceiling_charts::{Axis, Panel, Point, Series, Unit};
use ceiling_core::metrics::MetricKey;
use ceiling_study::run::CellResult;
use ceiling_study::search::SizeJudgement;

use super::super::by_agent_count::{topology_series, without_reasons};
use super::super::supported::Finding;
use crate::report::RunStudy;
use crate::report::headline_chart::limits;
use crate::report::paths::in_window;

/// A lower utilization looks like zero.
const VISIBLE_MIN: f64 = 0.01;

/// The panels that apply.
pub(super) fn small(study: &RunStudy<'_>, findings: &[Finding]) -> Vec<Panel> {
    let latency = Panel::new("Latency", Axis::log("mean per task", Unit::Seconds))
        .with_series(lines(study, MetricKey::TaskLatencyMean));
    let all = [latency, utilization(study, findings), saved_work(study), synthesis_paths(study)];
    all.into_iter().filter(Panel::shows_something).collect()
}

/// The large panel has the reasons for missing values.
fn lines(study: &RunStudy<'_>, metric: MetricKey) -> Vec<Series> {
    let unlabeled = |series: Series| Series { points: without_reasons(series.points), ..series };
    topology_series(study, metric).into_iter().map(unlabeled).collect()
}

/// The CPU of the hubs, or the most utilized resource if no hub is busy enough to show.
fn utilization(study: &RunStudy<'_>, findings: &[Finding]) -> Panel {
    let has_busy_hub =
        |cell: &CellResult| cell.estimate_of(MetricKey::HubCpu).is_some_and(|cpu| cpu.mean >= VISIBLE_MIN);
    let (title, metric) = match study.cells.iter().any(has_busy_hub) {
        true => ("Hub CPU", MetricKey::HubCpu),
        false => ("Bottleneck", MetricKey::BusiestResource),
    };
    let mut series = match metric {
        MetricKey::HubCpu => lines(study, metric),
        _ => study.topologies().into_iter().map(|topology| bottleneck(study, topology)).collect(),
    };
    let is_drawn =
        |finding: &&Finding| metric != MetricKey::HubCpu || finding.cause.as_deref() == Some("hub CPU");
    for finding in findings.iter().filter(is_drawn) {
        finding.add_to(&mut series, |limit| limit.limited.is_busy_share());
    }
    Panel::new(title, Axis::linear("utilization", Unit::Ratio).covering(0.0, 1.0))
        .with_series(series)
        .with_guides(limits(study.loaded, metric).into_iter().take(1))
}

/// The utilization on which the verdicts rest.
fn bottleneck(study: &RunStudy<'_>, topology: usize) -> Series {
    let point = |size: &SizeJudgement<'_>| match &size.judgement.bottleneck {
        Some(queue) => Point::at(size.agent_count().into(), queue.resource.busy_ratio),
        None => Point::missing(size.agent_count().into()),
    };
    Series::new("", study.colour(topology)).with_points(study.supported_sizes(topology).all.iter().map(point))
}

/// The work that sharing could still save.
fn saved_work(study: &RunStudy<'_>) -> Panel {
    let reuse = study.loaded.scenario.behavior.reuse;
    match reuse.queries.is_some() && reuse.knows_avoidable_work() {
        true => {
            let axis = Axis::linear("redundant: another agent has or seeks the answer", Unit::Ratio);
            Panel::new("Avoidable work", axis.covering(0.0, 1.0))
                .with_series(lines(study, MetricKey::AvoidableWork))
        }
        false => Panel::new("Redundant work", Axis::linear("tasks that solve a problem again", Unit::Ratio))
            .with_series(lines(study, MetricKey::RedundantSolves)),
    }
}

/// A topology without sharing has no paths, which a log axis cannot show.
fn synthesis_paths(study: &RunStudy<'_>) -> Panel {
    let mut series = lines(study, MetricKey::PathsInWindow);
    for line in &mut series {
        line.points.retain(|point: &Point| point.value().is_some_and(|count| count > 0.0));
    }
    let label = format!("pairs that shared an outcome {}", in_window(study));
    Panel::new("Synthesis paths", Axis::log(label, Unit::Count)).with_series(series)
}
