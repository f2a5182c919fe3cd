//! Compares one result with its baseline: first what both have stored, and then what the simulator adds.

use std::collections::{BTreeMap, BTreeSet};

use ceiling_experiment::run::{ExperimentError, Study};
use ceiling_scenario::Scenario;

use super::common_load::CommonLoad;
use super::growth;
use super::saved_ceilings::{SavedCeiling, SavedCeilings};
use super::settling::{Obstacle, Settling, Simulator, Spent, Stop};
use crate::{CellComparison, Gate, Incomparable, PairedStudy, RecordedStudy, StudyComparison};

const VERSION: &str = env!("CARGO_PKG_VERSION");

/// What one result directory has. Both parts are empty if there is no such result.
#[derive(Default)]
pub struct SavedResult {
    /// The runs of `ceiling run`.
    pub runs: Option<RecordedStudy>,
    /// The ceilings and the verdicts.
    pub ceilings: SavedCeilings,
}

/// A result and its baseline.
pub struct ResultPair {
    pub(super) name: String,
    /// The baseline comes first.
    pub(super) sides: [SavedResult; 2],
    /// Whether both sides have the same runs at every load.
    pub(super) has_same_scenario: bool,
    /// The paired runs, or why the stored ones cannot be compared.
    pub(super) runs: Option<Result<PairedStudy, Incomparable>>,
    /// Whether `runs` rests on stored cells, and so reports those that are missing.
    pub(super) has_stored_cells: bool,
    /// The common loads, by the index of the baseline's ceiling.
    pub(super) loads: BTreeMap<usize, CommonLoad>,
    /// The only agent count of each side, if the agents are the load and have become more.
    pub(super) grown_counts: Option<[u32; 2]>,
    pub(super) spent: Spent,
    pub(super) obstacle: Option<Obstacle>,
}

impl ResultPair {
    /// Pairs the stored runs of both sides. `has_same_inputs` says whether they have the same scenario and input files.
    pub fn new(name: String, sides: [SavedResult; 2], has_same_inputs: bool, gate: &Gate) -> ResultPair {
        let [base, new] = sides.each_ref().map(|side| side.runs.as_ref());
        let have_ceilings = sides.iter().all(|side| !side.ceilings.all.is_empty());
        let has_stored_cells = if have_ceilings { base.and(new) } else { base.or(new) }.is_some();
        let has_agents_as_needed = sides.iter().any(|side| side.ceilings.has_agents_as_needed);
        let runs = has_stored_cells.then(|| {
            let paired = StudyComparison::of(&name, base, new, gate).outcome?;
            Ok(PairedStudy { has_agents_as_needed, ..paired })
        });
        let mut pair = ResultPair {
            name,
            has_same_scenario: has_same_inputs && sides[0].ceilings.selected == sides[1].ceilings.selected,
            sides,
            runs,
            has_stored_cells,
            loads: BTreeMap::new(),
            grown_counts: None,
            spent: Spent::default(),
            obstacle: None,
        };
        let ceilings = pair.sides[0].ceilings.all.iter().enumerate();
        pair.loads = ceilings.filter_map(|(index, base)| Some((index, pair.stored_load(base)?))).collect();
        pair
    }

    /// Simulates what the stored results lack or leave undecided. Without a `simulator`, that is forbidden. `open` returns the
    /// scenarios of both sides, and is only called if they may be needed.
    ///
    /// # Errors
    /// Fails if a run fails.
    pub fn settle(
        &mut self,
        gate: &Gate,
        simulator: Option<&Simulator<'_>>,
        open: impl FnOnce() -> Result<[Study; 2], Obstacle>,
    ) -> Result<(), ExperimentError> {
        if self.has_same_scenario {
            self.share_ceilings();
        } else if self.is_comparable() {
            match self.simulate(gate, simulator, open) {
                Ok(()) => (),
                Err(Stop::Obstacle(obstacle)) => self.obstacle = Some(obstacle),
                Err(Stop::Failed(error)) => return Err(error),
            }
        }
        Ok(())
    }

    fn simulate(
        &mut self,
        gate: &Gate,
        simulator: Option<&Simulator<'_>>,
        open: impl FnOnce() -> Result<[Study; 2], Obstacle>,
    ) -> Result<(), Stop> {
        let studies = open();
        if let Ok(studies) = &studies {
            self.note_growth(studies.each_ref().map(|study| &study.base().scenario));
        }
        let simulator = simulator.ok_or(Obstacle::Forbidden)?;
        Settling::new(self, studies?, gate, simulator).settle()
    }

    /// A system that has grown has other agent counts, so its stored cells do not match those of the baseline.
    fn note_growth(&mut self, scenarios: [&Scenario; 2]) {
        let factor = growth::factor(scenarios);
        self.sides[1].ceilings.growth_factor = factor;
        if let [[before], [after]] = scenarios.map(|scenario| scenario.agents.of_cells()) {
            let are_stated = !scenarios.iter().any(|scenario| scenario.agents.are_searched());
            self.grown_counts = (are_stated && growth::scales_counts(scenarios)).then_some([*before, *after]);
        }
        let Some(Ok(paired)) = &mut self.runs else { return };
        if growth::scales_counts(scenarios) {
            let compared: BTreeSet<_> =
                paired.cells.iter().map(|cell| (&cell.key.topology, &cell.key.axes)).collect();
            paired.missing.retain(|one| !compared.contains(&(&one.key.topology, &one.key.axes)));
        } else if factor.is_some() && scenarios[0].agents.of_cells() != scenarios[1].agents.of_cells() {
            // A count that both sides have now gets more load.
            self.runs = Some(Err(Incomparable::NoCommonRuns));
            self.loads.clear();
        }
    }

