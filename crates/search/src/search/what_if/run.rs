//! Runs a variant with a stated effort.

use std::ops::Range;

use ceiling_experiment::run::{Cell, Execution, ExperimentError, RunResult};
use ceiling_scenario::{Horizon, Scenario};

use super::budget::{Budget, Part};
use super::variant::Variant;
use crate::judge::Sample;

/// How many runs a variant gets, and how large they are.
#[derive(Clone, Debug)]
pub struct Effort {
    /// The zero-based replicates.
    pub replicates: Range<u32>,
    /// Replaces the scenario's `replicates`, which is the number of pilot runs.
    pub replicate_count: Option<u32>,
    /// Replaces the scenario's timing.
    pub horizon: Option<Horizon>,
    /// Replaces the variant's agent count, if fewer agents show the same.
    pub agent_count: Option<u32>,
    /// The fraction of the backlog that is kept.
    pub job_ratio: f64,
    /// A run stops after this many events, unless the scenario's own budget is smaller.
    pub event_count_max: u64,
    /// Whether the runs go into the run cache. Those that are only compared with each other do not.
    pub is_cached: bool,
}

/// The runs of a variant.
#[derive(Clone, Debug)]
pub struct VariantRuns {
    /// The scenario that has run, with the effort's changes.
    pub scenario: Scenario,
    /// The topology and the agent count that have run.
    pub cell: Cell,
    /// The runs, in the order of their replicates.
    pub runs: Vec<RunResult>,
}

impl Effort {
    /// These replicates of the variant as it is.
    pub fn of_replicates(replicates: Range<u32>) -> Effort {
        Effort {
            replicates,
            replicate_count: None,
            horizon: None,
            agent_count: None,
            job_ratio: 1.0,
            event_count_max: u64::MAX,
            is_cached: true,
        }
    }

    /// All runs that the variant would have with `replicates = count`.
    pub fn of_count(count: u32) -> Effort {
        Effort { replicate_count: Some(count), ..Effort::of_replicates(0..count) }
    }

    /// One run to compare with another, which has about `event_count` events. With far more, it counts as overloaded.
    pub fn paired(replicate: u32, event_count: f64) -> Effort {
        Effort {
            event_count_max: Budget::overrun(event_count, Part::PairedOverrun) as u64,
            is_cached: false,
            ..Effort::of_replicates(replicate..replicate + 1)
        }
    }

    fn apply(&self, scenario: &mut Scenario) {
        scenario.replicate_count = self.replicate_count.unwrap_or(scenario.replicate_count);
        scenario.horizon = self.horizon.unwrap_or(scenario.horizon);
        scenario.budget.events = scenario.budget.events.min(self.event_count_max);
        if let Some(backlog) = scenario.workload.backlog.as_mut().filter(|_| self.job_ratio < 1.0) {
            backlog.job_count = ((self.job_ratio * f64::from(backlog.job_count)).round() as u32).max(1);
        }
    }
}

impl Variant<'_> {
    /// Runs the variant. Returns `None` if it is invalid, or cannot have its agents.
    ///
    /// # Errors
    /// Fails if a run fails.
    pub fn run(&self, effort: &Effort) -> Result<Option<VariantRuns>, ExperimentError> {
        let cell = Cell { agent_count: effort.agent_count.unwrap_or(self.cell.agent_count), ..self.cell };
        let Some(mut scenario) = self.scenario() else { return Ok(None) };
        effort.apply(&mut scenario);
        if !scenario.can_hold(cell.agent_count) {
            return Ok(None);
        }
        let execution = match effort.is_cached {
            true => self.execution,
            false => Execution { keeping: None, logs_decisions: false, ..self.execution },
        };
        let runs =
            self.known.runs((&scenario, &self.changes), cell, effort.replicates.clone(), &execution)?;
        Ok(Some(VariantRuns { scenario, cell, runs }))
    }

    /// Like [`Variant::run`], for an effort with one replicate.
    ///
    /// # Errors
    /// Fails if the run fails.
    pub fn run_once(&self, effort: &Effort) -> Result<Option<RunResult>, ExperimentError> {
        Ok(self.run(effort)?.and_then(|mut done| done.runs.pop()))
    }

    /// The events of the runs that all variants of the original have had so far, without those of searches.
    pub fn spent_event_count(&self) -> u64 {
        self.known.event_count()
    }
}

impl VariantRuns {
    /// The runs, as the judge takes them.
    pub fn sample(&self) -> Sample<'_> {
        let Cell { topology, agent_count } = self.cell;
        Sample { scenario: &self.scenario, topology, agent_count, runs: &self.runs, solo_throughput_hz: None }
    }

    /// The events of the runs.
    pub fn event_count(&self) -> u64 {
        self.runs.iter().map(|run| run.summary.counts.events).sum()
    }
}
