//! The ceilings and verdicts of saved results.

use ceiling_scenario::{Loaded, VariedKey};
use serde::{Deserialize, Serialize};

use super::saved_work::SavedWork;

/// What saved results say about one topology.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct SavedCeiling {
    /// The values of a sweep. Empty without one.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub combination: String,
    /// The name of the topology.
    pub topology: String,
    /// What a load counts, such as `agents`.
    pub unit: String,
    /// Whether a lower value is better, because it is what the load needs.
    pub is_needed: bool,
    /// The estimate, if there is one.
    pub ceiling: Option<f64>,
    /// The half-width of its confidence interval.
    pub half_width: Option<f64>,
    /// The hardest load that is known to hold.
    pub holds_at: Option<f64>,
    /// The easiest load that is known not to.
    pub breaks_at: Option<f64>,
    /// Whether `ceiling` lies between two agent counts without a search. It then has two digits, and no interval.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_interpolated: bool,
    /// What the loads are values of.
    #[serde(skip)]
    pub variable: Variable,
    /// Whether `holds_at` was not simulated.
    #[serde(skip)]
    pub is_projected: bool,
    /// The ceiling of each replicate.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub crossings: Vec<f64>,
    /// The loads with the verdict "yes".
    pub supported: Vec<f64>,
    /// The loads with the verdict "no".
    pub unsupported: Vec<f64>,
    /// The loads at which "unknown" matters: the target of a plan, or runs that are in doubt or whose mean violates a
    /// requirement.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub unconfirmed: Vec<f64>,
    /// The work at the ceiling and at the own load.
    #[serde(flatten)]
    pub work: SavedWork,
}

/// What the loads of a ceiling are values of.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Variable {
    /// The agents or users.
    #[default]
    Count,
    /// The requests per second in the peak phase, as in a plan.
    PeakRate,
    /// The key of the total arrival rate.
    RateKey,
    /// Any other key.
    Setting,
}

/// The command that has written a result.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Command {
    /// `ceiling run`.
    #[default]
    Run,
    /// `ceiling find`.
    Find,
    /// `ceiling plan`.
    Plan,
}

/// The ceilings of one result directory.
#[derive(Clone, Debug, Default)]
pub struct SavedCeilings {
    /// The name of the scenario or, among several results, of the directory.
    pub name: String,
    /// The command that has written them.
    pub command: Command,
    /// The name in the scenario of the only topology, if it is compared under another.
    pub selected: Option<String>,
    /// Today's agents of a plan.
    pub agent_count: Option<u32>,
    /// Whether the scenario omits `agents`, so that its runs have no agent count.
    pub has_agents_as_needed: bool,
    /// The factor by which a fixed load and its agents have both grown since the baseline, if they have.
    pub growth_factor: Option<f64>,
    /// The events of a search or a plan.
    pub event_count: u64,
    /// Whether a plan rests on measurements instead of runs.
    pub is_measured: bool,
    /// The version of the program that has written them.
    pub version: Option<String>,
    /// The seed of the runs.
    pub seed: Option<u64>,
    /// The question that the ceilings answer. Results of version 0.3.0 and earlier lack it.
    pub requirements: Option<Vec<String>>,
    /// The ceiling of each topology, in each combination of a sweep.
    pub all: Vec<SavedCeiling>,
}

impl SavedCeiling {
    /// The ceiling, if a search has estimated it.
    pub fn searched(&self) -> Option<f64> {
        self.ceiling.filter(|_| !self.is_interpolated)
    }

    /// Whether both are about the same topology and combination.
    pub(super) fn has_subject_of(&self, other: &SavedCeiling) -> bool {
        (&self.topology, &self.combination) == (&other.topology, &other.combination)
    }

    /// Whether the loads of both can be compared. The commands may call the same count agents or users.
    pub(super) fn has_unit_of(&self, other: &SavedCeiling) -> bool {
        self.unit == other.unit || [self.variable, other.variable] == [Variable::Count; 2]
    }
}

impl Variable {
    /// The unit of [`Variable::PeakRate`].
    pub const RATE_UNIT: &str = "requests/s";

    /// The unit of the common factor of streams, which is a [`Variable::Setting`].
    pub const FACTOR_UNIT: &str = "× the load";

    /// The variable of a run or a plan whose loads have this `unit`.
    pub fn of_unit(unit: &str) -> Variable {
        match unit {
            Variable::RATE_UNIT => Variable::PeakRate,
            Variable::FACTOR_UNIT => Variable::Setting,
            _ => Variable::Count,
        }
    }

    /// The scenario's own value, if the variable is a rate.
    pub fn rate_in(self, loaded: &Loaded) -> Option<f64> {
        let scenario = &loaded.scenario;
        match self {
            Variable::PeakRate => {
                Some(scenario.workload.arrivals.rate_hz(1)? * scenario.peak_load().unwrap_or(1.0))
            }
            Variable::RateKey => Some(rate_key(loaded)?.value),
            Variable::Count | Variable::Setting => None,
        }
    }

    /// The variable of a search over `key`.
    pub fn of_key(key: &str) -> Variable {
        let varied = VariedKey::new(key, 1.0, "", false);
        match key {
            "agents" => Variable::Count,
            _ if varied.is_total_rate() => Variable::RateKey,
            _ => Variable::Setting,
        }
    }
}

/// The key of a scenario's total arrival rate.
pub(super) fn rate_key(loaded: &Loaded) -> Option<VariedKey> {
    VariedKey::in_file(&loaded.file, "workload.arrivals.rate").filter(VariedKey::is_total_rate)
}

impl SavedCeilings {
    /// Keeps only one topology, under a new name.
    #[must_use]
    pub fn of_topology(mut self, topology: &str, name: &str) -> SavedCeilings {
        self.all.retain(|one| one.topology == topology);
        self.all.iter_mut().for_each(|one| name.clone_into(&mut one.topology));
        SavedCeilings { selected: Some(topology.to_owned()), ..self }
    }

    /// The names of the topologies.
    pub fn topologies(&self) -> impl Iterator<Item = &str> {
        self.all.iter().map(|one| one.topology.as_str())
    }
}
