//! Resolves the duration and the token counts of each workflow step.

use ceiling_model::workload::TaskConfig;

use super::gates::gate_config;
use super::workflow::STEP;
use super::workload::{WorkOverrides, work_config};
use crate::document::Findings;
use crate::file::ScenarioFile;
use crate::file::workflow::WorkflowFile;
use crate::files::ScenarioFiles;

/// Maps the steps of an expanded workflow to the steps of the file.
#[derive(Clone, Copy)]
pub(crate) struct StepSources<'a> {
    /// The index in the file of each step, in topological order.
    pub(crate) file_indices: &'a [usize],
    /// For each expanded step, the index in `file_indices` of the step that it copies.
    pub(crate) origins: &'a [u16],
}

/// Returns the task configuration of each expanded step.
pub(crate) fn step_configs(
    file: &ScenarioFile,
    workflow: &WorkflowFile,
    sources: StepSources<'_>,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Vec<TaskConfig> {
    step_configs_for_kind(
        file,
        workflow,
        WorkOverrides { solve: &None, input: &None, output: &None },
        sources,
        findings,
        files,
    )
}

/// Returns the task configuration of each expanded step for one kind of work. `of_kind` supplies the duration and
/// tokens that a step does not set. A copy of a step has the configuration of the original.
pub(super) fn step_configs_for_kind(
    file: &ScenarioFile,
    workflow: &WorkflowFile,
    of_kind: WorkOverrides<'_>,
    sources: StepSources<'_>,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Vec<TaskConfig> {
    let configs = sources.file_indices.iter().map(|index| {
        let step = &workflow.step[*index];
        let gate = workflow.gate.iter().enumerate().find(|(_, gate)| step.gate.as_ref() == Some(&gate.name));
        if let Some((index, gate)) = gate {
            return gate_config(gate, index, findings, files);
        }
        let overrides = WorkOverrides { solve: &step.solve, input: &step.input, output: &step.output };
        let correlation = file.workload.correlation.workflow;
        work_config(
            &file.workload,
            overrides.or(of_kind),
            correlation,
            &format!("{STEP}[{index}]"),
            findings,
            files,
        )
    });
    let configs: Vec<TaskConfig> = configs.collect();
    sources.origins.iter().map(|origin| configs[usize::from(*origin)].clone()).collect()
}
