//! Remembers the runs of an original's variants, so that none is simulated twice.
//!
//! The run cache cannot do that: a front end need not have one, and its keys hash the whole scenario, which can take
//! longer than a short run.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::{Mutex, MutexGuard, PoisonError};

use ceiling_experiment::run::cell_status::set_statuses;
use ceiling_experiment::run::execute::execute_unassessed;
use ceiling_experiment::run::start::Start;
use ceiling_experiment::run::{Cell, Execution, ExperimentError, Plan, RunResult};
use ceiling_scenario::{Horizon, Scenario};

use super::variant::Changes;

/// The finished runs.
#[derive(Default)]
pub(super) struct KnownRuns(Mutex<Vec<KnownCell>>);

/// Runs that differ only in their replicate. Their statuses do not yet depend on each other.
struct KnownCell {
    inputs: Inputs,
    start: Start,
    runs: BTreeMap<u32, RunResult>,
}

/// All that tells the runs of one original apart, except for the replicate.
#[derive(PartialEq)]
struct Inputs {
    changes: Changes,
    cell: Cell,
    horizon: Horizon,
    job_count: Option<u32>,
    event_count_max: u64,
    /// The runs that detect the warm-up, unless the horizon states it.
    pilot_count: Option<u32>,
}

impl KnownRuns {
    /// The `replicates` of `scenario`, which must be the original with `changes` and an effort. Simulates those that are new.
    pub(super) fn runs(
        &self,
        (scenario, changes): (&Scenario, &Changes),
        cell: Cell,
        replicates: Range<u32>,
        execution: &Execution<'_>,
    ) -> Result<Vec<RunResult>, ExperimentError> {
        let inputs = Inputs {
            changes: changes.clone(),
            cell,
            horizon: scenario.horizon,
            job_count: scenario.workload.backlog.map(|backlog| backlog.job_count),
            event_count_max: scenario.budget.events,
            pilot_count: scenario.horizon.warm_up.is_none().then_some(scenario.replicate_count),
        };
        let (mut start, mut runs) = self.first_of(&inputs, replicates.clone());

        // The lock is not held during a run, so that other threads can run their variants.
        let missing = replicates.start + runs.len() as u32..replicates.end;
        if !missing.is_empty() {
            let plan = Plan { scenario, cells: vec![cell] };
            let (own_start, new) = execute_unassessed(&plan, start, missing, execution)?.swap_remove(0);
            self.add(inputs, own_start, &new);
            start = Some(own_start);
            runs.extend(new);
        }

        if let Some(start) = start {
            set_statuses(scenario, cell, start, &mut runs);
        }
        Ok(runs)
    }

    /// The events of all runs.
    pub(super) fn event_count(&self) -> u64 {
        self.lock().iter().flat_map(|known| known.runs.values()).map(|run| run.summary.counts.events).sum()
    }

    /// The `replicates` up to the first that is new, and the start of their window.
    fn first_of(&self, inputs: &Inputs, replicates: Range<u32>) -> (Option<Start>, Vec<RunResult>) {
        let all = self.lock();
        let Some(known) = all.iter().find(|known| known.inputs == *inputs) else { return (None, Vec::new()) };
        (Some(known.start), replicates.map_while(|replicate| known.runs.get(&replicate).cloned()).collect())
    }

    fn add(&self, inputs: Inputs, start: Start, runs: &[RunResult]) {
        let runs = runs.iter().map(|run| (run.replicate, run.clone()));
        let mut all = self.lock();
        match all.iter_mut().find(|known| known.inputs == inputs) {
            Some(known) => known.runs.extend(runs),
            None => all.push(KnownCell { inputs, start, runs: runs.collect() }),
        }
    }

    fn lock(&self) -> MutexGuard<'_, Vec<KnownCell>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
