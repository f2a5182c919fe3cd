//! Selects the cells of a scenario to run.

use std::ops::Range;

use ceiling_scenario::Scenario;

/// A combination of a topology and an agent count.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cell {
    /// Index of the topology in the scenario.
    pub topology: usize,
    /// The number of agents.
    pub agent_count: u32,
}

/// A work unit: a run, or a pilot run for warm-up detection. Equal units take about the same time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Piece {
    /// Index of the topology in the scenario.
    pub topology: usize,
    /// The number of agents.
    pub agent_count: u32,
    /// Whether it is a pilot run.
    pub is_pilot: bool,
}

impl Cell {
    /// Returns the work unit for one run or pilot run of this cell.
    pub fn piece(self, is_pilot: bool) -> Piece {
        Piece { topology: self.topology, agent_count: self.agent_count, is_pilot }
    }
}

/// The cells to run, in result order: by topology, then by agent count.
#[derive(Clone, Debug)]
pub struct Plan<'a> {
    /// The scenario.
    pub scenario: &'a Scenario,
    /// The cells to run.
    pub cells: Vec<Cell>,
}

/// The reason why a plan could not be created.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PlanError {
    /// A requested topology does not exist.
    #[error("the scenario has no topology `{name}`")]
    UnknownTopology {
        /// The requested name.
        name: String,
        /// The names of the scenario's topologies.
        known: Vec<String>,
    },
}

impl<'a> Plan<'a> {
    /// Plans all agent counts for the topologies in `names`, or for all topologies if `names` is empty.
    ///
    /// # Errors
    /// Returns an error if a name is unknown.
    pub fn new(scenario: &'a Scenario, names: &[String]) -> Result<Self, PlanError> {
        let all: Vec<&str> = scenario.topologies.iter().map(|topology| topology.name.as_str()).collect();
        let names = whole_names(names, &all);
        let known = || scenario.topologies.iter().map(|topology| topology.name.clone()).collect();
        let is_known = |name: &&String| scenario.topologies.iter().any(|topology| topology.name == **name);
        if let Some(name) = names.iter().find(|name| !is_known(name)) {
            return Err(PlanError::UnknownTopology { name: name.clone(), known: known() });
        }
        let is_wanted =
            |topology: &usize| names.is_empty() || names.contains(&scenario.topologies[*topology].name);
        let sizes = |topology| {
            scenario.agents.of_cells().iter().map(move |count| Cell { topology, agent_count: *count })
        };
        let cells = (0..scenario.topologies.len()).filter(is_wanted).flat_map(sizes).collect();
        Ok(Plan { scenario, cells })
    }

    /// Returns the number of runs, excluding pilot runs.
    pub fn run_count(&self) -> usize {
        self.cells.len() * self.scenario.replicate_count as usize
    }

    /// Returns the work units for `replicates`, including pilot runs if the warm-up has to be detected.
    pub fn pieces(&self, replicates: Range<u32>) -> Vec<Piece> {
        let pilot_count = match self.scenario.horizon.warm_up {
            Some(_) => 0,
            None => self.scenario.replicate_count as usize,
        };
        let cell_units = |cell: &Cell| {
            let pilots = std::iter::repeat_n(cell.piece(true), pilot_count);
            pilots.chain(std::iter::repeat_n(cell.piece(false), replicates.len()))
        };
        self.cells.iter().flat_map(cell_units).collect()
    }
}

/// Restores the `known` names that a list on the command line has split at their commas. A name may stand in quotes.
pub fn whole_names(pieces: &[String], known: &[&str]) -> Vec<String> {
    if pieces.iter().all(|piece| known.contains(&piece.as_str())) {
        return pieces.to_vec();
    }
    let name_of = |pieces: &[String]| {
        let text = pieces.join(",");
        let unquoted = text.trim().strip_prefix(['"', '\'']).and_then(|rest| rest.strip_suffix(['"', '\'']));
        let spellings = [Some(text.as_str()), Some(text.trim()), unquoted];
        spellings.into_iter().flatten().find(|name| known.contains(name)).map(str::to_owned)
    };
    let (mut names, mut rest) = (Vec::new(), pieces);
    while let Some(first) = rest.first() {
        let longest = (1..=rest.len()).rev().find_map(|count| Some((name_of(&rest[..count])?, count)));
        let (name, count) = longest.unwrap_or_else(|| (first.trim().to_owned(), 1));
        names.push(name);
        rest = &rest[count..];
    }
    names
}
