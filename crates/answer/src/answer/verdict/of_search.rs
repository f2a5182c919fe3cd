//! The verdict of a search: the ceiling, the need, or why there is none.

use ceiling_core::metrics::{MetricKey, ResourceKind};
use ceiling_experiment::analysis::Estimate;
use ceiling_scenario::Scenario;
use ceiling_search::judge::{AnswerRange, Basis, Doubt, Support, Violation, is_of_cost, may_deadlock};
use ceiling_search::search::what_if::Searched;
use ceiling_search::search::{Criterion, Ending, FoundCeiling, is_floor};

use super::cause::Cause;
use super::facts::{
    Amount, Counting, JudgedLoad, LoadOutcome, SearchEnd, Setting, SettingOutcome, peak_call_count,
};
use super::remark::{
    OwnLoad, Remark, SearchScope, lower_rate, no_value_meets, of_estimate, of_exhausted_quota,
};
use super::{Verdict, VerdictLine};
use crate::answer::observed::Search;
use crate::answer::{Axis, Load, Observed};

/// Agents that are not a bottleneck are mentioned if their utilization reaches this value.
const UTILIZATION_MIN: f64 = 0.8;

pub(super) fn line(observed: &Observed<'_>, search: &Search<'_>, limits_all_resources: bool) -> VerdictLine {
    let scenario = observed.scenario();
    let found = search.found;
    if let Some(doubt) = found.doubt_of_requirement() {
        return VerdictLine::new(Verdict::Undecided { doubt: Some(doubt) });
    }
    if found.is_unknown() && scenario.origin.may_overstate_work() {
        return VerdictLine::new(Verdict::Undecided { doubt: Some(Doubt::MayOverstateWork) });
    }
    if found.is_unknown() {
        return VerdictLine::new(Verdict::NoLimitSeen { peak_call_count: peak_call_count(scenario) });
    }
    if let Some(failure) = failure(search) {
        return failure.with(lower_rate(observed));
    }
    if found.unmeasured.iter().any(is_of_cost) && found.holds_at.is_some() {
        return VerdictLine::new(Verdict::Undecided { doubt: Some(Doubt::NoPrices) });
    }

    let is_of_team = search.axis.is_count() && !search.axis.is_of_recorded_load(scenario);
    let result = match () {
        () if search.is_of_setting => setting(search, &observed.answer.basis),
        () if is_of_team && found.is_need => {
            estimate(observed, search).unwrap_or_else(|| bounded_need(observed, search))
        }
        () => estimate(observed, search)
            .unwrap_or_else(|| bounded_ceiling(scenario, search, limits_all_resources)),
    };
    let is_unsupported = matches!(result, Verdict::Unsupported { .. });
    let verdict = match found.check().and_then(|check| check.judgement.doubt) {
        Some(doubt) => Verdict::Doubted { doubt, result: Box::new(result) },
        None => result,
    };
    let of_team = [too_many(search), own_load(observed, found), constant_utilization(found)];
    let of_search = [
        no_value_meets(found).filter(|_| is_unsupported),
        too_light(observed, search).filter(|_| !is_of_team),
        lower_rate(observed),
        congested(search),
        unconfirmed(found),
        of_estimate(observed).or_else(|| cut_off(found)),
        scope(scenario),
        exhausted_quota(found),
    ];
    VerdictLine::new(verdict).with(of_team.into_iter().filter(|_| is_of_team).chain(of_search).flatten())
}

/// The ceiling or the need, if the search has an estimate.
pub(super) fn estimate(observed: &Observed<'_>, search: &Search<'_>) -> Option<Verdict> {
    let scenario = observed.scenario();
    let found = search.found;
    let mut amount = Amount::of_search(&search.axis, found, Some(&observed.answer.basis))?;
    // Rounding to whole users would drop the ±, and claim a count whose verdict is unknown.
    let is_undecided = observed.answer.verdict == Support::Unknown
        && observed.answer.load == Some(amount.estimate.mean.floor());
    if search.axis == Axis::Users && is_undecided && !found.is_need {
        amount.estimate.half_width = amount.estimate.half_width.map(|half| half.max(1.0));
    }
    let is_need = match search.axis {
        Axis::Key { .. } => found.breaks_at < found.holds_at,
        _ => found.is_need,
    };
    let has_rate = search.axis.is_count() && !is_need && !search.axis.is_of_recorded_load(scenario);
    let of_count = found.outlook().filter(|_| has_rate).map(|outlook| outlook.throughput_hz);
    let throughput_hz = of_count.or_else(|| rate_hz_at(observed, &amount.load));
    Some(Verdict::Ceiling {
        amount: Amount { load: served(scenario, amount.load), ..amount },
        is_need,
        throughput_hz,
        cause: Cause::of_search(found, search),
    })
}

