//! Finds the ceiling of each topology of a run, and what its answer rests on.

use std::slice;

use ceiling_experiment::run::{CellResult, Execution, ExperimentError, Study, search_each};
use ceiling_scenario::Loaded;
use ceiling_search::search::Purpose;
use ceiling_search::search::what_if::{Searched, Variant};

use super::fixes::examine;
use super::narrow::{Narrowed, narrow};
use super::search::search;
use crate::answer::{Grid, Observed, Parts};
use crate::basis::{Depth, TOPOLOGY_COUNT_MAX, basis_of_cells, event_count};

/// The parts for each topology, by combination. A sweep with listed agent counts has none.
pub(super) fn parts_of_run(
    study: &Study,
    cells: &[Vec<CellResult>],
    depth: Depth,
    execution: &Execution<'_>,
) -> Result<Vec<Vec<Parts>>, ExperimentError> {
    let is_sweep = !study.loaded.axes().is_empty();
    let of_combination = |(index, cells): (usize, &Vec<CellResult>)| {
        if is_sweep && !study.base().scenario.agents.are_searched() {
            return Ok(Vec::new());
        }
        parts_of_grid(study, &study.loaded.shared(index), cells, depth, execution)
    };
    cells.iter().enumerate().map(of_combination).collect()
}

/// The parts for each topology among `cells`, which are those of the combination `loaded`.
fn parts_of_grid(
    study: &Study,
    loaded: &Loaded,
    cells: &[CellResult],
    depth: Depth,
    execution: &Execution<'_>,
) -> Result<Vec<Parts>, ExperimentError> {
    let all: Vec<&[CellResult]> =
        cells.chunk_by(|one, other| one.cell.topology == other.cell.topology).collect();
    let seeks_fixes = depth > Depth::Ceilings && all.len() <= TOPOLOGY_COUNT_MAX;
    search_each(execution, all.len(), |index| {
        let cells = all[index];
        let topology = cells[0].cell.topology;
        let variant = Variant::new(study, loaded, topology, execution);
        let parts = with_ceiling(&variant, cells, depth)?;
        if seeks_fixes { with_fix(&variant, cells, parts) } else { Ok(parts) }
    })
}

/// Narrows the ceiling that `cells` bracket or, if the scenario lists no agents, searches as `find` does.
fn with_ceiling(variant: &Variant<'_>, cells: &[CellResult], depth: Depth) -> Result<Parts, ExperimentError> {
    let topology = variant.cell().topology;
    if variant.original().scenario.agents.are_searched() {
        let (found, basis) = search(variant, &Searched::Agents, Purpose::Answer)?;
        return Ok(Parts { topology, found: Some(found), over_rate: None, basis });
    }
    let Narrowed { found, estimate, over_rate } = narrow(variant, cells)?;
    let basis = basis_of_cells(variant, cells, found.as_ref(), estimate.as_ref(), depth)?;
    Ok(Parts { topology, found, over_rate, basis })
}

/// Adds the runs behind `Why` and `Fix`.
fn with_fix(variant: &Variant<'_>, cells: &[CellResult], parts: Parts) -> Result<Parts, ExperimentError> {
    let grid = Grid { loaded: variant.original(), cells, parts: slice::from_ref(&parts) };
    let Some(observed) = Observed::of_counts(grid, parts.topology) else { return Ok(parts) };
    let basis = examine(variant, observed, &Searched::Agents, event_count(cells, parts.found.as_ref()))?;
    Ok(Parts { basis, ..parts })
}
