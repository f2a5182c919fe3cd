//! The notes on deadlocks, endless posts, oversized calls and rejected requests, with their remedies.

use ceiling_core::internal::{Deadlock, Renewal, Server};
use ceiling_core::metrics::{MetricKey, RunStatus};
use ceiling_model::internal::{Counted, Models, Quota};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::Model;
use ceiling_study::answer::Note;
use ceiling_study::judge::{DeadlockedRuns, Violation};
use ceiling_study::run::CellResult;
use ceiling_study::search::SizeJudgement;
use ceiling_wording::notes::remedies;
use ceiling_wording::phrases;
use ceiling_wording::verdict::VerdictText;

use super::RunStudy;
use super::models::ModelSummary;

/// A verdict before its remedies, with the violations that it states.
#[derive(Clone)]
pub(super) struct Draft {
    pub(super) statement: VerdictText,
    pub(super) stated: Vec<Violation>,
}

impl Draft {
    /// A `statement` that gives the reasons for the verdicts on `sizes`.
    pub(super) fn about<'a>(
        statement: VerdictText,
        sizes: impl IntoIterator<Item = &'a SizeJudgement<'a>>,
    ) -> Draft {
        let stated = sizes.into_iter().flat_map(|size| phrases::stated(&size.judgement.violations));
        Draft { statement, stated: stated.cloned().collect() }
    }

    /// Extends the statement.
    pub(super) fn map(self, extend: impl FnOnce(VerdictText) -> VerdictText) -> Draft {
        Draft { statement: extend(self.statement), ..self }
    }

    /// Adds the ways to end posts, if they do not die out at an agent count that the verdict reports.
    pub(super) fn against_endless_posts(self) -> Draft {
        let is_endless = self.stated.iter().any(|one| matches!(one, Violation::Runaway(_)));
        self.map(|own| own.with_notes(is_endless.then_some(Note::AgainstEndlessPosts)))
    }

    /// Adds each problem of a topology that the verdict does not already state, and the remedies. `at` names the
    /// combination of a sweep.
    pub(super) fn with_remedies(
        self,
        study: &RunStudy<'_>,
        topology: usize,
        at: Option<&str>,
    ) -> VerdictText {
        let cells = || study.of_topology(topology);
        let mut notes = Vec::new();
        if let Some((cell, runs)) =
            cells().filter_map(|cell| Some((cell, DeadlockedRuns::of(&cell.runs)?))).last()
        {
            let deadlock = runs.first.clone();
            if !self.stated.iter().any(|one| matches!(one, Violation::Deadlock(_))) {
                notes.push(Note::Deadlock {
                    agent_count: cell.cell.agent_count,
                    at: at.map(str::to_owned),
                    runs,
                });
            }
            notes.push(Note::AgainstDeadlock { deadlock, is_closed: is_closed(&study.loaded.scenario) });
            notes.push(Note::SearchAvoidsDeadlock);
        }
        notes.extend(cells().find_map(|cell| of_oversized_calls(study, cell, at)).into_iter().flatten());
        let is_rejection =
            |one: &Violation| matches!(one, Violation::Failed(failed) if failed.rejected_ratio > 0.0);
        if !self.stated.iter().any(is_rejection) {
            notes.extend(cells().find_map(|cell| of_rejections(cell, at)));
        }
        self.statement.with_notes(notes)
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

/// Whether [`Draft::with_remedies`] has a note for the cell.
pub(super) fn needs_remedy(cell: &CellResult) -> bool {
    deadlock(cell).is_some()
        || positive(cell, MetricKey::OversizedCalls).or(positive(cell, MetricKey::Rejected)).is_some()
}

fn positive(cell: &CellResult, metric: MetricKey) -> Option<f64> {
    cell.estimate_of(metric).map(|estimate| estimate.mean).filter(|mean| *mean > 0.0)
}

/// States that a single run deadlocks, and why, as a clause.
pub fn deadlock_of_run(deadlock: &Deadlock) -> String {
    format!("the run deadlocks, because {}", phrases::cause_of_deadlock(deadlock))
}

/// The ways to avoid a deadlock, as a clause.
pub fn against_deadlock(scenario: &Model, deadlock: &Deadlock) -> String {
    remedies::against_deadlock(deadlock, is_closed(scenario))
}

fn is_closed(scenario: &Model) -> bool {
    matches!(scenario.workload.arrivals, ArrivalPlan::Closed { .. })
}

/// The attempts that can never be admitted, and their remedy.
fn of_oversized_calls(study: &RunStudy<'_>, cell: &CellResult, at: Option<&str>) -> Option<[Note; 2]> {
    let attempt_count = positive(cell, MetricKey::OversizedCalls)?;
    let agent_count = cell.cell.agent_count;
    let at = at.map(str::to_owned);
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
        let server = server.to_string();
        return Some([
            Note::ExceedsKvCache { agent_count, at, attempt_count, server, kv_tokens },
            Note::AgainstSmallKvCache,
        ]);
    }
    let quotas = suspected_quotas(study.loaded.scenario.behavior.models.as_ref()?, cell);
    let models = &study.loaded.file.model;
    let named_key = |quota: &&Quota| {
        let of_model = models.iter().enumerate().find_map(|(index, model)| {
            let key = quota.key.strip_prefix(&format!("model[{index}]."))?;
            // In a path, a number is an index and a dot is a separator.
            let is_plain = model.name.starts_with(char::is_alphabetic)
                && !model.name.contains(['.', '[', ']', '"', '\'']);
            is_plain.then(|| format!("model.{}.{key}", model.name))
        });
        of_model.unwrap_or_else(|| quota.key.clone())
    };
    let keys: Vec<String> = quotas.iter().map(named_key).collect();
    let has_fallback = |quota: &&Quota| {
        let mut with_fallback = models.iter().enumerate().filter(|(_, model)| model.fallback.is_some());
        with_fallback.any(|(index, _)| quota.key.starts_with(&format!("model[{index}].")))
    };
    let may_be_spent = quotas.iter().any(|quota| matches!(quota.renewal, Renewal::Never));
    Some([
        Note::ExceedsQuota { agent_count, at, attempt_count, may_be_spent },
        Note::AgainstSmallQuota { keys, has_fallback: quotas.iter().all(has_fallback) },
    ])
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

fn of_rejections(cell: &CellResult, at: Option<&str>) -> Option<Note> {
    let ratio = positive(cell, MetricKey::Rejected)?;
    Some(Note::Rejections { agent_count: cell.cell.agent_count, at: at.map(str::to_owned), ratio })
}
