//! Executes and caches the runs of a search, and tracks its event budget.

use std::borrow::Cow;
use std::cell::RefCell;

use ceiling_core::metrics::RunStatus;
use ceiling_experiment::analysis::Excess;
use ceiling_experiment::run::{
    Aim, Cell, Execution, ExperimentError, RoundBudget, Rounds, RunResult, Settling, Trend, has_falling_value,
};
use ceiling_scenario::{CeilingQuestion, Scenario};

use super::early_run::EarlyRuns;
use super::evaluation::Evaluation;
use super::length::{
    LONG_EVENT_COUNT, Length, LengthChoice, RunSize, Volume, is_mostly_uncensored, is_throttled, start_up,
};
use super::replicates::BLOCK_REPLICATES;
use super::steadiness::has_common_shocks;
use super::variable::Variable;
use crate::judge::{self, LongQuotas, Sample};
use crate::search::is_steady_replay;
use crate::search::what_if::Trial;

/// A run is only attempted if it is expected to use at most this fraction of its event budget.
const RUN_BUDGET_RATIO: f64 = 0.8;

/// Values within this factor of each other use the same run length, so that their replicates get the same work.
pub(super) const NEIGHBOR_FACTOR_MAX: f64 = 1.15;

/// The events up to which a single run is lengthened.
const PROPOSAL_EVENT_COUNT: f64 = 300e3;

/// The maximum number of times that the first runs at a value are repeated with a greater length.
const RETRY_COUNT_MAX: usize = 4;

/// Why a search ends early.
#[derive(Debug)]
pub(super) enum Halt {
    /// The next runs would exceed the remaining event budget.
    BudgetSpent,
    /// The scenario does not allow the next value.
    OutOfRange,
    /// A load within the limits of a proposal misses another requirement.
    Overruled,
    /// A run has failed.
    Failed(ExperimentError),
}

/// The runs of a search.
pub(super) struct Evaluations<'a> {
    pub(super) variable: &'a dyn Variable,
    pub(super) topology: usize,
    pub(super) execution: &'a Execution<'a>,
    event_count_max: u64,
    pub(super) event_count: std::cell::Cell<u64>,
    pub(super) done: Vec<Evaluation>,
    /// Whether the search may change the run length, which is allowed if it only needs utilizations.
    pub(super) chooses_lengths: bool,
    /// The precision for which it chooses them.
    pub(super) precision: f64,
    /// The requirements by which unsettled runs may fail, instead of the scenario's.
    pub(super) question: Option<&'a CeilingQuestion>,
    pub(super) long_quotas: LongQuotas,
    /// See [`is_steady_replay`].
    pub(super) is_steady_replay: bool,
    pub(super) probes: Vec<Evaluation>,
    pub(super) early_runs: RefCell<EarlyRuns>,
    /// Whether probes show the same loads as longer runs. `None` until this has been tested.
    pub(super) are_probes_valid: Option<bool>,
    /// For each value: the excess coordinator load of each replicate, caused by the random placement of agents.
    excesses: Vec<(f64, Vec<Option<Excess>>)>,
    /// The agent count at each measured value.
    sizes: Vec<(f64, u32)>,
}

impl<'a> Evaluations<'a> {
    pub(super) fn new(
        variable: &'a dyn Variable,
        topology: usize,
        execution: &'a Execution<'a>,
        event_count_max: u64,
    ) -> Self {
        Evaluations {
            variable,
            topology,
            execution,
            event_count_max,
            event_count: 0.into(),
            done: Vec::new(),
            are_probes_valid: None,
            chooses_lengths: false,
            precision: 0.0,
            question: None,
            long_quotas: LongQuotas::default(),
            is_steady_replay: false,
            probes: Vec::new(),
            early_runs: RefCell::new(variable.early_runs()),
            excesses: Vec::new(),
            sizes: Vec::new(),
        }
    }

