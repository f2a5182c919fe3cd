//! The notes of `ceiling run` on self-hosted models.

use ceiling_model::workload::ArrivalPlan;
use ceiling_numbers::counted;
use ceiling_study::experiment::CellResult;
use ceiling_study::internal::Level;
use ceiling_wording::hosting::{OpenQuestion, collapse, of_parameters};

use super::Study;

/// A run is too short if its closed-loop clients complete fewer tasks on average.
const TASK_COUNT_MIN: u64 = 3;

/// The indented lines that follow the answer of `ceiling run` for a topology. They are empty without a self-hosted model.
pub(super) fn notes_of_run(study: &Study<'_>, topology: usize) -> String {
    let scenario = &study.loaded.scenario;
    let is_closed = matches!(scenario.workload.arrivals, ArrivalPlan::Closed { .. });
    let levels = study
        .of_topology(topology)
        .filter_map(|cell| Level::of(cell.cell.agent_count.into(), &cell.runs, !is_closed));
    let mut levels: Vec<Level> = levels.collect();
    levels.sort_by(|one, other| one.value.total_cmp(&other.value));
    let load = |count: f64| counted(count, if scenario.agents_are_users() { "user" } else { "agent" });
    let mut text = of_parameters(scenario);
    if text.is_empty() && !levels.is_empty() {
        text = match Level::collapse(&levels) {
            Some((top, beyond)) if scenario.grows_with_agents() => format!("\n  {} `ceiling find` locates the peak.", collapse(top, beyond, load)),
            _ => "\n  Utilization gives no warning before a KV cache collapses. `ceiling find` searches for that load.".to_owned(),
        };
    }
    let is_too_short = |cell: &&CellResult| {
        let needed_count = TASK_COUNT_MIN * scenario.workload.arrivals.client_count(cell.cell.agent_count);
        cell.runs.iter().all(|run| run.summary.counts.completed < needed_count)
    };
    let unsteady = study.of_topology(topology).filter(is_too_short).map(|cell| cell.cell.agent_count).min();
    if let Some(count) = unsteady.filter(|_| is_closed && !levels.is_empty()) {
        let what = format!(
            "from {} on, a client finishes too few tasks for its context to grow, so throughput and cache hits are not steady",
            load(count.into())
        );
        text += &OpenQuestion { what, measure: "raise `duration` and `warm_up`" }.line();
    }
    let largest = study.of_topology(topology).max_by_key(|cell| cell.cell.agent_count);
    text + &largest
        .and_then(|cell| OpenQuestion::of_extrapolation(&cell.runs))
        .map(|question| question.line())
        .unwrap_or_default()
}
