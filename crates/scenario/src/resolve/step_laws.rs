//! Resolve step laws: how long each step of a workflow takes, and how many tokens it is.

use ceiling_model::workload::TaskLaw;

use super::gates::law_of_gate;
use super::workflow::STEP;
use super::workload::{OwnWork, law_of};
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

/// The law of each step.
pub(crate) fn laws(
    file: &ScenarioFile,
    workflow: &WorkflowFile,
    sources: StepSources<'_>,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Vec<TaskLaw> {
    laws_beside(
        file,
        workflow,
        OwnWork { solve: &None, input: &None, output: &None },
        sources,
        findings,
        files,
    )
}

/// The same for a kind of work, whose time and tokens hold where a step has none of its own. What is done again has the
/// work of the first time.
pub(super) fn laws_beside(
    file: &ScenarioFile,
    workflow: &WorkflowFile,
    of_kind: OwnWork<'_>,
    sources: StepSources<'_>,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Vec<TaskLaw> {
    let laws = sources.file_indices.iter().map(|place| {
        let step = &workflow.step[*place];
        let gate = workflow.gate.iter().enumerate().find(|(_, gate)| step.gate.as_ref() == Some(&gate.name));
        if let Some((place, gate)) = gate {
            return law_of_gate(gate, place, findings, files);
        }
        let own = OwnWork { solve: &step.solve, input: &step.input, output: &step.output };
        let correlation = file.workload.correlation.workflow;
        law_of(&file.workload, own.or(of_kind), correlation, &format!("{STEP}[{place}]"), findings, files)
    });
    let laws: Vec<TaskLaw> = laws.collect();
    sources.origins.iter().map(|origin| laws[usize::from(*origin)].clone()).collect()
}
