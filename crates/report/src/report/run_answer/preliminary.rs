//! The answer that `ceiling run` shows while runs or searches are left. Later runs may change it.

use ceiling_wording::phrases::in_own_noun;
use ceiling_wording::replay;

use super::{answer, backlog, replay_answer, supported};
use crate::report::{Study, SweepStudy};

/// Returns a heading and a line per topology, from the cells that are done. It has no notes, and ranks no topologies.
pub fn preliminary_answers(study: &SweepStudy<'_>) -> String {
    let first = study.first();
    let scenario = &first.loaded.scenario;
    let largest = study.results.iter().flatten().map(|cell| cell.cell.agent_count).max();
    let awaits_larger = scenario.agent_counts.last().copied() > largest;
    let line = |topology: usize| {
        let text = if scenario.recording.is_some() && !study.is_swept() {
            replay_answer(&first, topology)?
        } else if awaits_larger {
            of_small_cells(study, &first, topology)? + &replay::caveats(scenario, None)
        } else {
            answer(study, &first, topology)?.text + &replay::caveats(scenario, None)
        };
        Some(format!("{}: {}\n", scenario.topologies[topology].name, in_own_noun(scenario, text)))
    };
    let source = if awaits_larger { "from the smaller runs" } else { "before the searches" };
    let heading = format!("Preliminary answer, {source}:\n");
    std::iter::once(heading).chain(first.topologies().into_iter().filter_map(line)).collect()
}

/// What the small cells show. Of a sweep, it is the `first` combination.
fn of_small_cells(study: &SweepStudy<'_>, first: &Study<'_>, topology: usize) -> Option<String> {
    let sizes = first.supported_sizes(topology);
    let text = match backlog::end_of_backlog(first.loaded) {
        Some(end) => format!("{}.", backlog::outcome(first, sizes.all.last()?, end)),
        None => supported(study, &sizes, true)?.text,
    };
    Some(if study.is_swept() { format!("at {}: {text}", study.loaded.short_words(0)) } else { text })
}
