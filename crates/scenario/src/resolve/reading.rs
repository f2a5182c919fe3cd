//! Resolve reading: which steps' output each step has in its prompt.

use ceiling_core::quantities::Share;
use ceiling_model::swarm::{Blueprint, Step, StepSet};
use ceiling_model::workload::Reading;

use crate::file::workflow::{ReadsFile, StepFile};

/// What each step reads of what others have written.
pub(crate) fn reads<'a>(
    blueprint: &Blueprint,
    origins: &[u16],
    widths: &[u32],
    written: impl Fn(u16) -> &'a StepFile,
) -> Vec<Reading> {
    let heard = heard(blueprint, origins, widths);
    let reading = |(number, step): (usize, &Step)| {
        let StepFile { reads, cached, .. } = written(origins[number]);
        let of = match reads {
            Some(ReadsFile::Before) => step.before,
            Some(ReadsFile::All) => heard[number],
            None => StepSet::EMPTY,
        };
        Reading { of, uncached_ratio: 1.0 - cached.map_or(0.0, Share::get) }
    };
    let readings: Vec<Reading> = blueprint.steps.iter().enumerate().map(reading).collect();
    if readings.iter().all(|reading| reading.of.is_empty()) { Vec::new() } else { readings }
}

/// All steps of which each hears. Rounds hear only of those that they meet, not of whom these have met.
fn heard(blueprint: &Blueprint, origins: &[u16], widths: &[u32]) -> Vec<StepSet> {
    let mut heard = blueprint.ancestors();
    for (number, step) in blueprint.steps.iter().enumerate() {
        let own_last = number.checked_sub(widths[number] as usize);
        let is_own = |last: &usize| origins[*last] == origins[number] && step.before.contains(*last as u16);
        if let Some(last) = own_last.filter(is_own) {
            heard[number] = heard[last].or(step.before);
        }
    }
    heard
}
