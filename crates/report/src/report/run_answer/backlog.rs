//! Backlog answer: when the work is done that waited at the start, and how many agents do it in time.

use ceiling_core::metrics::{MetricKey, ResourceKind, RunStatus};
use ceiling_scenario::{Limit, Loaded};
use ceiling_study::internal::{SizeJudgement, SupportedSizes};

use crate::report::Study;
use crate::report::metric_words::value;
use crate::report::verdict_words::{agents, agents_are, percent, resource, verdict};

/// A resource is saturated from this utilization on.
const SATURATED: f64 = 0.95;

/// The metric that says when the backlog is gone; `None` without a backlog.
pub(super) fn end_of_backlog(loaded: &Loaded) -> Option<MetricKey> {
    let workload = &loaded.scenario.workload;
    let has_arrivals = workload.arrivals.rate_hz(1).is_some_and(|hz| hz > 0.0);
    workload.backlog.map(|_| if has_arrivals { MetricKey::CaughtUp } else { MetricKey::BacklogDoneMax })
}

/// Whether the scenario limits something else than utilization and the end of the backlog at its deadline.
pub(super) fn has_other_limit(loaded: &Loaded, end: MetricKey) -> bool {
    let deadline_s = loaded.scenario.workload.backlog.and_then(|backlog| Some(backlog.deadline?.as_s()));
    let is_deadline = |limit: &Limit| limit.figure() == Some(end) && Some(limit.level) == deadline_s;
    loaded.scenario.ceiling.limits.iter().any(|limit| !limit.limited.is_busy_share() && !is_deadline(limit))
}

/// When the backlog is done: with a deadline, for the fewest agents that meet it.
pub(super) fn time_of_backlog(
    study: &Study<'_>,
    sizes: &SupportedSizes<'_>,
    end: MetricKey,
) -> Option<String> {
    let deadline = study.loaded.scenario.workload.backlog?.deadline;
    let (first, last) = (sizes.all.first()?, sizes.all.last()?);
    let outcome = |size| outcome(study, size, end);
    let text = match (deadline, sizes.smallest()) {
        (Some(deadline), Some(enough)) => {
            let fewer = sizes.below().map(|fewer| format!("; {}", outcome(fewer))).unwrap_or_default();
            let count = agents_are(enough.agent_count());
            format!("{count} enough for a deadline of {deadline}: {}{fewer}", outcome(enough))
        }
        (Some(deadline), None) if last.judgement.violations.is_empty() && last.judgement.doubt.is_none() => {
            format!("no size is done within {deadline}: {}", outcome(last))
        }
        (Some(_), None) => outcome(last),
        (None, _) if sizes.all.len() == 1 => outcome(first),
        (None, _) => format!("{}; {}", outcome(first), outcome(last)),
    };
    Some(format!("{text}.{}", other_bottleneck(last)))
}

fn outcome(study: &Study<'_>, size: &SizeJudgement<'_>, end: MetricKey) -> String {
    let (cell, count) = (size.cell, size.agent_count());
    let Some(after) = cell.estimate_of(end).map(|time| value(end, time.mean)) else {
        return verdict(&size.judgement, count, false);
    };
    let is_one = count == 1;
    let time = match end {
        MetricKey::CaughtUp if study.has_caught_up(cell) => {
            format!("{} {} up after {after}", agents(count), if is_one { "catches" } else { "catch" })
        }
        MetricKey::CaughtUp => format!("{} still behind after {after}", agents_are(count)),
        _ if cell.status() == RunStatus::Complete => format!("{} done after {after}", agents_are(count)),
        _ => format!("{} not done after {after}", agents_are(count)),
    };
    let violations = &size.judgement.violations;
    match violations.iter().all(|one| one.metric() == Some(MetricKey::LateStarts)) {
        true if violations.is_empty() => time,
        true => format!("{} ({time})", verdict(&size.judgement, count, false)),
        false => verdict(&size.judgement, count, false),
    }
}

/// A sentence after a space on a saturated resource that more agents do not relieve; empty without one.
fn other_bottleneck(size: &SizeJudgement<'_>) -> String {
    let bottleneck = size.judgement.bottleneck.as_ref();
    let saturated =
        bottleneck.filter(|load| load.busy_ratio >= SATURATED && load.kind != ResourceKind::Agents);
    saturated.map_or_else(String::new, |load| {
        let (count, utilization) = (agents(size.agent_count()), percent(load.busy_ratio.min(1.0)));
        format!(" Bottleneck with {count}: {} ({utilization} utilization).", resource(load))
    })
}
