//! A scenario with the results of its searches, which is the input of their reports.

use ceiling_answer::answer::{Answers, Axis, Finding, Findings, SearchResult};
use ceiling_answer::session::{CrossoverRow, FoundCeilings};
use ceiling_scenario::Loaded;
use ceiling_search::search::what_if::Searched;
use ceiling_wording::answer::AnswerRecord;
use ceiling_wording::form::{Form, LineRecord};
use ceiling_wording::sentences;
use ceiling_wording::terms::Terms;

/// A scenario, and the ceilings of its topologies.
#[derive(Clone, Debug)]
pub struct CeilingStudy<'a> {
    /// The scenario, as written and as run.
    pub loaded: &'a Loaded,
    /// The variable of the searches.
    pub searched: Searched,
    /// Whether the searches have simulated the further agent counts for the scalability law.
    pub fits_law: bool,
    /// The finding on each topology.
    pub findings: Findings,
    /// The crossover of each pair of topologies.
    pub crossovers: Vec<CrossoverRow>,
}

impl<'a> CeilingStudy<'a> {
    /// What a session has found for `loaded`.
    pub fn new(loaded: &'a Loaded, found: FoundCeilings) -> Self {
        let FoundCeilings { searched, fits_law, findings, crossovers } = found;
        CeilingStudy { loaded, searched, fits_law, findings, crossovers }
    }

    /// The result of the search of each topology.
    pub fn searches(&self) -> impl Iterator<Item = &SearchResult> {
        self.findings.all().iter().filter_map(Finding::search)
    }

    /// The typed answer for each topology.
    pub fn answers(&self) -> Vec<AnswerRecord> {
        self.findings.all().iter().map(|finding| AnswerRecord::of(&self.loaded.scenario, finding)).collect()
    }

    /// The answer on all topologies.
    pub(crate) fn form(&self) -> Form {
        sentences(&self.findings.answers(), &self.terms())
    }

    /// The answer on one topology by itself.
    pub(crate) fn form_of(&self, topology: usize) -> Option<Form> {
        Some(sentences(&Answers::of_finding(self.findings.of_topology(topology)?), &self.terms()))
    }

    /// The verdict on each topology, for the page.
    pub(crate) fn verdict_lines(&self) -> Vec<LineRecord> {
        self.form().lines().into_iter().filter(LineRecord::is_verdict).collect()
    }

    /// The notes of the answer, for the page.
    pub(crate) fn note_lines(&self) -> Vec<LineRecord> {
        self.form().lines().into_iter().filter(|line| !line.is_verdict()).collect()
    }

    /// The answer for a topology if the work does not succeed at the reported value.
    #[cfg(feature = "files")]
    pub fn failure(&self, row: &SearchResult) -> Option<String> {
        let finding = self.findings.of_topology(row.topology).filter(|_| !row.violations.is_empty())?;
        Some(ceiling_wording::verdict::Line::of(finding.line(), &self.terms()).text())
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
}
