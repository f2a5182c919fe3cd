//! Sentences on deadlocks, endless posts, oversized calls and rejected requests, with their remedies.

use ceiling_core::internal::Server;
use ceiling_core::internal::{Deadlock, Renewal};
use ceiling_core::metrics::{MetricKey, RunStatus};
use ceiling_model::internal::{Counted, Models, Quota};
use ceiling_model::workload::ArrivalPlan;
use ceiling_numbers::percent;
use ceiling_scenario::Model;
use ceiling_study::experiment::CellResult;
use ceiling_study::internal::{DeadlockedRuns, SizeJudgement, Violation};
use ceiling_wording::notation::Notation;
use ceiling_wording::phrases;
use ceiling_wording::phrases::agents;

use super::Study;
use super::models::ModelSummary;

/// The text of an answer, with the violations that it states.
pub(super) struct Answer {
    pub(super) text: String,
    pub(super) stated: Vec<Violation>,
}

impl Answer {
    /// An answer whose `text` gives the reasons for the verdicts on `sizes`.
    pub(super) fn about<'a>(text: String, sizes: impl IntoIterator<Item = &'a SizeJudgement<'a>>) -> Answer {
        let stated = sizes.into_iter().flat_map(|size| phrases::stated(&size.judgement.violations));
        Answer { text, stated: stated.cloned().collect() }
    }
}

/// The deadlock of the first run of the cell that has one.
pub(super) fn deadlock(cell: &CellResult) -> Option<&Deadlock> {
    cell.runs.iter().find_map(|run| run.summary.figures.deadlock())
}

/// The status of a cell in tables and charts.
pub(super) fn status_label(cell: &CellResult) -> String {
    match cell.status() {
        RunStatus::Unstable if deadlock(cell).is_some() => "deadlock".to_owned(),
        status => status.name().replace('_', " "),
    }
}

/// Whether [`with_remedies`] has a sentence for the cell.
pub(super) fn needs_remedy(cell: &CellResult) -> bool {
    deadlock(cell).is_some()
        || positive(cell, MetricKey::OversizedCalls).or(positive(cell, MetricKey::Rejected)).is_some()
}

/// Appends indented lines to a topology's `answer`: each problem that it does not already state, and the remedies.
/// `setting` follows the agent count, and names the values of a sweep.
pub(super) fn with_remedies(answer: Answer, study: &Study<'_>, topology: usize, setting: &str) -> String {
    let cells = || study.of_topology(topology);
    let at =
        |cell: &CellResult, text: &str| format!("With {}{setting}, {text}.", agents(cell.cell.agent_count));
    let mut lines = Vec::new();
    let deadlocks: Vec<_> =
        cells().filter_map(|cell| Some((cell, DeadlockedRuns::of(&cell.runs)?))).collect();
    if let Some((cell, runs)) = deadlocks.last() {
        if !answer.stated.iter().any(|one| matches!(one, Violation::Deadlock(_))) {
            lines.push(at(cell, &phrases::deadlock(runs)));
        }
        lines.push(format!(
            "To avoid the deadlock, {}.",
            against_deadlock(&study.loaded.scenario, &runs.first)
        ));
        lines.push("`ceiling find` searches for the number of agents or units that avoids it.".to_owned());
    }
    lines.extend(cells().find_map(|cell| Some(at(cell, &of_oversized_calls(study, cell)?))));
    let is_rejection =
        |one: &Violation| matches!(one, Violation::Failed(failed) if failed.rejected_ratio > 0.0);
    if !answer.stated.iter().any(is_rejection) {
        lines.extend(cells().find_map(|cell| Some(at(cell, &of_rejections(cell)?))));
    }
    lines.iter().fold(answer.text, |text, line| text + "\n  " + line)
}

fn positive(cell: &CellResult, metric: MetricKey) -> Option<f64> {
    cell.estimate_of(metric).map(|estimate| estimate.mean).filter(|mean| *mean > 0.0)
}

/// An indented line with the ways to end posts, if they do not die out at an agent count that `answer` reports.
pub(super) fn against_endless_posts(answer: &Answer) -> &'static str {
    match answer.stated.iter().any(|one| matches!(one, Violation::Runaway(_))) {
        true => "\n  To end the posts, set `inbox.max_turns`, or post less often or to fewer agents.",
        false => "",
    }
}