    /// Returns the placement excess of the first `replicate_count` replicates at a value, or `None` if it is unknown.
    /// See [`Excess`].
    pub(super) fn excesses(&mut self, value: f64, replicate_count: u32) -> Option<Vec<Excess>> {
        let index = self.excesses.iter().position(|(known, _)| *known == value).unwrap_or_else(|| {
            self.excesses.push((value, Vec::new()));
            self.excesses.len() - 1
        });
        let known_count = self.excesses[index].1.len() as u32;
        if known_count < replicate_count {
            let (scenario, agent_count) = self.variable.at(value)?;
            // The closed forms know nothing of bodies and sessions, which decide where the load goes.
            let scenario = Some(scenario.service_limits().without_distant(agent_count))
                .filter(|near| !near.has_behavior())?;
            let topology = &scenario.topologies[self.topology];
            let replicate_excess =
                |replicate| Excess::of_placement(&scenario, topology, agent_count, replicate);
            self.excesses[index].1.extend((known_count..replicate_count).map(replicate_excess));
        }
        self.excesses[index].1.iter().take(replicate_count as usize).copied().collect()
    }

    /// See [`Evaluation::surpluses`]. The runs must have been executed.
    pub(super) fn surpluses(
        &mut self,
        value: f64,
        replicate_count: u32,
        is_worth_it: fn(&Evaluation) -> bool,
    ) -> Option<Vec<f64>> {
        let agent_count = self.known_size(value)?;
        let one = self.done.iter_mut().find(|one| one.value == value && one.agent_count == agent_count)?;
        // Loading a scenario is slow, so short runs return first.
        let (scenario, _) = is_worth_it(one).then(|| self.variable.at(value))??;
        one.surpluses(&scenario, replicate_count as usize)
    }

    /// Returns the first `replicate_count` runs at a value, executing any that are missing.
    pub(super) fn runs(&mut self, value: f64, replicate_count: u32) -> Result<&[RunResult], Halt> {
        self.runs_of(value, None, replicate_count)
    }

    /// Returns the smallest valid agent count, and its first `replicate_count` runs.
    pub(super) fn runs_of_smallest(
        &mut self,
        value: f64,
        replicate_count: u32,
    ) -> Result<(u32, &[RunResult]), Halt> {
        let (value, smallest) = self.variable.of_smallest(value).ok_or(Halt::OutOfRange)?;
        Ok((smallest, self.runs_of(value, Some(smallest), replicate_count)?))
    }

    /// Estimates the size of a run at a value from the nearest evaluation.
    pub(super) fn run_size(&self, value: f64) -> RunSize {
        let even = self.variable.at(value).filter(|(scenario, _)| !has_common_shocks(scenario));
        let Some((scenario, agent_count)) = even else { return RunSize::Small };
        self.run_volume(&scenario, value, agent_count).size()
    }

    /// The expected volume of a run at a value, with the length that it would get.
    pub(super) fn run_volume(&self, scenario: &Scenario, value: f64, agent_count: u32) -> Volume {
        let whole = self.volume(value, agent_count).unwrap_or_else(|| Volume::guessed(scenario, agent_count));
        whole.scaled(self.length(scenario, value, agent_count).duration_ratio)
    }

    /// Caps `size` at the largest agent count whose run is expected to fit the scenario's event budget. The estimate
    /// extrapolates from the two largest evaluations so far.
    pub(super) fn within_run_budget(&self, size: f64) -> f64 {
        let Some((scenario, agent_count)) = self.variable.at(size) else { return size };
        let mut known: Vec<(f64, f64)> =
            self.measured().map(|one| (one.value, one.volume().event_count)).collect();
        known.sort_by(|one, other| one.0.total_cmp(&other.0));
        let Some((largest, events)) = known.pop() else { return size };
        let growth = known.pop().map_or(1.0, |(smaller, fewer)| {
            (libm::log(events / fewer) / libm::log(largest / smaller)).max(1.0)
        });
        let duration_ratio = self.length(&scenario, size, agent_count).duration_ratio;
        let headroom = RUN_BUDGET_RATIO * scenario.budget.events as f64 / (duration_ratio * events);
        size.min(largest * libm::pow(headroom, 1.0 / growth))
    }

