//! The sentences that follow an answer on a quota that rejects calls, and on what a search has left out.

use ceiling_core::metrics::MetricKey;
use ceiling_numbers::RateUnit;
use ceiling_scenario::Model;
use ceiling_study::experiment::RunResult;
use ceiling_study::internal::Outlook;
use ceiling_study::internal::may_deadlock;
use ceiling_wording::form::{Form, Rank};
use ceiling_wording::notation::Notation;
use ceiling_wording::outlook::next_limit;
use ceiling_wording::phrases::in_own_noun;

/// A quota is named if it rejects calls for this fraction of the time.
const SHED_RATIO_MIN: f64 = 0.01;

/// Names the quota that rejects calls for the longest time, if that time matters. The sentence starts with a space
/// and `place`, such as `With 50 agents`.
pub(super) fn exhausted_quota(place: &str, runs: &[RunResult]) -> String {
    let all = || runs.iter().flat_map(|run| run.summary.figures.exhausted_quotas());
    let Some(quota) = all().max_by(|one, other| one.time_ratio.total_cmp(&other.time_ratio)) else {
        return String::new();
    };
    let ratio =
        all().filter(|one| one.id == quota.id).map(|one| one.time_ratio).sum::<f64>() / runs.len() as f64;
    if ratio < SHED_RATIO_MIN {
        return String::new();
    }
    let cause = if quota.counts_max_tokens { ", and counts the `max_tokens` of each" } else { "" };
    format!(" {place}, {} rejects calls {} of the time{cause}.", quota.id, Notation::Percent.number(ratio, 2))
}

/// States how a search treats a backlog, or a metric that is not monotonic. Each sentence starts with a space.
pub(super) fn assumptions(scenario: &Model) -> &'static str {
    match () {
        () if scenario
            .ceiling
            .limits
            .iter()
            .any(|limit| limit.figure() == Some(MetricKey::AvoidableWork)) =>
        {
            " Avoidable work can rise and then fall with the load, so this search can miss other ranges. `run` shows them."
        }
        () if !scenario.ceiling.is_of_busy_shares() => "",
        () if scenario.lasts_until_done() && may_deadlock(scenario) => {
            " The backlog has no time limit, so the search only requires that it finishes."
        }
        () if scenario.of_steady_work().is_some() => " The search ignores the initial backlog.",
        () => "",
    }
}

/// An indented line on the next limit, or on a plateau without a known cause. One job has no rate to project.
fn next_line(scenario: &Model, outlook: Option<&Outlook>, unit: RateUnit) -> String {
    let sentence =
        outlook.filter(|_| scenario.workload.backlog.is_none()).and_then(|one| next_limit(one, unit));
    sentence.map(|sentence| format!("\n  {sentence}")).unwrap_or_default()
}

/// Adds the next limit to the last verdict of `form`. A plateau without a known cause is a warning.
pub(super) fn add_next_limit(form: &mut Form, scenario: &Model, outlook: Option<&Outlook>, unit: RateUnit) {
    let rank = if outlook.is_some_and(|one| one.plateau.is_some()) { Rank::Warning } else { Rank::Outlook };
    form.add(rank, &in_own_noun(scenario, next_line(scenario, outlook, unit)));
}
