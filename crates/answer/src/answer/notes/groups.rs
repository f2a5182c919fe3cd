//! The results of each kind of work and each period.

use ceiling_core::metrics::{MetricKey, Period, ResourceLoad};
use ceiling_experiment::analysis::utilization::SATURATED_RATIO;
use ceiling_experiment::run::queues::{IDLE_RATIO, runs_of_group};
use ceiling_experiment::run::{QueueLoad, RunResult, judged_estimate, queue_loads};
use ceiling_scenario::Scenario;
use ceiling_search::judge::measured::{Measured, mean};

use crate::answer::{Note, Observed, Simulated};

/// An answer lists this many, the worst ones.
const ROW_COUNT_MAX: usize = 6;
/// The results of a part of the work.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct GroupRow {
    /// That part.
    pub part: WorkPart,
    /// The fraction of its requests that fail.
    pub failed_ratio: f64,
    /// The 95th percentile of their latency, if any completes.
    pub p95_s: Option<f64>,
    /// The most utilized resource in a period, if the runs have measured that.
    pub bottleneck: Option<ResourceLoad>,
}

/// A kind of work, or the work that arrives in a period.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum WorkPart {
    /// The kind with this name.
    Kind(String),
    /// The phase with this name.
    Phase(String),
    /// The times with an active fault.
    Fault,
    /// The times without one.
    Otherwise,
}

pub(super) fn notes(observed: &Observed<'_>) -> Vec<Note> {
    let Some(at) = simulated(observed)
        .filter(|_| !observed.scenario().has_streams() || !observed.scenario().faults.is_empty())
    else {
        return Vec::new();
    };
    // The table has the work of the events too.
    let written: Vec<RunResult> = at.runs.iter().map(RunResult::as_written).collect();
    let at = Simulated { runs: if observed.scenario().has_events() { &written } else { at.runs }, ..at };
    let mut rows = rows(observed.scenario(), &at);
    let omitted_count = rows.len().saturating_sub(ROW_COUNT_MAX);
    if omitted_count > 0 {
        let p95_s = |row: &GroupRow| row.p95_s.unwrap_or(0.0);
        rows.sort_by(|one, other| {
            other.failed_ratio.total_cmp(&one.failed_ratio).then(p95_s(other).total_cmp(&p95_s(one)))
        });
        rows.truncate(ROW_COUNT_MAX);
    }
    let queues = queue_loads(at.runs);
    for row in &mut rows {
        let is_measured = |load: &ResourceLoad| row.p95_s.is_some() || load.utilization >= SATURATED_RATIO;
        // If no work of a period completes, its calls may still be queued at the end, and so add no utilization.
        row.bottleneck = bottleneck(Measured(at.runs), &queues, &row.part).filter(is_measured);
    }
    Vec::from_iter((rows.len() > 1).then_some(Note::Groups { load: at.load, rows, omitted_count }))
}

/// The steady load of a search has no periods.
fn simulated<'a>(observed: &Observed<'a>) -> Option<Simulated<'a>> {
    let count = observed.scenario().group_names().len();
    let has_all =
        |at: &Simulated<'_>| count > 0 && at.runs.iter().all(|run| run.judged().groups.len() == count);
    observed
        .at_stated_load()
        .filter(has_all)
        .or_else(|| observed.at_ceiling().filter(|at| at.is_as_written && has_all(at)))
}

fn rows(scenario: &Scenario, at: &Simulated<'_>) -> Vec<GroupRow> {
    let runs = Measured(at.runs);
    let kind_count = scenario.workload.kinds.0.len();
    let names = scenario.workload.groups().into_iter().enumerate();
    let named = names
        .map(|(index, name)| if index < kind_count { WorkPart::Kind(name) } else { WorkPart::Phase(name) });
    let parts = named.chain((!scenario.faults.is_empty()).then_some(WorkPart::Fault));
    let row = |(index, part): (usize, WorkPart)| {
        let own = runs_of_group(at.runs, index, MetricKey::TaskLatencyP95);
        let p95_s = judged_estimate(&own, MetricKey::TaskLatencyP95).map(|time| time.mean);
        GroupRow { failed_ratio: runs.failed_ratio(Some(index)), p95_s, bottleneck: None, part }
    };
    // With streams, the kinds have a table of their own, and a phase would blend them.
    let is_listed = |(_, part): &(usize, WorkPart)| !scenario.has_streams() || *part == WorkPart::Fault;
    let all = parts.enumerate().filter(is_listed).map(row).chain(otherwise(runs));
    all.filter(|row| row.p95_s.is_some() || row.failed_ratio > 0.0).collect()
}

/// The work that arrives outside one-time faults, in a scenario without phases.
fn otherwise(runs: Measured<'_>) -> Option<GroupRow> {
    let calm = || {
        let periods = runs.figures(None).flat_map(|run| &run.queues().periods);
        periods.filter(|(period, _)| *period == Period::default()).map(|(_, figures)| figures)
    };
    let mean_of = |metric| mean(calm().filter_map(|figures| figures.value(metric)));
    let p95_s = Some(mean_of(MetricKey::TaskLatencyP95)).filter(|time_s| *time_s > 0.0)?;
    runs.figures(None).find_map(|run| run.faults())?;
    let failed_ratio = mean_of(MetricKey::GivenUp) + mean_of(MetricKey::Lost);
    Some(GroupRow { part: WorkPart::Otherwise, failed_ratio, p95_s: Some(p95_s), bottleneck: None })
}

fn bottleneck(runs: Measured<'_>, queues: &[QueueLoad], part: &WorkPart) -> Option<ResourceLoad> {
    let is_own = |period: &Period| match part {
        WorkPart::Kind(_) => false,
        WorkPart::Phase(name) => period.phase.as_ref() == Some(name),
        WorkPart::Fault => !period.faults.is_empty(),
        WorkPart::Otherwise => period.faults.is_empty(),
    };
    let mut loads = Vec::new();
    for queue in queues {
        let uses = runs
            .figures(None)
            .flat_map(|run| &run.queues().queues)
            .filter(|one| one.resource.id == queue.resource.id);
        let periods = uses.flat_map(|one| &one.periods).filter(|one| is_own(&one.period));
        let utilization = match queue.period.as_ref().filter(|period| is_own(period)) {
            Some(_) => queue.resource.utilization,
            None => mean(periods.filter_map(|one| Some(f64::from(*one.ratios.first()?)))),
        };
        loads.push(ResourceLoad { utilization, ..queue.resource.clone() });
    }
    ResourceLoad::fullest(&loads).filter(|load| load.utilization >= IDLE_RATIO).cloned()
}
