//! The variable of a study's searches, and their results.

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::{Loaded, VariedKey};

use crate::experiment::{FoundCeiling, FoundCrossover};

/// The variable of a search.
#[derive(Clone, Debug, PartialEq)]
pub enum Searched {
    /// The number of agents that a topology supports or needs.
    Agents,
    /// The highest (or lowest) value of a key that meets the limits at a fixed agent count (`--over`).
    Load(VariedKey),
    /// The value of a key, within a range, that is needed to meet the limits (`--knob`).
    Need(VariedKey, (f64, f64)),
}

/// The ceiling of a topology.
#[derive(Clone, Debug)]
pub struct CeilingRow {
    /// Index of the topology.
    pub topology: usize,
    /// The result of the search.
    pub found: FoundCeiling,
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

impl Searched {
    /// What a search varies by default: the arrival rate of a replay with open arrivals that are no jobs, and otherwise
    /// the agent count.
    pub fn load_of(loaded: &Loaded) -> Searched {
        let rate = loaded
            .scenario
            .recording
            .as_ref()
            .filter(|recording| !recording.has_jobs)
            .and_then(|_| VariedKey::in_file(&loaded.file, "workload.arrivals.rate"));
        rate.filter(VariedKey::is_total_rate).map_or(Searched::Agents, Searched::Load)
    }
}
