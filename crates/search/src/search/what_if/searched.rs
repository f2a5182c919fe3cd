//! The variable of a search.

use ceiling_model::workload::ArrivalPlan;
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
    /// What a search varies by default: the load if the agents come as needed or the kinds have streams,
    /// the arrival rate of a replay with open arrivals
    /// that are no jobs, and otherwise the agent count.
    pub fn load_of(loaded: &Loaded) -> Searched {
        let scenario = &loaded.scenario;
        if scenario.has_streams()
            && !scenario.grows_with_agents()
            && !scenario.is_one_job()
            && scenario.agents.stated().len() <= 1
        {
            return Searched::key_of_rate(loaded).map_or(Searched::Agents, Searched::Load);
        }
        let is_replay = scenario.recording.as_ref().is_some_and(|recording| !recording.has_jobs);
        let key =
            (is_replay || scenario.agents.are_as_needed()).then(|| Searched::key_of_rate(loaded)).flatten();
        key.filter(|key| key.is_total_rate() || !is_replay).map_or(Searched::Agents, Searched::Load)
    }

    /// The key to which the rate of open arrivals is proportional, or the common factor of the streams.
    pub fn key_of_rate(loaded: &Loaded) -> Option<VariedKey> {
        let key = match loaded.scenario.workload.arrivals {
            _ if loaded.scenario.has_streams() => return VariedKey::of_streams(&loaded.file),
            ArrivalPlan::Bursts(_) => "workload.arrivals.bursts.count",
            ArrivalPlan::Trace(_) => "workload.arrivals.trace.speed",
            _ => "workload.arrivals.rate",
        };
        VariedKey::in_file(&loaded.file, key)
    }

    /// The overrides that give the variable a `value`. Returns `None` if it is the agent count.
    pub fn settings(&self, value: f64) -> Option<Vec<String>> {
        match self {
            Searched::Load(key) | Searched::Need(key, _) if !VariedKey::is_size(&key.key) => {
                Some(key.settings(value))
            }
            _ => None,
        }
    }
}
