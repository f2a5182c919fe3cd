//! Selects and numbers the cells of a sweep.

use std::ops::Range;

use ceiling_scenario::{LoadedSweep, Scenario};

use super::{Cell, Plan, PlanError};

/// A cell of a sweep.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SweepCell {
    /// The index of the combination of axis values, as passed to `LoadedSweep::combination`.
    pub combination: usize,
    /// The topology and agent count.
    pub cell: Cell,
}

/// The cells of a sweep in **plan order**: by combination, then by topology in scenario order, then by ascending agent
/// count. Cells that the sweep's conditions exclude are not numbered.
#[derive(Clone, Debug)]
pub struct SweepPlan {
    cells: Vec<SweepCell>,
    /// The index of each combination's first cell, followed by the total number of cells.
    begins: Vec<usize>,
    left_out_count: usize,
}

impl SweepPlan {
    /// Plans all cells for the topologies in `names`, or for all topologies if `names` is empty.
    ///
    /// # Errors
    /// Returns an error if a name is unknown.
    pub fn new(loaded: &LoadedSweep, names: &[String]) -> Result<Self, PlanError> {
        // Topologies and agent counts cannot be swept, so all combinations have the same cells.
        let base_cells = Plan::new(&loaded.base().scenario, names)?.cells;
        let (mut cells, mut begins) = (Vec::new(), vec![0]);
        for combination in 0..loaded.combination_count() {
            let included = base_cells.iter().filter(|cell| loaded.keeps(combination, cell.agent_count));
            cells.extend(included.map(|cell| SweepCell { combination, cell: *cell }));
            begins.push(cells.len());
        }
        let left_out_count = loaded.combination_count_unfiltered() * base_cells.len() - cells.len();
        Ok(SweepPlan { cells, begins, left_out_count })
    }

    /// Returns a plan with only the cells whose index satisfies `is_wanted`.
    pub fn only(&self, is_wanted: impl Fn(usize) -> bool) -> SweepPlan {
        let (mut cells, mut begins) = (Vec::new(), vec![0]);
        for combination in 0..self.combination_count() {
            let wanted = self.cells_of(combination).filter(|index| is_wanted(*index));
            cells.extend(wanted.map(|index| self.cells[index]));
            begins.push(cells.len());
        }
        SweepPlan { cells, begins, left_out_count: self.left_out_count }
    }

    /// How many cells are run.
    pub fn cell_count(&self) -> usize {
        self.cells.len()
    }

    /// Returns the number of cells that the sweep's conditions exclude.
    pub fn left_out_count(&self) -> usize {
        self.left_out_count
    }

    /// Returns the cell at a zero-based index.
    pub fn cell(&self, index: usize) -> SweepCell {
        self.cells[index]
    }

    /// All cells in plan order.
    pub fn cells(&self) -> impl ExactSizeIterator<Item = SweepCell> {
        self.cells.iter().copied()
    }

    /// How many combinations there are.
    pub fn combination_count(&self) -> usize {
        self.begins.len() - 1
    }

    /// Returns the indices of a combination's cells.
    pub fn cells_of(&self, combination: usize) -> Range<usize> {
        self.begins[combination]..self.begins[combination + 1]
    }

    /// Returns the plan for one combination. `scenario` must be that combination's scenario.
    pub fn plan<'a>(&self, combination: usize, scenario: &'a Scenario) -> Plan<'a> {
        let cells = &self.cells[self.cells_of(combination)];
        Plan { scenario, cells: cells.iter().map(|cell| cell.cell).collect() }
    }
}
