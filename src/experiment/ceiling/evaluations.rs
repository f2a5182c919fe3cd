//! Evaluations: the runs of a search, each done once, and the rest of its event budget.

use std::ops::Range;

use super::super::{Cell, Execution, ExperimentError, Plan, RunResult, execute_replicates};
use super::length::{Length, RunSize, glance, has_constant_work};
use super::variable::Variable;
use crate::analysis::Excess;
use crate::metrics::ResourceLoad;
use crate::scenario::{Horizon, Scenario};

/// The runs of one topology at one value of what is searched.
#[derive(Clone, Debug)]
pub struct Evaluation {
    /// The value: the number of agents, unless something else is searched.
    pub value: f64,
    /// Size of the swarm.
    pub agent_count: u32,
    /// Its runs, by replicate, from zero without a gap.
    pub runs: Vec<RunResult>,
}

/// The share of the events that a run may take up to which one is tried.
const RUN_BUDGET_SHARE: f64 = 0.8;

/// The share of the load of a longer run that a glance at the same value must show.
const GLANCE_LOAD_RATIO_MIN: f64 = 0.6;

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
    variable: &'a dyn Variable,
    topology: usize,
    pub(super) execution: &'a Execution<'a>,
    event_count_max: u64,
    pub(super) event_count: u64,
    pub(super) done: Vec<Evaluation>,
    /// The length of the runs of each, with its share of a whole run.
    lengths: Vec<(Length, f64)>,
    /// Whether runs may be shortened.
    is_part_enough: bool,
    /// Glances, each with the part of a whole run that it took.
    glances: Vec<(Evaluation, f64)>,
    /// Whether a glance shows the load of a longer run; `None` until that is tested.
    are_glances_valid: Option<bool>,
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
            event_count: 0,
            done: Vec::new(),
            lengths: Vec::new(),
            are_glances_valid: None,
            is_part_enough: false,
            glances: Vec::new(),
            excesses: Vec::new(),
            sizes: Vec::new(),
        }
    }

    /// Allows runs to be shortened.
    pub(super) fn in_parts(self, is_part_enough: bool) -> Self {
        Evaluations { is_part_enough, ..self }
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

    /// A glance at a value, if that is enough to see on which side of the limits it is, and much shorter than a run.
    pub(super) fn glance(&mut self, value: f64) -> Result<Option<&RunResult>, Halt> {
        if self.glanced(value).is_none() {
            let (scenario, agent_count) = self.variable.at(value).ok_or(Halt::OutOfRange)?;
            let expected = self.events_of_run(value, agent_count).filter(|_| self.is_part_enough);
            let shorter = expected.and_then(|event_count| glance(&scenario, event_count, &self.done));
            let Some((scenario, part)) = shorter else { return Ok(None) };
            if !self.are_glances_valid(scenario.horizon)? {
                return Ok(None);
            }
            self.afford(value, agent_count, part)?;
            let runs = self.execute(&scenario, agent_count, 0..1)?;
            self.glances.push((Evaluation { value, agent_count, runs }, part));
        }
        Ok(self.glanced(value))
    }

    /// Whether a glance at the largest swarm that was run shows about all its loads. It does not where a load builds up
    /// slowly: clients begin with a long pause, or histories grow.
    fn are_glances_valid(&mut self, horizon: Horizon) -> Result<bool, Halt> {
        if let Some(are_valid) = self.are_glances_valid {
            return Ok(are_valid);
        }
        let Some(largest) = self.done.iter().max_by_key(|one| one.agent_count) else { return Ok(false) };
        let loads = largest.runs.first().map(limiting_loads).unwrap_or_default();
        let (scenario, agent_count) = self.variable.at(largest.value).ok_or(Halt::OutOfRange)?;
        let runs = self.execute(&Scenario { horizon, ..scenario.into_owned() }, agent_count, 0..1)?;
        let glanced = limiting_loads(&runs[0]);
        let is_shown = |load: &ResourceLoad| {
            glanced.iter().any(|other| {
                other.sort() == load.sort() && other.busy_ratio >= GLANCE_LOAD_RATIO_MIN * load.busy_ratio
            })
        };
        let are_valid = !loads.is_empty() && loads.iter().all(is_shown);
        Ok(*self.are_glances_valid.insert(are_valid))
    }

    /// Runs replicates, and counts their events.
    fn execute(
        &mut self,
        scenario: &Scenario,
        agent_count: u32,
        replicates: Range<u32>,
    ) -> Result<Vec<RunResult>, Halt> {
        let cell = Cell { topology: self.topology, agent_count };
        let runs = runs_of_cell(scenario, cell, replicates, self.execution).map_err(Halt::Failed)?;
        self.event_count += runs.iter().map(|run| run.summary.counts.events).sum::<u64>();
        Ok(runs)
    }

    /// The glance at a value, if one was taken.
    pub(super) fn glanced(&self, value: f64) -> Option<&RunResult> {
        self.glances.iter().find(|(one, _)| one.value == value)?.0.runs.first()
    }

    /// The size of the whole run at a value, by the nearest that was run.
    pub(super) fn run_size(&self, value: f64) -> RunSize {
        // Epochs, bursts and faults move all workflows of a run together.
        let steady = self.variable.at(value).filter(|(scenario, _)| has_constant_work(scenario));
        let Some((_, agent_count)) = steady else { return RunSize::Small };
        let nearest = self.nearest(value, agent_count).map(|(one, _)| one.runs[0].summary.counts);
        nearest.zip(self.events_of_run(value, agent_count)).map_or(RunSize::Small, |(counts, event_count)| {
            RunSize::of(event_count, event_count * counts.completed as f64 / counts.events as f64)
        })
    }

    /// `size`, or the largest swarm of which a run will not take more events than the scenario allows, as far as that
    /// can be told from the growth between the two largest swarms so far.
    pub(super) fn within_run_budget(&self, size: f64) -> f64 {
        let Some((scenario, _)) = self.variable.at(size) else { return size };
        let mut known: Vec<(f64, f64)> =
            self.measured().map(|(one, part)| (one.value, events(one, part))).collect();
        known.sort_by(|one, other| one.0.total_cmp(&other.0));
        let Some((largest, events)) = known.pop() else { return size };
        let growth = known.pop().map_or(1.0, |(smaller, fewer)| {
            (libm::log(events / fewer) / libm::log(largest / smaller)).max(1.0)
        });
        let room = RUN_BUDGET_SHARE * scenario.budget.events as f64 / events;
        size.min(largest * libm::pow(room, 1.0 / growth))
    }

    /// All that was run, with glances only where there is nothing else, by value.
    pub(super) fn into_all(self) -> Vec<Evaluation> {
        let mut all = self.done;
        for (glance, _) in self.glances {
            if all.iter().all(|one| one.value != glance.value) {
                all.push(glance);
            }
        }
        all.sort_by(|one, other| {
            one.value.total_cmp(&other.value).then(one.agent_count.cmp(&other.agent_count))
        });
        all
    }

    /// What was run, each with the part of a whole run.
    fn measured(&self) -> impl Iterator<Item = (&Evaluation, f64)> {
        let glances = self.glances.iter().map(|(one, part)| (one, *part));
        self.done
            .iter()
            .zip(self.lengths.iter().map(|(_, share)| *share))
            .chain(glances)
            .filter(|(one, _)| !one.runs.is_empty())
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
        let place = self.done.iter().position(is_it);
        let first = place.map_or(0, |place| self.done[place].runs.len() as u32);
        let mut known = place.map(|place| self.lengths[place]);
        let mut runs = Vec::new();
        if first < replicate_count {
            let (scenario, _) = read.or_else(|| self.variable.at(value)).ok_or(Halt::OutOfRange)?;
            let (length, share) = *known.get_or_insert_with(|| self.length(&scenario, value, agent_count));
            self.afford(value, agent_count, share * f64::from(replicate_count - first))?;
            runs = self.execute(&length.applied(scenario), agent_count, first..replicate_count)?;
        }
        let place = place.unwrap_or_else(|| {
            self.done.push(Evaluation { value, agent_count, runs: Vec::new() });
            self.lengths.push(known.unwrap_or((Length::WHOLE, 1.0)));
            self.done.len() - 1
        });
        self.done[place].runs.extend(runs);
        Ok(&self.done[place].runs[..replicate_count as usize])
    }

    /// The length that is enough at a value, with its share of a whole run.
    fn length(&self, scenario: &Scenario, value: f64, agent_count: u32) -> (Length, f64) {
        let event_count = self.events_of_run(value, agent_count).filter(|_| self.is_part_enough);
        let enough = |event_count| Length::enough(scenario, self.topology, event_count, &self.done);
        let length = event_count.map_or(Length::WHOLE, enough);
        (length, length.share(scenario))
    }

    /// Checks whether the rest of the budget is enough for `run_count` whole runs.
    fn afford(&self, value: f64, agent_count: u32, run_count: f64) -> Result<(), Halt> {
        let expected = self.events_of_run(value, agent_count).map_or(0.0, |events| events * run_count);
        let is_enough = self.event_count as f64 + expected <= self.event_count_max as f64;
        if is_enough { Ok(()) } else { Err(Halt::BudgetSpent) }
    }

    /// The expected number of events of a whole run; `None` before the first run. It is estimated from the events per
    /// agent of the run nearest in size, then in value; at the same size events grow at most in proportion to the
    /// value.
    fn events_of_run(&self, value: f64, agent_count: u32) -> Option<f64> {
        let (nearest, part) = self.nearest(value, agent_count)?;
        let per_agent = events(nearest, part) / f64::from(nearest.agent_count);
        let growth = if nearest.agent_count == agent_count { ratio(nearest, value) } else { 1.0 };
        Some(growth * per_agent * f64::from(agent_count))
    }

    /// What was run nearest in size, then in value, with its share of a whole run.
    fn nearest(&self, value: f64, agent_count: u32) -> Option<(&Evaluation, f64)> {
        let distance = |one: &Evaluation| one.agent_count.abs_diff(agent_count);
        self.measured().min_by(|(one, _), (other, _)| {
            distance(one).cmp(&distance(other)).then(ratio(one, value).total_cmp(&ratio(other, value)))
        })
    }
}