/// The requests per second that the speed of a log or the size of a burst stands for, in a scenario without agents.
fn rate_hz_at(observed: &Observed<'_>, load: &Load) -> Option<f64> {
    let scenario = observed.scenario();
    let own = Searched::key_of_rate(observed.loaded).filter(|_| scenario.agents.are_as_needed())?;
    matches!(&load.axis, Axis::Key { key, .. } if *key == own.key)
        .then_some(scenario.workload.arrivals.rate_hz(1)? * load.value / own.value)
}

fn served(scenario: &Scenario, load: Load) -> Load {
    load.served_by(scenario, scenario.agents.of_first_cell())
}

/// What is known about a ceiling without an estimate.
fn bounded_ceiling(scenario: &Scenario, search: &Search<'_>, limits_all_resources: bool) -> Verdict {
    let found = search.found;
    let at = |value| served(scenario, search.load(value));
    let cause = Cause::of_search(found, search);
    let end = match (search.axis.is_of_recorded_load(scenario), found.ending) {
        (true, Ending::HoldsThroughout) => SearchEnd::KnownLimits,
        (true, _) => SearchEnd::BudgetInKnownLimits,
        (false, Ending::BudgetSpent) => SearchEnd::Budget,
        (false, _) if limits_all_resources => SearchEnd::NoBottleneck,
        (false, _) => SearchEnd::MeetsAll,
    };
    match (found.holds_at.map(at), found.breaks_at) {
        (Some(load), None) => Verdict::HoldsUpTo { load, projected_from: found.projected_from(), end },
        (Some(holds), Some(value)) => {
            Verdict::Between { holds, throughput_hz: None, breaks: search.load(value), cause }
        }
        (None, Some(value)) => Verdict::Unsupported { load: at(value), cause },
        (None, None) => Verdict::Undecided { doubt: found.unsettled() },
    }
}

/// What is known about the fewest agents for a fixed load, without an estimate.
fn bounded_need(observed: &Observed<'_>, search: &Search<'_>) -> Verdict {
    let found = search.found;
    let cause = Cause::of_search(found, search);
    let is_cut_off = found.ending == Ending::BudgetSpent;
    match (found.holds_at, found.breaks_at) {
        (Some(enough), None) => Verdict::Enough { load: search.load(enough) },
        (Some(enough), Some(fewer)) if enough - fewer <= 1.0 && found.has_deadlocked() => {
            let exact = Estimate { mean: enough, half_width: None, count: 1 };
            let amount = Amount::new(&search.axis, exact, None, Counting::Fewest);
            Verdict::Ceiling { amount, is_need: true, throughput_hz: None, cause }
        }
        (Some(enough), Some(fewer)) => {
            Verdict::NeedsBetween { fewer: search.load(fewer), enough: search.load(enough) }
        }
        (None, Some(fewer)) if is_cut_off => Verdict::NeedsMoreThan { load: search.load(fewer), cause },
        (None, None) if is_cut_off => Verdict::Undecided { doubt: found.unsettled() },
        (None, _) => {
            let limit = |found: &FoundCeiling| found.broke_first.as_ref().map(|one| one.text().to_owned());
            let id = |found: &FoundCeiling| found.named_bottleneck().map(|one| one.queue.resource.id);
            // The remark on a lower rate names its own cause.
            let is_repeated = observed.over_rate.as_ref().map(|lower| lower.found).is_some_and(|lower| {
                lower.ending == Ending::NeverHolds
                    || lower.estimate.is_some() && limit(lower) == limit(found) && id(lower) == id(found)
            });
            Verdict::NoneMeets { axis: search.axis.clone(), cause: (!is_repeated).then_some(cause) }
        }
    }
}