    /// Two commands estimate the ceilings of the same scenario differently, which is no change.
    fn share_ceilings(&mut self) {
        let [base, new] = self.sides.each_mut().map(|side| &mut side.ceilings);
        for own in new.all.iter_mut().filter(|_| base.command != new.command) {
            if let Some(before) = base.all.iter().find(|one| one.has_subject_of(own)) {
                own.clone_from(before);
            }
        }
    }

    fn is_comparable(&self) -> bool {
        match &self.runs {
            Some(Ok(_)) => true,
            None | Some(Err(Incomparable::NoCommonRuns)) => !self.subjects().is_empty(),
            Some(Err(_)) => false,
        }
    }

    pub(super) fn ceilings(&self) -> [&SavedCeilings; 2] {
        self.sides.each_ref().map(|side| &side.ceilings)
    }

    /// For each side, whether its agents come as needed.
    pub(super) fn agents_as_needed(&self) -> [bool; 2] {
        self.ceilings().map(|side| side.has_agents_as_needed)
    }

    /// The indices on each side of the ceilings that both have.
    pub(super) fn subjects(&self) -> Vec<[usize; 2]> {
        let [base, new] = self.ceilings();
        let in_new = |base| new.all.iter().position(|own| own.has_subject_of(base));
        base.all.iter().enumerate().filter_map(|(index, base)| Some([index, in_new(base)?])).collect()
    }

    pub(super) fn cells(&self) -> &[CellComparison] {
        if let Some(Ok(paired)) = &self.runs { &paired.cells } else { &[] }
    }

    /// Replaces the cell at `index`, or adds one. Returns its index.
    pub(super) fn set_cell(
        &mut self,
        index: Option<usize>,
        cell: CellComparison,
        base: &Study,
        gate: &Gate,
    ) -> usize {
        let mut paired = self.runs.take().and_then(Result::ok).unwrap_or_else(|| {
            self.has_stored_cells = false;
            let scenario = &base.base().scenario;
            let axes = self.sides[0].runs.as_ref().map(|runs| runs.axes().to_vec()).unwrap_or_default();
            let paired = PairedStudy::without_cells(&scenario.name, scenario.seed, VERSION, gate);
            PairedStudy { axes, has_agents_as_needed: scenario.agents.are_as_needed(), ..paired }
        });
        match index {
            Some(index) => paired.cells[index] = cell,
            None => paired.cells.push(cell),
        }
        let index = index.unwrap_or(paired.cells.len() - 1);
        self.runs = Some(Ok(paired));
        index
    }

    /// The indices of the cells with the topology and the combination of `base`, a ceiling of the baseline.
    pub(super) fn cells_of(&self, base: &SavedCeiling) -> Vec<usize> {
        let axes = self.axes_of(base);
        let cells = self.cells().iter().enumerate();
        let own = cells.filter(|(_, cell)| cell.key.topology == base.topology && cell.key.axes == axes);
        own.map(|(index, _)| index).collect()
    }

    /// The swept values of a ceiling of the baseline, as its runs have them.
    pub(super) fn axes_of(&self, base: &SavedCeiling) -> Vec<String> {
        let mut combinations =
            self.sides[0].ceilings.all.chunk_by(|one, other| one.combination == other.combination);
        let index = combinations.position(|chunk| chunk[0].combination == base.combination);
        index.and_then(|index| self.sides[0].combinations().nth(index)).cloned().unwrap_or_default()
    }

    fn stored_load(&self, base: &SavedCeiling) -> Option<CommonLoad> {
        let cells = self.cells_of(base);
        let counts: Vec<u32> =
            cells.iter().map(|index| self.cells()[*index].key.agent_count as u32).collect();
        let count = base.hardest_supported(&counts).or(base.easiest(&counts))?;
        let cell = counts.iter().position(|own| *own == count).map(|position| cells[position]);
        Some(CommonLoad { cell, ..CommonLoad::of_count(base, count, self.agents_as_needed()) })
    }
}

impl SavedResult {
    /// Gives the only topology of this baseline the name of the only one in the `new` result.
    pub fn follow_rename(&mut self, new: &SavedResult) {
        let names = self.only_topology().zip(new.only_topology()).filter(|(old, new)| old != new);
        let Some((old, name)) = names else { return };
        for cell in self.runs.iter_mut().flat_map(|runs| &mut runs.cells) {
            cell.key.topology.clone_from(&name);
        }
        self.ceilings = std::mem::take(&mut self.ceilings).of_topology(&old, &name);
    }

    fn only_topology(&self) -> Option<String> {
        let cells = self.runs.iter().flat_map(|runs| &runs.cells);
        let mut names = cells.map(|cell| cell.key.topology.as_str()).chain(self.ceilings.topologies());
        let first = names.next()?;
        names.all(|name| name == first).then(|| first.to_owned())
    }

    /// The swept values of each combination that has runs, in the order of the sweep.
    pub(super) fn combinations(&self) -> impl Iterator<Item = &Vec<String>> {
        let chunks = self
            .runs
            .iter()
            .flat_map(|runs| runs.cells.chunk_by(|one, other| one.key.axes == other.key.axes));
        chunks.map(|cells| &cells[0].key.axes)
    }
}
