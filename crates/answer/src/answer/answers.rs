//! All that a command says: a verdict and notes for each topology, and the notes about all of them.

use std::slice;

use ceiling_experiment::run::CellResult;

use super::why::focus::Focus;
use super::{Answer, Demand, Grid, Note, Observed, Saving, VerdictLine, across, notes};

/// The answer of a command.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Answers {
    /// The verdict on each topology, with the notes that follow it.
    pub topologies: Vec<(String, VerdictLine, Vec<Note>)>,
    /// The notes that stand once for all topologies, and those that compare them.
    pub common: Vec<Note>,
}

/// All that is known about one topology, for programs.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct TopologyAnswer {
    /// The name of the topology.
    pub name: String,
    /// Its numbers.
    pub answer: Answer,
    /// Its verdict.
    pub line: VerdictLine,
    /// Its notes, also those that it may share with other topologies.
    pub notes: Vec<Note>,
    /// What it saves by reuse.
    pub saving: Option<Saving>,
    /// What one request demands of each limit, the tightest first.
    pub demands: Vec<Demand>,
}

impl Answers {
    /// Decides what to say about the topologies of one scenario.
    pub fn of(all: &[Observed<'_>]) -> Answers {
        let of_topology = |observed: &Observed<'_>| {
            let line = VerdictLine::of(observed);
            let notes = notes::own(observed, &line);
            (observed.name().to_owned(), line, notes)
        };
        let common = [across::rankings(all), notes::shared(all), across::work(all)].concat();
        Answers { topologies: all.iter().map(of_topology).collect(), common }
    }

    /// The verdict on one cell of a grid, with only the notes that qualify it.
    pub fn of_cell(grid: Grid<'_>, cell: &CellResult) -> Answers {
        let grid = Grid { loaded: grid.loaded, cells: slice::from_ref(cell), follow_ups: &[] };
        let of_topology = |observed: &Observed<'_>| {
            let line = VerdictLine::of_only_count(observed)?;
            let notes = notes::own(observed, &line).into_iter().filter(Note::qualifies_verdict).collect();
            Some((observed.name().to_owned(), line, notes))
        };
        Answers {
            topologies: Observed::of_grid(grid).iter().filter_map(of_topology).collect(),
            common: Vec::new(),
        }
    }
}

impl TopologyAnswer {
    /// Decides what to say about one topology by itself.
    pub fn of(observed: &Observed<'_>) -> TopologyAnswer {
        let line = VerdictLine::of(observed);
        TopologyAnswer {
            name: observed.name().to_owned(),
            answer: observed.stated_answer(),
            notes: [notes::own(observed, &line), notes::shared(slice::from_ref(observed))].concat(),
            line,
            saving: observed.saving.clone(),
            demands: Focus::of(observed).map(|focus| Demand::all(&focus)).unwrap_or_default(),
        }
    }

    /// The notes, and then the caveats that they omit, such as those that only weaken a yes.
    pub fn notes_and_caveats(&self) -> Vec<Note> {
        let stated: Vec<&str> = self.notes.iter().flat_map(Note::kinds_of_facts).collect();
        let omitted = Note::caveats_of(&self.answer).into_iter().filter(|one| !stated.contains(&one.kind()));
        self.notes.iter().cloned().chain(omitted).collect()
    }
}
