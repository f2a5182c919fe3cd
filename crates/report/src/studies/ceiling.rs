//! A scenario with the results of its searches, which is the input of their reports.

use std::borrow::Cow;

use ceiling_answer::answer::{Amount, Answers, Axis, Observed, TopologyAnswer};
use ceiling_answer::session::{CeilingRow, CrossoverRow, FoundCeilings};
use ceiling_experiment::analysis::{ScalabilityLaw, closed_form_ceiling, saturation};
use ceiling_scenario::{Loaded, Scenario};
use ceiling_search::search::FoundCeiling;
use ceiling_search::search::what_if::Searched;
use ceiling_wording::answer::AnswerRecord;
use ceiling_wording::ceiling_value::CeilingValue;
use ceiling_wording::form::{Form, LineRecord};
use ceiling_wording::sentences;
use ceiling_wording::terms::Terms;

/// The scalability law is fitted only if the simulated agent counts span this factor.
const LAW_SPAN_MIN: f64 = 4.0;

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
        let record = |row| AnswerRecord::of(&self.loaded.scenario, &TopologyAnswer::of(&self.observed(row)));
        self.ceilings.iter().map(record).collect()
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

    /// What the search for one topology has observed.
    fn observed<'b>(&'b self, row: &'b CeilingRow) -> Observed<'b> {
        let limits = row.own_limits.as_ref().unwrap_or(&self.loaded.scenario.ceiling.limits);
        Observed::of_search((self.loaded, row.topology), &self.searched, limits, &row.found)
    }

    /// The answer on the topologies of these rows.
    pub(crate) fn form(&self, rows: &[CeilingRow]) -> Form {
        let observed: Vec<Observed<'_>> = rows.iter().map(|row| self.observed(row)).collect();
        sentences(&Answers::of(&observed), &self.terms())
    }

    /// The verdict on each topology, for the page.
    pub(crate) fn verdict_lines(&self) -> Vec<LineRecord> {
        self.form(&self.ceilings).lines().into_iter().filter(LineRecord::is_verdict).collect()
    }

    /// The notes of the answer, for the page.
    pub(crate) fn note_lines(&self) -> Vec<LineRecord> {
        self.form(&self.ceilings).lines().into_iter().filter(|line| !line.is_verdict()).collect()
    }

    /// The answer for a topology if the work does not succeed at the reported value.
    #[cfg(feature = "files")]
    pub fn failure(&self, row: &CeilingRow) -> Option<String> {
        row.found.violation()?;
        let line = ceiling_answer::answer::VerdictLine::of(&self.observed(row));
        Some(ceiling_wording::verdict::Line::of(&line, &self.terms()).text())
    }

    /// The nouns and units of the answer.
    pub(crate) fn terms(&self) -> Terms {
        Terms { rate_unit: self.rate_unit(), ..Terms::of(&self.loaded.scenario) }
    }

    fn axis(&self) -> Axis {
        Axis::of_search(&self.loaded.scenario, &self.searched)
    }

    /// Whether the search is over a rate of requests.
    pub(crate) fn is_of_requests(&self) -> bool {
        matches!(self.axis(), Axis::Requests { .. })
    }

    /// Whether the search is over the load of a replay: its users, or its arrival rate.
    pub(crate) fn is_of_replayed_load(&self) -> bool {
        self.axis().is_of_recorded_load(&self.loaded.scenario)
    }

    /// The load at which the bottleneck saturates. A replay has one even if rejected calls end requests before it.
    pub(crate) fn capacity(&self, found: &FoundCeiling) -> Option<f64> {
        if self.is_of_replayed_load() { found.saturation() } else { found.capacity() }
    }

    /// The scenario as it was searched.
    pub(crate) fn scenario(&self) -> Cow<'_, Scenario> {
        self.loaded.scenario.steady().as_searched(&self.loaded.scenario.ceiling)
    }

    pub(crate) fn name(&self, topology: usize) -> &str {
        &self.loaded.scenario.topologies[topology].name
    }

    /// What the agent count counts: `agents` or `users`.
    pub(crate) fn size_noun(&self) -> &'static str {
        super::run::size_noun(&self.loaded.scenario)
    }

    /// The unit of the search variable with a leading space, or an empty string.
    pub(crate) fn unit(&self) -> String {
        match &self.searched {
            Searched::Load(key) | Searched::Need(key, _) if !key.unit.is_empty() => format!(" {}", key.unit),
            _ => String::new(),
        }
    }

    /// The estimate of the search variable.
    pub(crate) fn value(&self, found: &FoundCeiling) -> Option<CeilingValue> {
        Some(CeilingValue::of(&Amount::of_search(&self.axis(), found, found.basis())?))
    }

    /// The fitted Universal Scalability Law, if the search was for the largest agent count. It cannot describe a collapse, and
    /// needs counts that are far apart.
    pub(crate) fn scalability_fit(&self, row: &CeilingRow) -> Option<ScalabilityLaw> {
        let applies = self.searched == Searched::Agents && !row.found.is_need && row.found.peak().is_none();
        let counts = row.found.throughputs();
        let is_wide = counts.last()?.0 >= LAW_SPAN_MIN * counts[0].0;
        (applies && is_wide).then(|| row.found.law()).flatten()
    }

    /// The ceiling predicted by theory, if the search was over the agent count.
    pub(crate) fn closed_form(&self, row: &CeilingRow) -> Option<f64> {
        let scenario = &*self.scenario();
        let of_topology =
            || closed_form_ceiling(scenario, &scenario.topologies[row.topology], &scenario.ceiling);
        if self.has_theory() && row.own_limits.is_none() { of_topology() } else { None }
    }

    /// The capacity predicted by theory, if the search was over the agent count.
    pub(crate) fn predicted_capacity(&self, row: &CeilingRow) -> Option<f64> {
        let scenario = &*self.scenario();
        let of_topology = || saturation(scenario, &scenario.topologies[row.topology]);
        if self.has_theory() { of_topology() } else { None }
    }

    /// Theory predicts only agent counts, and knows nothing of named models, bodies, sessions and admission control.
    fn has_theory(&self) -> bool {
        self.searched == Searched::Agents && !self.loaded.scenario.has_behavior()
    }
}

/// The bottleneck at the ceiling, such as `hub CPU`, with its worst period.
pub(crate) fn bottleneck(found: &FoundCeiling) -> Option<String> {
    found.named_bottleneck().map(|one| ceiling_wording::terms::Terms::default().bottleneck(&one))
}
