//! Runs the cells of all combinations of a sweep from one work list.
//!
//! Only the scenarios of one block of combinations are in memory at a time.

use std::borrow::Cow;
use std::ops::Range;
use std::sync::Arc;

use ceiling_scenario::{Loaded, LoadedSweep, SweptValue};
use rayon::prelude::*;

use super::execute::Timelines;
use super::pool::in_pool;
use super::rounds::RoundBudget;
use super::run_cache::CacheKeys;
use super::settled_cells::{Assess, Cells, Enough};
use super::speedup::{average_baselines, missing_baselines, set_speedups};
use super::work::Work;
use super::{Cell, CellResult, Execution, ExperimentError, Piece, Plan, SweepCell, SweepPlan};

/// The number of combinations in a block.
const BLOCK: usize = 1024;
/// A sweep with more combinations than this records no timelines, because they would take too much disk space.
pub const TIMELINE_COMBINATIONS_MAX: usize = 100;

/// The reason why a sweep could not be executed.
#[derive(Debug, thiserror::Error)]
#[error("{error}")]
pub struct SweepError {
    /// The combination that failed, or `None` if the error is not specific to one.
    pub combination: Option<usize>,
    /// The cause of the failure.
    pub error: ExperimentError,
}

/// Receives the results of the small cells of each combination.
pub type OnPreliminary<'a> = &'a (dyn Fn(Vec<Vec<CellResult>>) + Sync);

/// Runs every cell of a sweep until it has `enough` runs, and returns the results of each combination in plan order.
///
/// Timelines are recorded if there are at most `TIMELINE_COMBINATIONS_MAX` combinations. If the sweep is one block,
/// `on_preliminary` gets the first runs of the small cells while the others run.
///
/// # Errors
/// If runs fail, returns the first error in plan order.
pub fn execute_sweep(
    loaded: &LoadedSweep,
    plan: &SweepPlan,
    execution: &Execution<'_>,
    enough: Enough<'_>,
    on_preliminary: Option<OnPreliminary<'_>>,
) -> Result<Vec<Vec<CellResult>>, SweepError> {
    let on_preliminary = on_preliminary.filter(|_| plan.combination_count() <= BLOCK);
    execution.observer.on_started(&pieces(loaded, plan));
    on_threads(execution, || {
        let mut results = Vec::with_capacity(plan.combination_count());
        for first in (0..plan.combination_count()).step_by(BLOCK) {
            let block = first..(first + BLOCK).min(plan.combination_count());
            let planned: Vec<_> = block.map(|index| (index, plan.cells_of(index))).collect();
            results.extend(execute_block(loaded, plan, &planned, execution, enough, on_preliminary)?);
        }
        Ok(results)
    })
}

/// Runs the cell at `index` in plan order, exactly as the full sweep would. Returns `None` if the index is out of
/// range.
///
/// # Errors
/// Returns an error if a run fails.
pub fn execute_cell(
    loaded: &LoadedSweep,
    plan: &SweepPlan,
    index: usize,
    execution: &Execution<'_>,
    assess: Assess,
) -> Result<Option<CellResult>, SweepError> {
    if index >= plan.cell_count() {
        return Ok(None);
    }
    let SweepCell { combination, cell } = plan.cell(index);
    let planned = [(combination, index..index + 1)];
    let scenario = &loaded.shared(combination).scenario;
    execution.observer.on_started(&Plan { scenario, cells: vec![cell] }.pieces(0..scenario.replicate_count));
    let enough = Enough { assess, precision: None };
    let cells = on_threads(execution, || execute_block(loaded, plan, &planned, execution, enough, None))?;
    Ok(cells.into_iter().flatten().next())
}

/// Runs `work` in the execution's thread pool.
pub(super) fn on_threads<Done: Send>(
    execution: &Execution<'_>,
    work: impl FnOnce() -> Result<Done, SweepError> + Send,
) -> Result<Done, SweepError> {
    let done = in_pool(execution.job_count, work);
    done.map_err(|error| SweepError { combination: None, error: ExperimentError::Threads(error) })?
}