/// The result of a search with `--knob`.
fn setting(search: &Search<'_>, basis: &Basis) -> Verdict {
    let found = search.found;
    let cause = Cause::of_search(found, search);
    let (value, outcome) = match (found.reported_setting(), found.breaks_at) {
        (Some(value), _) if found.breaks_at > found.holds_at => (value, SettingOutcome::Highest),
        (Some(value), _) if found.ending == Ending::HoldsThroughout => {
            (value, SettingOutcome::EnoughThroughout)
        }
        (Some(value), _) => (value, SettingOutcome::Enough),
        (None, _) if found.ending != Ending::BudgetSpent => {
            return Verdict::NoneMeets { axis: search.axis.clone(), cause: Some(cause) };
        }
        (None, Some(value)) => (value, SettingOutcome::NotEnough(cause)),
        (None, None) => return Verdict::Undecided { doubt: found.unsettled() },
    };
    let ends = basis.range.as_ref().and_then(AnswerRange::ceilings);
    let ends =
        ends.filter(|[lowest, highest]| lowest < highest && highest.is_finite() && found.holds_at.is_some());
    let crossing = found.estimate.filter(|_| !found.per_replicate.is_empty());
    Verdict::Setting { setting: Setting { load: search.load(value), crossing, ends, outcome } }
}

/// The line if the work fails at every value.
fn failure(search: &Search<'_>) -> Option<VerdictLine> {
    let found = search.found;
    let (check, first) = found.check().zip(found.violation())?;
    let has_remedy = matches!(first, Violation::Deadlock(_)) && found.remedy().is_some();
    let remark = cut_off(found).or_else(|| no_value_meets(found)).filter(|_| !has_remedy);
    let verdict =
        Verdict::Fails { load: search.load(check.value), violations: check.judgement.violations.clone() };
    Some(VerdictLine::new(verdict).with(remark))
}

/// What the search for the largest agent count has found, if a fixed load has one.
fn too_many(search: &Search<'_>) -> Option<Remark> {
    let upper = search.found.too_many.as_deref()?;
    match upper.estimate {
        Some(estimate) => Some(Remark::TooMany {
            amount: Amount::new(&search.axis, estimate, None, Counting::Most),
            cause: Cause::of_search(upper, search),
        }),
        None => (upper.ending == Ending::HoldsThroughout && upper.failed_work().is_none())
            .then(|| Remark::StillMet { load: search.load(upper.holds_at.unwrap_or_default()) }),
    }
}

/// The verdict on the scenario's agent count, if it has only one, as with `--agents 200`.
fn own_load(observed: &Observed<'_>, found: &FoundCeiling) -> Option<Remark> {
    let answer = &observed.answer;
    let check = found.check().filter(|_| answer.basis.own_load.is_some() && found.remedy().is_none())?;
    let (count, holds_at) = answer.load.zip(found.holds_at)?;
    let is_within_most =
        found.too_many.as_ref().is_none_or(|upper| upper.holds_at.is_none_or(|most| count <= most));
    // A search that has run out of events has not looked for the most.
    let bottleneck = answer.judgement.as_ref().and_then(|own| own.most_utilized.as_ref());
    let exceeded = answer.judgement.as_ref().and_then(|own| own.exceeded());
    let is_loaded_by_agents = bottleneck
        .is_some_and(|queue| queue.resource.kind == ResourceKind::Coordinator)
        || observed.scenario().is_one_job() && exceeded.is_some_and(|check| check.queue.is_some());
    let has_spare = count > holds_at && is_loaded_by_agents;
    let misses_floor = !found.is_need && exceeded.is_some_and(|check| is_floor(&check.limit));
    let is_below = count < found.estimate.map_or(holds_at, |estimate| estimate.mean);
    let is_few = check.too_few.is_some() && count < holds_at
        || misses_floor && is_below
        || found.is_need && is_within_most && !has_spare;
    let outcome = match (answer.verdict, answer.judgement.clone().map(Box::new)) {
        (Support::Supported, _) => OwnLoad::Holds,
        (Support::Unsupported, Some(own)) if !own.violations.iter().all(Violation::is_overload) => {
            OwnLoad::Fails(own)
        }
        (Support::Unsupported, _) if is_few => OwnLoad::TooFew,
        (Support::Unsupported, _) => OwnLoad::TooMany,
        (Support::Unknown, Some(own)) if own.doubt.is_none() => OwnLoad::Borderline,
        // The verdict starts with the doubt at the ceiling.
        (Support::Unknown, Some(own)) if own.doubt == check.judgement.doubt => return None,
        (Support::Unknown, own) => OwnLoad::Undecided(own),
    };
    Some(Remark::OwnLoad { load: observed.count(count), outcome })
}

