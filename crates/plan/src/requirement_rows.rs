//! Words the answer's verdict on each requirement at the target. It decides nothing.

use ceiling_answer::answer::Answer;
use ceiling_core::metrics::{MetricKey, ResourceKind};
use ceiling_experiment::analysis::utilization::SATURATED_RATIO;
use ceiling_numbers::rough_percent;
use ceiling_scenario::{Limit, Scenario};
use ceiling_search::judge::{Doubt, LimitCheck, Support, Violation};
use ceiling_wording::metrics::{unit_written_in, value};
use ceiling_wording::phrases;
use ceiling_wording::phrases::limit_label;
use ceiling_wording::reasons::Ground;
use serde::Serialize;

use crate::names;
use crate::survey::Survey;
use crate::verdict::PlanVerdict;

/// One requirement, and what the target does to it.
#[derive(Clone, Debug, Serialize)]
pub struct Threshold {
    /// The requirement, in words.
    pub limit: String,
    /// Whether it holds at the target.
    pub holds: PlanVerdict,
    /// The value at the target, in words.
    pub observed: String,
    /// Whether the verdict of the plan gives that value as its reason.
    #[serde(skip)]
    pub(crate) is_cited: bool,
    /// Whether it follows from the utilization, which the table of the short form has.
    #[serde(skip)]
    pub(crate) is_of_utilization: bool,
}

impl Threshold {
    pub(crate) fn new(
        limit: impl Into<String>,
        holds: PlanVerdict,
        observed: impl Into<String>,
    ) -> Threshold {
        Threshold {
            limit: limit.into(),
            holds,
            observed: observed.into(),
            is_cited: false,
            is_of_utilization: false,
        }
    }
}

const NOT_SIMULATED: &str = "too large to simulate";
const NO_LIMIT: &str = "no limit is known";

/// The text and the level of each requirement on the percentiles of latency that a plan shows.
pub(crate) fn on_latency(scenario: &Scenario) -> Vec<(String, f64)> {
    let is_shown =
        |limit: &&Limit| limit.covers(MetricKey::TaskLatencyP50) || limit.covers(MetricKey::TaskLatencyP95);
    scenario.ceiling.limits.iter().filter(is_shown).map(|limit| (limit.text.clone(), limit.level)).collect()
}

/// `ground` is what the verdict gives as its reason, if that comes from the runs at the target.
pub(crate) fn at_target(survey: &Survey<'_>, answer: &Answer, ground: Option<Ground<'_>>) -> Vec<Threshold> {
    let question = &survey.runner.scenario().ceiling;
    let of_limits = question.limits.iter().map(|limit| {
        let support = survey.found.support_of(answer, limit);
        Threshold {
            limit: limit_label(&limit.text),
            holds: support.into(),
            observed: observed(survey, answer, limit, support),
            is_cited: ground.is_some_and(|ground| cites(ground, survey, limit, support)),
            is_of_utilization: limit.covers(MetricKey::BusiestResource),
        }
    });
    // Closed-loop clients wait for their responses, so their queues cannot grow.
    let is_asked =
        question.is_stability_asked && (!survey.runner.is_closed() || survey.is_overloaded(survey.target));
    let stable =
        || Threshold { is_of_utilization: survey.is_overloaded(survey.target), ..stability(survey, answer) };
    let failures = failures(survey, answer)
        .map(|one| Threshold { is_cited: matches!(ground, Some(Ground::Violations(_))), ..one });
    of_limits.chain(is_asked.then(stable)).chain(failures).collect()
}

/// Whether the reason for a verdict has what is [`observed`] of `limit`. A utilization there is that of other runs.
fn cites(ground: Ground<'_>, survey: &Survey<'_>, limit: &Limit, support: Support) -> bool {
    let violations: Vec<&Violation> = match ground {
        Ground::Violations(all) => Violation::root_causes(all).collect(),
        _ => Vec::new(),
    };
    if is_unbounded(survey, limit, support) {
        let quotas = [ResourceKind::ProviderTokens, ResourceKind::ProviderRequests];
        return violations.iter().any(
            |one| matches!(one, Violation::LastingOverload(load) if !quotas.contains(&load.resource.kind)),
        );
    }
    let is_own = |check: &LimitCheck| check.limit.text == limit.text;
    limit.figure().is_some_and(|metric| metric != MetricKey::BusiestResource)
        && matches!(ground, Ground::Broken(check) if is_own(check))
}

