//! Searches for the units of resources, and the agents, with which a scenario no longer deadlocks.

use ceiling_core::metrics::RunStatus;
use ceiling_experiment::run::{Cell, Execution, ExperimentError};
use ceiling_scenario::{Horizon, Scenario, WORKFLOW_COUNT_MIN};

use crate::judge::{DeadlockedRuns, Violation};
use crate::search::what_if::{Bisection, Bracket, Edit, Effort, Variant};

/// The minimum number of runs that confirm a remedy.
const RUN_COUNT_MIN: u32 = 20;

/// The maximum number of times that agents or units are doubled, in total.
const DOUBLING_COUNT_MAX: u32 = 12;

/// A deadlock at one agent count, and the changes that avoid it.
#[derive(Clone, Debug)]
pub struct Remedy {
    /// The agent count at which the scenario deadlocks.
    pub agent_count: u32,
    /// The runs at that count.
    pub deadlocked: DeadlockedRuns,
    /// The amounts with which no run deadlocks. Empty if the search found none.
    pub enough: Vec<Slots>,
    /// The number of runs that confirm those amounts.
    pub run_count: u32,
}

/// A number of agents, or of units of a resource.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Slots {
    /// The name of the resource, or `None` for agents.
    pub resource: Option<String>,
    /// The number of agents or units.
    pub count: u32,
}

impl Remedy {
    /// The sufficient agent count, if more agents alone avoid the deadlock.
    pub fn enough_agents(&self) -> Option<u32> {
        match self.enough[..] {
            [Slots { resource: None, count }] => Some(count),
            _ => None,
        }
    }
}

/// The state of a search for a remedy.
pub(super) struct RemedySearch<'a> {
    pub(super) scenario: &'a Scenario,
    pub(super) cell: Cell,
    pub(super) execution: &'a Execution<'a>,
    pub(super) agent_count_max: u32,
    pub(super) event_count_max: u64,
    /// The events simulated so far.
    pub(super) event_count: u64,
}

/// The result of the runs with some amounts.
enum RemedyOutcome {
    Passed,
    Deadlocked(DeadlockedRuns),
    /// A budget was exceeded, the agents are too few for the roles, or the work fails in another way.
    Undecided,
}

impl RemedySearch<'_> {
    /// Doubles whatever the work waits for until the work succeeds, and then lowers each amount by bisection. Returns
    /// `None` if the scenario does not deadlock as written.
    pub(super) fn remedy(&mut self) -> Result<Option<Remedy>, ExperimentError> {
        let resources = self.scenario.workload.held.resources.iter();
        let units =
            resources.map(|config| Slots { resource: Some(config.name.clone()), count: config.units });
        let agents = Slots { resource: None, count: self.cell.agent_count };
        let written: Vec<Slots> = std::iter::once(agents).chain(units).collect();
        let original = &Variant::of_scenario(self.scenario.clone(), self.cell, self.execution);
        let RemedyOutcome::Deadlocked(deadlocked) = self.trial(original, &written, self.run_count())? else {
            return Ok(None);
        };
        let mut amounts = self.doubled(original, written.clone(), deadlocked.clone())?;
        for (index, slots) in written.iter().enumerate().take(amounts.len()) {
            self.lower(original, &mut amounts, index, slots.count)?;
        }
        amounts.retain(|slots| !written.contains(slots));
        let agent_count = self.cell.agent_count;
        Ok(Some(Remedy { agent_count, deadlocked, enough: amounts, run_count: self.run_count() }))
    }

    fn run_count(&self) -> u32 {
        self.scenario.replicate_count.max(RUN_COUNT_MIN)
    }

    /// Returns amounts with which no run deadlocks, or nothing.
    fn doubled(
        &mut self,
        original: &Variant<'_>,
        mut amounts: Vec<Slots>,
        mut deadlocked: DeadlockedRuns,
    ) -> Result<Vec<Slots>, ExperimentError> {
        for _ in 0..DOUBLING_COUNT_MAX {
            let max = if deadlocked.is_of_agents() { self.agent_count_max } else { u32::MAX / 2 };
            let is_short =
                |slots: &&mut Slots| slots.resource == deadlocked.first.resource && slots.count < max;
            let Some(slots) = amounts.iter_mut().find(is_short) else { break };
            slots.count = slots.count.saturating_mul(2).min(max);
            match self.confirmed(original, &amounts)? {
                RemedyOutcome::Passed => return Ok(amounts),
                RemedyOutcome::Deadlocked(next) => deadlocked = next,
                RemedyOutcome::Undecided => break,
            }
        }
        Ok(Vec::new())
    }

    /// Lowers one amount as far as the runs pass, but not below `min`, which is tried first. An undecided trial
    /// counts as failed, so the result is sufficient, but may not be minimal.
    fn lower(
        &mut self,
        original: &Variant<'_>,
        amounts: &mut [Slots],
        index: usize,
        min: u32,
    ) -> Result<(), ExperimentError> {
        let bracket = Bracket { passes: amounts[index].count.into(), fails: f64::from(min) - 1.0 };
        let bisection = Bisection { first: Some(min.into()), ..Bisection::WHOLE_NUMBERS };
        let found = bisection.narrow(bracket, |count| {
            amounts[index].count = count as u32;
            self.confirmed(original, amounts).map(|trial| Some(matches!(trial, RemedyOutcome::Passed)))
        })?;
        amounts[index].count = found.passes as u32;
        Ok(())
    }

    /// Tries one run, which often fails, before all of them.
    fn confirmed(
        &mut self,
        original: &Variant<'_>,
        amounts: &[Slots],
    ) -> Result<RemedyOutcome, ExperimentError> {
        match self.trial(original, amounts, 1)? {
            RemedyOutcome::Passed => self.trial(original, amounts, self.run_count()),
            failed => Ok(failed),
        }
    }

    /// Runs the scenario with `amounts`: the agents, and then the units of each resource.
    fn trial(
        &mut self,
        original: &Variant<'_>,
        amounts: &[Slots],
        run_count: u32,
    ) -> Result<RemedyOutcome, ExperimentError> {
        if self.event_count >= self.event_count_max {
            return Ok(RemedyOutcome::Undecided);
        }
        let units = amounts[1..].iter().map(|slots| slots.count).collect();
        let variant = original.with_agents(amounts[0].count).edited(Edit::Units(units));
        // A deadlock does not depend on the warm-up, so pilot runs are not needed.
        let own = self.scenario.length().first_with(amounts[0].count, WORKFLOW_COUNT_MIN);
        let horizon = Some(Horizon { warm_up: Some(own.warm_up.unwrap_or_default()), ..own });
        let spent_count = original.spent_event_count();
        let Some(done) = variant.run_judged(&Effort { horizon, ..Effort::of_replicates(0..run_count) })?
        else {
            return Ok(RemedyOutcome::Undecided);
        };
        self.event_count += original.spent_event_count() - spent_count;

        let is_cut_off = done.runs.iter().any(|run| run.judged().status == RunStatus::Unstable);
        let is_late = |violation: &Violation| matches!(violation, Violation::Late { .. });
        Ok(match DeadlockedRuns::of(&done.runs) {
            Some(deadlocked) => RemedyOutcome::Deadlocked(deadlocked),
            None if is_cut_off || !done.judgement.violations.iter().all(is_late) => RemedyOutcome::Undecided,
            None => RemedyOutcome::Passed,
        })
    }
}
