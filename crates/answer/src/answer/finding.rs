//! The finished result on one topology, from which every table, chart and file is written.

mod counts;
mod search;

use std::slice;

use ceiling_search::judge::{Basis, Bottleneck, NextLimit};
use ceiling_search::search::FoundCeiling;
use ceiling_search::search::what_if::Searched;

pub use self::counts::{JudgedCount, JudgedCounts, LimitedBy};
pub use self::search::{Extent, SearchResult};
use super::why::focus::Focus;
use super::{Answer, Demand, Grid, Note, Observed, Saving, VerdictLine, notes};

/// All that a command has found out about one topology. Nothing can change it.
#[derive(Clone, Debug)]
pub struct Finding {
    topology: usize,
    name: String,
    answer: Answer,
    line: VerdictLine,
    /// Its own notes, and then those that it may share with other topologies.
    notes: Vec<Note>,
    own_note_count: usize,
    saving: Option<Saving>,
    demands: Vec<Demand>,
    next_limits: Vec<NextLimit>,
    bottleneck_at_ceiling: Option<Bottleneck>,
    counts: Option<JudgedCounts>,
    search: Option<SearchResult>,
}

/// What a session has simulated of one topology, apart from its cells.
#[derive(Clone, Debug)]
pub(crate) struct Parts {
    pub(crate) topology: usize,
    /// The search for its ceiling.
    pub(crate) found: Option<FoundCeiling>,
    /// The search for a rate that holds, if no agent count supports the fixed one.
    pub(crate) over_rate: Option<FoundCeiling>,
    pub(crate) basis: Basis,
}

impl Finding {
    /// Decides the verdict and the notes on what a command has observed.
    pub fn of(observed: &Observed<'_>) -> Finding {
        let line = VerdictLine::of(observed);
        let own_notes = notes::own(observed, &line);
        Finding {
            topology: observed.topology,
            name: observed.name().to_owned(),
            answer: observed.stated_answer(),
            line,
            own_note_count: own_notes.len(),
            notes: [own_notes, notes::shared(slice::from_ref(observed))].concat(),
            saving: observed.saving.clone(),
            demands: Focus::of(observed).map(|focus| Demand::all(&focus)).unwrap_or_default(),
            next_limits: notes::outlook::next_limits(observed),
            bottleneck_at_ceiling: observed.bottleneck_at_ceiling(),
            counts: None,
            search: None,
        }
    }

    /// The finding of a run, which has `observed` a topology of `grid`.
    pub(super) fn of_run(observed: &Observed<'_>, grid: Grid<'_>) -> Finding {
        Finding { counts: JudgedCounts::of(grid, observed.topology), ..Finding::of(observed) }
    }

    /// The finding of a search over `searched`, with the limits of `observed`.
    pub(super) fn of_search(observed: &Observed<'_>, searched: &Searched) -> Finding {
        Finding { search: SearchResult::of(observed, searched), ..Finding::of(observed) }
    }

    /// The index of the topology.
    pub fn topology(&self) -> usize {
        self.topology
    }

    /// The name of the topology.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// The numbers: the load of the verdict, the ceiling, the capacity and the outlook.
    pub fn answer(&self) -> &Answer {
        &self.answer
    }

    /// What the answer rests on.
    pub fn basis(&self) -> &Basis {
        &self.answer.basis
    }

    /// The verdict, with its remarks.
    pub fn line(&self) -> &VerdictLine {
        &self.line
    }

    /// The notes, also those that it may share with other topologies.
    pub fn notes(&self) -> &[Note] {
        &self.notes
    }

    /// The notes, and then the caveats that they omit, such as those that only weaken a yes.
    pub fn notes_and_caveats(&self) -> Vec<Note> {
        let stated: Vec<&str> = self.notes.iter().flat_map(Note::kinds_of_facts).collect();
        let omitted = Note::caveats_of(&self.answer).into_iter().filter(|one| !stated.contains(&one.kind()));
        self.notes.iter().cloned().chain(omitted).collect()
    }

    /// What the topology saves by reuse.
    pub fn saving(&self) -> Option<&Saving> {
        self.saving.as_ref()
    }

    /// What one request demands of each limit, the tightest first.
    pub fn demands(&self) -> &[Demand] {
        &self.demands
    }

    /// The limits beyond the bottleneck, the nearest first.
    pub fn next_limits(&self) -> &[NextLimit] {
        &self.next_limits
    }

    /// The resource that explains why the loads beyond the ceiling fail, if a search has found one.
    pub fn bottleneck_at_ceiling(&self) -> Option<&Bottleneck> {
        self.bottleneck_at_ceiling.as_ref()
    }

    /// The verdict on each listed agent count. Only a finding of `run` has them.
    pub fn counts(&self) -> Option<&JudgedCounts> {
        self.counts.as_ref()
    }

    /// What tables and charts show of the search. Only a finding of `find` has it.
    pub fn search(&self) -> Option<&SearchResult> {
        self.search.as_ref()
    }

    /// The name, the verdict, and the notes that no other topology shares.
    pub(super) fn verdict_with_notes(&self) -> (String, VerdictLine, Vec<Note>) {
        (self.name.clone(), self.line.clone(), self.notes[..self.own_note_count].to_vec())
    }

    pub(super) fn shared_notes(&self) -> &[Note] {
        &self.notes[self.own_note_count..]
    }
}
