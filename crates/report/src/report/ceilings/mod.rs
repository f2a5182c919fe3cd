//! Reports the results of ceiling searches as answers, tables, datasets and charts.

mod answer;
mod cause;
mod coverage;
mod deadlock;
mod hosted;
mod notes;
#[cfg(feature = "charts")]
mod pictures;
mod records;
mod replayed;
mod table;
mod value;

use std::borrow::Cow;

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::{Limit, Loaded, Model};
use ceiling_study::analysis::{Estimate, ScalabilityLaw, closed_form_ceiling, saturation};
use ceiling_study::search::FoundCeiling;
use ceiling_study::search::what_if::Searched;
use ceiling_study::session::{CeilingRow, CrossoverRow, FoundCeilings};
use ceiling_wording::answer::AnswerRecord;
use ceiling_wording::form::LineRecord;
use ceiling_wording::notation::exact;
use ceiling_wording::terms::{Axis, Terms};

pub(super) use answer::narrowed;
pub(super) use cause::bottleneck;
pub use coverage::{Coverage, CoverageSearch, coverage_csv, coverage_table};
#[cfg(feature = "charts")]
pub use pictures::ceiling_pictures;
pub use records::{
    ceilings, ceilings_csv, ceilings_json, crossings, crossings_csv, crossovers, crossovers_csv, evaluations,
    evaluations_csv,
};
pub use table::{brief_ceiling_table, ceiling_table, verbose_ceiling_table};
pub(super) use value::CeilingValue;

/// A scenario, and the ceilings of its topologies.
#[derive(Clone, Debug)]
pub struct CeilingStudy<'a> {
    /// The scenario, as written and as run.
    pub loaded: &'a Loaded,
    /// The variable of the searches.
    pub searched: Searched,
    /// The result for each topology.
    pub ceilings: Vec<CeilingRow>,
    /// The crossover of each pair of topologies.
    pub crossovers: Vec<CrossoverRow>,
}

impl<'a> CeilingStudy<'a> {
    /// What a session has found for `loaded`.
    pub fn new(loaded: &'a Loaded, found: FoundCeilings) -> Self {
        let FoundCeilings { searched, ceilings, crossovers } = found;
        CeilingStudy { loaded, searched, ceilings, crossovers }
    }

    /// The typed answer for each topology.
    pub fn answers(&self) -> Vec<AnswerRecord> {
        self.ceilings.iter().map(|row| answer::record(self, row)).collect()
    }

    /// All that the ceilings meet. A requirement on one topology starts with its name.
    pub(crate) fn requirements(&self) -> Vec<String> {
        let mut all = self.loaded.scenario.question();
        for row in &self.ceilings {
            all.extend(
                row.own_limits.iter().flatten().map(|limit| format!("{}: {limit}", self.name(row.topology))),
            );
        }
        all
    }

    /// Whether every topology has a requirement on the utilization of all its resources.
    fn limits_all_resources(&self) -> bool {
        let covers_all = |limit: &Limit| {
            matches!(limit.figure(), Some(MetricKey::BusiestResource | MetricKey::HottestStation))
        };
        let common = &self.loaded.scenario.ceiling.limits;
        self.ceilings.iter().all(|row| row.own_limits.as_ref().unwrap_or(common).iter().any(covers_all))
    }

    /// The verdict on each topology, for the page.
    pub(crate) fn verdict_lines(&self) -> Vec<LineRecord> {
        answer::form(self).lines().into_iter().filter(LineRecord::is_verdict).collect()
    }

    /// The answer for a topology if the work does not succeed at the reported value.
    #[cfg(feature = "files")]
    pub fn failure(&self, row: &CeilingRow) -> Option<String> {
        answer::failure(self, &row.found).map(|verdict| verdict.text())
    }

    /// The nouns and units of the answer.
    fn terms(&self) -> Terms {
        let axis = match &self.searched {
            Searched::Agents if self.is_of_replayed_load() => Axis::Users,
            Searched::Agents => Axis::Count,
            Searched::Load(key) if self.is_of_replayed_load() => Axis::Requests(key.unit.clone()),
            Searched::Load(key) | Searched::Need(key, _) => Axis::Key(key.key.clone(), self.unit()),
        };
        Terms { axis, rate_unit: self.rate_unit(), ..Terms::of(&self.loaded.scenario) }
    }

    /// The scenario as it was searched.
    fn scenario(&self) -> Cow<'_, Model> {
        self.loaded.scenario.as_searched(&self.loaded.scenario.ceiling)
    }

    fn name(&self, topology: usize) -> &str {
        &self.loaded.scenario.topologies[topology].name
    }

    /// What the agent count counts: `agents` or `users`.
    fn size_noun(&self) -> &'static str {
        super::study::size_noun(&self.loaded.scenario)
    }

    /// The unit of the search variable with a leading space, or an empty string.
    fn unit(&self) -> String {
        match &self.searched {
            Searched::Load(key) | Searched::Need(key, _) if !key.unit.is_empty() => format!(" {}", key.unit),
            _ => String::new(),
        }
    }

    /// An estimate of the search variable.
    fn value(&self, found: &FoundCeiling, estimate: Estimate) -> CeilingValue {
        let of_agents = CeilingValue::of_agents(&self.loaded.scenario, found, found.basis());
        of_agents
            .filter(|_| self.searched == Searched::Agents)
            .unwrap_or_else(|| CeilingValue::of_key(estimate, found.basis()))
    }

    /// The fitted Universal Scalability Law, if the search was for the largest agent count. It cannot describe a collapse.
    fn scalability_fit(&self, row: &CeilingRow) -> Option<ScalabilityLaw> {
        let applies = self.searched == Searched::Agents && !row.found.is_need && row.found.peak().is_none();
        applies.then(|| row.found.law()).flatten()
    }

    /// The ceiling predicted by theory, if the search was over the agent count.
    fn closed_form(&self, row: &CeilingRow) -> Option<f64> {
        let scenario = &*self.scenario();
        let of_topology =
            || closed_form_ceiling(scenario, &scenario.topologies[row.topology], &scenario.ceiling);
        if self.has_theory() && row.own_limits.is_none() { of_topology() } else { None }
    }

    /// The capacity predicted by theory, if the search was over the agent count.
    fn predicted_capacity(&self, row: &CeilingRow) -> Option<f64> {
        let scenario = &*self.scenario();
        let of_topology = || saturation(scenario, &scenario.topologies[row.topology]);
        if self.has_theory() { of_topology() } else { None }
    }

    /// Theory predicts only agent counts, and knows nothing of named models, bodies, sessions and admission control.
    fn has_theory(&self) -> bool {
        self.searched == Searched::Agents && self.loaded.scenario.behavior.is_empty()
    }
}

/// Agent counts from this value upward are shown without decimals.
const WHOLE_MIN: f64 = 100.0;

/// Rounds a ceiling in agents for display. If decimals are dropped, it rounds to the safe side, like
/// [`FoundCeiling::whole`].
pub(super) fn in_agents(found: &FoundCeiling, estimate: Estimate) -> Estimate {
    match found.whole() {
        Some(whole) if estimate.mean >= WHOLE_MIN => Estimate { mean: whole as f64, ..estimate },
        _ => estimate,
    }
}
