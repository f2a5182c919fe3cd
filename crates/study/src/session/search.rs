//! Searches a study's topologies for ceilings (over the agent count, a load or any other key) and for crossovers.

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::{CeilingQuestion, Limit, Loaded, Model, VariedKey};

use super::{CeilingRow, CrossoverRow, Searched, Study};
use crate::experiment::{
    Cell, Execution, ExperimentError, FoundCeiling, VariedScenario, find_ceiling, find_ceiling_and_law,
    find_crossover, find_enough_agents, find_load, find_need,
};
use crate::internal::{SamplingError, is_of_cost, may_deadlock};

impl Study {
    /// Searches one topology for the value at which a limit is reached. `loaded` must be a combination of this study.
    ///
    /// # Errors
    /// Fails if a run fails.
    ///
    /// # Panics
    /// Panics if the topology does not exist.
    pub fn search_topology(
        &self,
        loaded: &Loaded,
        topology: usize,
        searched: &Searched,
        execution: &Execution<'_>,
    ) -> Result<CeilingRow, ExperimentError> {
        let mut row = self.search_with(find_ceiling_and_law, loaded, topology, searched, execution)?;
        self.add_basis((loaded, topology), searched, &mut row.found, execution)?;
        let own_load = match (searched, &loaded.scenario.agent_counts[..]) {
            (Searched::Agents, [agent_count]) => Some(f64::from(*agent_count)),
            (Searched::Load(key), [_]) if *searched == Searched::load_of(loaded) => Some(key.value),
            _ => None,
        };
        if let Some(value) = own_load {
            let cell = Cell { topology, agent_count: loaded.scenario.agent_counts[0] };
            row.found.judge_own_load(&loaded.scenario, cell, value, execution)?;
        }
        let remedy = row.found.remedy.as_mut();
        if let Some(remedy) =
            remedy.filter(|remedy| remedy.enough.is_empty() && remedy.deadlocked.is_of_agents())
        {
            remedy.in_process = self.search_in_process(loaded, topology, execution)?.map(Box::new);
        }
        Ok(row)
    }

    /// Searches the agent count with all subagents in their parent's process. Returns `None` unless the work then succeeds.
    fn search_in_process(
        &self,
        loaded: &Loaded,
        topology: usize,
        execution: &Execution<'_>,
    ) -> Result<Option<FoundCeiling>, ExperimentError> {
        let settings: Vec<String> =
            loaded.file.spawns().into_iter().map(|(path, _)| format!("{path}.in_process=true")).collect();
        let sources = self.sources().clone().with_overrides(settings.iter().map(String::as_str));
        let Some(changed) = self.with_sources(sources).ok().filter(|_| self.loaded.combination_count() == 1)
        else {
            return Ok(None);
        };
        let mut loaded_anew = changed.base().clone();
        loaded_anew.scenario.ceiling = loaded.scenario.ceiling.clone();
        let found =
            changed.search_with(find_ceiling, &loaded_anew, topology, &Searched::Agents, execution)?.found;
        Ok((found.holds_at.is_some() && found.violation().is_none()).then_some(found))
    }

    /// Like [`Study::search_topology`], with `find_agents` as the search over the agent count.
    pub fn search_with(
        &self,
        find_agents: impl Fn(
            &Model,
            usize,
            &CeilingQuestion,
            &Execution<'_>,
        ) -> Result<FoundCeiling, ExperimentError>,
        loaded: &Loaded,
        topology: usize,
        searched: &Searched,
        execution: &Execution<'_>,
    ) -> Result<CeilingRow, ExperimentError> {
        let scenario = &loaded.scenario;
        if has_nothing_to_find(loaded, topology, searched) {
            return Ok(CeilingRow { topology, found: FoundCeiling::unknown() });
        }
        let question = &question_of(scenario);
        let read = |key: &VariedKey, value: f64| {
            if self.loaded.combination_count() > 1 {
                return Some(self.with_assignment(loaded, &key.assignment(value))?.scenario);
            }
            let study =
                self.with_sources(self.sources().clone().with_override(&key.assignment(value))).ok()?;
            Some(study.loaded.base().scenario.clone())
        };
        let varied = |read, key: &VariedKey| VariedScenario {
            read,
            is_whole: key.is_whole,
            agent_count: scenario.agent_counts[0],
            topology,
        };
        let found = match searched {
            Searched::Agents => find_agents(scenario, topology, question, execution),
            Searched::Load(key) => {
                find_load(varied(&|value| read(key, value), key), key.value, question, execution)
            }
            Searched::Need(key, ends) if VariedKey::is_size(&key.key) => {
                find_enough_agents(scenario, topology, *ends, question, execution)
            }
            Searched::Need(key, ends) => {
                find_need(varied(&|value| read(key, value), key), *ends, question, execution)
            }
        };
        let mut found = found?;
        found.add_measurement_error(scenario);
        Ok(CeilingRow { topology, found })
    }
}

/// Searches for the agent count at which each pair of `topologies` swaps rank in `metric`.
///
/// # Errors
/// Fails if a run fails.
pub fn crossovers(
    scenario: &Model,
    topologies: &[usize],
    metric: MetricKey,
    execution: &Execution<'_>,
) -> Result<Vec<CrossoverRow>, ExperimentError> {
    let (question, mut rows) = (&scenario.ceiling, Vec::new());
    for (index, one) in topologies.iter().enumerate() {
        for other in &topologies[index + 1..] {
            let (pair, sizes) = ((*one, *other), 1..=question.agent_count_max);
            let found = find_crossover(scenario, pair, metric, sizes, question, execution)?;
            rows.push(CrossoverRow { topologies: pair, metric, found });
        }
    }
    Ok(rows)
}

/// The requirements and settings of a search.
pub(super) fn question_of(scenario: &Model) -> CeilingQuestion {
    let mut question = scenario.ceiling.clone();
    // A backlog saturates some resource at any setting. Without a time limit, it only has to finish.
    if may_deadlock(scenario) && scenario.lasts_until_done() && question.is_of_busy_shares() {
        question.limits.clear();
    }
    question
}

/// Returns `true` for a search of the load of a replay in which no load can violate a requirement.
fn has_nothing_to_find(loaded: &Loaded, topology: usize, searched: &Searched) -> bool {
    let scenario = &loaded.scenario;
    let is_of_load = matches!(searched, Searched::Agents) || *searched == Searched::load_of(loaded);
    // Such a requirement is violated at any load.
    let is_below_work = |limit: &Limit| {
        let least = SamplingError::of(scenario)
            .zip(limit.figure())
            .and_then(|(one, metric)| one.latency_without_waits(metric));
        least.is_some_and(|least| least.mean > limit.level)
    };
    // A search over the agents of a job log asks how many workers it needs.
    let are_jobs =
        scenario.recording.as_ref().is_some_and(|recording| recording.has_jobs) && !scenario.counts_users();
    (if are_jobs { matches!(searched, Searched::Load(key) if key.is_total_rate()) } else { is_of_load })
        && scenario.replays_without_limit(&scenario.topologies[topology])
        && !scenario.ceiling.limits.iter().any(|limit| is_of_cost(limit) || is_below_work(limit))
}
