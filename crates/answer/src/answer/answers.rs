//! All that a command says: a verdict and notes for each topology, and the notes about all of them.

use std::slice;

use ceiling_experiment::run::CellResult;

use super::{Finding, Grid, Note, Observed, VerdictLine, notes};

/// The answer of a command.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Answers {
    /// The verdict on each topology, with the notes that follow it.
    pub topologies: Vec<(String, VerdictLine, Vec<Note>)>,
    /// The notes that stand once for all topologies, and those that compare them.
    pub common: Vec<Note>,
}

impl Answers {
    /// The answer on one topology by itself.
    pub fn of_finding(finding: &Finding) -> Answers {
        Answers { topologies: vec![finding.verdict_with_notes()], common: finding.shared_notes().to_vec() }
    }

    /// The verdict on one cell of a grid, with only the notes that qualify it.
    pub fn of_cell(grid: Grid<'_>, cell: &CellResult) -> Answers {
        let grid = Grid::new(grid.loaded, slice::from_ref(cell));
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
