//! The sentences that follow an answer on a quota that rejects calls, and on what a search has left out.

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::Model;
use ceiling_study::answer::{Answer, Note};
use ceiling_study::judge::may_deadlock;
use ceiling_study::run::RunResult;
use ceiling_wording::notation::Notation;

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

/// The notes on a verdict that precede those of the command, and those that follow them.
pub(super) fn notes_on_verdict(answer: &Answer, scenario: &Model) -> [Vec<Note>; 2] {
    answer.notes_on_verdict(scenario).into_iter().partition(|note| !note.is_closing()).into()
}
