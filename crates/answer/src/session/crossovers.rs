//! Searches for the agent counts at which two topologies swap rank.

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::run::{Execution, ExperimentError};
use ceiling_scenario::Scenario;
use ceiling_search::search::{FoundCrossover, find_crossover};

/// The agent count at which two topologies swap rank in a metric.
#[derive(Clone, Debug)]
pub struct CrossoverRow {
    /// Indices of the topologies.
    pub topologies: (usize, usize),
    /// The metric that is compared.
    pub metric: MetricKey,
    /// The result of the search.
    pub found: FoundCrossover,
}

/// Searches for the agent count at which each pair of `topologies` swaps rank in `metric`.
pub(super) fn crossovers(
    scenario: &Scenario,
    topologies: &[usize],
    metric: MetricKey,
    execution: &Execution<'_>,
) -> Result<Vec<CrossoverRow>, ExperimentError> {
    let question = &scenario.ceiling;
    let mut rows = Vec::new();
    for (index, one) in topologies.iter().enumerate() {
        for other in &topologies[index + 1..] {
            let pair = (*one, *other);
            let sizes = 1..=question.agent_count_max;
            let found = find_crossover(scenario, pair, metric, sizes, question, execution)?;
            rows.push(CrossoverRow { topologies: pair, metric, found });
        }
    }
    Ok(rows)
}