    /// The nearest value to `holds_at` that holds with settled runs. A single run may only have proposed the next value.
    pub(super) fn settled_near(&self, holds_at: f64, breaks_at: Option<f64>) -> Option<f64> {
        if !self.done.iter().any(|one| one.value == holds_at && one.trend.is_some()) {
            return Some(holds_at);
        }
        let holds = |value: &f64| breaks_at.is_none_or(|breaks| (*value < holds_at) == (holds_at < breaks));
        let settled = self.done.iter().filter(|one| one.trend.is_none()).map(|one| one.value);
        settled.filter(holds).min_by(|one, other| (one - holds_at).abs().total_cmp(&(other - holds_at).abs()))
    }

    /// Returns all evaluations, sorted by value. A probe is only included if its value has no other runs.
    pub(super) fn into_all(self) -> Vec<Evaluation> {
        let mut all = self.done;
        for probe in self.probes {
            if all.iter().all(|one| one.value != probe.value) {
                all.push(probe);
            }
        }
        all.sort_by(|one, other| {
            one.value.total_cmp(&other.value).then(one.agent_count.cmp(&other.agent_count))
        });
        all
    }

    /// The number of runs that have been executed at a value, without probes.
    pub(super) fn run_count(&self, value: f64) -> u32 {
        let is_match =
            |one: &&Evaluation| one.value == value && Some(one.agent_count) == self.known_size(value);
        self.done.iter().find(is_match).map_or(0, |one| one.runs.len() as u32)
    }

    pub(super) fn measured(&self) -> impl Iterator<Item = &Evaluation> {
        self.done.iter().chain(&self.probes)
    }

    /// Returns the agent count at a value.
    pub(super) fn agent_count(&self, value: f64) -> Result<u32, Halt> {
        let read = || self.variable.at(value).map(|(_, agent_count)| agent_count);
        self.known_size(value).or_else(read).ok_or(Halt::OutOfRange)
    }

    /// Returns the agent count at a value, if that value has been measured.
    fn known_size(&self, value: f64) -> Option<u32> {
        self.sizes.iter().find(|(known, _)| *known == value).map(|(_, agent_count)| *agent_count)
    }

    fn runs_of(&mut self, value: f64, size: Option<u32>, replicate_count: u32) -> Result<&[RunResult], Halt> {
        // Loading a scenario is slow, so skip it unless a run is missing.
        let mut read = None;
        let swarm = match self.known_size(value) {
            Some(agent_count) => agent_count,
            None => {
                let (_, agent_count) = read.insert(self.variable.at(value).ok_or(Halt::OutOfRange)?);
                self.sizes.push((value, *agent_count));
                *agent_count
            }
        };
        let agent_count = size.unwrap_or(swarm);
        let is_match = |one: &Evaluation| one.value == value && one.agent_count == agent_count;
        let index = self.done.iter().position(is_match).unwrap_or(self.done.len());
        let run_count = self.done.get(index).map_or(0, |one| one.runs.len());
        if run_count < replicate_count as usize {
            let (scenario, _) = read.or_else(|| self.variable.at(value)).ok_or(Halt::OutOfRange)?;
            match self.done.get(index) {
                Some(one) => {
                    let further = self.further_runs(&scenario, one, replicate_count)?;
                    self.done[index].runs.extend(further);
                }
                None => self.add(&scenario, value, agent_count, replicate_count)?,
            }
            // A length that a whole block has accepted stays, unless more replicates show that its values mislead.
            if run_count < BLOCK_REPLICATES as usize || has_falling_value(&self.done[index].runs) {
                self.settle(&scenario, index)?;
            }
        }
        Ok(&self.done[index].runs[..replicate_count as usize])
    }