/// The verdict on the scenario's own rate, if it fails although a higher one holds.
fn too_light(observed: &Observed<'_>, search: &Search<'_>) -> Option<Remark> {
    let (answer, found) = (&observed.answer, search.found);
    let own =
        answer.basis.own_load.as_ref().filter(|own| found.adds_load && Some(own.value) < found.holds_at)?;
    let judgement = answer.judgement.clone().filter(|_| answer.verdict == Support::Unsupported)?;
    let judged = JudgedLoad {
        load: search.load(own.value),
        outcome: LoadOutcome::Unsupported,
        judgement: Box::new(judgement),
    };
    Some(Remark::OtherSide { judged, is_too_few: true })
}

fn constant_utilization(found: &FoundCeiling) -> Option<Remark> {
    let largest =
        found.evaluations.iter().rfind(|one| Some(one.value) <= found.holds_at && !found.is_need)?;
    let loads = largest.runs.first()?.judged().figures.loads().iter().filter(|load| !load.is_limit());
    let peak = loads.max_by(|one, other| one.utilization.total_cmp(&other.utilization))?;
    (peak.utilization >= UTILIZATION_MIN).then(|| Remark::ConstantUtilization { resource: peak.clone() })
}

/// The resource that is congested at the end of the search, although no requirement is violated.
fn congested(search: &Search<'_>) -> Option<Remark> {
    let found = Some(search.found)
        .filter(|found| found.breaks_at.is_none() && found.estimate.is_none() && !found.is_need)?;
    let load = search.load(found.nearest_evaluation()?.value);
    Some(Remark::Congested { load, resource: found.bottleneck.clone()? }).filter(|_| !search.is_of_setting)
}

/// The limit that the runs do not confirm at a reported value without an interval.
fn unconfirmed(found: &FoundCeiling) -> Option<Remark> {
    let is_whole = found.holds_at.is_some() && found.estimate.is_none_or(|one| one.half_width.is_none());
    let judgement = &found.check()?.judgement;
    (is_whole && judgement.doubt.is_none() && judgement.exceeded().is_some())
        .then(|| Remark::Unconfirmed { judgement: Box::new(judgement.clone()) })
}

fn cut_off(found: &FoundCeiling) -> Option<Remark> {
    let is_stated = found.unsettled().is_some() && found.holds_at.or(found.breaks_at).is_none();
    (found.ending == Ending::BudgetSpent && found.estimate.is_none() && !is_stated)
        .then(|| Remark::CutOff { budget: found.exhausted(), doubt: found.unsettled() })
}

fn scope(scenario: &Scenario) -> Option<Remark> {
    let limits = &scenario.ceiling.limits;
    let scope = match () {
        () if limits.iter().any(|limit| limit.figure() == Some(MetricKey::AvoidableWork)) => {
            SearchScope::OneRange
        }
        () if !scenario.ceiling.is_of_utilizations() => return None,
        () if scenario.lasts_until_done() && may_deadlock(scenario) => SearchScope::Finishes,
        () => scenario.steady().without_backlog().map(|_| SearchScope::SteadyWork)?,
    };
    Some(Remark::Scope { scope })
}

/// The quota behind a ceiling that failed requests set.
fn exhausted_quota(found: &FoundCeiling) -> Option<Remark> {
    let is_of_failures = matches!(&found.broke_first, Some(Criterion::Limit(limit)) if limit.figure() == Some(MetricKey::GivenUp));
    of_exhausted_quota(
        &found.nearest_evaluation().filter(|_| found.holds_at.is_some() && is_of_failures)?.runs,
        None,
    )
}
