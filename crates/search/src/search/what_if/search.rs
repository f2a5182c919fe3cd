//! Searches a variant for its ceiling with a stated effort. This is the only place that chooses the kind of search.

use ceiling_experiment::analysis::SamplingError;
use ceiling_experiment::run::{Cell, CellResult, ExperimentError};
use ceiling_scenario::{CeilingQuestion, Lack, Limit, Scenario, VariedKey};

use super::searched::Searched;
use super::variant::{Edit, Variant};
use crate::judge::{is_of_cost, may_deadlock};
use crate::search::ceiling::{find, has_same_runs};
use crate::search::{
    FoundBeside, FoundCeiling, Purpose, VariedScenario, find_ceiling_beside, find_enough_agents, find_load,
    find_need,
};

/// How far a search goes. It never goes further than the scenario's `[ceiling]` allows.
#[derive(Clone, Copy, Debug)]
pub struct SearchEffort {
    /// The most events.
    pub event_count_max: u64,
    /// The relative half-width of the interval that suffices.
    pub precision: f64,
    /// The most agents.
    pub agent_count_max: u32,
    /// The agent count or load at which the search starts, instead of the scenario's own.
    pub start: Option<f64>,
    /// What the result is for.
    pub purpose: Purpose,
}

impl SearchEffort {
    /// All that the scenario allows.
    pub const FULL: SearchEffort = SearchEffort {
        event_count_max: u64::MAX,
        precision: 0.0,
        agent_count_max: u32::MAX,
        start: None,
        purpose: Purpose::Comparison,
    };

    /// At most this many events.
    pub fn within(event_count: f64) -> SearchEffort {
        SearchEffort { event_count_max: event_count as u64, ..SearchEffort::FULL }
    }

    /// The requirements and settings of a search.
    fn question(self, scenario: &Scenario) -> CeilingQuestion {
        let mut question = scenario.ceiling.clone();
        question.event_count_max = question.event_count_max.min(self.event_count_max);
        question.precision = question.precision.max(self.precision);
        question.agent_count_max = question.agent_count_max.min(self.agent_count_max);
        // A backlog saturates some resource at any setting. Without a time limit, it only has to finish.
        if may_deadlock(scenario) && scenario.lasts_until_done() && question.is_of_utilizations() {
            question.limits.clear();
        }
        question
    }
}

impl Variant<'_> {
    /// Searches for the value of `searched` at which a limit is reached. Its interval includes the error of the
    /// measurements on which the scenario rests. The result is [unknown](FoundCeiling::unknown) if the variant is
    /// invalid, or has no limit to reach.
    ///
    /// # Errors
    /// Fails if a run fails.
    ///
    /// # Panics
    /// Panics if the topology does not exist.
    pub fn search(&self, searched: &Searched, effort: SearchEffort) -> Result<FoundCeiling, ExperimentError> {
        self.search_after(&[], searched, effort)
    }

    /// Like [`Variant::search`], but does not repeat the runs in `grid`, which must be this variant's.
    pub fn search_after(
        &self,
        grid: &[CellResult],
        searched: &Searched,
        effort: SearchEffort,
    ) -> Result<FoundCeiling, ExperimentError> {
        let Some(written) = self.scenario().filter(|own| !self.has_nothing_to_find(own, searched)) else {
            return Ok(FoundCeiling::unknown());
        };
        if written.origin.may_overstate_work() {
            return Ok(FoundCeiling::unknown());
        }
        if let Some((limit, _)) = Lack::first_among(&written, &written.ceiling.limits) {
            return Ok(FoundCeiling { unmeasured: vec![limit.clone()], ..FoundCeiling::unknown() });
        }
        let mut scenario = written.length().long_enough().into_owned();
        let grid = if scenario.horizon == written.horizon { grid } else { &[] };
        let question = &effort.question(&scenario);
        let execution = &self.execution;
        let Cell { topology, agent_count } = self.cell;
        // Agents that come as needed still end at the most that the search may try.
        let count_max = scenario.unqueued().workflow_count().max(question.agent_count_max.into());
        let is_in_range =
            |own: &Scenario| !own.agents.are_as_needed() || own.unqueued().workflow_count() <= count_max;
        let read = &|value: f64| {
            self.with(searched.settings(value).unwrap_or_default())
                .edited(Edit::LongEnough)
                .scenario()
                .filter(is_in_range)
        };
        let varied = |key: &VariedKey| VariedScenario {
            read,
            is_whole: key.is_whole,
            agent_count,
            varies_agents: key.agent_count(1.0).is_some(),
            topology,
        };

        let mut found = match searched {
            Searched::Agents => {
                if let Some(start) = effort.start {
                    scenario.agents.set_count((start as u32).min(question.agent_count_max).max(1));
                }
                find(&scenario, topology, question, execution, effort.purpose, grid)
            }
            Searched::Load(key) => {
                find_load(varied(key), effort.start.unwrap_or(key.value), question, execution)
            }
            Searched::Need(key, ends) if VariedKey::is_size(&key.key) => {
                find_enough_agents(&scenario, topology, *ends, question, execution)
            }
            Searched::Need(key, ends) => find_need(varied(key), *ends, question, execution),
        }?;
        found.add_measurement_error(&scenario);
        Ok(found)
    }

    /// Searches the agent count with runs that are paired with those of `known`, the ceiling of a similar variant. Returns
    /// `None` if the variant is invalid.
    ///
    /// # Errors
    /// Fails if a run fails.
    pub fn search_beside(
        &self,
        known: &FoundCeiling,
        effort: SearchEffort,
    ) -> Result<Option<FoundBeside>, ExperimentError> {
        let Some(scenario) = self.edited(Edit::LongEnough).scenario() else { return Ok(None) };
        let question = effort.question(&scenario);
        let mut beside =
            find_ceiling_beside(&scenario, self.cell.topology, &question, known, &self.execution)?;
        if let FoundBeside::Again(found) = &mut beside {
            found.add_measurement_error(&scenario);
        }
        Ok(Some(beside))
    }

    /// Whether the variant is valid, and has the same events as the runs at the `known` ceiling.
    pub fn has_runs_of(&self, known: &FoundCeiling) -> Result<bool, ExperimentError> {
        self.scenario()
            .map_or(Ok(false), |own| has_same_runs(&own, self.cell.topology, known, &self.execution))
    }

    /// Returns `true` for a search of the load of a replay in which no load can violate a requirement.
    fn has_nothing_to_find(&self, scenario: &Scenario, searched: &Searched) -> bool {
        // A search over the agents of a job log asks how many workers it needs.
        let are_jobs = scenario.recording.as_ref().is_some_and(|recording| recording.has_jobs)
            && !scenario.replay().counts_users();
        let is_of_load = match searched {
            Searched::Agents => !are_jobs,
            Searched::Load(key) if are_jobs => key.is_total_rate(),
            Searched::Load(_) => self.loaded().is_some_and(|loaded| *searched == Searched::load_of(loaded)),
            Searched::Need(..) => false,
        };
        is_of_load
            && scenario.replay().has_no_limit(&scenario.topologies[self.cell.topology])
            && !scenario
                .ceiling
                .limits
                .iter()
                .any(|limit| is_of_cost(limit) || is_below_work(scenario, limit))
    }
}

/// Whether the recorded requests violate `limit` at any load.
fn is_below_work(scenario: &Scenario, limit: &Limit) -> bool {
    let recorded = SamplingError::of(scenario).zip(limit.figure());
    let least = recorded.and_then(|(recorded, metric)| recorded.latency_without_waits(metric));
    least.is_some_and(|least| least.mean > limit.level)
}
