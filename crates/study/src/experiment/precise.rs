//! Adds replicates, in blocks, to cells whose confidence intervals are too wide.
//!
//! The decision is made after each complete block, so it does not depend on timing.

use std::ops::Range;

use ceiling_core::metrics::RunStatus;

use super::cell_status::set_statuses;
use super::execute::{Execution, execute_work};
use super::start::starts;
use super::work::{Failed, Work};
use super::{CellResult, Piece};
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

/// Runs the scenario's replicates. If `precision` is set, adds more until it is met or the replicate limit is reached.
///
/// # Errors
/// If runs fail, returns the first error.
pub(super) fn execute_to_precision(
    work: &[Work<'_>],
    execution: &Execution<'_>,
    precision: Option<&Precision>,
) -> Result<Vec<CellResult>, Failed> {
    let starts = starts(work, execution)?;
    let initial: Vec<Range<u32>> = work.iter().map(|work| 0..work.scenario.replicate_count).collect();
    let runs = execute_work(work, &starts, &initial, execution)?;
    let cells = work.iter().zip(runs);
    let mut cells: Vec<CellResult> = cells.map(|(work, runs)| CellResult { cell: work.cell, runs }).collect();
    let with_statuses = |mut cells: Vec<CellResult>| {
        for ((work, start), cell) in work.iter().zip(&starts).zip(&mut cells) {
            set_statuses(work.scenario, work.cell, *start, &mut cell.runs);
        }
        cells
    };
    let Some(precision) = precision else { return Ok(with_statuses(cells)) };
    loop {
        let pairs = work.iter().zip(&cells);
        let wanted: Vec<Range<u32>> = pairs.map(|(work, cell)| wanted(work, cell, precision)).collect();
        if wanted.iter().all(Range::is_empty) {
            return Ok(with_statuses(cells));
        }
        let units = work.iter().zip(&wanted);
        let units = units.flat_map(|(work, more)| std::iter::repeat_n(work.cell.piece(false), more.len()));
        execution.observer.on_started(&units.collect::<Vec<Piece>>());
        for (cell, more) in cells.iter_mut().zip(execute_work(work, &starts, &wanted, execution)?) {
            cell.runs.extend(more);
        }
    }
}

/// Returns the next replicates to run for a cell, or an empty range if it has enough.
fn wanted(work: &Work<'_>, cell: &CellResult, precision: &Precision) -> Range<u32> {
    let done = cell.runs.len() as u32;
    if done >= precision.replicate_count_max || cell.meets(precision) {
        return done..done;
    }
    let block = work.scenario.replicate_count.max(Precision::BLOCK_MIN);
    done..(done + block).min(precision.replicate_count_max)
}
