//! The notes of `ceiling run` on self-hosted models.

use ceiling_model::workload::ArrivalPlan;
use ceiling_study::answer::{Gap, Note};
use ceiling_study::run::CellResult;
use ceiling_study::search::Level;
use ceiling_wording::hosting::{gap_of_extrapolation, gaps_of_parameters};

use super::RunStudy;

/// A run is too short if its closed-loop clients complete fewer tasks on average.
const TASK_COUNT_MIN: u64 = 3;

/// The notes that follow the answer of `ceiling run` for a topology. There are none without a self-hosted model.
pub(super) fn notes_of_run(study: &RunStudy<'_>, topology: usize) -> Vec<Note> {
    let scenario = &study.loaded.scenario;
    let is_closed = matches!(scenario.workload.arrivals, ArrivalPlan::Closed { .. });
    let levels = study
        .of_topology(topology)
        .filter_map(|cell| Level::of(cell.cell.agent_count.into(), &cell.runs, !is_closed));
    let mut levels: Vec<Level> = levels.collect();
    levels.sort_by(|one, other| one.value.total_cmp(&other.value));
    let mut notes: Vec<Note> = gaps_of_parameters(scenario).map(Note::from).collect();
    if notes.is_empty() && !levels.is_empty() {
        let located = study.supported_sizes(topology).found.and_then(|found| found.peak());
        let is_located = located.is_some();
        let collapse = located.map(|peak| (peak.top, peak.beyond)).or_else(|| Level::collapse(&levels));
        notes.push(match collapse.filter(|_| scenario.grows_with_agents()) {
            Some((top, beyond)) => Note::Peak { top, beyond, is_located, is_exceeded: false },
            None => Note::UnseenCollapse,
        });
    }
    let is_too_short = |cell: &&CellResult| {
        let needed_count = TASK_COUNT_MIN * scenario.workload.arrivals.client_count(cell.cell.agent_count);
        cell.runs.iter().all(|run| run.summary.counts.completed < needed_count)
    };
    let unsteady = study.of_topology(topology).filter(is_too_short).map(|cell| cell.cell.agent_count).min();
    if let Some(agent_count) = unsteady.filter(|_| is_closed && !levels.is_empty()) {
        notes.push(Gap::ShortContexts { agent_count }.into());
    }
    let largest = study.of_topology(topology).max_by_key(|cell| cell.cell.agent_count);
    notes.extend(largest.and_then(|cell| gap_of_extrapolation(&cell.runs)).map(Note::from));
    notes
}
