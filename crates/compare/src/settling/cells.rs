//! Doubles the pairs of each undecided cell, the cheapest cell first.
//!
//! A *pair* is one run of each side with the same seed. A *common load* is a cell at which two ceilings are compared. The field
//! `pair` of `Settling` is something else: the two results as a whole.

use std::collections::BTreeMap;

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::Horizon;

use super::open_cell::OpenCell;
use super::variant_pair::{PairRuns, VariantPair};
use super::{Obstacle, Settling, Stage, Stop};
use crate::{CellKey, Decision, Gate, PAIR_COUNT_FIRST, PAIR_COUNT_MAX};

/// A common load goes first, unless its next pairs cost over this many times as much as those of another cell.
const COMMON_LOAD_WEIGHT: f64 = 8.0;

/// The position of a cell in the queue. The lowest goes first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Turn {
    /// The events of its next pairs, divided by its weight.
    cost: u64,
    cell_index: Option<usize>,
}

impl<'a> Settling<'a> {
    /// Decides the `started` cells and the stored ones, until the budget is spent or a check fails.
    pub(super) fn settle_cells(&mut self, started: Vec<OpenCell<'a>>) -> Result<(), Stop> {
        let stored = (0..self.pair.cells().len()).filter_map(|index| self.stored_cell(index));
        let undecided = started.into_iter().chain(stored).filter(|cell| self.is_undecided(cell));
        let mut queue: BTreeMap<Turn, OpenCell<'a>> =
            undecided.map(|cell| (self.turn_of(&cell), cell)).collect();
        while !self.has_failed
            && let Some((_, mut cell)) = queue.pop_first()
        {
            let has_doubled = self.double_pairs(&mut cell)?;
            if has_doubled && self.is_undecided(&cell) {
                queue.insert(self.turn_of(&cell), cell);
            }
        }
        Ok(())
    }

    /// Returns `None` for a cell that is not stored, or that has not changed and is no common load.
    fn stored_cell(&self, index: usize) -> Option<OpenCell<'a>> {
        if !self.pair.has_stored_cells {
            return None;
        }
        let cell = &self.pair.cells()[index];
        let common_load = self.pair.loads.iter().find(|(_, load)| load.cell == Some(index));
        let ceiling_index = common_load.map(|(ceiling_index, _)| *ceiling_index);
        if cell.is_identical && ceiling_index.is_none() {
            return None;
        }
        let [base, new] = self.sides.each_ref().map(|side| side.cells.get(&cell.key));
        let pair_event_count = base?.events_per_run() + new?.events_per_run();
        Some(OpenCell::of_stored(cell.key.clone(), index, ceiling_index, pair_event_count))
    }

    fn is_undecided(&self, cell: &OpenCell<'a>) -> bool {
        let Some(index) = cell.index else { return false };
        self.pair.cells()[index].decision(self.gate, self.check_count) == Decision::Undecided
    }

    fn turn_of(&self, cell: &OpenCell<'a>) -> Turn {
        let weight = if cell.ceiling_index.is_some() { COMMON_LOAD_WEIGHT } else { 1.0 };
        // Doubling adds as many pairs as are known.
        let event_count = cell.event_count_of(self.known_count(cell));
        Turn { cost: (event_count / weight) as u64, cell_index: cell.index }
    }

    /// The pairs on which the cell's changes rest.
    fn known_count(&self, cell: &OpenCell<'a>) -> u32 {
        cell.index.map_or(0, |index| self.pair.cells()[index].replicate_count as u32)
    }

    /// Brings the cell's pairs to the next power of two, or as near as the budget allows. Returns whether they have reached it.
    pub(super) fn double_pairs(&mut self, cell: &mut OpenCell<'a>) -> Result<bool, Stop> {
        let known_count = self.known_count(cell);
        let wanted_count = (known_count + 1).next_power_of_two().clamp(PAIR_COUNT_FIRST, PAIR_COUNT_MAX);
        let count = wanted_count.min(cell.affordable_count(self.left_event_count()));
        if count <= known_count {
            return Ok(false);
        }
        if cell.variants.is_none() {
            cell.variants = self.reopen(&cell.key);
        }
        Ok(self.run_pairs(cell, count)? && count == wanted_count)
    }

    /// Announces more pairs of a stored cell, and returns its sides.
    fn reopen(&self, key: &CellKey) -> Option<VariantPair<'a>> {
        if let Some(Ok(paired)) = &self.pair.runs {
            (self.simulator.on_stage)(Stage::MorePairs(key, paired));
        }
        let subjects = self.subjects(&key.topology, &key.axes)?;
        let stored_horizons =
            [0, 1].map(|side| self.sides[side].cells.get(key)?.horizon(&subjects[side].loaded.scenario));
        Some(VariantPair { stored_horizons, ..self.variants(&subjects, [key.agent_count as u32; 2], None)? })
    }

    /// Replaces the cell's changes by those of its first `count` pairs. Returns `false` if they cannot run.
    pub(super) fn run_pairs(&mut self, cell: &mut OpenCell<'a>, count: u32) -> Result<bool, Stop> {
        let Some(variants) = &cell.variants else { return Ok(false) };
        let earlier_event_count = variants.spent_event_count();
        let stored_horizons = variants.stored_horizons;
        let runs = variants.run(count)?;
        let added_count = cell.grow_to(count, variants.spent_event_count() - earlier_event_count);
        self.pair.spent.event_count += cell.event_count_of(added_count);

        let Some(runs) = runs else { return Ok(false) };
        if cell.is_stored && !self.reproduces(&cell.key, stored_horizons, &runs) {
            return Err(Obstacle::OtherBuild.into());
        }
        self.pair.spent.pair_count += added_count;
        self.replace_changes(cell, &runs);
        Ok(true)
    }

    fn replace_changes(&mut self, cell: &mut OpenCell<'a>, runs: &PairRuns) {
        let compared = runs.compared(cell.key.clone(), &self.metrics_of(cell));
        self.has_failed |= compared.decision(self.gate, self.check_count) == Decision::Fails;
        cell.index = Some(self.pair.set_cell(cell.index, compared, &self.sides[0].study, self.gate));
        if let Some(load) = cell.ceiling_index.and_then(|index| self.pair.loads.get_mut(&index)) {
            load.cell = cell.index;
            load.supports = Some(runs.supports());
        }
    }

    /// Whether the first run of each side is the stored one. Builds between two releases have the same version.
    fn reproduces(&self, key: &CellKey, horizons: [Option<Horizon>; 2], runs: &PairRuns) -> bool {
        let mut sides = self.sides.iter().zip(&runs.0).zip(horizons);
        sides.all(|((side, done), stored)| {
            let is_lengthened = stored.is_some_and(|stored| stored != done.scenario.horizon);
            is_lengthened || side.cells[key].digest.is_none_or(|digest| digest == done.runs[0].summary.digest)
        })
    }

    /// Two recordings of one system differ by chance, which no replicates remove. So only the means that users notice count.
    fn metrics_of(&self, cell: &OpenCell<'a>) -> Vec<MetricKey> {
        let [base, new] = self.sides.each_ref().map(|side| &side.study);
        let are_recorded_apart = base.base().scenario.recording.is_some() && base.files != new.files;
        if are_recorded_apart && !cell.is_stored && self.gate.has_default_metrics() {
            Gate::metrics_of_topologies().into_iter().filter(|metric| !metric.is_percentile()).collect()
        } else {
            self.gate.metrics.clone()
        }
    }
}
