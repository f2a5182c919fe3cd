//! Executes the first round of all cells from one queue, and then lets each cell follow its own rounds.

use std::borrow::Cow;

use ceiling_scenario::{Horizon, Scenario};
use rayon::prelude::*;

use super::cell_status::set_statuses;
use super::rounds::{Aim, Assessment, RoundBudget, Rounds};
use super::schedule::{CellRuns, Wanted, execute_work};
use super::start::Start;
use super::work::{Failed, Work};
use super::{Cell, CellResult, Execution, RunResult};
use crate::analysis::Precision;

/// Asks the judge about the runs of a cell.
pub type Assess = fn(&Scenario, Cell, &[RunResult]) -> Assessment;

/// When the cells of a sweep have enough runs.
#[derive(Clone, Copy)]
pub struct Enough<'a> {
    /// The judge, whose verdict further runs may have to bring.
    pub assess: Assess,
    /// The precision that is requested, if any.
    pub precision: Option<&'a Precision>,
}

/// Receives the results of the small cells, and `None` for each other cell.
pub(super) type OnSmallResults<'a> = &'a (dyn Fn(Vec<Option<CellResult>>) + Sync);

/// The cells of one block of a sweep.
pub(super) struct Cells<'a> {
    pub(super) work: &'a [Work<'a>],
    /// The scenario of a cell, with the requirements of its topology.
    pub(super) asked: &'a (dyn Fn(&Work<'a>) -> Cow<'a, Scenario> + Sync),
    pub(super) enough: Enough<'a>,
    pub(super) budget: RoundBudget,
    pub(super) execution: &'a Execution<'a>,
}

impl<'a> Cells<'a> {
    /// Runs each cell until it has enough runs.
    ///
    /// # Errors
    /// If runs fail, returns the first error.
    pub(super) fn execute(
        &self,
        on_small_results: Option<OnSmallResults<'_>>,
    ) -> Result<Vec<CellResult>, Failed> {
        let work = self.work;
        let on_small_cells = on_small_results.map(|receive| {
            move |cells: Vec<Option<CellRuns>>| {
                let result = |(work, cell): (&Work<'_>, Option<CellRuns>)| {
                    cell.map(|(start, runs)| CellResult::new(work.cell, with_statuses(work, start, runs)))
                };
                receive(work.iter().zip(cells).map(result).collect());
            }
        });
        let first: Vec<Wanted> = work.iter().map(|work| (0..work.scenario.replicate_count).into()).collect();
        let done =
            execute_work(work, &first, self.execution, on_small_cells.as_ref().map(|receive| receive as _))?;
        let cells: Vec<_> = work.par_iter().zip(done).map(|(work, first)| self.follow(work, first)).collect();
        cells.into_iter().collect()
    }

    /// Continues a cell after its first runs.
    fn follow(&self, work: &Work<'a>, (start, runs): CellRuns) -> Result<CellResult, Failed> {
        let Enough { assess, precision } = self.enough;
        if precision.is_none() && !work.scenario.length().is_chosen() {
            return Ok(CellResult::new(work.cell, with_statuses(work, start, runs)));
        }
        let scenario = &*(self.asked)(work);
        let rounds = Rounds::new(scenario, work.cell.agent_count, Aim::Values(precision));
        let first = with_statuses(work, start, runs.clone());
        let mut known = KnownRound { horizon: scenario.horizon, start: Some(start), runs };
        let last = Rounds { budget: self.budget, ..rounds }.follow(
            first,
            |runs| assess(scenario, work.cell, runs),
            |horizon, count| known.extend(work, horizon, count, self.execution),
        )?;
        Ok(last.into_cell(scenario, work.cell))
    }
}

/// The latest runs of a cell. Their statuses do not yet depend on each other.
struct KnownRound {
    horizon: Horizon,
    start: Option<Start>,
    runs: Vec<RunResult>,
}

impl KnownRound {
    /// Returns the first `count` runs with `horizon`, and executes those that are new.
    fn extend(
        &mut self,
        work: &Work<'_>,
        horizon: Horizon,
        count: u32,
        execution: &Execution<'_>,
    ) -> Result<Vec<RunResult>, Failed> {
        if horizon != self.horizon {
            *self = KnownRound { horizon, start: None, runs: Vec::new() };
        }
        let scenario = work.scenario.changed(|copy| copy.horizon = horizon);
        let work = work.with_scenario(&scenario);
        let wanted = Wanted { start: self.start, replicates: self.runs.len() as u32..count };
        execution.observer.on_started(&vec![work.cell.piece(false); wanted.replicates.len()]);
        let (start, runs) = execute_work(&[work], &[wanted], execution, None)?.swap_remove(0);
        self.start = Some(start);
        self.runs.extend(runs);
        Ok(with_statuses(&work, start, self.runs.clone()))
    }
}

fn with_statuses(work: &Work<'_>, start: Start, mut runs: Vec<RunResult>) -> Vec<RunResult> {
    set_statuses(work.scenario, work.cell, start, &mut runs);
    runs
}