    /// Executes the first runs at a value, and repeats them with a greater length while they turn out to be too short.
    fn add(
        &mut self,
        scenario: &Scenario,
        value: f64,
        agent_count: u32,
        replicate_count: u32,
    ) -> Result<(), Halt> {
        (self.long_quotas, self.is_steady_replay) = (LongQuotas::of(scenario), is_steady_replay(scenario));
        let is_chosen = self.fixed_length(value, agent_count).is_none();
        let mut length = self.length(scenario, value, agent_count);
        let index = self.done.len();
        for _ in 0..=RETRY_COUNT_MAX {
            let mut new = Evaluation::new(value, agent_count, length);
            new.runs = self.further_runs(scenario, &new, replicate_count)?;
            // The event budget is sized for the scenario's own duration, so a lengthened run can exceed it.
            let whole = Length::whole(scenario, agent_count, new.volume());
            let is_too_long =
                length.duration_ratio > whole.duration_ratio && new.first().status == RunStatus::Unstable;
            let misleads = length.duration_ratio < whole.duration_ratio && is_throttled(new.first());
            // A short run may miss a deadlock.
            self.chooses_lengths &= !misleads && new.deadlocked().is_none();
            if is_too_long || misleads {
                new = Evaluation::new(value, agent_count, whole);
                new.runs = self.further_runs(scenario, &new, replicate_count)?;
            }
            self.done.truncate(index);
            self.done.push(new);
            let better = self.chosen_length(scenario, value, agent_count);
            if !is_chosen
                || is_too_long
                || misleads
                || !length.is_too_short_for(scenario, self.done[index].first(), better)
            {
                break;
            }
            length = better;
        }
        Ok(())
    }

    /// Lengthens the runs of the evaluation at `index` until they have settled, or fail anyway.
    fn settle(&mut self, scenario: &Scenario, index: usize) -> Result<(), Halt> {
        let Evaluation { value, agent_count, length, ref runs, .. } = self.done[index];
        if runs[0].judged().figures.readings().is_none() {
            return Ok(());
        }
        let mut scenario = length.applied(Cow::Borrowed(scenario)).into_owned();
        scenario.ceiling = self.question.unwrap_or(&scenario.ceiling).clone();
        let cell = Cell { topology: self.topology, agent_count };
        let assess = |runs: &[RunResult]| judge::assess(&scenario, cell, runs);
        let with_horizon = |horizon| Evaluation::new(value, agent_count, length.lengthened(horizon));

        // One small run only proposes the next value. More follow before its own is accepted.
        let only_proposes = runs.len() == 1 && (runs[0].summary.counts.events as f64) < LONG_EVENT_COUNT;
        let sample = Sample {
            scenario: &scenario,
            topology: cell.topology,
            agent_count,
            runs,
            solo_throughput_hz: None,
        };
        let budget = match only_proposes {
            // Only reuse, as it builds up, could bring a value back from so far beyond its limit.
            true if scenario.knowledge.is_none() && Trial::is_hopeless(&judge::judge(sample)) => {
                RoundBudget::Exactly(0.0)
            }
            true => RoundBudget::Exactly(PROPOSAL_EVENT_COUNT),
            false => RoundBudget::Whole,
        };
        let rounds = Rounds { budget, ..Rounds::new(&scenario, agent_count, Aim::Verdict) };
        let longer = |horizon, count| self.further_runs(&scenario, &with_horizon(horizon), count);
        let ending = rounds.follow(runs.clone(), assess, longer).map(|last| {
            if last.horizon != scenario.horizon {
                self.done[index] = Evaluation { runs: last.runs, ..with_horizon(last.horizon) };
            }
        });

        let one = &mut self.done[index];
        one.trend = Settling::of(&scenario, &one.runs).trend();
        one.is_undecided = one.trend.is_some() && !only_proposes && !assess(&one.runs).is_no();
        // Values that still fall at one load do so at the next, which would take the same budget.
        if one.is_undecided && one.trend.is_some_and(Trend::may_fall) {
            Err(Halt::BudgetSpent)
        } else {
            ending
        }
    }

    /// Runs the missing replicates of an evaluation, if the remaining budget allows it.
    pub(super) fn further_runs(
        &self,
        scenario: &Scenario,
        one: &Evaluation,
        replicate_count: u32,
    ) -> Result<Vec<RunResult>, Halt> {
        let replicates = one.runs.len() as u32..replicate_count;
        let full_event_count =
            self.volume(one.value, one.agent_count).map_or(0.0, |volume| volume.event_count);
        let expected = full_event_count * one.length.duration_ratio * replicates.len() as f64;
        if !self.is_within_budget(expected) {
            return Err(Halt::BudgetSpent);
        }
        let cell = Cell { topology: self.topology, agent_count: one.agent_count };
        let scenario = one.length.applied(Cow::Borrowed(scenario));
        let runs = self.execute(&scenario, one.value, cell, replicates).map_err(Halt::Failed)?;
        self.event_count
            .update(|count| count + runs.iter().map(|run| run.summary.counts.events).sum::<u64>());
        Ok(runs)
    }