/// Runs the planned cells of one block of combinations as a single work list, with the baselines of their speed-ups.
fn execute_block(
    loaded: &LoadedSweep,
    plan: &SweepPlan,
    planned: &[(usize, Range<usize>)],
    execution: &Execution<'_>,
    enough: Enough<'_>,
    on_preliminary: Option<OnPreliminary<'_>>,
) -> Result<Vec<Vec<CellResult>>, SweepError> {
    let variants: Vec<(Arc<Loaded>, Option<CacheKeys>)> =
        planned.par_iter().map(|(index, _)| variant(loaded, *index, execution)).collect();
    let plans = planned.iter().zip(&variants).map(|((_, cells), (variant, cache_keys))| {
        let mut cells: Vec<Cell> = cells.clone().map(|index| plan.cell(index).cell).collect();
        let baselines =
            Plan { scenario: &variant.scenario, cells: missing_baselines(&variant.scenario, &cells) };
        if !baselines.cells.is_empty() {
            execution.observer.on_started(&baselines.pieces(0..variant.scenario.replicate_count));
            cells.extend(baselines.cells);
        }
        (Plan { scenario: &variant.scenario, cells }, cache_keys.clone())
    });
    let plans: Vec<(Plan<'_>, Option<CacheKeys>)> = plans.collect();
    let averages = plans.iter().zip(planned).map(|((plan, _), (index, _))| {
        average_baselines(plan, execution).map_err(|error| SweepError { combination: Some(*index), error })
    });
    let averages = averages.collect::<Result<Vec<_>, _>>()?;
    let work = Work::of(&plans, timelines(plan));
    let by_combination = |cells: &mut dyn Iterator<Item = Option<CellResult>>| -> Vec<Vec<CellResult>> {
        let compared = |index: usize| {
            let (plan, wanted) = (&plans[index].0, &planned[index].1);
            let mut own: Vec<CellResult> = (&mut *cells).take(wanted.len()).flatten().collect();
            let own_count = own.len();
            own.extend((&mut *cells).take(plan.cells.len() - wanted.len()).flatten());
            set_speedups(plan.scenario, &mut own, averages[index].as_deref());
            own.truncate(own_count);
            own
        };
        (0..plans.len()).map(compared).collect()
    };
    let on_small_results = on_preliminary
        .map(|receive| move |cells: Vec<Option<CellResult>>| receive(by_combination(&mut cells.into_iter())));
    let asked = |work: &Work<'_>| match variants[work.plan].0.asked_of(work.cell.topology) {
        Cow::Borrowed(loaded) => Cow::Borrowed(&loaded.scenario),
        Cow::Owned(loaded) => Cow::Owned(loaded.scenario),
    };
    // A large sweep shows a trend, for which its cells need fewer events.
    let is_large = plan.combination_count() > TIMELINE_COMBINATIONS_MAX;
    let budget = if is_large { RoundBudget::Soft } else { RoundBudget::Whole };
    let cells = Cells { work: &work, asked: &asked, enough, budget, execution };
    let done = cells.execute(on_small_results.as_ref().map(|receive| receive as _));
    let done = done.map_err(|(index, error)| SweepError { combination: Some(planned[index].0), error })?;
    Ok(by_combination(&mut done.into_iter().map(Some)))
}

/// Returns the scenario for a combination, and its cache keys if there is a run cache.
pub(super) fn variant(
    loaded: &LoadedSweep,
    combination: usize,
    execution: &Execution<'_>,
) -> (Arc<Loaded>, Option<CacheKeys>) {
    let variant = loaded.shared(combination);
    // The scenario only contains the file names of its traces, which need not be unique across directories.
    let several = if loaded.traces().len() > 1 { loaded.values(combination) } else { Vec::new() };
    let values: Vec<String> = several.into_iter().map(SweptValue::text).collect();
    let cache_keys = execution.keeping.map(|keeping| CacheKeys::of(&variant, keeping.files, &values));
    (variant, cache_keys)
}

pub(super) fn timelines(plan: &SweepPlan) -> Timelines {
    if plan.combination_count() <= TIMELINE_COMBINATIONS_MAX {
        Timelines::LargestOnly
    } else {
        Timelines::Disabled
    }
}

/// Returns the replicate count, which is the same for all combinations because it cannot be swept.
fn replicate_count(loaded: &LoadedSweep) -> u32 {
    loaded.base().scenario.replicate_count
}

/// Returns all work units of a sweep.
fn pieces(loaded: &LoadedSweep, plan: &SweepPlan) -> Vec<Piece> {
    let is_warm_up_swept =
        loaded.axes().iter().any(|axis| axis.keys.all().iter().any(|key| key == "warm_up"));
    let replicates = 0..replicate_count(loaded);
    let combination_units = |combination| {
        if is_warm_up_swept {
            return plan.plan(combination, &loaded.shared(combination).scenario).pieces(replicates.clone());
        }
        plan.plan(combination, &loaded.base().scenario).pieces(replicates.clone())
    };
    (0..plan.combination_count()).flat_map(combination_units).collect()
}
