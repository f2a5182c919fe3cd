//! Adds replicates, in blocks, to cells whose confidence intervals are too wide.
//!
//! The decision is made after each complete block, so it does not depend on timing.

use std::ops::Range;

use ceiling_core::metrics::RunStatus;

use super::cell_status::set_statuses;
use super::schedule::{CellRuns, Wanted, execute_work};
use super::start::Start;
use super::work::{Failed, Work};
use super::{CellResult, Execution, Piece};
use crate::analysis::Precision;

impl CellResult {
    /// Returns `true` if all [`Precision::METRICS`] are precise enough. An unstable cell also returns `true`, because
    /// it has no means and more replicates would not help.
    #[doc(hidden)]
    pub fn meets(&self, precision: &Precision) -> bool {
        self.status() == RunStatus::Unstable
            || Precision::METRICS.iter().all(|metric| precision.is_met(&self.figures(*metric)))
    }
}

/// Receives the results of the small cells, and `None` for each other cell.
pub(super) type OnSmallResults<'a> = &'a (dyn Fn(Vec<Option<CellResult>>) + Sync);

/// Runs the scenario's replicates. If `precision` is set, adds more until it is met or the replicate limit is reached.
///
/// # Errors
/// If runs fail, returns the first error.
pub(super) fn execute_to_precision(
    work: &[Work<'_>],
    execution: &Execution<'_>,
    precision: Option<&Precision>,
    on_small_results: Option<OnSmallResults<'_>>,
) -> Result<Vec<CellResult>, Failed> {
    let on_small_cells = on_small_results.map(|receive| {
        move |cells: Vec<Option<CellRuns>>| {
            let result = |(work, cell): (&Work<'_>, Option<CellRuns>)| {
                cell.map(|(start, runs)| with_statuses(work, start, CellResult { cell: work.cell, runs }))
            };
            receive(work.iter().zip(cells).map(result).collect());
        }
    });
    let initial: Vec<Wanted> = work.iter().map(|work| (0..work.scenario.replicate_count).into()).collect();
    let done = execute_work(work, &initial, execution, on_small_cells.as_ref().map(|receive| receive as _))?;
    let cell = |(work, (start, runs)): (&Work<'_>, CellRuns)| (start, CellResult { cell: work.cell, runs });
    let mut cells: Vec<(Start, CellResult)> = work.iter().zip(done).map(cell).collect();
    if let Some(precision) = precision {
        add_replicates(work, &mut cells, execution, precision)?;
    }
    Ok(work.iter().zip(cells).map(|(work, (start, cell))| with_statuses(work, start, cell)).collect())
}

fn with_statuses(work: &Work<'_>, start: Start, mut cell: CellResult) -> CellResult {
    set_statuses(work.scenario, work.cell, start, &mut cell.runs);
    cell
}

fn add_replicates(
    work: &[Work<'_>],
    cells: &mut [(Start, CellResult)],
    execution: &Execution<'_>,
    precision: &Precision,
) -> Result<(), Failed> {
    loop {
        let next = |(work, (start, cell)): (&Work<'_>, &(Start, CellResult))| Wanted {
            start: Some(*start),
            replicates: next_replicates(work, cell, precision),
        };
        let wanted: Vec<Wanted> = work.iter().zip(&*cells).map(next).collect();
        let units = work.iter().zip(&wanted);
        let units =
            units.flat_map(|(work, more)| std::iter::repeat_n(work.cell.piece(false), more.replicates.len()));
        let pieces: Vec<Piece> = units.collect();
        if pieces.is_empty() {
            return Ok(());
        }
        execution.observer.on_started(&pieces);
        for ((_, cell), (_, more)) in cells.iter_mut().zip(execute_work(work, &wanted, execution, None)?) {
            cell.runs.extend(more);
        }
    }
}

/// Returns the next replicates to run for a cell, or an empty range if it has enough.
fn next_replicates(work: &Work<'_>, cell: &CellResult, precision: &Precision) -> Range<u32> {
    let done = cell.runs.len() as u32;
    if done >= precision.replicate_count_max || cell.meets(precision) {
        return done..done;
    }
    let block = work.scenario.replicate_count.max(Precision::BLOCK_MIN);
    done..(done + block).min(precision.replicate_count_max)
}