/// Whether `limit` is on a latency that has no steady value at the target.
fn is_unbounded(survey: &Survey<'_>, limit: &Limit, support: Support) -> bool {
    limit.limited.is_of_latency() && support != Support::Supported && survey.is_overloaded(survey.target)
}

fn observed(survey: &Survey<'_>, answer: &Answer, limit: &Limit, support: Support) -> String {
    let judgement = answer.judgement.as_ref();
    let check = judgement.and_then(|judgement| judgement.check_of(limit));
    let value = match limit.figure() {
        Some(MetricKey::BusiestResource) if limit.of.is_none() => {
            let by_runs = check.filter(|_| judgement.is_some_and(|one| one.support_of(limit) == support));
            let without_queue = match (survey.has_no_limit(), support) {
                (true, Support::Supported) => "no limit up to a higher load",
                (true, _) => NO_LIMIT,
                (false, _) => "0 %",
            };
            peak_utilization(survey, by_runs).unwrap_or_else(|| without_queue.to_owned())
        }
        _ if is_unbounded(survey, limit, support) => return "grows without bound".to_owned(),
        metric => match check.zip(metric) {
            Some((check, metric)) => {
                value(metric, check.value.mean, unit_written_in(&limit.text).unwrap_or_default())
                    + &phrases::period(check.period.as_ref())
            }
            None => if judgement.is_some() { "not measured" } else { NOT_SIMULATED }.to_owned(),
        },
    };
    let fails_anyway =
        support == Support::Unsupported && check.is_some_and(|check| limit.holds(check.value.mean));
    match judgement.and_then(|judgement| judgement.violations.first()).filter(|_| fails_anyway) {
        Some(first) if first.is_overload() => {
            value + ", which does not count because the system is overloaded"
        }
        Some(_) => value + ", which does not count because the work fails",
        None => value,
    }
}

/// The measured utilization, unless a queue is saturated. It is then what the load would need.
fn peak_utilization(survey: &Survey<'_>, check: Option<&LimitCheck>) -> Option<String> {
    let measured = check.filter(|check| check.value.mean < SATURATED_RATIO).and_then(|check| {
        Some((check.value.mean, names::terms(survey).queue_in_period(check.queue.as_ref()?)))
    });
    let needed = survey
        .demands
        .iter()
        .map(|demand| (survey.utilization(demand, survey.target), survey.label(&demand.resource)));
    let (ratio, queue) = measured.or_else(|| needed.max_by(|one, other| one.0.total_cmp(&other.0)))?;
    Some(format!("{} ({queue})", rough_percent(ratio)))
}

fn stability(survey: &Survey<'_>, answer: &Answer) -> Threshold {
    let judgement = answer.judgement.as_ref();
    let support = match judgement {
        Some(judgement) if answer.verdict != Support::Supported => judgement.stability(),
        None if answer.verdict == Support::Unsupported && !survey.is_overloaded(survey.target) => {
            Support::Unknown
        }
        _ => answer.verdict,
    };
    let observed = match (support, judgement.and_then(|judgement| judgement.doubt)) {
        (Support::Supported, _) => "queues do not grow",
        (Support::Unsupported, _) => "queues grow without bound",
        _ if survey.has_no_limit() => NO_LIMIT,
        (_, Some(Doubt::NearSaturation)) => "the bottleneck is about saturated",
        (_, Some(doubt)) if doubt.is_of_scenario() => "the real limits may differ",
        _ => "not measured",
    };
    Threshold::new("stable queues", support.into(), observed)
}

/// The work that fails at the target in a way that no requirement covers.
fn failures(survey: &Survey<'_>, answer: &Answer) -> Option<Threshold> {
    let judgement = answer.judgement.as_ref()?;
    let all = judgement.violations.iter();
    let others: Vec<Violation> = all.filter(|one| !one.is_overload()).cloned().collect();
    let observed = phrases::violations(&others, &names::terms(survey));
    (!others.is_empty()).then(|| Threshold::new("work succeeds", judgement.support().into(), observed))
}
