//! Simulates the common loads, and doubles the pairs of each undecided cell.

use std::collections::BTreeMap;

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::run::Cell;
use ceiling_search::search::what_if::{Edit, Variant};

use super::super::common_load::{CommonLoad, total_rate_hz};
use super::super::saved_ceilings::Command;
use super::variant_pair::{PairRuns, VariantPair};
use super::{Obstacle, Settling, Stage, Stop, Subject};
use crate::{CellKey, Decision, Gate, PAIR_COUNT_FIRST, PAIR_COUNT_MAX};

/// A pair of runs counts as at least this many events, for the time and memory that any run takes.
const PAIR_EVENT_COUNT_MIN: f64 = 5e3;

/// A common load goes before another cell unless its next look costs this many times as much.
const COMMON_LOAD_WEIGHT: f64 = 8.0;

/// A cell that needs more pairs.
pub(super) struct OpenCell<'a> {
    key: CellKey,
    /// Its index in the study, once it has runs.
    index: Option<usize>,
    /// The index of the baseline's ceiling whose common load it is.
    load: Option<usize>,
    is_stored: bool,
    /// Both sides, from the first look on.
    variants: Option<VariantPair<'a>>,
    /// The pairs that the comparison has simulated.
    pair_count: u32,
    /// The expected events of one pair.
    pair_event_count: f64,
}