/// Some replicates of one cell.
pub(super) fn runs_of_cell(
    scenario: &Scenario,
    cell: Cell,
    replicates: Range<u32>,
    execution: &Execution<'_>,
) -> Result<Vec<RunResult>, ExperimentError> {
    let cells = execute_replicates(&Plan { scenario, cells: vec![cell] }, replicates, execution)?;
    Ok(cells.into_iter().flat_map(|cell| cell.runs).collect())
}

/// The loads of a run that limit the size of the swarm.
fn limiting_loads(run: &RunResult) -> Vec<ResourceLoad> {
    run.summary.figures.resources().iter().filter(|load| load.is_limit()).cloned().collect()
}

/// The larger of two values ÷ the smaller.
fn ratio(one: &Evaluation, value: f64) -> f64 {
    (one.value / value).max(value / one.value)
}

/// The events of a whole run, by those of its part.
fn events(one: &Evaluation, part: f64) -> f64 {
    let events: u64 = one.runs.iter().map(|run| run.summary.counts.events).sum();
    events as f64 / part / one.runs.len() as f64
}

#[cfg(test)]
mod tests {
    use super::super::samples::{PLAINLY, hubs};
    use super::super::variable::Size;
    use super::*;

    /// Whether glances were taken at two sizes, and the largest swarm that is tried, after a run of 100 agents.
    fn seen(overrides: &[&str]) -> ([Option<u64>; 2], f64) {
        let scenario = hubs(overrides);
        let variable = Size { scenario: &scenario };
        let mut evaluations = Evaluations::new(&variable, 0, &PLAINLY, 100_000_000).in_parts(true);
        assert!(evaluations.runs(100.0, 1).is_ok(), "a small run fits into the budget");
        let largest = evaluations.within_run_budget(100_000.0);
        let glance = |value| {
            let run = evaluations.glance(value).unwrap_or_else(|halt| panic!("{halt:?}"));
            run.map(|run| run.summary.counts.events)
        };
        ([1_000.0, 20_000.0].map(glance), largest)
    }

    #[test]
    fn a_glance_at_a_large_swarm_takes_a_small_part_of_a_run() {
        let ([small, large], _) = seen(&["topology.near.coordination.hub.cores=1000"]);
        assert_eq!(small, None, "a whole run takes no longer");
        assert!(large.is_some_and(|events| (50_000..1_000_000).contains(&events)), "{large:?}");
    }

    #[test]
    fn no_glance_is_taken_where_the_load_comes_later() {
        let overrides = [
            "topology.near.coordination.hub.cores=1000",
            "duration=3600 s",
            "workload.arrivals.closed.think=50 s",
        ];
        assert_eq!(seen(&overrides).0, [None, None]);
    }

    #[test]
    fn no_swarm_is_tried_whose_run_would_exceed_its_budget() {
        let cores = "topology.near.coordination.hub.cores=1000";
        let [few, many] =
            ["budget.events=1000000", "budget.events=2000000"].map(|events| seen(&[cores, events]).1);
        assert!((500.0..10_000.0).contains(&few) && (many / few - 2.0).abs() < 1e-9, "{few} and {many}");
    }
}
