//! The ceilings and verdicts of saved results, and how `run` writes them.

mod read;

use std::path::PathBuf;

use ceiling_scenario::{Loaded, VariedKey};
use ceiling_study::judge::Support;
use serde::{Deserialize, Serialize};

pub use self::read::saved_ceilings;
use super::saved_scenario::SavedScenario;
use super::saved_work::SavedWork;
use crate::report::SweepStudy;

/// The key of the ceilings in the manifest of `ceiling run`.
pub(crate) const CEILINGS_KEY: &str = "ceilings";

/// The key of the requirements that the ceilings meet, in a manifest and in a plan.
pub(crate) const REQUIREMENTS_KEY: &str = "requirements";

/// The key of each topology's [`SavedWork`] in the manifest of `ceiling find`, and in a plan.
pub(crate) const WORK_KEY: &str = "work";

/// A sweep with more combinations records no verdicts.
const COMBINATION_COUNT_MAX: usize = 100;

/// What saved results say about one topology.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct SavedCeiling {
    /// The values of a sweep. Empty without one.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(super) combination: String,
    pub(super) topology: String,
    /// What a load counts, such as `agents`.
    pub(super) unit: String,
    /// Whether a lower value is better, because it is what the load needs.
    pub(super) is_needed: bool,
    pub(super) ceiling: Option<f64>,
    pub(super) half_width: Option<f64>,
    pub(super) holds_at: Option<f64>,
    pub(super) breaks_at: Option<f64>,
    /// Whether `ceiling` lies between two agent counts without a search. It then has two digits, and no interval.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(super) is_interpolated: bool,
    #[serde(skip)]
    pub(super) variable: Variable,
    /// Whether `holds_at` was not simulated.
    #[serde(skip)]
    pub(super) is_projected: bool,
    /// The ceiling of each replicate.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) crossings: Vec<f64>,
    /// The loads with the verdict "yes", and those with "no".
    pub(super) supported: Vec<f64>,
    pub(super) unsupported: Vec<f64>,
    /// The loads at which "unknown" matters: the target of a plan, or runs that are in doubt or whose mean violates a
    /// requirement.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) unconfirmed: Vec<f64>,
    #[serde(flatten)]
    pub(super) work: SavedWork,
}

/// What the loads of a ceiling are values of.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Variable {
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
pub(super) enum Command {
    #[default]
    Run,
    Find,
    Plan,
}

/// The ceilings of one result directory.
#[derive(Clone, Debug, Default)]
pub struct SavedCeilings {
    /// The name of the scenario or, among several results, of the directory.
    pub name: String,
    pub(super) folder: PathBuf,
    pub(super) command: Command,
    pub(super) scenario: Option<SavedScenario>,
    /// The name in the scenario of the only topology, if it is compared under another.
    pub(super) selected: Option<String>,
    /// Today's agents of a plan.
    pub(super) agent_count: Option<u32>,
    /// The events of a search or a plan.
    pub(super) event_count: u64,
    /// Whether a plan rests on measurements instead of runs.
    pub(super) is_measured: bool,
    pub(super) seed: Option<u64>,
    /// The question that the ceilings answer. Results of version 0.3.0 and earlier lack it.
    pub(super) requirements: Option<Vec<String>>,
    pub(super) all: Vec<SavedCeiling>,
}

impl SweepStudy<'_> {
    /// The ceilings and verdicts for the manifest.
    pub(crate) fn saved_ceilings(&self) -> Vec<SavedCeiling> {
        let (mut all, mut index) = (Vec::new(), 0);
        if self.results.len() > COMBINATION_COUNT_MAX {
            return all;
        }
        self.visit(|_, study| {
            for topology in study.topologies() {
                let sizes = study.supported_sizes(topology);
                let bounds = sizes.answer().map(|answer| answer.ceiling).unwrap_or_default();
                let with = |support: Support| {
                    let sizes = sizes.all.iter().filter(|size| {
                        size.judgement.support() == support
                            && (support != Support::Unknown || size.judgement.leans_to_no())
                    });
                    sizes.map(|size| f64::from(size.agent_count())).collect()
                };
                all.push(SavedCeiling {
                    is_projected: false,
                    combination: self.loaded.words(index),
                    topology: study.loaded.scenario.topologies[topology].name.clone(),
                    unit: study.size_noun().to_owned(),
                    is_needed: !sizes.grows,
                    ceiling: bounds.value,
                    is_interpolated: bounds.value.is_some() && sizes.found.is_none(),
                    variable: Variable::Count,
                    half_width: bounds.half_width,
                    holds_at: bounds.holds_at,
                    breaks_at: bounds.breaks_at,
                    crossings: sizes.found.map(|found| found.per_replicate.clone()).unwrap_or_default(),
                    supported: with(Support::Supported),
                    unsupported: with(Support::Unsupported),
                    unconfirmed: with(Support::Unknown),
                    work: SavedWork::of_sizes(&sizes, &study.loaded.scenario),
                });
            }
            index += 1;
        });
        all
    }
}

impl SavedCeiling {
    /// The ceiling, if a search has estimated it.
    pub(super) fn searched(&self) -> Option<f64> {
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
    /// The scenario's own value, if the variable is a rate.
    pub(super) fn rate_in(self, loaded: &Loaded) -> Option<f64> {
        let scenario = &loaded.scenario;
        match self {
            Variable::PeakRate => {
                Some(scenario.workload.arrivals.rate_hz(1)? * scenario.peak_load().unwrap_or(1.0))
            }
            Variable::RateKey => Some(rate_key(loaded)?.value),
            Variable::Count | Variable::Setting => None,
        }
    }

    fn of_key(key: &str) -> Variable {
        let varied = VariedKey { key: key.to_owned(), value: 1.0, unit: String::new(), is_whole: false };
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
