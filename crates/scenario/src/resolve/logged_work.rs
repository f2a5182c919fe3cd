//! Gives the durations and tokens of a log to the step of a workflow that states none.

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::Number;
use ceiling_core::random::Distribution;
use ceiling_model::swarm::StepSet;
use ceiling_model::workload::trace::{TraceFormat, TraceSummary};
use ceiling_model::workload::{ArrivalPlan, Solve, TaskConfig, WorkloadPlan};

use super::samplers::with_samplers;
use crate::document::{Findings, Mistake};
use crate::file::ScenarioFile;
use crate::file::workflow::StepFile;
use crate::file::workload::ArrivalsFile;
use crate::files::ScenarioFiles;

/// Returns the steps that take the work of the log's rows, and gives them its means for all estimates. `step_indices` has
/// the index in the file of each step. Reports a log whose work no step can take.
pub(super) fn logged_steps(
    file: &ScenarioFile,
    plan: &mut WorkloadPlan,
    step_indices: &[usize],
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Option<StepSet> {
    let ArrivalPlan::Trace(trace) = &plan.arrivals else {
        return None;
    };
    if !trace.has_work || file.recording.is_some() || (step_indices.is_empty() && file.body.is_empty()) {
        return None;
    }
    let open = open_steps(file);
    let [index] = open[..] else {
        if !open.is_empty() || !is_work_of_log_ignored(file) {
            findings.report(unused_work(&open));
        }
        return None;
    };
    let config = mean_config(&trace.scanned.summary, trace.solve_s_mean, &plan.task, findings, files);
    let numbers = (0..).zip(step_indices).filter(|(_, own)| **own == index).map(|(number, _)| number);
    let steps = numbers.fold(StepSet::EMPTY, StepSet::with);
    for configs in plan.kinds.0.iter_mut().map(|kind| &mut kind.steps).chain([&mut plan.steps]) {
        let own = (0..).zip(configs).filter(|(number, _)| steps.contains(*number));
        own.for_each(|(_, own)| *own = config.clone());
    }
    Some(steps)
}

/// Whether the log gives only arrivals, because every step states its work. Only a CSV file can omit its own.
pub(crate) fn is_work_of_log_ignored(file: &ScenarioFile) -> bool {
    matches!(&file.workload.arrivals, ArrivalsFile::Trace(trace) if trace.format != TraceFormat::Csv)
        && (file.workload.workflow.is_some() || !file.body.is_empty())
        && file.recording.is_none()
        && open_steps(file).is_empty()
}

/// Whether the scenario states all work, so that a log may give only arrivals.
pub(super) fn states_work(file: &ScenarioFile) -> bool {
    let workload = &file.workload;
    if workload.workflow.is_some() || file.has_bodies() {
        return file.recording.is_some() || open_steps(file).is_empty();
    }
    workload.task.solve.is_some()
        || workload.tokens.input.is_some()
        || workload.tokens.output.is_some()
        || workload
            .kind
            .iter()
            .all(|kind| kind.solve.is_some() || kind.input.is_some() || kind.output.is_some())
}

/// The indices of the steps of agents that state no work, and inherit none from the workload.
fn open_steps(file: &ScenarioFile) -> Vec<usize> {
    let workload = &file.workload;
    let steps = workload.workflow.as_ref().map_or(&[][..], |workflow| &workflow.step);
    let is_body = |name: &String| file.body.iter().any(|body| body.name == *name);
    let is_inherited = workload.task.solve.is_some()
        || workload.tokens.input.is_some()
        || workload.tokens.output.is_some()
        || workload.kind.iter().any(|kind| is_body(&kind.name))
        || (steps.len() == 1 && !file.body.is_empty());
    let is_open = |step: &StepFile| {
        let has_work = step.solve.is_some() || step.input.is_some() || step.output.is_some();
        !is_inherited && !has_work && step.gate.is_none() && step.body.is_none() && !is_body(&step.name)
    };
    (0..steps.len()).filter(|index| is_open(&steps[*index])).collect()
}

fn unused_work(open: &[usize]) -> Mistake {
    let step = |index: &usize| format!("workload.workflow.step[{index}]");
    let (message, help) = match open {
        [] => (
            "the durations or tokens of the trace would not be used, because every step states its own work",
            "remove the work from the step that the trace describes, or remove `work_s` and the tokens from the trace",
        ),
        _ => (
            "several steps state no work, so it is unclear which of them the trace describes",
            "give all other steps a `solve` time, tokens or a body",
        ),
    };
    let error = Mistake::new(message).at("workload.arrivals.trace").help(help);
    open.iter().take(2).fold(error, |error, index| error.also(step(index), "this step states no work"))
}

fn mean_config(
    summary: &TraceSummary,
    solve_s_mean: f64,
    task: &TaskConfig,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> TaskConfig {
    with_samplers("workload.arrivals.trace", findings, files, |samplers| {
        let [input_tokens, output_tokens] = [summary.input_tokens_mean, summary.output_tokens_mean]
            .map(|mean| Some(samplers.make("file", &Distribution::Constant(Number::new(mean?)?))));
        let time = Distribution::Constant(SimDuration::from_s(solve_s_mean));
        let solve = Solve::Drawn(samplers.make("file", &time));
        TaskConfig { solve, input_tokens, output_tokens, round: None, ..task.clone() }
    })
}
