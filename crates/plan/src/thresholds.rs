//! Lists the outcome of each check at the target.

use ceiling_core::metrics::MetricKey;
use ceiling_numbers::rough_percent;
use ceiling_scenario::{Limit, Model};
use ceiling_study::experiment::Criterion;
use ceiling_study::internal::{Answer, Doubt, LimitCheck, Support, Violation};
use ceiling_wording::metrics::{unit_written_in, value};
use ceiling_wording::phrases;
use ceiling_wording::phrases::limit_label;
use serde::Serialize;

use crate::names::plain;
use crate::survey::Survey;
use crate::verdict::Verdict;

/// One requirement, and what the target does to it.
#[derive(Clone, Debug, Serialize)]
pub struct Threshold {
    /// The requirement, in words.
    pub limit: String,
    /// Whether it holds at the target.
    pub holds: Verdict,
    /// The value at the target, in words.
    pub observed: String,
}

/// From this utilization upward, a run may show less than the load needs.
const SATURATED_RATIO: f64 = 0.97;

const NOT_SIMULATED: &str = "too large to simulate";

/// The text and the level of each requirement on the percentiles of latency that a plan shows.
pub(crate) fn on_latency(scenario: &Model) -> Vec<(String, f64)> {
    let is_shown = |limit: &&Limit| {
        matches!(limit.figure(), Some(MetricKey::TaskLatencyP50 | MetricKey::TaskLatencyP95))
    };
    scenario.ceiling.limits.iter().filter(is_shown).map(|limit| (limit.text.clone(), limit.level)).collect()
}

pub(crate) fn at_target(survey: &Survey<'_>, answer: &Answer) -> Vec<Threshold> {
    let question = &survey.runner.scenario().ceiling;
    let of_limits = question.limits.iter().map(|limit| {
        let (holds, observed) = observe(survey, answer, limit);
        Threshold { limit: limit_label(&limit.text), holds, observed }
    });
    // Closed-loop clients wait for their responses, so their queues cannot grow.
    let is_asked =
        question.is_stability_asked && (!survey.runner.is_closed() || survey.is_overloaded(survey.target));
    let all = of_limits.chain(is_asked.then(|| stability(survey, answer))).chain(failures(answer));
    let is_contested =
        answer.judgement.as_ref().is_some_and(|one| one.doubt.is_some_and(Doubt::outweighs_violation));
    let holds =
        |one: &Threshold| if is_contested && one.holds == Verdict::No { Verdict::Unknown } else { one.holds };
    all.map(|one| Threshold { observed: plain(survey, &one.observed), holds: holds(&one), ..one }).collect()
}

fn observe(survey: &Survey<'_>, answer: &Answer, limit: &Limit) -> (Verdict, String) {
    let check = answer.judgement.as_ref().and_then(|judgement| judgement.check_of(limit));
    // Where the search has decided, it has decided about the limit that breaks first.
    let is_searched = answer.judgement.as_ref().is_none_or(|judgement| judgement.support() != answer.verdict)
        && survey.found.broke_first.as_ref().is_some_and(|first| first.text() == limit.text);
    let holds = match check {
        _ if is_searched => answer.verdict.into(),
        Some(check) => check.standing.into(),
        None if answer.verdict == Support::Supported => Verdict::Yes,
        None => Verdict::Unknown,
    };
    if limit.figure() == Some(MetricKey::BusiestResource) {
        return peak_utilization(survey, check.filter(|_| !is_searched)).map_or_else(
            || {
                if survey.has_no_limit() && answer.verdict == Support::Supported {
                    (Verdict::Yes, "no limit up to a higher load".to_owned())
                } else if survey.has_no_limit() {
                    (Verdict::Unknown, "no limit is known".to_owned())
                } else {
                    (holds, "0 %".to_owned())
                }
            },
            |observed| (holds, observed),
        );
    }
    if survey.is_overloaded(survey.target) && limit.limited.is_of_latency() {
        return (Verdict::No, "grows without bound".to_owned());
    }
    let rate_unit = unit_written_in(&limit.text).unwrap_or_default();
    let observed = check.zip(limit.figure()).map(|(check, metric)| {
        value(metric, check.value.mean, rate_unit) + &phrases::period(check.period.as_ref())
    });
    (
        holds,
        observed.unwrap_or_else(|| {
            if answer.judgement.is_some() { "not measured" } else { NOT_SIMULATED }.to_owned()
        }),
    )
}

/// The measured utilization, unless a queue is saturated. It is then what the load would need.
fn peak_utilization(survey: &Survey<'_>, check: Option<&LimitCheck>) -> Option<String> {
    let measured = check
        .filter(|check| check.value.mean < SATURATED_RATIO)
        .and_then(|check| Some((check.value.mean, phrases::bottleneck(check.queue.as_ref()?))));
    let needed = survey
        .demands
        .iter()
        .map(|demand| (survey.utilization(demand, survey.target), survey.label(&demand.resource)));
    let (ratio, queue) = measured.or_else(|| needed.max_by(|one, other| one.0.total_cmp(&other.0)))?;
    Some(format!("{} ({queue})", rough_percent(ratio)))
}

fn stability(survey: &Survey<'_>, answer: &Answer) -> Threshold {
    let judgement = answer.judgement.as_ref();
    let is_growing =
        |one: &Violation| matches!(one, Violation::NoSteadyState | Violation::LastingOverload(_));
    let (holds, observed) = match judgement.map(|one| (one.violations.iter().any(is_growing), one.doubt)) {
        Some((true, _)) => (Verdict::No, "queues grow without bound"),
        None if survey.is_overloaded(survey.target) => (Verdict::No, "queues grow without bound"),
        _ if survey.has_no_limit() && answer.verdict != Support::Supported => {
            (Verdict::Unknown, "no limit is known")
        }
        Some((_, Some(Doubt::NearSaturation))) => (Verdict::Unknown, "the target is about the capacity"),
        Some((
            _,
            Some(Doubt::NoSteadyState | Doubt::OverBudget(_) | Doubt::TooShort | Doubt::Unmeasured),
        )) => (Verdict::Unknown, "not measured"),
        _ => (Verdict::Yes, "queues do not grow"),
    };
    Threshold { limit: Criterion::Stability.text().to_owned(), holds, observed: observed.to_owned() }
}

/// The work that fails at the target in a way that no requirement covers.
fn failures(answer: &Answer) -> Option<Threshold> {
    let all = answer.judgement.as_ref()?.violations.iter();
    let others: Vec<Violation> = all.filter(|one| !one.is_overload()).cloned().collect();
    let observed = phrases::violations(&others);
    (!others.is_empty()).then(|| Threshold {
        limit: "work succeeds".to_owned(),
        holds: Verdict::No,
        observed,
    })
}
