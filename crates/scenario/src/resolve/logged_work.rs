//! Gives the durations and tokens of a log to the step of a workflow that states none.

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::Number;
use ceiling_core::random::Distribution;
use ceiling_model::swarm::StepSet;
use ceiling_model::workload::trace::{TraceFormat, TraceSummary};
use ceiling_model::workload::{ArrivalPlan, Solve, TaskConfig, WorkloadPlan};

use super::arrivals::WrittenArrivals;
use super::samplers::with_samplers;
use crate::document::{Findings, Mistake};
use crate::file::ScenarioFile;
use crate::file::kind::WorkKindFile;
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
    let logs = plan.each_stream().filter_map(|(kind, arrivals, _)| match arrivals {
        ArrivalPlan::Trace(trace) if trace.has_work && file.recording.is_none() => {
            Some((kind.map(usize::from), trace.clone()))
        }
        _ => None,
    });
    let mut logged = None;
    for (kind, trace) in logs.collect::<Vec<_>>() {
        let config = mean_config(&trace.scanned.summary, trace.solve_s_mean, &plan.task, findings, files);
        let is_single_task = step_indices.is_empty() && !runs_body(file, kind);
        let open = open_steps(file, kind);
        let steps = match open[..] {
            _ if is_single_task => StepSet::EMPTY,
            [index] => (0..)
                .zip(step_indices)
                .filter(|(_, own)| **own == index)
                .map(|(number, _)| number)
                .fold(StepSet::EMPTY, StepSet::with),
            [] if is_work_ignored(file, kind) => continue,
            _ => {
                findings.report(unused_work(&WrittenArrivals { scenario: file, kind }.path(), &open));
                continue;
            }
        };
        set_means(plan, kind, steps, &config);
        logged = logged.or((!is_single_task).then_some(steps));
    }
    logged
}

/// Gives the means of a log to the `steps` of its kinds, or to their single tasks. The only stream has its own for those.
fn set_means(plan: &mut WorkloadPlan, kind: Option<usize>, steps: StepSet, config: &TaskConfig) {
    let set = |configs: &mut Vec<TaskConfig>| {
        (0..)
            .zip(configs)
            .filter(|(number, _)| steps.contains(*number))
            .for_each(|(_, own)| *own = config.clone());
    };
    let has_streams = !plan.streams.is_empty();
    for (index, own) in plan.kinds.0.iter_mut().enumerate() {
        if own.has_stream.then_some(index) != kind {
            continue;
        }
        if has_streams && steps.is_empty() {
            own.task = config.clone();
        } else if has_streams && own.steps.is_empty() {
            own.steps.clone_from(&plan.steps);
        }
        set(&mut own.steps);
    }
    if !has_streams {
        set(&mut plan.steps);
    }
}

/// Whether the log gives only arrivals, because every step states its work. Only a CSV file can omit its own.
pub(crate) fn is_work_of_log_ignored(file: &ScenarioFile) -> bool {
    file.workload.each_stream().any(|(kind, _)| is_work_ignored(file, kind))
}

/// Like [`is_work_of_log_ignored`], for the stream of `kind`.
fn is_work_ignored(file: &ScenarioFile, kind: Option<usize>) -> bool {
    let arrivals = file.workload.each_stream().find(|(own, _)| *own == kind);
    matches!(arrivals, Some((_, ArrivalsFile::Trace(trace))) if trace.format != TraceFormat::Csv)
        && (file.workload.workflow.is_some() || runs_body(file, kind))
        && file.recording.is_none()
        && open_steps(file, kind).is_empty()
}

/// The kinds of work in the stream of `kind`.
fn kinds_of(file: &ScenarioFile, kind: Option<usize>) -> impl Iterator<Item = &WorkKindFile> {
    let all = file.workload.kind.iter().enumerate();
    all.filter(move |(index, own)| own.arrivals.as_ref().map(|_| *index) == kind).map(|(_, own)| own)
}

/// Whether a body does the work of a single step or task in the stream of `kind`. The first body is that of all kinds, unless one
/// has its name.
fn runs_body(file: &ScenarioFile, kind: Option<usize>) -> bool {
    let Some(first) = file.body.first() else { return false };
    !file.workload.has_streams()
        || file.workload.kind.iter().all(|own| own.name != first.name)
        || kinds_of(file, kind).any(|own| file.body.iter().any(|body| body.name == own.name))
}

/// Whether the scenario states all work in the stream of `kind`, so that its log may give only arrivals.
pub(super) fn states_work(file: &ScenarioFile, kind: Option<usize>) -> bool {
    let workload = &file.workload;
    if workload.workflow.is_some() || file.recording.is_some() || runs_body(file, kind) {
        return file.recording.is_some() || open_steps(file, kind).is_empty();
    }
    workload.task.solve.is_some()
        || workload.tokens.input.is_some()
        || workload.tokens.output.is_some()
        || kinds_of(file, kind)
            .all(|kind| kind.solve.is_some() || kind.input.is_some() || kind.output.is_some())
}

/// The indices of the steps of agents that state no work in the stream of `kind`, and inherit none from the workload.
fn open_steps(file: &ScenarioFile, kind: Option<usize>) -> Vec<usize> {
    let workload = &file.workload;
    let steps = workload.workflow.as_ref().map_or(&[][..], |workflow| &workflow.step);
    let is_body = |name: &String| file.body.iter().any(|body| body.name == *name);
    let is_inherited = workload.task.solve.is_some()
        || workload.tokens.input.is_some()
        || workload.tokens.output.is_some()
        || kinds_of(file, kind).any(|kind| is_body(&kind.name))
        || (steps.len() == 1 && runs_body(file, kind));
    let is_open = |step: &StepFile| {
        let has_work = step.solve.is_some() || step.input.is_some() || step.output.is_some();
        !is_inherited && !has_work && step.gate.is_none() && step.body.is_none() && !is_body(&step.name)
    };
    (0..steps.len()).filter(|index| is_open(&steps[*index])).collect()
}

fn unused_work(path: &str, open: &[usize]) -> Mistake {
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
    let error = Mistake::new(message).at(format!("{path}.trace")).help(help);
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
