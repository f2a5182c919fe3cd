//! The results of a study's searches.

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::Limit;
use ceiling_search::search::{FoundCeiling, FoundCrossover};

/// The ceiling of a topology.
#[derive(Clone, Debug)]
pub struct CeilingRow {
    /// Index of the topology.
    pub topology: usize,
    /// The result of the search.
    pub found: FoundCeiling,
    /// The requirements that the ceiling meets, unless they are the scenario's.
    pub own_limits: Option<Vec<Limit>>,
}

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
