//! The verdict on a backlog: when it is finished, and how many agents meet the deadline.

use ceiling_core::metrics::{MetricKey, ResourceKind, RunStatus};
use ceiling_experiment::analysis::utilization::CONGESTED_RATIO;
use ceiling_scenario::{Limit, Scenario};
use ceiling_search::search::SizeJudgement;

use super::facts::{BacklogOutcome, Deadline, JudgedLoad, Progress};
use super::remark::Remark;
use super::{Verdict, VerdictLine};
use crate::answer::observed::Counts;
use crate::answer::{Grid, Observed};

/// The metric for the time at which the backlog is cleared, or `None` without a backlog.
pub(in crate::answer) fn end_of_backlog(scenario: &Scenario) -> Option<MetricKey> {
    let has_arrivals = scenario.workload.arrivals.rate_hz(1).is_some_and(|hz| hz > 0.0);
    scenario
        .workload
        .backlog
        .map(|_| if has_arrivals { MetricKey::CaughtUp } else { MetricKey::BacklogDoneMax })
}

/// Returns `true` if the scenario has a limit on the backlog other than its deadline.
fn has_other_limit(scenario: &Scenario, end: MetricKey) -> bool {
    let deadline_s = scenario.workload.backlog.and_then(|backlog| Some(backlog.deadline?.as_s()));
    let is_deadline = |limit: &Limit| limit.figure() == Some(end) && Some(limit.level) == deadline_s;
    scenario.ceiling.limits.iter().any(|limit| limit.applies_to_backlog(scenario) && !is_deadline(limit))
}

/// When a backlog is finished, if its only requirement is its deadline. With one, the fewest agents that meet it come first.
pub(super) fn line(observed: &Observed<'_>, Counts { grid, sizes }: &Counts<'_>) -> Option<VerdictLine> {
    let scenario = observed.scenario();
    let end = end_of_backlog(scenario).filter(|end| !has_other_limit(scenario, *end))?;
    let (first, last) = sizes.all.first().zip(sizes.all.last())?;
    let (deadline, described) = match (scenario.workload.backlog?.deadline, sizes.smallest()) {
        (Some(allowed), Some(enough)) => {
            (Some(Deadline { allowed, is_met: true }), [Some(enough), sizes.below()])
        }
        (Some(allowed), None) => {
            let is_only_late = last.judgement.violations.is_empty() && last.judgement.doubt.is_none();
            (is_only_late.then_some(Deadline { allowed, is_met: false }), [Some(last), None])
        }
        (None, _) => (None, [Some(first), Some(last).filter(|_| sizes.all.len() > 1)]),
    };
    let outcomes = described.into_iter().flatten().map(|size| outcome(*grid, size, end)).collect();
    Some(VerdictLine::new(Verdict::Backlog { deadline, outcomes }).with(congested(observed, last)))
}

/// What the largest count that is done has achieved.
pub(super) fn so_far(counts: &Counts<'_>, end: MetricKey) -> Option<Verdict> {
    Some(Verdict::Backlog {
        deadline: None,
        outcomes: vec![outcome(counts.grid, counts.sizes.all.last()?, end)],
    })
}

fn outcome(grid: Grid<'_>, size: &SizeJudgement<'_>, end: MetricKey) -> BacklogOutcome {
    let progress = match end {
        MetricKey::CaughtUp if grid.has_caught_up(size.cell) => Progress::CaughtUp,
        MetricKey::CaughtUp => Progress::CatchingUp,
        _ if size.cell.status() == RunStatus::Complete => Progress::Done,
        _ => Progress::NotDone,
    };
    let is_only_late =
        size.judgement.violations.iter().all(|one| one.metric() == Some(MetricKey::LateStarts));
    BacklogOutcome {
        judged: JudgedLoad::of(&grid.loaded.scenario, size),
        progress: size.cell.estimate_of(end).filter(|_| is_only_late).map(|time| (progress, time.mean)),
    }
}

fn congested(observed: &Observed<'_>, size: &SizeJudgement<'_>) -> Option<Remark> {
    let resource = size.judgement.most_utilized.as_ref()?.resource.clone();
    (resource.utilization >= CONGESTED_RATIO && resource.kind != ResourceKind::Agents)
        .then(|| Remark::Congested { load: observed.count(size.agent_count()), resource })
}
