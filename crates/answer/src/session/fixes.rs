//! Adds the runs behind `Why` and `Fix` to the answers of a run and of a search.

use ceiling_experiment::run::{CellResult, Execution, ExperimentError, Study, search_each};
use ceiling_scenario::Loaded;
use ceiling_search::judge::Basis;
use ceiling_search::search::FoundCeiling;
use ceiling_search::search::what_if::{Budget, Searched, Variant};

use crate::answer::{Axis, FollowUp, Grid, Load, Observed};
use crate::basis::{TOPOLOGY_COUNT_MAX, Workbench};

/// Adds them to the answer on each topology among `cells`.
pub(super) fn examine_grid(
    study: &Study,
    cells: &[CellResult],
    follow_ups: &mut [FollowUp],
    execution: &Execution<'_>,
) -> Result<(), ExperimentError> {
    let grid = Grid { loaded: study.base(), cells, follow_ups };
    let bases = search_each(execution, follow_ups.len(), |index| {
        let FollowUp { topology, found, basis } = &grid.follow_ups[index];
        let runs = grid.of_topology(*topology).flat_map(|cell| &cell.runs);
        let event_count = runs.map(|run| run.summary.counts.events).sum::<u64>()
            + found.as_ref().map_or(0, |found| found.event_count);
        match Observed::of_counts(grid, *topology).filter(|_| follow_ups.len() <= TOPOLOGY_COUNT_MAX) {
            Some(observed) => examine(study, observed, &Searched::Agents, event_count, execution),
            None => Ok(basis.clone()),
        }
    })?;
    for (own, basis) in follow_ups.iter_mut().zip(bases) {
        if let Some(found) = own.found.as_mut().filter(|_| study.base().scenario.agents.are_searched()) {
            found.basis = basis.clone();
        }
        own.basis = basis;
    }
    Ok(())
}

/// Adds them to the result of a search.
pub(super) fn examine_search(
    study: &Study,
    (loaded, topology): (&Loaded, usize),
    searched: &Searched,
    found: &mut FoundCeiling,
    execution: &Execution<'_>,
) -> Result<(), ExperimentError> {
    let observed = Observed::of_search((loaded, topology), searched, &loaded.scenario.ceiling.limits, found);
    found.basis = examine(study, observed, searched, found.event_count, execution)?;
    Ok(())
}

fn examine(
    study: &Study,
    observed: Observed<'_>,
    searched: &Searched,
    event_count: u64,
    execution: &Execution<'_>,
) -> Result<Basis, ExperimentError> {
    let original = Variant::new(study, observed.loaded, observed.topology, execution);
    let at = |load: &Load| match (&load.axis, searched.setting(load.value)) {
        (Axis::Rate, _) => original.with_agents(load.agent_count.unwrap_or(original.cell().agent_count)),
        (Axis::Requests { .. } | Axis::Key { .. }, Some(setting)) => original.with([setting]),
        _ => original.with_agents(load.value as u32),
    };
    Workbench { at: &at, budget: Budget::after(event_count), raises_limits: true }.examine(observed)
}
