//! Simulates the common loads that the results have not stored.

use ceiling_scenario::Scenario;

use super::open_cell::OpenCell;
use super::{Obstacle, Settling, Stage, Stop, Subject};
use crate::CellKey;
use crate::common_load::CommonLoad;
use crate::saved_ceilings::{Command, SavedCeiling, SavedCeilings};

impl<'a> Settling<'a> {
    /// Runs the first pairs at each common load that is not stored, and returns the cells of those loads.
    pub(super) fn add_common_loads(&mut self) -> Result<Vec<OpenCell<'a>>, Stop> {
        let mut started = Vec::new();
        for [ceiling_index, _] in self.pair.subjects() {
            if self.left_event_count() > 0.0 {
                started.extend(self.start_common_load(ceiling_index)?);
            }
        }
        for cell in &mut started {
            self.double_pairs(cell)?;
        }
        Ok(started)
    }

    /// Runs one pair, which shows what the others cost. Returns `None` if the load is stored, or cannot run.
    fn start_common_load(&mut self, ceiling_index: usize) -> Result<Option<OpenCell<'a>>, Stop> {
        let Some((load, mut cell)) = self.missing_load(ceiling_index) else { return Ok(None) };
        (self.simulator.on_stage)(Stage::CommonLoad(&cell.key.topology, load.stated));
        let replaced = self.pair.loads.insert(ceiling_index, load);
        if self.run_pairs(&mut cell, 1)? {
            return Ok(Some(cell));
        }
        if let Some(load) = replaced {
            self.pair.loads.insert(ceiling_index, load);
        }
        self.pair.obstacle = Some(Obstacle::NoRun);
        Ok(None)
    }

    /// Returns `None` if both sides have stored the common load of the baseline's ceiling with this index.
    fn missing_load(&self, ceiling_index: usize) -> Option<(CommonLoad, OpenCell<'a>)> {
        let saved = self.pair.ceilings();
        let base = &saved[0].all[ceiling_index];
        let stored_count = self.pair.loads.get(&ceiling_index).map(|load| load.agent_counts[0]);
        if base.hardest_supported(stored_count.as_slice()).is_some() {
            return None;
        }

        let axes = self.pair.axes_of(base);
        let subjects = self.subjects(&base.topology, &axes)?;
        let load = chosen_load(saved, base, &subjects);
        let key = CellKey { axes, topology: base.topology.clone(), agent_count: load.agent_counts[0].into() };
        if self.pair.cells().iter().any(|stored| stored.key == key) {
            return None;
        }
        let variants = self.variants(&subjects, load.agent_counts, load.rates_hz)?;
        Some((load, OpenCell::of_common_load(key, ceiling_index, variants)))
    }
}

fn chosen_load(saved: [&SavedCeilings; 2], base: &SavedCeiling, subjects: &[Subject; 2]) -> CommonLoad {
    let sides = subjects.each_ref().map(|subject| &subject.loaded);
    let counts = [0, 1].map(|side| stated_counts(saved[side], &sides[side].scenario));
    // A plan has judged only its target.
    let judged = [&base.supported, &base.unsupported, &base.unconfirmed].into_iter().flatten().next();
    let target = judged.copied().filter(|_| saved[0].command == Command::Plan);
    CommonLoad::chosen(base, sides, counts, target)
}

/// The agent counts that a result states: the workers with which it has run, or else those of its scenario.
fn stated_counts<'a>(saved: &'a SavedCeilings, scenario: &'a Scenario) -> &'a [u32] {
    match &saved.agent_count {
        Some(count) if !scenario.grows_with_agents() => std::slice::from_ref(count),
        _ => scenario.agents.of_cells(),
    }
}
