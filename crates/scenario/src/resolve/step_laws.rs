//! Resolve step laws: how long each step of a workflow takes, and how many tokens it is.

use ceiling_model::workload::TaskLaw;

use super::gates::law_of_gate;
use super::workflow::STEP;
use super::workload::{OwnWork, law_of};
use crate::document::Findings;
use crate::file::ScenarioFile;
use crate::file::workflow::WorkflowFile;
use crate::files::ScenarioFiles;

/// The law of each step.
pub(crate) fn laws(
    file: &ScenarioFile,
    workflow: &WorkflowFile,
    places: (&[usize], &[u16]),
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Vec<TaskLaw> {
    laws_beside(
        file,
        workflow,
        OwnWork { solve: &None, input: &None, output: &None },
        places,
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
    (places, origins): (&[usize], &[u16]),
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Vec<TaskLaw> {
    let laws = places.iter().map(|place| {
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
    origins.iter().map(|origin| laws[usize::from(*origin)].clone()).collect()
}
