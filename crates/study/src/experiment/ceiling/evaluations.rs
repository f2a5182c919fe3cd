//! Evaluations: the runs of a search, each done once, and the rest of its event budget.

use std::borrow::Cow;
use std::ops::Range;

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{RunStatus, RunSummary};
use ceiling_scenario::Model;

use super::super::{Cell, Execution, ExperimentError, Plan, RunResult, execute_replicates};
use super::check::Check;
use super::length::{
    Length, LengthChoice, RunSize, Volume, has_common_shocks, is_followed, is_held_up, start_up,
};
use super::variable::Variable;
use crate::analysis::Excess;

/// The runs of one topology at one value of what is searched.
#[derive(Clone, Debug)]
pub struct Evaluation {
    /// The value: the number of agents, unless something else is searched.
    pub value: f64,
    /// Size of the swarm.
    pub agent_count: u32,
    /// Its runs, by replicate, from zero without a gap.
    pub runs: Vec<RunResult>,
    pub(super) length: Length,
    /// The check of the search's result. Only the first evaluation of a search has it.
    pub(super) check: Option<Box<Check>>,
}

impl Evaluation {
    /// An evaluation without runs.
    pub(super) fn new(value: f64, agent_count: u32, length: Length) -> Self {
        Evaluation { value, agent_count, runs: Vec::new(), length, check: None }
    }

    /// When the window of its runs closes, in seconds. A search may have chosen another time than `scenario` has.
    pub fn closes_s(&self, scenario: &ceiling_scenario::Scenario) -> f64 {
        let chosen = self.length.horizon.and_then(|horizon| horizon.duration);
        chosen.map_or_else(|| scenario.closes_at(self.agent_count).as_s(), SimDuration::as_s)
    }

    pub(super) fn first(&self) -> &RunSummary {
        &self.runs[0].summary
    }

    /// The volume of a whole run, by that of its own runs.
    pub(super) fn volume(&self) -> Volume {
        let counts = || self.runs.iter().map(|run| run.summary.counts);
        let all = Volume {
            event_count: counts().map(|counts| counts.events as f64).sum(),
            workflow_count: counts().map(|counts| counts.completed as f64).sum(),
        };
        all.scaled(1.0 / (self.length.share * self.runs.len() as f64))
    }

    /// The larger ÷ the smaller of its size and another, and then of its value and another.
    fn distance(&self, value: f64, agent_count: u32) -> (f64, f64) {
        let ratio = |one: f64, other: f64| if one == other { 1.0 } else { (one / other).max(other / one) };
        (ratio(self.agent_count.into(), agent_count.into()), ratio(self.value, value))
    }
}

/// The share of the events that a run may take up to which one is tried.
const RUN_BUDGET_SHARE: f64 = 0.8;

/// Values that differ by no more than this factor get runs of one length, so that their replicates meet the same work.
const NEIGHBOUR_FACTOR_MAX: f64 = 1.15;

/// How often the first runs at a value are repeated at a greater length.
const RETRY_COUNT_MAX: usize = 4;

/// Why a search ends early.
#[derive(Debug)]
pub(super) enum Halt {
    /// The next runs would take more events than the budget has left.
    BudgetSpent,
    /// The scenario does not allow the next value.
    OutOfRange,
    /// A run has failed.
    Failed(ExperimentError),
}

