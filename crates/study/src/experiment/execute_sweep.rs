//! Execute sweep: runs the cells of all combinations of a sweep as one list of work.
//!
//! Only the scenarios of one block of combinations are in memory at a time.

use std::ops::Range;

use ceiling_scenario::{Loaded, LoadedSweep, SweptValue};
use rayon::prelude::*;

use super::execute::Timelines;
use super::pool::in_pool;
use super::precise::execute_to_precision;
use super::run_cache::CacheKeys;
use super::work::Work;
use super::{CellResult, Execution, ExperimentError, Piece, Plan, SweepCell, SweepPlan};
use crate::analysis::Precision;

/// Combinations whose cells are run as one list.
const BLOCK: usize = 1024;
/// With more combinations than this no timelines are recorded: they would fill the disk.
pub const TIMELINE_COMBINATIONS_MAX: usize = 100;

/// A sweep that could not be executed.
#[derive(Debug, thiserror::Error)]
#[error("{error}")]
pub struct SweepError {
    /// The combination that failed; `None` if the error concerns none of them.
    pub combination: Option<usize>,
    /// Why.
    pub error: ExperimentError,
}

/// Runs every cell of a sweep: the results of each combination, in plan order. A timeline is recorded where there are
/// at most `TIMELINE_COMBINATIONS_MAX` combinations. Where a `precision` is asked for, more replicates of each cell
/// follow, block by block, until it is met.
///
/// # Errors
/// If a run fails; the first in plan order within its block is returned.
pub fn execute_sweep(
    loaded: &LoadedSweep,
    plan: &SweepPlan,
    execution: &Execution<'_>,
    precision: Option<&Precision>,
) -> Result<Vec<Vec<CellResult>>, SweepError> {
    execution.observer.on_started(&pieces(loaded, plan));
    on_threads(execution, || {
        let mut results = Vec::with_capacity(plan.combination_count());
        for first in (0..plan.combination_count()).step_by(BLOCK) {
            let block = first..(first + BLOCK).min(plan.combination_count());
            let planned: Vec<_> = block.clone().map(|index| (index, plan.cells_of(index))).collect();
            let mut cells = execute_block(loaded, plan, &planned, execution, precision)?.into_iter();
            results.extend(
                block.map(|index| cells.by_ref().take(plan.cells_of(index).len()).collect::<Vec<_>>()),
            );
        }
        Ok(results)
    })
}

/// Runs the cell with a number in plan order, as a whole sweep would; `None` if there is no such cell.
///
/// # Errors
/// If a run has no result.
pub fn execute_cell(
    loaded: &LoadedSweep,
    plan: &SweepPlan,
    index: usize,
    execution: &Execution<'_>,
) -> Result<Option<CellResult>, SweepError> {
    if index >= plan.cell_count() {
        return Ok(None);
    }
    let SweepCell { combination, cell } = plan.cell(index);
    let planned = [(combination, index..index + 1)];
    let scenario = &loaded.combination(combination).scenario;
    execution.observer.on_started(&Plan { scenario, cells: vec![cell] }.pieces(0..scenario.replicate_count));
    let cells = on_threads(execution, || execute_block(loaded, plan, &planned, execution, None))?;
    Ok(cells.into_iter().next())
}

/// Does `work` on the threads of an execution.
pub(super) fn on_threads<Done: Send>(
    execution: &Execution<'_>,
    work: impl FnOnce() -> Result<Done, SweepError> + Send,
) -> Result<Done, SweepError> {
    let done = in_pool(execution.job_count, work);
    done.map_err(|error| SweepError { combination: None, error: ExperimentError::Threads(error) })?
}

/// Runs some cells of some combinations as one list of work.
fn execute_block(
    loaded: &LoadedSweep,
    plan: &SweepPlan,
    planned: &[(usize, Range<usize>)],
    execution: &Execution<'_>,
    precision: Option<&Precision>,
) -> Result<Vec<CellResult>, SweepError> {
    let variants: Vec<(Loaded, Option<CacheKeys>)> =
        planned.par_iter().map(|(index, _)| variant(loaded, *index, execution)).collect();
    let plans = planned.iter().zip(&variants).map(|((_, cells), (variant, cache_keys))| {
        let cells = cells.clone().map(|index| plan.cell(index).cell).collect();
        (Plan { scenario: &variant.scenario, cells }, cache_keys.clone())
    });
    let plans: Vec<(Plan<'_>, Option<CacheKeys>)> = plans.collect();
    let work = Work::of(&plans, timelines(plan));
    execute_to_precision(&work, execution, precision)
        .map_err(|(index, error)| SweepError { combination: Some(planned[index].0), error })
}

/// The scenario at a combination, and the keys of its runs if there is a run cache.
pub(super) fn variant(
    loaded: &LoadedSweep,
    combination: usize,
    execution: &Execution<'_>,
) -> (Loaded, Option<CacheKeys>) {
    let variant = loaded.combination(combination);
    // The scenario has only the names of its traces, which may be the same in several folders.
    let several = if loaded.traces().len() > 1 { loaded.values(combination) } else { Vec::new() };
    let values: Vec<String> = several.into_iter().map(SweptValue::text).collect();
    let cache_keys = execution.keeping.map(|keeping| CacheKeys::of(&variant, keeping.files, &values));
    (variant, cache_keys)
}

pub(super) fn timelines(plan: &SweepPlan) -> Timelines {
    if plan.combination_count() <= TIMELINE_COMBINATIONS_MAX {
        Timelines::OfLargest
    } else {
        Timelines::OfNone
    }
}

/// Neither seed nor replicates can be swept.
fn replicate_count(loaded: &LoadedSweep) -> u32 {
    loaded.base().scenario.replicate_count
}

/// Every piece of work of a sweep.
fn pieces(loaded: &LoadedSweep, plan: &SweepPlan) -> Vec<Piece> {
    let is_warm_up_swept =
        loaded.axes().iter().any(|axis| axis.keys.all().iter().any(|key| key == "warm_up"));
    let replicates = 0..replicate_count(loaded);
    let of_combination = |combination| {
        if is_warm_up_swept {
            return plan
                .plan(combination, &loaded.combination(combination).scenario)
                .pieces(replicates.clone());
        }
        plan.plan(combination, &loaded.base().scenario).pieces(replicates.clone())
    };
    (0..plan.combination_count()).flat_map(of_combination).collect()
}
