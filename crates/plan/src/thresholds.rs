//! Checks each limit of the ceiling at the target.

use ceiling_core::metrics::MetricKey;
use ceiling_numbers::rough_percent;
use ceiling_scenario::{Limit, Model};
use ceiling_study::experiment::Criterion;
use ceiling_study::internal::Violation;
use ceiling_wording::metrics::{unit_written_in, value};
use ceiling_wording::phrases;
use ceiling_wording::phrases::limit_label;
use serde::Serialize;

use crate::performance::Interval;
use crate::survey::Survey;
use crate::verdict::Verdict;

/// One condition, and what the target does to it.
#[derive(Clone, Debug, Serialize)]
pub struct Threshold {
    /// The condition, in words.
    pub limit: String,
    /// Whether it holds at the target.
    pub holds: Verdict,
    /// The value at the target, in words.
    pub observed: String,
}

const NOT_SIMULATED: &str = "too large to simulate";

pub(crate) fn at_target(survey: &Survey<'_>) -> Vec<Threshold> {
    let question = &survey.runner.scenario().ceiling;
    let mut limits: Vec<&Limit> = question.limits.iter().collect();
    // A search may add a limit on failures.
    if let Some(Criterion::Limit(first)) = &survey.found.broke_first
        && limits.iter().all(|limit| limit.text != first.text)
    {
        limits.push(first);
    }
    let of_limit = |limit: &Limit| {
        let (holds, observed) = observe(survey, limit);
        let is_first = survey.found.broke_first.as_ref().is_some_and(|first| first.text() == limit.text);
        let by_search =
            survey.ceiling().filter(|_| is_first).map(|ceiling| Verdict::of_load(survey.target, ceiling));
        let is_contradicted = holds == Verdict::No && by_search == Some(Verdict::Yes);
        let holds = if is_contradicted { Verdict::Unknown } else { by_search.unwrap_or(holds) };
        Threshold { limit: limit_label(&limit.text), holds, observed }
    };
    let of_limits = limits.iter().copied().map(of_limit);
    // Closed-loop clients wait for their responses, so their queues cannot grow.
    let is_asked =
        question.is_stability_asked && (!survey.runner.is_closed() || survey.is_overloaded(survey.target));
    of_limits.chain(is_asked.then(|| stability(survey))).chain(failures(survey, &limits)).collect()
}

/// The text and the level of each limit on the percentiles of latency that a plan shows.
pub(crate) fn on_latency(scenario: &Model) -> Vec<(String, f64)> {
    let is_shown = |limit: &&Limit| {
        matches!(limit.figure(), Some(MetricKey::TaskLatencyP50 | MetricKey::TaskLatencyP95))
    };
    scenario.ceiling.limits.iter().filter(is_shown).map(|limit| (limit.text.clone(), limit.level)).collect()
}

fn observe(survey: &Survey<'_>, limit: &Limit) -> (Verdict, String) {
    let standing = |interval: Interval| match (limit.holds(interval.lower), limit.holds(interval.upper)) {
        (true, true) => Verdict::Yes,
        (false, false) => Verdict::No,
        _ => Verdict::Unknown,
    };
    if limit.figure() == Some(MetricKey::BusiestResource) {
        let all = survey.demands.iter().map(|demand| (survey.utilization(demand, survey.target), demand));
        let Some((ratio, demand)) = all.max_by(|one, other| one.0.total_cmp(&other.0)) else {
            let is_unknown = survey.has_no_limit();
            return if is_unknown {
                (Verdict::Unknown, "no limit is known".to_owned())
            } else {
                (Verdict::Yes, "0 %".to_owned())
            };
        };
        let error_ratio = demand.saturation.map_or(0.0, |load| load.upper / load.value - 1.0);
        let observed = format!("{} of {}", rough_percent(ratio), phrases::resource(&demand.resource));
        return (standing(Interval::around(ratio, ratio * error_ratio)), observed);
    }
    if survey.is_overloaded(survey.target) && limit.limited.is_of_latency() {
        return (Verdict::No, "grows without bound".to_owned());
    }
    let Some(point) = survey.at(survey.target) else { return (Verdict::Unknown, NOT_SIMULATED.to_owned()) };
    let Some(metric) = limit.figure() else { return (Verdict::Unknown, "not measured".to_owned()) };
    let checked = point.judgement.check_of(limit).map(|check| point.widened(metric, check.value));
    let Some(estimate) = checked.or_else(|| point.estimate(metric)) else {
        return (Verdict::Unknown, "not measured".to_owned());
    };
    let rate_unit = unit_written_in(&limit.text).unwrap_or_default();
    (standing(Interval::of(estimate)), value(metric, estimate.mean, rate_unit))
}

fn stability(survey: &Survey<'_>) -> Threshold {
    let by_capacity =
        survey.capacity().map(|capacity| Verdict::of_load(survey.sustained(survey.target), capacity));
    let (holds, observed) = match (survey.is_overloaded(survey.target), by_capacity) {
        (_, Some(Verdict::Unknown)) => (Verdict::Unknown, "the target is about the capacity"),
        (true, _) => (Verdict::No, "queues grow without bound"),
        (false, None) if survey.has_no_limit() => (Verdict::Unknown, "no limit is known"),
        (false, _) => (Verdict::Yes, "queues do not grow"),
    };
    Threshold { limit: Criterion::Stability.text().to_owned(), holds, observed: observed.to_owned() }
}

/// The work that fails at the target in a way that none of `limits` covers.
fn failures(survey: &Survey<'_>, limits: &[&Limit]) -> Option<Threshold> {
    let is_covered = |metric| limits.iter().any(|limit| limit.figure() == Some(metric));
    let all = survey.steady(survey.target)?.judgement.violations.iter();
    let others: Vec<Violation> =
        all.filter(|one| !one.is_overload() && !one.metric().is_some_and(is_covered)).cloned().collect();
    let observed = phrases::violations(&others);
    (!others.is_empty()).then(|| Threshold {
        limit: "work succeeds".to_owned(),
        holds: Verdict::No,
        observed,
    })
}
