//! Checks that a plain task and the equivalent one-step workflow get the same status and verdict.
//!
//! The two forms are different models: a step goes to any agent of its role, and its client gets a separate message.
//! That can move a system across a limit. So the property applies only if both forms have nearly the same metrics, and
//! requires that they are classified the same way.

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::run::CellResult;
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::{Limit, Scenario, ScenarioFile, StepFile, WorkflowFile};
use ceiling_search::judge::Support;
use serde_json::json;

use super::confirmation::is_confirmed;
use super::{Trial, cell_and_support, file_of, reseeded, resolved};

/// The metrics that determine the status and verdict, in addition to those in the limits.
const METRICS: [MetricKey; 10] = [
    MetricKey::Throughput,
    MetricKey::TaskLatencyMean,
    MetricKey::BusiestResource,
    MetricKey::OfferedLoad,
    MetricKey::LateStarts,
    MetricKey::BacklogLate,
    MetricKey::LostUpdates,
    MetricKey::Lost,
    MetricKey::GivenUp,
    MetricKey::Halted,
];

/// The largest relative difference at which two values count as nearly equal.
const TOLERANCE: f64 = 0.1;

/// If both forms are classified by the same rule, each gets the worse result with at most this probability.
const CHANCE: f64 = 0.5;

pub(crate) fn check(trial: &Trial<'_>) -> Result<(), String> {
    let task = &trial.loaded.scenario;
    let Some(file) = wrapped(file_of(trial), task) else { return Ok(()) };
    let workflow = resolved(&file, trial)?;
    let difference = |number| difference([task, &workflow], trial.request.agent_count, number);
    let Some(first) = difference(0)? else { return Ok(()) };
    match is_confirmed(CHANCE, |number| Ok(difference(number)?.as_ref() == Some(&first)))? {
        true => Err(first),
        false => Ok(()),
    }
}

/// Rewrites the scenario's task as a one-step workflow. `None` if it already has a workflow, or uses a key that
/// workflows do not support or interpret differently.
fn wrapped(mut file: ScenarioFile, scenario: &Scenario) -> Option<ScenarioFile> {
    let workload = &mut file.workload;
    let needs_tasks = workload.correlation.round.is_some()
        || workload.tokens.history.is_some()
        || workload.problems.is_some_and(|problems| problems.specialisation.get() > 0.0)
        || matches!(scenario.workload.arrivals, ArrivalPlan::Trace(_));
    if needs_tasks || workload.workflow.is_some() {
        return None;
    }
    let step = StepFile {
        holds: std::mem::take(&mut workload.task.holds),
        holds_for: std::mem::take(&mut workload.task.holds_for),
        updates: workload.task.updates.take(),
        ..serde_json::from_value(json!({ "name": "only" })).expect("a step needs only a name")
    };
    workload.workflow = Some(WorkflowFile { step: vec![step], ..WorkflowFile::default() });
    Some(file)
}

/// Runs both forms with the seed of experiment `number`, and describes any difference in their classification.
fn difference(forms: [&Scenario; 2], agent_count: u32, number: u32) -> Result<Option<String>, String> {
    let (task, task_support) = cell_and_support(&reseeded(forms[0], number), agent_count)?;
    let (step, step_support) = cell_and_support(&reseeded(forms[1], number), agent_count)?;
    let is_decided = task_support != Support::Unknown && step_support != Support::Unknown;
    Ok(if !are_alike(&task, &step, &forms[0].ceiling.limits) {
        None
    } else if task.status() != step.status() {
        Some(format!(
            "the status is {} for a task, and {} for a step",
            task.status().name(),
            step.status().name()
        ))
    } else {
        (is_decided && task_support != step_support).then(|| {
            format!("the agent count is {task_support:?} for a task, and {step_support:?} for a step")
        })
    })
}

/// Whether both cells have nearly equal metrics, are on the same side of each limit, and agree on whether all work
/// finished.
fn are_alike(task: &CellResult, step: &CellResult, limits: &[Limit]) -> bool {
    let means = |metric| [task, step].map(|cell| cell.estimate_of(metric).map(|estimate| estimate.mean));
    let is_close = |metric| match means(metric) {
        [Some(one), Some(other)] => (one - other).abs() <= TOLERANCE * one.abs().max(other.abs()),
        [one, other] => one == other,
    };
    let is_on_one_side = |limit: &Limit| {
        let [one, other] = limit.figure().map(means).unwrap_or_default();
        one.map(|mean| limit.holds(mean)) == other.map(|mean| limit.holds(mean))
    };
    let is_finished = |cell: &CellResult| cell.runs.iter().all(|run| run.summary.counts.censored == 0);
    METRICS.into_iter().all(is_close)
        && limits.iter().all(is_on_one_side)
        && is_finished(task) == is_finished(step)
}
