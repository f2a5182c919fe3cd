//! Executes in parallel the runs that a search is about to request one after the other.
//!
//! The search takes such a run only if it requests exactly that run, and only then counts its events. So results do not
//! depend on whether it has looked ahead, or on the number of threads.

use std::borrow::Cow;
use std::ops::Range;

use ceiling_core::metrics::RunStatus;
use ceiling_experiment::run::cell_status::set_statuses;
use ceiling_experiment::run::execute::execute_unassessed;
use ceiling_experiment::run::pool::{has_other_searches, in_pool, thread_count};
use ceiling_experiment::run::start::Start;
use ceiling_experiment::run::{Cell, Execution, ExperimentError, Plan, RunResult};
use ceiling_scenario::Scenario;
use rayon::prelude::*;

use super::early_run::Setting;
use super::evaluations::{Evaluations, NEIGHBOR_FACTOR_MAX};
use super::length::{CHEAP_EVENT_COUNT_MAX, Length};
use super::replicates::BRIEF_REPLICATES;

/// The runs that the search is expected to request at one value.
struct Expected<'a> {
    scenario: Cow<'a, Scenario>,
    setting: Setting,
    length: Length,
    replicates: Range<u32>,
    /// The expected events of one run.
    event_count: f64,
}

impl<'a> Evaluations<'a> {
    /// Executes the missing runs of several values at once. `wanted` has the number of replicates for each value.
    /// Threads that would be idle execute further replicates at `spare`.
    pub(super) fn look_ahead(&mut self, wanted: &[(f64, u32)], spare: Option<f64>) {
        let job_count = thread_count(self.execution);
        if job_count <= 1 {
            return;
        }
        let mut all: Vec<Expected<'a>> = Vec::new();
        for (value, replicate_count) in wanted {
            all.extend(self.expected(*value, *replicate_count, &all));
        }
        let run_count: usize = all.iter().map(|one| one.replicates.len()).sum();
        if let Some(one) =
            all.iter_mut().find(|one| Some(one.setting.value) == spare && !has_other_searches())
        {
            let idle_count = (run_count.next_multiple_of(job_count) - run_count) as u32;
            one.replicates.end =
                (one.replicates.end + idle_count).min(BRIEF_REPLICATES).max(one.replicates.end);
        }
        let event_count: f64 = all.iter().map(|one| one.event_count * one.replicates.len() as f64).sum();
        if all.iter().map(|one| one.replicates.len()).sum::<usize>() < 2
            || !self.is_within_budget(event_count)
        {
            return;
        }
        all.sort_by(|one, other| other.event_count.total_cmp(&one.event_count));
        // A run that exceeds its budget ends the search's requests, so one run at each value comes first.
        if run_count > 2 * all.len() {
            let first = |one: &Expected<'_>| one.replicates.start..one.replicates.start + 1;
            if !self.execute_early(&all, first) {
                return;
            }
            all.iter_mut().for_each(|one| one.replicates.start += 1);
            all.retain(|one| !one.replicates.is_empty());
        }
        self.execute_early(&all, |one| one.replicates.clone());
    }

    /// Executes a range of replicates of `scenario` at `value`, except those that were executed early.
    pub(super) fn execute(
        &self,
        scenario: &Scenario,
        value: f64,
        cell: Cell,
        mut replicates: Range<u32>,
    ) -> Result<Vec<RunResult>, ExperimentError> {
        let (setting, mut early) = (Setting::of(scenario, value, cell), self.early_runs.borrow_mut());
        let mut runs: Vec<RunResult> =
            replicates.clone().map_while(|replicate| early.take(setting, replicate)).collect();
        replicates.start += runs.len() as u32;
        if !replicates.is_empty() {
            let (start, rest) =
                unassessed_runs(scenario, cell, early.start(setting), replicates, self.execution)?;
            early.add(setting, start, Vec::new());
            runs.extend(rest);
        }
        if let Some(start) = early.start(setting) {
            set_statuses(scenario, cell, start, &mut runs);
        }
        Ok(runs)
    }

    /// The missing runs at a value, if there are any and their length is predictable. The search requests those in
    /// `earlier` first.
    fn expected(&self, value: f64, replicate_count: u32, earlier: &[Expected<'a>]) -> Option<Expected<'a>> {
        let known = self.done.iter().find(|one| one.value == value);
        let run_count = known.map_or(0, |one| one.runs.len() as u32);
        let is_new = run_count < replicate_count && earlier.iter().all(|one| one.setting.value != value);
        let (scenario, agent_count) = is_new.then(|| self.variable.at(value))??;
        let is_neighbor = |one: &&Expected<'_>| {
            (value / one.setting.value).max(one.setting.value / value) <= NEIGHBOR_FACTOR_MAX
        };
        let fixed = known.map(|one| one.length).or_else(|| self.fixed_length(value, agent_count));
        let fixed = fixed.or(earlier.iter().rfind(is_neighbor).map(|one| one.length));
        let length = fixed.unwrap_or_else(|| self.length(&scenario, value, agent_count));
        // A length that the search chooses depends on the runs before.
        if fixed.is_none() && !earlier.is_empty() && length.duration_ratio != 1.0 {
            return None;
        }
        let event_count = self.volume(value, agent_count)?.event_count * length.duration_ratio;
        let scenario = length.applied(scenario);
        let setting = Setting::of(&scenario, value, Cell { topology: self.topology, agent_count });
        let early_count = self.early_runs.borrow().count(setting);
        let replicates = run_count + early_count..replicate_count;
        (event_count >= CHEAP_EVENT_COUNT_MAX && !replicates.is_empty()).then_some(Expected {
            scenario,
            setting,
            length,
            replicates,
            event_count,
        })
    }

    /// Executes some replicates at each value. Returns whether all stayed within their budget. An error is left for the
    /// search to find when it requests the run.
    fn execute_early(
        &self,
        all: &[Expected<'_>],
        replicates: impl Fn(&Expected<'_>) -> Range<u32> + Sync,
    ) -> bool {
        let execution = self.execution;
        let early = &mut *self.early_runs.borrow_mut();
        let execute = |one: &Expected<'_>| {
            unassessed_runs(
                &one.scenario,
                one.setting.cell,
                early.start(one.setting),
                replicates(one),
                execution,
            )
        };
        let execute_all = || all.par_iter().with_max_len(1).map(execute).collect::<Vec<_>>();
        let Ok(done) = in_pool(execution.job_count, execute_all) else { return false };
        let mut is_within_budget = true;
        for (one, done) in all.iter().zip(done) {
            let Ok((start, runs)) = done else { return false };
            is_within_budget &= runs.iter().all(|run| run.judged().status != RunStatus::Unstable);
            early.add(one.setting, start, runs);
        }
        is_within_budget
    }
}

/// Executes a range of replicates of one cell. Each run keeps its own status.
fn unassessed_runs(
    scenario: &Scenario,
    cell: Cell,
    start: Option<Start>,
    replicates: Range<u32>,
    execution: &Execution<'_>,
) -> Result<(Start, Vec<RunResult>), ExperimentError> {
    Ok(execute_unassessed(&Plan { scenario, cells: vec![cell] }, start, replicates, execution)?
        .swap_remove(0))
}
