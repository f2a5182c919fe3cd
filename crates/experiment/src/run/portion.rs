//! Splits a plan into portions that other processes can execute. They return their results through the run cache.

use std::ops::Range;

use ceiling_scenario::LoadedSweep;

use super::execute_sweep::{on_threads, timelines, variant};
use super::schedule::execute_work;
use super::start::known;
use super::work::Work;
use super::{Execution, Plan, SweepCell, SweepError, SweepPlan, Unobserved};

/// A range of replicates of one cell.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Portion {
    /// The index of the cell in plan order.
    pub cell: usize,
    /// The replicates to run.
    pub replicates: Range<u32>,
}

impl Portion {
    /// Estimates the cost as agent count × replicates, doubled if pilot runs are needed.
    pub fn cost(&self, loaded: &LoadedSweep, plan: &SweepPlan) -> u64 {
        let SweepCell { cell, .. } = plan.cell(self.cell);
        let passes = if loaded.base().scenario.horizon.warm_up.is_some() { 1 } else { 2 };
        u64::from(cell.agent_count) * self.replicates.len() as u64 * passes
    }
}

/// Returns the portions of a plan that are not in the run cache. Each is a single replicate, or a whole cell if its
/// warm-up is still unknown, because detection uses all replicates together.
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
            let missing = replicates.filter(|one| work.cached_run(execution, *one, start).is_none());
            portions.extend(missing.map(|one| Portion { cell, replicates: one..one + 1 }));
        }
    }
    portions
}

/// Executes a portion, and stores its runs in the execution's run cache.
///
/// # Errors
/// Returns an error if a run fails.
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
        let done = execute_work(&work, &[portion.replicates.clone().into()], execution, None);
        let failed = |(_, error)| SweepError { combination: Some(combination), error };
        done.map(drop).map_err(failed)
    })
}
