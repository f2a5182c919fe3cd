//! The variable of a search.

use ceiling_scenario::{Loaded, VariedKey};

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

    /// The override that gives the variable a `value`. Returns `None` if it is the agent count.
    pub(crate) fn setting(&self, value: f64) -> Option<String> {
        match self {
            Searched::Load(key) | Searched::Need(key, _) if !VariedKey::is_size(&key.key) => {
                Some(key.assignment(value))
            }
            _ => None,
        }
    }
}
