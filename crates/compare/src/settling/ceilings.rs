//! Searches for a ceiling that a result lacks, or has too roughly to decide its change.

use ceiling_experiment::run::is_of_speedup;
use ceiling_search::search::what_if::{SearchEffort, Searched, Variant};

use super::super::ceiling_change::CeilingChange;
use super::super::question::Questions;
use super::super::saved_ceilings::{Command, SavedCeiling, Variable, rate_key};
use super::super::saved_work::SavedWork;
use super::{Settling, Stage, Stop, Subject};
use crate::Decision;

/// The precision of the searches at each look, as a fraction of the threshold.
const PRECISION_RATIOS: [f64; 3] = [0.4, 0.2, 0.1];
/// A threshold near zero gets this precision.
const PRECISION_MIN: f64 = 0.001;

/// One search may take this fraction of the budget, and all of them together that one.
const SEARCH_RATIO: f64 = 0.2;
const SEARCHES_RATIO: f64 = 0.6;

/// A search goes up to this multiple of the largest load that either result names.
const REACH_FACTOR: f64 = 4.0;

impl Settling<'_> {
    pub(super) fn settle_ceilings(&mut self) -> Result<(), Stop> {
        let [base, new] = self.pair.ceilings();
        // The scenario of an older `find` lacks a requirement on one of several topologies.
        if Questions::of(base, new) != Questions::Same
            || base.requirements != Some(self.sides[0].study.base().question())
        {
            return Ok(());
        }
        let mut open = self.pair.subjects();
        for indices in &open {
            self.convert(*indices)?;
            self.has_failed |= self.decision(*indices) == Decision::Fails;
        }
        for ratio in PRECISION_RATIOS {
            for indices in std::mem::take(&mut open) {
                if !self.has_failed
                    && self.decision(indices) == Decision::Undecided
                    && self.narrow(indices, ratio)?
                {
                    self.has_failed = self.decision(indices) == Decision::Fails;
                    open.push(indices);
                }
            }
        }
        Ok(())
    }

    fn saved(&self, indices: [usize; 2]) -> [&SavedCeiling; 2] {
        [0, 1].map(|side| &self.pair.ceilings()[side].all[indices[side]])
    }

    /// A check that no search can improve counts as passed here, and is judged as it is.
    fn decision(&self, indices: [usize; 2]) -> Decision {
        let saved = self.saved(indices);
        let Some(change) = CeilingChange::of(self.pair.ceilings(), saved, self.gate) else {
            return Decision::Passes;
        };
        if let Some(harm) = change.harm {
            // The interval of a replay is mostly that of its recording.
            let is_final = self.sides[0].study.base().scenario.recording.is_some();
            return if is_final { Decision::Passes } else { harm.decision(self.check_count) };
        }
        let is_unsearched = |side: usize| {
            self.pair.ceilings()[side].command == Command::Run && saved[side].searched().is_none()
        };
        let may_have_end =
            saved.iter().any(|one| one.ceiling.or(one.breaks_at).is_some() || one.holds_at.is_none());
        let cells = self.pair.cells_of(saved[0]);
        let is_unchanged =
            saved[0] == saved[1] && cells.iter().all(|index| self.pair.cells()[*index].is_identical);
        if (0..2).any(is_unsearched) && may_have_end && !is_unchanged {
            Decision::Undecided
        } else {
            Decision::Passes
        }
    }

    /// If another command has stated the new ceiling in another unit, searches for it in that of the baseline.
    fn convert(&mut self, indices: [usize; 2]) -> Result<(), Stop> {
        let [base, new] = self.saved(indices);
        if !new.has_unit_of(base)
            && self.pair.ceilings()[0].command != self.pair.ceilings()[1].command
            && let Some(found) = self.search(indices, 1, PRECISION_RATIOS[0])?
        {
            self.pair.sides[1].ceilings.all[indices[1]] = found;
        }
        Ok(())
    }

    /// Searches again on each side that lacks the precision. Returns whether both now have it, or at least more.
    fn narrow(&mut self, indices: [usize; 2], precision_ratio: f64) -> Result<bool, Stop> {
        let error = |one: &SavedCeiling| Some(one.half_width.unwrap_or(0.0) / one.searched()?);
        for side in 0..2 {
            let known = error(self.saved(indices)[side]).unwrap_or(f64::INFINITY);
            if known <= precision_ratio * self.gate.increase_max {
                continue;
            }
            let found = self.search(indices, side, precision_ratio)?;
            let Some(found) = found.filter(|found| error(found).is_some_and(|error| error < known)) else {
                return Ok(false);
            };
            let own = &mut self.pair.sides[side].ceilings.all[indices[side]];
            own.ceiling = found.ceiling;
            own.half_width = found.half_width;
            own.is_interpolated = false;
            own.crossings = found.crossings;
            own.work.throughput_hz = found.work.throughput_hz;
            own.work.latency_s = found.work.latency_s;
        }
        Ok(true)
    }

    /// The ceiling of one side, in the unit of the baseline. Returns `None` if the scenario or the budget allows no search.
    fn search(
        &mut self,
        indices: [usize; 2],
        side: usize,
        precision_ratio: f64,
    ) -> Result<Option<SavedCeiling>, Stop> {
        let saved = self.saved(indices);
        let base = saved[0];
        let spent = self.pair.spent;
        let subject = self.subject(side, &base.topology, &self.pair.axes_of(base));
        let has_budget = spent.event_count < SEARCHES_RATIO * spent.event_count_max;
        let Some(mut subject) = subject.filter(|_| has_budget) else { return Ok(None) };
        let Some((searched, scale)) = variable_of(base, &subject) else { return Ok(None) };
        subject.loaded.scenario.ceiling.precision =
            (precision_ratio * self.gate.increase_max).max(PRECISION_MIN);

        let scenario = &subject.loaded.scenario;
        let own_count = self.pair.ceilings()[side].agent_count.unwrap_or(scenario.agents.of_first_cell());
        let counts =
            saved.iter().filter(|one| one.variable == Variable::Count && searched == Searched::Agents);
        let largest =
            counts.flat_map(|one| [one.ceiling, one.holds_at, one.breaks_at]).flatten().reduce(f64::max);
        let agent_count_max = largest.map_or(own_count, |count| own_count.max((REACH_FACTOR * count) as u32));
        let Some(execution) = self.execution(&subject, agent_count_max) else { return Ok(None) };
        let effort = SearchEffort {
            agent_count_max: match scenario.agents.are_as_needed() {
                true => scenario.ceiling.agent_count_max,
                false => agent_count_max,
            },
            start: base.ceiling.or(base.holds_at).filter(|load| *load >= 1.0 && searched == Searched::Agents),
            ..SearchEffort::within(SEARCH_RATIO * spent.event_count_max)
        };
        let stages = [Stage::BaseCeiling(&base.topology), Stage::NewCeiling(&base.topology)];
        (self.simulator.on_stage)(stages[side]);
        let variant = Variant::new(&self.sides[side].study, &subject.loaded, subject.topology, &execution);
        let found = variant.with_agents(own_count).search(&searched, effort)?;

        let bounds = found.answer().scaled(scale).ceiling;
        let ceiling = SavedCeiling {
            combination: base.combination.clone(),
            topology: base.topology.clone(),
            unit: base.unit.clone(),
            variable: base.variable,
            is_needed: base.is_needed,
            ceiling: bounds.value,
            half_width: bounds.half_width,
            holds_at: bounds.holds_at,
            breaks_at: bounds.breaks_at,
            crossings: found.per_replicate.iter().map(|value| scale * value).collect(),
            work: SavedWork::at_ceiling(&found, scenario),
            ..SavedCeiling::default()
        };
        self.pair.spent.search_count += 1;
        self.pair.spent.event_count += found.event_count as f64;
        Ok(Some(ceiling))
    }
}

/// The variable of a search for the ceiling `base`, and the factor from its values to the unit of that ceiling.
fn variable_of(base: &SavedCeiling, Subject { loaded, .. }: &Subject) -> Option<(Searched, f64)> {
    let scenario = &loaded.scenario;
    let only_finishes = scenario.workload.backlog.is_some() && scenario.ceiling.is_of_utilizations();
    if only_finishes || scenario.ceiling.limits.iter().any(is_of_speedup) {
        return None;
    }
    if base.variable == Variable::Count {
        return (base.is_needed != scenario.grows_with_agents()).then_some((Searched::Agents, 1.0));
    }
    let key = rate_key(loaded)?;
    let scale = base.variable.rate_in(loaded)? / key.value;
    Some((Searched::Load(key), scale))
}