/// States that a single run deadlocks, and why, as a clause.
pub fn deadlock_of_run(deadlock: &Deadlock) -> String {
    format!("the run deadlocks, because {}", phrases::cause_of_deadlock(deadlock))
}

/// The ways to avoid a deadlock, as a clause.
pub fn against_deadlock(scenario: &Model, deadlock: &Deadlock) -> String {
    if let Some(name) = &deadlock.resource {
        return format!("raise the `units` of `{name}`, or release it before waiting");
    }
    // More agents alone would bring more closed-loop clients.
    let more = match scenario.workload.arrivals {
        ArrivalPlan::Closed { .. } => "raise `agents_per_client`",
        _ => "add agents",
    };
    format!("spawn the subagents with `in_process = true`, give them their own `role`, or {more}")
}

fn of_oversized_calls(study: &Study<'_>, cell: &CellResult) -> Option<String> {
    let count = Notation::Plain.number(positive(cell, MetricKey::OversizedCalls)?, 2);
    let rejects = |server: &Server| {
        let models = ModelSummary::of_cell(cell);
        models.iter().any(|model| {
            *server == Server::Model(model.name.to_owned()) && model.unanswered_attempts > Some(0.0)
        })
    };
    let mut servers = study.loaded.scenario.hosted().filter(|(server, _)| rejects(server));
    if let Some((server, kv_tokens)) =
        servers.find_map(|(server, hosting)| Some((server, hosting.fleet.kv_tokens?)))
    {
        return Some(format!(
            "{count} attempts per request are rejected, because they can never fit into the {} tokens of {server}'s KV cache.\n  \
             Raise `server.kv_tokens`, or shorten the prompt (`compact`) or `max_tokens`",
            phrases::integer(kv_tokens)
        ));
    }
    let quotas = suspected_quotas(study.loaded.scenario.behavior.models.as_ref()?, cell);
    let models = &study.loaded.file.model;
    let named_key = |quota: &&Quota| {
        let of_model = models.iter().enumerate().find_map(|(index, model)| {
            let key = quota.key.strip_prefix(&format!("model[{index}]."))?;
            // In a path, a number is an index and a dot is a separator.
            let is_plain = model.name.starts_with(char::is_alphabetic)
                && !model.name.contains(['.', '[', ']', '"', '\'']);
            is_plain.then(|| format!("`model.{}.{key}`", model.name))
        });
        of_model.unwrap_or_else(|| format!("`{}`", quota.key))
    };
    let keys: Vec<String> = quotas.iter().map(named_key).collect();
    let has_fallback = |quota: &&Quota| {
        let mut with_fallback = models.iter().enumerate().filter(|(_, model)| model.fallback.is_some());
        with_fallback.any(|(index, _)| quota.key.starts_with(&format!("model[{index}].")))
    };
    let others = match quotas.iter().all(has_fallback) {
        true => "or shorten the prompt (`compact`) or `max_tokens`",
        false => "shorten the prompt (`compact`) or `max_tokens`, or give the model a `fallback`",
    };
    let cause = match quotas.iter().any(|quota| matches!(quota.renewal, Renewal::Never)) {
        true => "the quota is spent, or smaller than the call",
        false => "the call is larger than the whole quota",
    };
    Some(format!(
        "{count} attempts per request can never be admitted: {cause}.\n  Raise {}, {others}",
        keys.join(" or ")
    ))
}

/// The quotas that may have rejected an attempt as oversized. A run does not record which one did.
fn suspected_quotas<'a>(models: &'a Models, cell: &CellResult) -> Vec<&'a Quota> {
    let summaries = ModelSummary::of_cell(cell);
    let has_rejections = |name: &str| {
        summaries.iter().any(|model| model.name == name && model.unanswered_attempts > Some(0.0))
    };
    let is_suspected = |(index, quota): &(u16, &Quota)| {
        !quota.allows_debt
            && (quota.counts != Counted::Requests || matches!(quota.renewal, Renewal::Never))
            && models.list.iter().any(|model| model.quotas.contains(index) && has_rejections(&model.name))
    };
    (0..).zip(&models.quotas).filter(is_suspected).map(|(_, quota)| quota).collect()
}

fn of_rejections(cell: &CellResult) -> Option<String> {
    let ratio = percent(positive(cell, MetricKey::Rejected)?);
    Some(format!("admission control rejects {ratio} of the requests. Latency and cost cover only the others"))
}
