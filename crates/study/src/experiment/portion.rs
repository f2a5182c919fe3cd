//! Portion: some replicates of a cell, as work for another process. What it finishes is found in the run cache.

use std::ops::Range;

use ceiling_scenario::LoadedSweep;

use super::execute::{Execution, Unobserved, execute_work};
use super::execute_sweep::{on_threads, timelines, variant};
use super::start::{known, starts};
use super::work::Work;
use super::{Plan, SweepCell, SweepError, SweepPlan};

/// Some replicates of a cell.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Portion {
    /// The cell's number in plan order.
    pub cell: usize,
    /// Which replicates.
    pub replicates: Range<u32>,
}

impl Portion {
    /// About how much work it is, in agents that are simulated. A cell whose warm-up has to be found costs it twice.
    pub fn cost(&self, loaded: &LoadedSweep, plan: &SweepPlan) -> u64 {
        let SweepCell { cell, .. } = plan.cell(self.cell);
        let passes = if loaded.base().scenario.horizon.warm_up.is_some() { 1 } else { 2 };
        u64::from(cell.agent_count) * self.replicates.len() as u64 * passes
    }
}

/// What the run cache of an execution lacks of a plan: single replicates, or whole cells where the warm-up has to be
/// found first, since all replicates together tell it.
pub fn missing_portions(loaded: &LoadedSweep, plan: &SweepPlan, execution: &Execution<'_>) -> Vec<Portion> {
    let execution = &Execution { observer: &Unobserved, ..*execution };
    let mut portions = Vec::new();
    for combination in 0..plan.combination_count() {
        let (variant, cache_keys) = variant(loaded, combination, execution);
        let plans = [(plan.plan(combination, &variant.scenario), cache_keys)];
        for (cell, work) in plan.cells_of(combination).zip(Work::of(&plans, timelines(plan))) {
            let replicates = 0..variant.scenario.replicate_count;
            let Some(start) = known(&work, execution) else {
                portions.push(Portion { cell, replicates });
                continue;
            };
            let missing = replicates.filter(|one| work.kept_run(execution, *one, start).is_none());
            portions.extend(missing.map(|one| Portion { cell, replicates: one..one + 1 }));
        }
    }
    portions
}

/// Does a portion of a plan, whose runs go to the run cache of the execution.
///
/// # Errors
/// If a run has no result.
pub fn execute_portion(
    loaded: &LoadedSweep,
    plan: &SweepPlan,
    portion: &Portion,
    execution: &Execution<'_>,
) -> Result<(), SweepError> {
    let SweepCell { combination, cell } = plan.cell(portion.cell);
    let (variant, cache_keys) = variant(loaded, combination, execution);
    let plans = [(Plan { scenario: &variant.scenario, cells: vec![cell] }, cache_keys)];
    let work = Work::of(&plans, timelines(plan));
    on_threads(execution, || {
        let wanted = std::slice::from_ref(&portion.replicates);
        let done =
            starts(&work, execution).and_then(|starts| execute_work(&work, &starts, wanted, execution));
        let failed = |(_, error)| SweepError { combination: Some(combination), error };
        done.map(drop).map_err(failed)
    })
}
