//! Ceilings: the results of searches, as a table, as records and as charts.

mod answer;
mod coverage;
#[cfg(feature = "charts")]
mod pictures;
mod records;
mod table;

use std::borrow::Cow;

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::{Loaded, Model, VariedKey};
use ceiling_study::analysis::{Estimate, ScalabilityLaw, closed_form_ceiling, saturation};
use ceiling_study::experiment::{FoundCeiling, FoundCrossover};
pub use coverage::{Coverage, Trial, coverage_csv, coverage_table};
#[cfg(feature = "charts")]
pub use pictures::ceiling_pictures;
pub use records::{
    ceilings, ceilings_csv, ceilings_json, crossings, crossings_csv, crossovers, crossovers_csv, evaluations,
    evaluations_csv,
};
pub use table::ceiling_table;

use super::table::Notation;

/// The variable of a search.
#[derive(Clone, Debug, PartialEq)]
pub enum Searched {
    /// The largest swarm that is carried.
    Agents,
    /// The value of a key up to which, or down to which, a swarm is carried.
    Load(VariedKey),
    /// The smallest or largest value of a key, within a range, with which a swarm is carried.
    Need(VariedKey, (f64, f64)),
}

/// A scenario, and the ceilings of its topologies.
#[derive(Clone, Debug)]
pub struct CeilingStudy<'a> {
    /// The scenario, as written and as run.
    pub loaded: &'a Loaded,
    /// The variable of the searches.
    pub searched: Searched,
    /// The result for each topology.
    pub ceilings: Vec<CeilingRow>,
    /// Where pairs of topologies change places.
    pub crossovers: Vec<CrossoverRow>,
}

/// The ceiling of a topology.
#[derive(Clone, Debug)]
pub struct CeilingRow {
    /// Index of the topology.
    pub topology: usize,
    /// The result of the search.
    pub found: FoundCeiling,
}

/// Where two topologies change places in a metric.
#[derive(Clone, Debug)]
pub struct CrossoverRow {
    /// Indices of the topologies.
    pub topologies: (usize, usize),
    /// In which metric.
    pub metric: MetricKey,
    /// The result of the search.
    pub found: FoundCrossover,
}

impl CeilingStudy<'_> {
    /// The answer for a topology if the work does not succeed at the reported value.
    #[cfg(feature = "files")]
    pub fn failure(&self, row: &CeilingRow) -> Option<String> {
        answer::failure(self, &row.found)
    }

    /// The scenario as it was searched.
    fn scenario(&self) -> Cow<'_, Model> {
        self.loaded.scenario.as_searched(&self.loaded.scenario.ceiling)
    }

    fn name(&self, topology: usize) -> &str {
        &self.loaded.scenario.topologies[topology].name
    }

    /// The unit of the variable, after a blank; empty without a unit.
    fn unit(&self) -> String {
        match &self.searched {
            Searched::Load(key) | Searched::Need(key, _) if !key.unit.is_empty() => format!(" {}", key.unit),
            _ => String::new(),
        }
    }

    /// An estimate of what was searched, as it is written.
    fn told(&self, found: &FoundCeiling, estimate: Estimate) -> Estimate {
        if self.searched == Searched::Agents { in_agents(found, estimate) } else { estimate }
    }

    /// The scalability law, for searches over the size.
    fn law(&self, row: &CeilingRow) -> Option<ScalabilityLaw> {
        if self.searched == Searched::Agents && !row.found.is_need { row.found.law() } else { None }
    }

    /// The closed-form ceiling, for searches over the size.
    fn closed_form(&self, row: &CeilingRow) -> Option<f64> {
        let scenario = &*self.scenario();
        let of_topology =
            || closed_form_ceiling(scenario, &scenario.topologies[row.topology], &scenario.ceiling);
        if self.searched == Searched::Agents { of_topology() } else { None }
    }

    /// The knee of the asymptotes by theory, for searches over the size.
    fn knee(&self, row: &CeilingRow) -> Option<f64> {
        let scenario = &*self.scenario();
        let of_topology = || saturation(scenario, &scenario.topologies[row.topology]);
        if self.searched == Searched::Agents { of_topology() } else { None }
    }
}

/// From here on numbers of agents are written without decimals.
const WHOLE_MIN: f64 = 100.0;

/// A ceiling in agents as it is written everywhere: where decimals are left out, it is rounded as in
/// [`FoundCeiling::whole`].
pub(super) fn in_agents(found: &FoundCeiling, estimate: Estimate) -> Estimate {
    match found.whole() {
        Some(whole) if estimate.mean >= WHOLE_MIN => Estimate { mean: whole as f64, ..estimate },
        _ => estimate,
    }
}

/// A value that was run, or one that was worked out, without needless digits.
fn exact(value: f64) -> String {
    let is_whole = value == libm::round(value);
    if is_whole { value.to_string() } else { Notation::Plain.number(value, 3) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_have_no_needless_digits() {
        assert_eq!([1.0, 2.5, 248.3, 100_000.0].map(exact), ["1", "2.50", "248", "100000"]);
    }
}
