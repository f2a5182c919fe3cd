//! Searches over the value of a scenario key, to find the largest supported load or the smallest sufficient setting.

use std::borrow::Cow;

use ceiling_experiment::run::{Execution, ExperimentError};
use ceiling_scenario::{CeilingQuestion, Scenario};

use super::both_ways::bracket_both_ways;
use super::bracket::bracket_at_ends;
use super::check::Written;
use super::ending::Ending;
use super::evaluations::Halt;
use super::find::search;
use super::found::FoundCeiling;
use super::goal::Goal;
use super::peak::PeakSearch;
use super::search::Search;
use super::stages::Stages;
use super::variable::{Range, Variable};

/// The largest factor by which a value may differ from that of the scenario.
const FACTOR_MAX: f64 = 65_536.0;

/// From this value upward, a whole number such as a quota of tokens is estimated, because runs cannot distinguish its
/// consecutive values.
const FINE_MIN: f64 = 1_000.0;

/// A scenario parameterized by the value of one key.
#[derive(Clone, Copy)]
pub struct VariedScenario<'a> {
    /// The scenario at a value; `None` if the value is not allowed.
    pub read: &'a dyn Fn(f64) -> Option<Scenario>,
    /// Whether only whole numbers are allowed.
    pub is_whole: bool,
    /// The number of agents.
    pub agent_count: u32,
    /// Whether the value sets that number too, so that the scenario has it.
    pub varies_agents: bool,
    /// Index of the topology.
    pub topology: usize,
}

impl VariedScenario<'_> {
    /// Searches `range` in stages, each of which starts with `begin`. Only a search for a load has a `start`.
    fn search(
        self,
        question: &CeilingQuestion,
        (range, start): (Range, Option<f64>),
        execution: &Execution<'_>,
        reported: fn(&FoundCeiling) -> Option<f64>,
        begin: impl Fn(&mut Search<'_>) -> Result<Ending, Halt>,
    ) -> Result<FoundCeiling, ExperimentError> {
        let mut values = start.into_iter().chain([range.min, range.max]);
        let Some(scenario) = values.find_map(self.read) else {
            return Ok(FoundCeiling { ending: Ending::OutOfRange, ..FoundCeiling::unknown() });
        };
        let stage = |goal: &Goal<'_>, range| {
            let read = |value| Some(goal.simulated(&(self.read)(value)?).into_owned());
            search(&VariedScenario { read: &read, ..self }, self.topology, goal, range, execution, &begin)
        };
        let at = &|value| self.at(value).map(|(scenario, agent_count)| (scenario.into_owned(), agent_count));
        let stages = Stages {
            written: Written { at, topology: self.topology, question, execution },
            scenario: &scenario,
            adds_load: start.is_some_and(|start| self.adds_load(start)),
            stage: &stage,
            reported: &reported,
        };
        stages.search(range)
    }

    /// Whether the key raises the arrivals, near the scenario's own value `start`.
    fn adds_load(self, start: f64) -> bool {
        self.adds_load_at(start) || !self.is_whole && self.adds_load_at(start / 2.0)
    }
}

impl Variable for VariedScenario<'_> {
    fn at(&self, value: f64) -> Option<(Cow<'_, Scenario>, u32)> {
        let scenario = (self.read)(value)?;
        let agent_count = if self.varies_agents { scenario.agents.of_first_cell() } else { self.agent_count };
        Some((Cow::Owned(scenario), agent_count))
    }

    fn of_smallest(&self, value: f64) -> Option<(f64, u32)> {
        Some((value, (self.read)(value)?.agent_count_min()))
    }
}

/// Searches for the boundary of the values at which all criteria hold, by alternately doubling and halving `start`.
///
/// # Errors
/// Returns an error if a run fails.
pub fn find_load(
    varied: VariedScenario<'_>,
    start: f64,
    question: &CeilingQuestion,
    execution: &Execution<'_>,
) -> Result<FoundCeiling, ExperimentError> {
    let min = if varied.is_whole { 1.0 } else { start / FACTOR_MAX };
    let range = Range { min, max: start * FACTOR_MAX, is_whole: varied.is_whole };
    let reported = |found: &FoundCeiling| found.estimate.map(|estimate| estimate.mean).or(found.holds_at);
    let read = |value| Some((varied.read)(value)?.steady().as_searched(question).into_owned());
    let variable = &VariedScenario { read: &read, ..varied };
    let adds_load = varied.adds_load(start);
    PeakSearch { variable, topology: varied.topology, question, execution, start }.then(range, |range| {
        varied.search(question, (range, Some(start)), execution, reported, |search| {
            let bracket = search.bracket(|objective, range, _| {
                bracket_both_ways(objective, range, range.nearest(start), adds_load)
            })?;
            search.refine(&bracket)
        })
    })
}

/// Searches between `min` and `max` for the value at which all criteria start to hold, in either direction. For an
/// integer key, each value is decided by the mean of a block of replicates, and the result is in
/// [`FoundCeiling::holds_at`].
///
/// # Errors
/// Returns an error if a run fails.
pub fn find_need(
    varied: VariedScenario<'_>,
    (min, max): (f64, f64),
    question: &CeilingQuestion,
    execution: &Execution<'_>,
) -> Result<FoundCeiling, ExperimentError> {
    let range = Range { min, max, is_whole: varied.is_whole };
    let is_fine = min >= FINE_MIN && (varied.read)(min).is_some_and(|scenario| scenario.has_behavior());
    varied.search(question, (range, None), execution, FoundCeiling::reported_setting, |search| {
        let bracket = search.bracket(bracket_at_ends)?;
        if varied.is_whole && !is_fine { search.decide(&bracket) } else { search.refine(&bracket) }
    })
}
