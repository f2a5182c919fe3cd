//! Resolves `reads`: the steps whose outputs are added to each step's prompt.

use ceiling_core::quantities::Share;
use ceiling_model::swarm::{Step, StepSet, WorkflowGraph};
use ceiling_model::workload::Reading;

use crate::file::workflow::{ReadsFile, StepFile};

/// Returns the outputs that each step reads, or an empty list if no step reads any.
pub(crate) fn reads<'a>(
    graph: &WorkflowGraph,
    origins: &[u16],
    widths: &[u32],
    written: impl Fn(u16) -> &'a StepFile,
) -> Vec<Reading> {
    let visible_steps = visible_steps(graph, origins, widths);
    let reading = |(number, step): (usize, &Step)| {
        let StepFile { reads, cached, .. } = written(origins[number]);
        let of = match reads {
            Some(ReadsFile::Before) => step.before,
            Some(ReadsFile::All) => visible_steps[number],
            None => StepSet::EMPTY,
        };
        Reading { of, uncached_ratio: 1.0 - cached.map_or(0.0, Share::get) }
    };
    let readings: Vec<Reading> = graph.steps.iter().enumerate().map(reading).collect();
    if readings.iter().all(|reading| reading.of.is_empty()) { Vec::new() } else { readings }
}

/// Returns, for each step, the steps whose outputs `reads = "all"` includes. These are its ancestors, except that a
/// branch sees only the branches that it meets, not the ones that those have met.
fn visible_steps(graph: &WorkflowGraph, origins: &[u16], widths: &[u32]) -> Vec<StepSet> {
    let mut visible = graph.ancestors();
    for (number, step) in graph.steps.iter().enumerate() {
        let previous_round = number.checked_sub(widths[number] as usize);
        let is_same_branch =
            |last: &usize| origins[*last] == origins[number] && step.before.contains(*last as u16);
        if let Some(last) = previous_round.filter(is_same_branch) {
            visible[number] = visible[last].or(step.before);
        }
    }
    visible
}