    /// Returns `true` if the remaining budget allows `run_count` more runs at a measured value.
    pub(super) fn affords(&self, value: f64, run_count: f64) -> bool {
        let known = self.done.iter().find(|one| one.value == value);
        self.is_within_budget(known.map_or(0.0, |one| run_count * one.first().counts.events as f64))
    }

    /// Adds the events that have been spent to the budget.
    pub(super) fn renew_budget(&mut self) {
        self.event_count_max = self.event_count_max.saturating_add(self.event_count.get());
    }

    /// Returns `true` unless this many more events are known to exceed the budget.
    pub(super) fn is_within_budget(&self, event_count: f64) -> bool {
        event_count.is_nan() || self.event_count.get() as f64 + event_count <= self.event_count_max as f64
    }

    /// The length of runs at a value.
    pub(super) fn length(&self, scenario: &Scenario, value: f64, agent_count: u32) -> Length {
        self.fixed_length(value, agent_count)
            .unwrap_or_else(|| self.chosen_length(scenario, value, agent_count))
    }

    /// Returns the run length that is fixed for the whole search, or else that of a neighboring value.
    pub(super) fn fixed_length(&self, value: f64, agent_count: u32) -> Option<Length> {
        let neighbor = nearest(self.not_overloaded().filter(|one| one.trend.is_none()), value, agent_count)
            .filter(|one| {
                let (size_ratio, value_ratio) = one.distance(value, agent_count);
                size_ratio.max(value_ratio) <= NEIGHBOR_FACTOR_MAX
            });
        self.variable.length().or(neighbor.map(|one| one.length))
    }

    /// Chooses a run length based on two earlier runs: the nearest one, and the largest one that observed the latency
    /// tail.
    fn chosen_length(&self, scenario: &Scenario, value: f64, agent_count: u32) -> Length {
        let volume =
            self.volume(value, agent_count).unwrap_or_else(|| Volume::guessed(scenario, agent_count));
        if !self.chooses_lengths {
            return Length::whole(scenario, agent_count, volume);
        }
        let uncensored = self.not_overloaded().map(Evaluation::first).filter(|run| is_mostly_uncensored(run));
        let nearest = nearest(self.not_overloaded(), value, agent_count).map(Evaluation::first);
        let references =
            nearest.into_iter().chain(uncensored.max_by_key(|run| run.counts.completed)).collect();
        let topology = &scenario.topologies[self.topology];
        LengthChoice { scenario, topology, agent_count, volume, references, precision: self.precision }
            .length()
    }

    fn not_overloaded(&self) -> impl Iterator<Item = &Evaluation> {
        self.done.iter().filter(|one| start_up(one.first()).is_some())
    }

    /// Returns the expected volume of a full-length run, or `None` before the first run.
    ///
    /// The volume of the nearest evaluation is scaled by the ratio of the agent counts or, if those are equal, by the
    /// ratio of the values.
    pub(super) fn volume(&self, value: f64, agent_count: u32) -> Option<Volume> {
        let nearest = nearest(self.measured(), value, agent_count)?;
        let growth = match nearest.agent_count == agent_count {
            true => {
                Some(nearest.distance(value, agent_count).1).filter(|ratio| ratio.is_finite()).unwrap_or(1.0)
            }
            false => f64::from(agent_count) / f64::from(nearest.agent_count),
        };
        Some(self.variable.grown(nearest.volume(), growth))
    }
}

/// Returns the evaluation that is nearest in agent count, breaking ties by value.
fn nearest<'e>(
    all: impl Iterator<Item = &'e Evaluation>,
    value: f64,
    agent_count: u32,
) -> Option<&'e Evaluation> {
    all.min_by(|one, other| {
        let (one, other) = (one.distance(value, agent_count), other.distance(value, agent_count));
        one.0.total_cmp(&other.0).then(one.1.total_cmp(&other.1))
    })
}
