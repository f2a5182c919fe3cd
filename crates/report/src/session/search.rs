//! Search: the ceilings of a study's topologies over the size, a load or any other number, and their crossovers.

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::{Loaded, Model, VariedKey};
use ceiling_study::experiment::{
    Execution, ExperimentError, VariedScenario, find_ceiling_and_law, find_crossover, find_enough_agents,
    find_load, find_need, fullest_resource, pooled_estimate,
};

use super::Study;
use crate::report::{CeilingRow, CrossoverRow, Searched};

impl Study {
    /// Searches one topology of `loaded`, which is a combination of this study, for the value at which its limits break.
    /// Other numbers than the size need a study without a sweep: [`Study::at`] makes one.
    ///
    /// # Errors
    /// If a run fails.
    ///
    /// # Panics
    /// If there is no such topology.
    #[doc(hidden)]
    pub fn search_topology(
        &self,
        loaded: &Loaded,
        topology: usize,
        searched: &Searched,
        execution: &Execution<'_>,
    ) -> Result<CeilingRow, ExperimentError> {
        let (scenario, question) = (&loaded.scenario, &loaded.scenario.ceiling);
        let read = |key: &VariedKey, value: f64| {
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
            Searched::Agents => find_ceiling_and_law(scenario, topology, question, execution),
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
        let nearest = found.nearest_evaluation().filter(|_| found.broke_first.is_some());
        let runs = nearest.map_or(&[][..], |nearest| &nearest.runs);
        if let Some(bottleneck) = fullest_resource(runs) {
            let cpu_s = pooled_estimate(runs, MetricKey::CoordinationCpu).map_or(0.0, |cpu_s| cpu_s.mean);
            let mut defaults = self.loaded.defaults(loaded, topology, &bottleneck, cpu_s);
            if let Searched::Load(varied) | Searched::Need(varied, _) = searched {
                let name = |key: &str| key.rsplit('.').next().map(str::to_owned);
                defaults.retain(|default| name(&default.key) != name(&varied.key));
            }
            found.set_defaults(defaults);
        }
        Ok(CeilingRow { topology, found })
    }
}

/// Searches for the size at which each two of `topologies` change places in a metric.
///
/// # Errors
/// If a run fails.
pub fn crossovers(
    scenario: &Model,
    topologies: &[usize],
    metric: MetricKey,
    execution: &Execution<'_>,
) -> Result<Vec<CrossoverRow>, ExperimentError> {
    let (question, mut rows) = (&scenario.ceiling, Vec::new());
    for (place, one) in topologies.iter().enumerate() {
        for other in &topologies[place + 1..] {
            let (pair, sizes) = ((*one, *other), 1..=question.agent_count_max);
            let found = find_crossover(scenario, pair, metric, sizes, question, execution)?;
            rows.push(CrossoverRow { topologies: pair, metric, found });
        }
    }
    Ok(rows)
}
