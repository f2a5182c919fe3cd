//! The results of searches in version 0.1.0.

use ceiling_core::metrics::Metric;
use ceiling_report::report as current;
use ceiling_study::analysis::Estimate;
use ceiling_study::search::{Ending, FoundCrossover, what_if};
use ceiling_study::session;

use crate::released::experiment::FoundCeiling;
use crate::released::scenario::{Loaded, VariedKey};
use crate::released::{Released, TooNew};

#[derive(Clone, Debug, PartialEq)]
pub enum Searched {
    Agents,
    Load(VariedKey),
    Need(VariedKey, (f64, f64)),
}

impl Released for Searched {
    type Current = what_if::Searched;

    fn to_current(&self) -> Self::Current {
        match self {
            Searched::Agents => what_if::Searched::Agents,
            Searched::Load(key) => what_if::Searched::Load(key.to_current()),
            Searched::Need(key, ends) => what_if::Searched::Need(key.to_current(), *ends),
        }
    }

    fn try_from_current(current: &Self::Current) -> Result<Searched, TooNew> {
        Ok(match current {
            what_if::Searched::Agents => Searched::Agents,
            what_if::Searched::Load(key) => Searched::Load(VariedKey::try_from_current(key)?),
            what_if::Searched::Need(key, ends) => Searched::Need(VariedKey::try_from_current(key)?, *ends),
        })
    }
}

released_struct! {
    #[derive(Clone, Debug)]
    CeilingRow = session::CeilingRow { topology: usize; found: FoundCeiling; own_limits }
}

released_struct! {
    #[derive(Clone, Debug)]
    CrossoverRow = session::CrossoverRow { topologies: (usize, usize), found: FoundCrossover; metric: Metric }
}

#[derive(Clone, Debug)]
pub struct CeilingStudy<'a> {
    pub loaded: &'a Loaded,
    pub searched: Searched,
    pub ceilings: Vec<CeilingRow>,
    pub crossovers: Vec<CrossoverRow>,
}

impl CeilingStudy<'_> {
    pub(crate) fn with_current<T>(&self, call: impl FnOnce(&current::CeilingStudy<'_>) -> T) -> T {
        call(&current::CeilingStudy {
            loaded: &self.loaded.to_current(),
            searched: self.searched.to_current(),
            ceilings: self.ceilings.to_current(),
            crossovers: self.crossovers.to_current(),
        })
    }
}

released_struct! {
    #[derive(Clone, Copy, Debug, PartialEq)]
    Trial = current::CoverageSearch { estimate: Option<Estimate>, ending: Ending, event_count: u64; }
    fn covers(truth: f64) -> bool;
}

impl Trial {
    pub fn of(found: &FoundCeiling) -> Trial {
        Trial::from_current(&current::CoverageSearch::from_search(&found.to_current()))
    }
}

released_struct! {
    #[derive(Clone, Debug)]
    Coverage = current::Coverage { topology: String, truth: f64; trials: Vec<(u64, Trial)> }
}

pub fn coverage_csv(coverages: &[Coverage]) -> Vec<u8> {
    current::coverage_csv(&coverages.to_vec().to_current())
}

pub fn coverage_table(coverages: &[Coverage]) -> String {
    current::coverage_table(&coverages.to_vec().to_current())
}
