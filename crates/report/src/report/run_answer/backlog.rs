//! The answer for a scenario with a backlog: when it is finished, and how many agents meet the deadline.

use ceiling_core::metrics::{MetricKey, ResourceKind, RunStatus};
use ceiling_numbers::{RateUnit, percent};
use ceiling_scenario::{Limit, Loaded};
use ceiling_study::analysis::utilization::CONGESTED_RATIO;
use ceiling_study::search::{SizeJudgement, SupportedSizes};
use ceiling_wording::metrics::value;
use ceiling_wording::terms::Terms;
use ceiling_wording::verdict::{Claim, VerdictText};

use crate::report::RunStudy;
use crate::report::remedies::Draft;

/// The metric for the time at which the backlog is cleared, or `None` without a backlog.
pub(super) fn end_of_backlog(loaded: &Loaded) -> Option<MetricKey> {
    let workload = &loaded.scenario.workload;
    let has_arrivals = workload.arrivals.rate_hz(1).is_some_and(|hz| hz > 0.0);
    workload.backlog.map(|_| if has_arrivals { MetricKey::CaughtUp } else { MetricKey::BacklogDoneMax })
}

/// Returns `true` if the scenario has a limit other than utilization and the backlog's deadline.
pub(super) fn has_other_limit(loaded: &Loaded, end: MetricKey) -> bool {
    let deadline_s = loaded.scenario.workload.backlog.and_then(|backlog| Some(backlog.deadline?.as_s()));
    let is_deadline = |limit: &Limit| limit.figure() == Some(end) && Some(limit.level) == deadline_s;
    loaded.scenario.ceiling.limits.iter().any(|limit| !limit.limited.is_busy_share() && !is_deadline(limit))
}

/// States when the backlog is finished. With a deadline, it reports the fewest agents that meet it.
pub(super) fn time_of_backlog(
    study: &RunStudy<'_>,
    sizes: &SupportedSizes<'_>,
    end: MetricKey,
) -> Option<Draft> {
    let deadline = study.loaded.scenario.workload.backlog?.deadline;
    let first = sizes.all.first()?;
    let last = sizes.all.last()?;
    let terms = &Terms::of(&study.loaded.scenario);
    let outcome = |size| outcome(study, size, end);
    let verdict = match (deadline, sizes.smallest()) {
        (Some(deadline), Some(enough)) => {
            let claim = Claim::Enough(terms.count_is(enough.agent_count()))
                .qualified(&format!(" for a deadline of {deadline}"));
            sizes
                .below()
                .into_iter()
                .fold(claim.and(": ", outcome(enough)), |all, fewer| all.and("; ", outcome(fewer)))
        }
        (Some(deadline), None) if last.judgement.violations.is_empty() && last.judgement.doubt.is_none() => {
            VerdictText::from(Claim::MissesDeadline(deadline)).and(": ", outcome(last))
        }
        (Some(_), None) => outcome(last),
        (None, _) if sizes.all.len() == 1 => outcome(first),
        (None, _) => outcome(first).and("; ", outcome(last)),
    };
    let described = match (deadline, sizes.smallest()) {
        (Some(_), Some(enough)) => [Some(enough), sizes.below()],
        (Some(_), None) => [Some(last), None],
        (None, _) => [Some(first), Some(last)],
    };
    Some(Draft::about(verdict + "." + &other_bottleneck(last, terms), described.into_iter().flatten()))
}

/// States when the backlog is finished with one agent count.
pub(super) fn outcome(study: &RunStudy<'_>, size: &SizeJudgement<'_>, end: MetricKey) -> VerdictText {
    let cell = size.cell;
    let count = size.agent_count();
    let terms = &Terms::of(&study.loaded.scenario);
    let verdict = VerdictText::of_count(&size.judgement, count, false, terms);
    let Some(after) = cell.estimate_of(end).map(|time| value(end, time.mean, RateUnit::PerSecond)) else {
        return verdict;
    };
    let is_one = count == 1;
    let time = match end {
        MetricKey::CaughtUp if study.has_caught_up(cell) => {
            format!("{} {} up after {after}", terms.count(count), if is_one { "catches" } else { "catch" })
        }
        MetricKey::CaughtUp => format!("{} still catching up after {after}", terms.count_is(count)),
        _ if cell.status() == RunStatus::Complete => {
            format!("with {}, the backlog is done after {after}", terms.count(count))
        }
        _ => format!("with {}, the backlog is not done after {after}", terms.count(count)),
    };
    let violations = &size.judgement.violations;
    match violations.iter().all(|one| one.metric() == Some(MetricKey::LateStarts)) {
        true if violations.is_empty() => VerdictText::of_values(time),
        true => verdict + &format!(" ({time})"),
        false => verdict,
    }
}

/// A sentence, with a leading space, on a congested resource that more agents would not relieve. Empty if there is
/// none.
fn other_bottleneck(size: &SizeJudgement<'_>, terms: &Terms) -> String {
    let bottleneck = size.judgement.bottleneck.as_ref().map(|queue| &queue.resource);
    let congested =
        bottleneck.filter(|load| load.busy_ratio >= CONGESTED_RATIO && load.kind != ResourceKind::Agents);
    congested.map_or_else(String::new, |load| {
        let utilization = percent(load.busy_ratio.min(1.0));
        format!(
            " Bottleneck at {}: {} ({utilization} utilization).",
            terms.count(size.agent_count()),
            terms.resource(load)
        )
    })
}
