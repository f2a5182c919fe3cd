//! The answer that `ceiling run` shows while runs or searches are left. Later runs may change it.

use ceiling_wording::form::Form;
use ceiling_wording::replay;
use ceiling_wording::verdict::VerdictText;

use super::{answer, backlog, in_first_combination, replay_answer, supported};
use crate::report::{RunStudy, SweepStudy};

/// Returns a heading and a line per topology, from the cells that are done. It has no notes, and ranks no topologies.
pub fn preliminary_answers(study: &SweepStudy<'_>) -> String {
    let first = study.first();
    let scenario = &first.loaded.scenario;
    let largest = study.results.iter().flatten().map(|cell| cell.cell.agent_count).max();
    let awaits_larger = scenario.agent_counts.last().copied() > largest;
    let source = if awaits_larger { "from the smaller runs" } else { "before the searches" };
    let mut text = format!("Preliminary answer, {source}:\n");
    for topology in first.topologies() {
        let Some(verdict) = verdict(study, &first, topology, awaits_larger) else { continue };
        let mut form = Form::new(study.terms());
        form.add_verdict(Some(&scenario.topologies[topology].name), verdict);
        text += &form.full();
    }
    text
}

fn verdict(
    study: &SweepStudy<'_>,
    first: &RunStudy<'_>,
    topology: usize,
    awaits_larger: bool,
) -> Option<VerdictText> {
    let scenario = &first.loaded.scenario;
    if scenario.recording.is_some() && !study.is_swept() {
        return replay_answer(first, topology);
    }
    let verdict = match awaits_larger {
        true => of_small_cells(study, first, topology)?,
        false => answer(study, first, topology)?.statement,
    };
    Some(verdict.with_notes(replay::caveats(scenario, None)))
}

/// What the small cells show. Of a sweep, it is the `first` combination.
fn of_small_cells(study: &SweepStudy<'_>, first: &RunStudy<'_>, topology: usize) -> Option<VerdictText> {
    let sizes = first.supported_sizes(topology);
    let verdict = match backlog::end_of_backlog(first.loaded) {
        Some(end) => backlog::outcome(first, sizes.all.last()?, end) + ".",
        None => supported(study, &sizes, true)?.statement,
    };
    Some(if study.is_swept() { in_first_combination(study, verdict) } else { verdict })
}
