//! The verdict on the target of a plan, and the reason that it gives.

use ceiling_search::judge::{AnswerRange, Doubt, Judgement, Support};
use ceiling_search::search::{Criterion, Ending, FoundCeiling};

use super::facts::peak_call_count;
use super::{Verdict, VerdictLine};
use crate::answer::{Gap, Interval, Observed, OpenQuotas, Target, gaps_of_parameters};

/// Why a target is supported, is not, or is undecided.
#[derive(Clone, Debug)]
#[expect(missing_docs, reason = "each variant describes its fields")]
pub enum TargetReason {
    /// A check of the forecast fails, although the known limits may hold.
    #[non_exhaustive]
    FailedCheck { gap: Gap, known_limits_hold: bool },
    /// The known limits hold, but the scenario has this gap.
    #[non_exhaustive]
    Gap { gap: Gap },
    /// No load meets this criterion. Without any wait, the latency is `least_latency_s`.
    #[non_exhaustive]
    NoLoadMeets { criterion: Criterion, least_latency_s: Option<f64> },
    /// The ceiling, with its `ends` within the ranges of the inputs. Closed-loop clients may put it above the capacity.
    #[non_exhaustive]
    Ceiling { ceiling: Interval, ends: Option<[f64; 2]>, is_above_capacity: bool },
    /// The search has run out of events within these bounds of the ceiling.
    #[non_exhaustive]
    CutOff { ceiling: Interval },
    /// The target lies within the interval of the ceiling.
    #[non_exhaustive]
    WithinError { ceiling: Interval },
    /// The runs at the target have the reason. If it `is_recorded`, the recording has reached it without a limit.
    #[non_exhaustive]
    Runs { judgement: Box<Judgement>, is_recorded: bool },
    /// The system was seen to handle the target with a margin, and without a limit.
    #[non_exhaustive]
    Seen,
    /// A recording has reached no limit, with at most this many calls at once.
    #[non_exhaustive]
    NoLimitSeen { peak_call_count: u32 },
    /// The target is too large to simulate.
    #[non_exhaustive]
    TooLarge,
}

pub(super) fn line(observed: &Observed<'_>, target: &Target<'_>, found: &FoundCeiling) -> VerdictLine {
    let support = observed.answer.verdict;
    let reason = by_failed_check(target, found).or_else(|| by_ceiling(observed, target, found));
    let reason = reason.unwrap_or_else(|| by_runs(observed, target, found));
    // The bottleneck of the ceiling does not explain a target that fails for another cause.
    let has_own_cause = support == Support::Unsupported
        && matches!(&reason, TargetReason::Runs { judgement, .. } if judgement.bottleneck.is_none());
    let has_bottleneck = found.violation().is_none() && !target.is_contradicted && !has_own_cause;
    VerdictLine::new(Verdict::OnTarget {
        support,
        target: target.load.clone(),
        today: target.today,
        open_quotas: if support == Support::Supported { target.open_quotas } else { OpenQuotas::default() },
        reason,
        bottleneck: target.bottleneck.clone().filter(|_| has_bottleneck).map(Box::new),
    })
}

/// The check of a forecast that leaves the verdict unknown.
fn by_failed_check(target: &Target<'_>, found: &FoundCeiling) -> Option<TargetReason> {
    let judgement = target.answer.judgement.as_ref();
    let is_decisive = target.answer.verdict == Support::Unknown
        && judgement.is_none_or(|one| {
            matches!(one.doubt, Some(Doubt::Failed(_) | Doubt::NoLimitKnown | Doubt::MayBeHigher))
        });
    let known_limits_hold = judgement.is_some_and(Judgement::holds_in_simulation)
        && !found.is_unknown()
        && !target.is_contradicted;
    Some(TargetReason::FailedCheck {
        gap: target.decisive.clone().filter(|_| is_decisive)?,
        known_limits_hold,
    })
}

/// The ceiling, if it explains the verdict.
fn by_ceiling(observed: &Observed<'_>, target: &Target<'_>, found: &FoundCeiling) -> Option<TargetReason> {
    let answer = &observed.answer;
    let load = target.load.value;
    let ceiling = target.ceiling?;
    let has_other_doubt = |one: &Judgement| one.doubt.is_some_and(|doubt| doubt != Doubt::MayBeHigher);
    let is_doubted =
        answer.judgement.as_ref().is_some_and(|one| has_other_doubt(one) && one.exceeded().is_none());
    let mut violations = answer.judgement.iter().flat_map(|one| &one.violations);
    let is_of_load = violations.all(|one| one.is_overload() || one.metric().is_some());
    let is_saturated = target.capacity.is_some_and(|capacity| capacity.upper < ceiling.value);
    let stated = match found.estimate.is_none() && found.ending == Ending::BudgetSpent {
        true => TargetReason::CutOff { ceiling },
        false => TargetReason::Ceiling {
            ceiling,
            ends: answer.basis.range.as_ref().and_then(AnswerRange::ceilings),
            is_above_capacity: observed.is_closed() && found.peak().is_none() && is_saturated,
        },
    };
    match (answer.verdict, found.broke_first.clone()) {
        (Support::Unsupported, Some(criterion)) if ceiling.upper == 0.0 && is_of_load => {
            Some(TargetReason::NoLoadMeets { criterion, least_latency_s: target.least_latency_s })
        }
        (Support::Unsupported, _) => (load > ceiling.value && is_of_load).then_some(stated),
        (Support::Supported, _) => (load <= ceiling.value).then_some(stated),
        (Support::Unknown, _) => (!is_doubted && ceiling.lower < load && load <= ceiling.upper)
            .then_some(TargetReason::WithinError { ceiling }),
    }
}

/// What the runs at the target show.
fn by_runs(observed: &Observed<'_>, target: &Target<'_>, found: &FoundCeiling) -> TargetReason {
    let scenario = observed.scenario();
    let answer = &observed.answer;
    let no_limit = TargetReason::NoLimitSeen { peak_call_count: peak_call_count(scenario) };
    let Some(judgement) = &answer.judgement else {
        return if found.is_unknown() { no_limit } else { TargetReason::TooLarge };
    };

    // The known limits may hold, although the scenario has a gap.
    let gap = match judgement
        .doubt
        .filter(|_| answer.verdict == Support::Unknown && judgement.exceeded().is_none())
    {
        Some(Doubt::NoLimitKnown) => return no_limit,
        Some(Doubt::CollapseUnknown) => gaps_of_parameters(scenario).next(),
        Some(Doubt::SignsOfLimit) => {
            target.unexplained_failure_ratio.map(|ratio| Gap::UnexplainedFailures { ratio })
        }
        _ => None,
    };
    let is_recorded = answer.verdict == Support::Supported && found.is_unknown();
    match gap {
        Some(gap) => TargetReason::Gap { gap },
        None if is_recorded && scenario.ceiling.is_of_utilizations() => TargetReason::Seen,
        None => TargetReason::Runs { judgement: Box::new(judgement.clone()), is_recorded },
    }
}