/// The runs of a search.
pub(super) struct Evaluations<'a> {
    pub(super) variable: &'a dyn Variable,
    topology: usize,
    pub(super) execution: &'a Execution<'a>,
    event_count_max: u64,
    pub(super) event_count: std::cell::Cell<u64>,
    pub(super) done: Vec<Evaluation>,
    /// Whether only busy shares are needed, so that runs may be shorter or longer than the scenario's.
    pub(super) chooses_lengths: bool,
    pub(super) glances: Vec<Evaluation>,
    /// Whether a glance shows the load of a longer run; `None` until that is tested.
    pub(super) are_glances_valid: Option<bool>,
    /// By value: the excess load of the busiest coordinator in each replicate, from the random placement of agents.
    excesses: Vec<(f64, Vec<Option<Excess>>)>,
    /// The size of the swarm at each value that was measured.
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
            are_glances_valid: None,
            chooses_lengths: false,
            glances: Vec::new(),
            excesses: Vec::new(),
            sizes: Vec::new(),
        }
    }

    /// The load of the busiest coordinator in each of the first replicates at a value, less its mean over all
    /// placements of the agents; `None` if that is not known.
    pub(super) fn excesses(&mut self, value: f64, replicate_count: u32) -> Option<Vec<Excess>> {
        let place = self.excesses.iter().position(|(known, _)| *known == value).unwrap_or_else(|| {
            self.excesses.push((value, Vec::new()));
            self.excesses.len() - 1
        });
        let known_count = self.excesses[place].1.len() as u32;
        if known_count < replicate_count {
            let (scenario, agent_count) = self.variable.at(value)?;
            let topology = &scenario.topologies[self.topology];
            let of_replicate = |replicate| Excess::of_placement(&scenario, topology, agent_count, replicate);
            self.excesses[place].1.extend((known_count..replicate_count).map(of_replicate));
        }
        self.excesses[place].1.iter().take(replicate_count as usize).copied().collect()
    }

    /// The first replicates at a value. Missing ones are run.
    pub(super) fn runs(&mut self, value: f64, replicate_count: u32) -> Result<&[RunResult], Halt> {
        self.runs_of(value, None, replicate_count)
    }

    /// The first replicates of the smallest swarm, with its size.
    pub(super) fn runs_of_smallest(
        &mut self,
        value: f64,
        replicate_count: u32,
    ) -> Result<(u32, &[RunResult]), Halt> {
        let (value, smallest) = self.variable.of_smallest(value).ok_or(Halt::OutOfRange)?;
        Ok((smallest, self.runs_of(value, Some(smallest), replicate_count)?))
    }

    /// The size of a run at a value, by the nearest that was run.
    pub(super) fn run_size(&self, value: f64) -> RunSize {
        let even = self.variable.at(value).filter(|(scenario, _)| !has_common_shocks(scenario));
        let Some((scenario, agent_count)) = even else { return RunSize::Small };
        let share = self.length(&scenario, value, agent_count).share;
        self.volume(value, agent_count).map_or(RunSize::Small, |volume| volume.scaled(share).size())
    }

    /// `size`, or the largest swarm of which a run will not take more events than the scenario allows, as far as that
    /// can be told from the growth between the two largest swarms so far.
    pub(super) fn within_run_budget(&self, size: f64) -> f64 {
        let Some((scenario, agent_count)) = self.variable.at(size) else { return size };
        let mut known: Vec<(f64, f64)> =
            self.measured().map(|one| (one.value, one.volume().event_count)).collect();
        known.sort_by(|one, other| one.0.total_cmp(&other.0));
        let Some((largest, events)) = known.pop() else { return size };
        let growth = known.pop().map_or(1.0, |(smaller, fewer)| {
            (libm::log(events / fewer) / libm::log(largest / smaller)).max(1.0)
        });
        let share = self.length(&scenario, size, agent_count).share;
        let room = RUN_BUDGET_SHARE * scenario.budget.events as f64 / (share * events);
        size.min(largest * libm::pow(room, 1.0 / growth))
    }

    /// All that was run, with glances only where there is nothing else, by value.
    pub(super) fn into_all(self) -> Vec<Evaluation> {
        let mut all = self.done;
        for glance in self.glances {
            if all.iter().all(|one| one.value != glance.value) {
                all.push(glance);
            }
        }
        all.sort_by(|one, other| {
            one.value.total_cmp(&other.value).then(one.agent_count.cmp(&other.agent_count))
        });
        all
    }

    fn measured(&self) -> impl Iterator<Item = &Evaluation> {
        self.done.iter().chain(&self.glances)
    }

    /// Size of the swarm at a value.
    pub(super) fn agent_count(&self, value: f64) -> Result<u32, Halt> {
        let read = || self.variable.at(value).map(|(_, agent_count)| agent_count);
        self.known_size(value).or_else(read).ok_or(Halt::OutOfRange)
    }

    /// The size of the swarm at a value that was measured before.
    fn known_size(&self, value: f64) -> Option<u32> {
        self.sizes.iter().find(|(known, _)| *known == value).map(|(_, agent_count)| *agent_count)
    }

    fn runs_of(&mut self, value: f64, size: Option<u32>, replicate_count: u32) -> Result<&[RunResult], Halt> {
        // Reading a scenario takes long, so it is avoided if no run is missing.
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
        let is_it = |one: &Evaluation| one.value == value && one.agent_count == agent_count;
        let place = self.done.iter().position(is_it).unwrap_or(self.done.len());
        if self.done.get(place).is_none_or(|one| one.runs.len() < replicate_count as usize) {
            let (scenario, _) = read.or_else(|| self.variable.at(value)).ok_or(Halt::OutOfRange)?;
            match self.done.get(place) {
                Some(one) => {
                    let further = self.further_runs(&scenario, one, replicate_count)?;
                    self.done[place].runs.extend(further);
                }
                None => self.add(&scenario, value, agent_count, replicate_count)?,
            }
        }
        Ok(&self.done[place].runs[..replicate_count as usize])
    }

    /// Does the first runs at a value, and again at a greater length while they show that they were too short.
    fn add(
        &mut self,
        scenario: &Model,
        value: f64,
        agent_count: u32,
        replicate_count: u32,
    ) -> Result<(), Halt> {
        let is_chosen = self.settled_length(value, agent_count).is_none();
        let mut length = self.length(scenario, value, agent_count);
        let place = self.done.len();
        for _ in 0..=RETRY_COUNT_MAX {
            let mut new = Evaluation::new(value, agent_count, length);
            new.runs = self.further_runs(scenario, &new, replicate_count)?;
            // The budget of a run is meant for the scenario's own length.
            let is_too_long = length.share > 1.0 && new.first().status == RunStatus::Unstable;
            let misleads = length.share < 1.0 && is_held_up(new.first());
            self.chooses_lengths &= !misleads;
            if is_too_long || misleads {
                new = Evaluation { length: Length::whole(new.volume()), runs: Vec::new(), ..new };
                new.runs = self.further_runs(scenario, &new, replicate_count)?;
            }
            self.done.truncate(place);
            self.done.push(new);
            let better = self.chosen_length(scenario, value, agent_count);
            if !is_chosen
                || is_too_long
                || misleads
                || !length.is_refuted(scenario, self.done[place].first(), better)
            {
                break;
            }
            length = better;
        }
        Ok(())
    }

    /// Runs the replicates that an evaluation lacks, if the rest of the budget is enough for them.
    pub(super) fn further_runs(
        &self,
        scenario: &Model,
        one: &Evaluation,
        replicate_count: u32,
    ) -> Result<Vec<RunResult>, Halt> {
        let replicates = one.runs.len() as u32..replicate_count;
        let of_whole = self.volume(one.value, one.agent_count).map_or(0.0, |volume| volume.event_count);
        let expected = of_whole * one.length.share * replicates.len() as f64;
        if self.event_count.get() as f64 + expected > self.event_count_max as f64 {
            return Err(Halt::BudgetSpent);
        }
        let cell = Cell { topology: self.topology, agent_count: one.agent_count };
        let scenario = one.length.applied(Cow::Borrowed(scenario));
        let runs = runs_of_cell(&scenario, cell, replicates, self.execution).map_err(Halt::Failed)?;
        self.event_count
            .update(|count| count + runs.iter().map(|run| run.summary.counts.events).sum::<u64>());
        Ok(runs)
    }

    /// Whether the rest of the budget is enough for so many further runs at a value that was measured.
    pub(super) fn affords(&self, value: f64, run_count: f64) -> bool {
        let known = self.done.iter().find(|one| one.value == value);
        let expected = known.map_or(0.0, |one| run_count * one.first().counts.events as f64);
        self.event_count.get() as f64 + expected <= self.event_count_max as f64
    }

    /// The length of runs at a value.
    pub(super) fn length(&self, scenario: &Model, value: f64, agent_count: u32) -> Length {
        self.settled_length(value, agent_count)
            .unwrap_or_else(|| self.chosen_length(scenario, value, agent_count))
    }

    /// The length that all runs of the search must have, or that a neighbour has.
    fn settled_length(&self, value: f64, agent_count: u32) -> Option<Length> {
        let neighbour = nearest(self.not_overloaded(), value, agent_count).filter(|one| {
            let (of_sizes, of_values) = one.distance(value, agent_count);
            of_sizes.max(of_values) <= NEIGHBOUR_FACTOR_MAX
        });
        self.variable.length().or(neighbour.map(|one| one.length))
    }

    /// The length that the runs so far suggest: the nearest one, and the largest that shows the tail of the latencies.
    fn chosen_length(&self, scenario: &Model, value: f64, agent_count: u32) -> Length {
        let volume =
            self.volume(value, agent_count).unwrap_or_else(|| Volume::guessed(scenario, agent_count));
        if !self.chooses_lengths {
            return Length::whole(volume);
        }
        let followed = self.not_overloaded().map(Evaluation::first).filter(|run| is_followed(run));
        let nearest = nearest(self.not_overloaded(), value, agent_count).map(Evaluation::first);
        let references = nearest.into_iter().chain(followed.max_by_key(|run| run.counts.completed)).collect();
        let topology = &scenario.topologies[self.topology];
        LengthChoice { scenario, topology, agent_count, volume, references }.length()
    }

    fn not_overloaded(&self) -> impl Iterator<Item = &Evaluation> {
        self.done.iter().filter(|one| start_up(one.first()).is_some())
    }

    /// The expected volume of a whole run; `None` before the first run. It is that of the nearest run, in proportion to the
    /// agents if they bring their work; at the same size it grows at most in proportion to the value.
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

/// Some replicates of one cell.
pub(super) fn runs_of_cell(
    scenario: &Model,
    cell: Cell,
    replicates: Range<u32>,
    execution: &Execution<'_>,
) -> Result<Vec<RunResult>, ExperimentError> {
    let cells = execute_replicates(&Plan { scenario, cells: vec![cell] }, replicates, execution)?;
    Ok(cells.into_iter().flat_map(|cell| cell.runs).collect())
}

/// The evaluation that is nearest in size, then in value.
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