impl<'a> Settling<'a> {
    /// Runs the first pairs at each common load that is not stored.
    pub(super) fn add_common_loads(&mut self) -> Result<Vec<OpenCell<'a>>, Stop> {
        let mut started = Vec::new();
        for [index, _] in self.pair.subjects() {
            let Some((load, mut cell)) = self.missing_load(index).filter(|_| self.left_event_count() > 0.0)
            else {
                continue;
            };
            (self.simulator.on_stage)(Stage::CommonLoad(&cell.key.topology, load.stated));
            let stored = self.pair.loads.insert(index, load);
            // The first pair shows what the others cost.
            if self.run(&mut cell, 1)? {
                started.push(cell);
            } else {
                self.pair.loads.extend(stored.map(|load| (index, load)));
                self.pair.obstacle = Some(Obstacle::NoRun);
            }
        }
        for cell in &mut started {
            self.look_again(cell)?;
        }
        Ok(started)
    }

    /// Returns `None` if both sides have stored the common load of the baseline's ceiling with this `index`.
    fn missing_load(&self, index: usize) -> Option<(CommonLoad, OpenCell<'a>)> {
        let saved = self.pair.ceilings();
        let base = &saved[0].all[index];
        let stored_count = self.pair.loads.get(&index).map(|load| load.agent_counts[0]);
        if base.hardest_supported(stored_count.as_slice()).is_some() {
            return None;
        }
        let axes = self.pair.axes_of(base);
        let subjects = self.subjects(&base.topology, &axes)?;
        let sides = subjects.each_ref().map(|subject| &subject.loaded);
        let counts = [0, 1].map(|side| match &saved[side].agent_count {
            Some(count) if !sides[side].scenario.grows_with_agents() => std::slice::from_ref(count),
            _ => sides[side].scenario.agents.of_cells(),
        });
        let judged = [&base.supported, &base.unsupported, &base.unconfirmed].into_iter().flatten();
        let target = judged.copied().next().filter(|_| saved[0].command == Command::Plan);
        let load = CommonLoad::chosen(base, sides, counts, target);
        let key = CellKey { axes, topology: base.topology.clone(), agent_count: load.agent_counts[0].into() };
        let is_stored = self.pair.cells().iter().any(|cell| cell.key == key);
        let variants =
            Some(self.variants(&subjects, load.agent_counts, load.rates_hz).filter(|_| !is_stored)?);
        let cell = OpenCell {
            key,
            index: None,
            load: Some(index),
            is_stored,
            variants,
            pair_count: 0,
            pair_event_count: 0.0,
        };
        Some((load, cell))
    }

    /// Decides the `started` cells and the stored ones, as far as the budget allows.
    pub(super) fn settle_cells(&mut self, started: Vec<OpenCell<'a>>) -> Result<(), Stop> {
        let stored: Vec<OpenCell<'a>> =
            (0..self.pair.cells().len()).filter_map(|index| self.stored_cell(index)).collect();
        let undecided = started.into_iter().chain(stored).filter(|cell| self.is_undecided(cell));
        let mut queue: BTreeMap<_, _> = undecided.map(|cell| (self.turn_of(&cell), cell)).collect();
        while let Some((_, mut cell)) = queue.pop_first().filter(|_| !self.has_failed) {
            if self.look_again(&mut cell)? && self.is_undecided(&cell) {
                queue.insert(self.turn_of(&cell), cell);
            }
        }
        Ok(())
    }

    /// Returns `None` for a cell that is not stored, or that has not changed and is no common load.
    fn stored_cell(&self, index: usize) -> Option<OpenCell<'a>> {
        let cell = self.pair.cells().get(index).filter(|_| self.pair.has_stored_cells)?;
        let load = self.pair.loads.iter().find(|(_, load)| load.cell == Some(index)).map(|(index, _)| *index);
        let sides = [self.sides[0].cells.get(&cell.key)?, self.sides[1].cells.get(&cell.key)?];
        let pair_event_count: f64 = sides.iter().map(|side| side.event_count / side.run_count as f64).sum();
        (load.is_some() || !cell.is_identical).then(|| OpenCell {
            key: cell.key.clone(),
            index: Some(index),
            load,
            is_stored: true,
            variants: None,
            pair_count: 0,
            pair_event_count: pair_event_count.max(PAIR_EVENT_COUNT_MIN),
        })
    }

    fn is_undecided(&self, cell: &OpenCell<'a>) -> bool {
        cell.index.is_some_and(|index| {
            self.pair.cells()[index].decision(self.gate, self.check_count) == Decision::Undecided
        })
    }

    fn turn_of(&self, cell: &OpenCell<'a>) -> (u64, Option<usize>) {
        let weight = if cell.load.is_some() { COMMON_LOAD_WEIGHT } else { 1.0 };
        ((f64::from(self.known_count(cell)) * cell.pair_event_count / weight) as u64, cell.index)
    }

    /// The pairs on which the cell's changes rest.
    fn known_count(&self, cell: &OpenCell<'a>) -> u32 {
        cell.index.map_or(0, |index| self.pair.cells()[index].replicate_count as u32)
    }

    /// Runs the pairs of the next look, or those that the budget allows. Returns whether a further look may follow.
    fn look_again(&mut self, cell: &mut OpenCell<'a>) -> Result<bool, Stop> {
        let known_count = self.known_count(cell);
        let wanted_count = (known_count + 1).next_power_of_two().clamp(PAIR_COUNT_FIRST, PAIR_COUNT_MAX);
        let affordable_count = f64::from(cell.pair_count) + self.left_event_count() / cell.pair_event_count;
        let count = wanted_count.min(affordable_count as u32);
        if count <= known_count {
            return Ok(false);
        }
        if cell.variants.is_none() {
            if let Some(Ok(paired)) = &self.pair.runs {
                (self.simulator.on_stage)(Stage::MorePairs(&cell.key, paired));
            }
            let subjects = self.subjects(&cell.key.topology, &cell.key.axes);
            cell.variants = subjects
                .and_then(|subjects| self.variants(&subjects, [cell.key.agent_count as u32; 2], None));
        }
        Ok(self.run(cell, count)? && count == wanted_count)
    }

    /// Replaces the cell's changes by those of its first `count` pairs. Returns `false` if they cannot run.
    fn run(&mut self, cell: &mut OpenCell<'a>, count: u32) -> Result<bool, Stop> {
        let Some(variants) = &cell.variants else { return Ok(false) };
        let earlier_event_count = variants.spent_event_count();
        let runs = variants.run(count)?;
        let added_count = count - std::mem::replace(&mut cell.pair_count, count);
        let event_count = (variants.spent_event_count() - earlier_event_count) as f64;
        cell.pair_event_count = (event_count / f64::from(added_count)).max(PAIR_EVENT_COUNT_MIN);
        self.pair.spent.event_count += f64::from(added_count) * cell.pair_event_count;
        let Some(runs) = runs else { return Ok(false) };
        if cell.is_stored && !self.reproduces(&cell.key, &runs) {
            return Err(Obstacle::OtherBuild.into());
        }

        let compared = runs.compared(cell.key.clone(), &self.metrics_of(cell));
        self.has_failed |= compared.decision(self.gate, self.check_count) == Decision::Fails;
        self.pair.spent.pair_count += added_count;
        cell.index = Some(self.pair.set_cell(cell.index, compared, &self.sides[0].study, self.gate));
        if let Some(load) = cell.load.and_then(|index| self.pair.loads.get_mut(&index)) {
            load.cell = cell.index;
            load.supports = Some(runs.supports());
        }
        Ok(true)
    }

    /// Whether the first run of each side is the stored one. Builds between two releases have the same version.
    fn reproduces(&self, key: &CellKey, runs: &PairRuns) -> bool {
        let mut sides = self.sides.iter().zip(&runs.0);
        sides.all(|(side, done)| {
            side.cells[key].digest.is_none_or(|digest| digest == done.runs[0].summary.digest)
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

    fn variants(
        &self,
        subjects: &[Subject; 2],
        agent_counts: [u32; 2],
        rates_hz: Option<[f64; 2]>,
    ) -> Option<VariantPair<'a>> {
        let [base, new] = [0, 1]
            .map(|side| self.variant(&subjects[side], agent_counts[side], rates_hz.map(|all| all[side])));
        Some(VariantPair {
            sides: [base?, new?],
            event_count_max: (self.pair.spent.event_count_max / 2.0) as u64,
        })
    }

    fn variant(&self, subject: &Subject, agent_count: u32, rate_hz: Option<f64>) -> Option<Variant<'a>> {
        let scenario = &subject.loaded.scenario;
        let cell = Cell { topology: subject.topology, agent_count };
        let variant = Variant::of_scenario(scenario.clone(), cell, &self.execution(subject, agent_count)?);
        Some(match total_rate_hz(scenario).zip(rate_hz) {
            Some((from_hz, to_hz)) => variant.edited(Edit::Rate { from_hz, to_hz }),
            None => variant,
        })
    }
}
