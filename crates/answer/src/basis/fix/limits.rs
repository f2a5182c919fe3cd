//! Finds the least round limits with which a load holds. No limit is lowered.
//!
//! ```text
//! raise the tight limits until they are ample ─▶ guess by the utilization law ─▶ correct the guess by runs
//! ```

use ceiling_core::metrics::{Overhead, ResourceId, ResourceKind, ResourceLoad};
use ceiling_experiment::run::{Cell, ExperimentError};
use ceiling_model::workload::ArrivalPlan;
use ceiling_numbers::rounded;
use ceiling_scenario::{Chosen, HEADROOM_RATIO, Loaded, Scenario};
use ceiling_search::judge::measured::Measured;
use ceiling_search::judge::{DeadlockedRuns, Flags, Judgement, Raise, Violation};
use ceiling_search::search::what_if::{JudgedRuns, Size, Variant, cheapest_sizes};

use super::failing_load::{FailingLoad, done_s};
use super::resized::{Resized, flags_of};
use crate::basis::dimension::{
    AGENTS, Dimension, GUESSED_UTILIZATION_MAX, HELP_MIN, Kind, WIDENING_COUNT_MAX, WIDENING_FACTOR,
    has_idle_traffic, tight,
};

/// The limits are raised at most this often until they are ample.
const ROUND_COUNT_MAX: usize = 12;

/// The guess has this multiple of what a requirement on utilization asks for, which covers the margin of error of its runs.
const MARGIN_FACTOR: f64 = 1.04;

/// More of a resource does not help below this utilization, or for less than this fraction of the waiting time.
const RELEVANT_RATIO_MIN: f64 = 0.05;

/// How the search for higher limits ends.
pub(in crate::basis) enum Raised {
    /// The load holds with these higher limits.
    Enough(Vec<Resized>),
    /// It fails even with ample limits.
    Unmet(Box<Judgement>),
    /// No limit can be raised, or the runs with higher ones show nothing.
    Nothing,
}

/// The limits of a scenario that have been raised.
pub(in crate::basis) struct Limits<'a> {
    loaded: &'a Loaded,
    cell: Cell,
    all: Vec<Limit>,
}

/// One of those limits.
struct Limit {
    /// Its key, and its demand in the last run.
    dimension: Dimension,
    /// Its value in the scenario.
    written: f64,
    /// Its value in the last run.
    ample: f64,
    /// The slots of a machine, of which it must be a multiple.
    step: f64,
}

impl<'a> Limits<'a> {
    /// Searches for the least limits with which a load holds.
    pub(in crate::basis) fn least(failing: &'a FailingLoad<'a>) -> Result<Raised, ExperimentError> {
        let loaded = failing.variant.loaded().filter(|_| can_help(&failing.unchanged.judgement));
        let Some(loaded) = loaded else { return Ok(Raised::Nothing) };
        let mut limits = Limits { loaded, cell: failing.variant.cell(), all: Vec::new() };
        let mut widening_count = 0;
        let mut last_excess = f64::INFINITY;
        for _ in 0..ROUND_COUNT_MAX {
            let ample = limits.variant(failing, &limits.ample());
            let Some(first) = failing.run_first(&ample, 1)?.filter(|done| !done.is_over_budget()) else {
                break;
            };
            if limits.raise_tight(&first) {
                continue;
            }
            if failing.holds(&limits.variant(failing, &limits.guesses()))? || failing.holds(&ample)? {
                return limits.lowered(failing);
            }
            let Some(done) = failing.run(&ample)? else { break };
            let excess = failing.trial(&ample)?.excess;
            let has_helped = excess < last_excess - HELP_MIN || done.judgement.exceeded().is_none();
            if widening_count == WIDENING_COUNT_MAX || !has_helped || !limits.widen(&done) {
                return Ok(if limits.all.is_empty() {
                    Raised::Nothing
                } else {
                    Raised::Unmet(done.judgement.into())
                });
            }
            widening_count += 1;
            last_excess = excess;
        }
        Ok(Raised::Nothing)
    }

    /// The limits that the utilization law asks for, if the `variant` would need these utilizations. No run confirms them.
    pub(in crate::basis) fn estimated(
        variant: &'a Variant<'a>,
        needed: &[ResourceLoad],
    ) -> (Flags, Vec<Raise>) {
        let Some(loaded) = variant.loaded() else { return Default::default() };
        let mut limits = Limits { loaded, cell: variant.cell(), all: Vec::new() };
        let seen = needed.iter().filter_map(|resource| Dimension::of(loaded, variant.cell(), resource));
        for dimension in largest_first(seen.filter(|one| one.demand.is_finite()).collect()) {
            limits.raise(&dimension, dimension.ample());
        }
        flags_of(loaded, limits.cell, &limits.changes(&limits.guesses()))
    }

    /// Takes the demands in a run with the ample values, and raises the limits that are tight in it. Returns whether there are any.
    fn raise_tight(&mut self, done: &JudgedRuns) -> bool {
        let seen = largest_first(done.limits().iter().filter_map(|one| self.dimension(one, done)).collect());
        for limit in &mut self.all {
            if let Some(dimension) = seen.iter().find(|one| one.key == limit.dimension.key) {
                limit.dimension = dimension.clone();
            }
        }
        let tight = tight(&seen, done);
        for dimension in &tight {
            self.raise(dimension, dimension.ample());
        }
        !tight.is_empty()
    }

    /// Multiplies the limits for which work waits in the runs. Returns whether a key sets any of them.
    fn widen(&mut self, done: &JudgedRuns) -> bool {
        let mut obstacles = obstacles(done);
        // An autoscaler whose maximum is ample keeps work waiting only while its machines start.
        let count = obstacles.len();
        obstacles.retain(|one| {
            let least = Dimension::least_of(self.loaded, done, one);
            least.inspect(|(dimension, most)| self.raise_least(dimension, *most)).is_none()
        });
        let seen = largest_first(obstacles.iter().filter_map(|one| self.dimension(one, done)).collect());
        for dimension in &seen {
            self.raise(dimension, WIDENING_FACTOR * dimension.written.unwrap_or(0.0));
        }
        !seen.is_empty() || obstacles.len() < count
    }

    /// Keeps the `most` machines of an autoscaler running.
    fn raise_least(&mut self, dimension: &Dimension, most: f64) {
        self.raise(dimension, 1.0);
        self.all
            .iter_mut()
            .filter(|limit| limit.dimension.key == dimension.key)
            .for_each(|limit| limit.ample = most);
    }

    /// The dimension of a resource in runs with the ample values. Its written value is the one in those runs.
    fn dimension(&self, resource: &ResourceLoad, done: &JudgedRuns) -> Option<Dimension> {
        let own = Dimension::of(self.loaded, self.cell, resource)?;
        let size = match self.all.iter().find(|limit| limit.dimension.key == own.key) {
            Some(limit) => limit.ample,
            None => own.written?,
        };
        // A backlog saturates a resource at any size, so its demand is its work ÷ its deadline.
        let backlog = done.scenario.workload.backlog.filter(|_| done.scenario.is_one_job());
        let (ratio, level) = match backlog.map(|backlog| backlog.deadline) {
            Some(Some(deadline)) if done_s(done) > 0.0 => (done_s(done) / deadline.as_s(), 1.0),
            Some(None) if own.key == AGENTS => return None,
            _ => (1.0, own.level),
        };
        Some(Dimension { written: Some(size), demand: ratio * size * resource.utilization, level, ..own })
    }

    /// Gives the limit of `dimension` at least this `value` as its ample one.
    fn raise(&mut self, dimension: &Dimension, value: f64) {
        if self.all.iter().all(|limit| limit.dimension.key != dimension.key) {
            let written = dimension.written.unwrap_or(0.0);
            let step = self.loaded.file.keys().size_step(self.cell.topology, &dimension.key);
            self.all.push(Limit { dimension: dimension.clone(), written, ample: written, step });
        }
        for limit in self.all.iter_mut().filter(|limit| limit.dimension.key == dimension.key) {
            limit.ample = limit.ample.max(limit.rounded_up(value));
        }
    }

    /// Lowers the limits as far as the load holds. It must do so with their guesses, or with their ample values.
    fn lowered(&self, failing: &FailingLoad<'_>) -> Result<Raised, ExperimentError> {
        let (ladders, sizes): (Vec<Vec<f64>>, Vec<Size>) =
            self.all.iter().map(|limit| limit.ladder(&self.loaded.scenario, self.cell)).unzip();
        let values_at = |steps: &[f64]| -> Vec<f64> {
            ladders.iter().zip(steps).map(|(ladder, step)| ladder[*step as usize]).collect()
        };
        let found =
            cheapest_sizes(&sizes, &mut |steps| failing.trial(&self.variant(failing, &values_at(steps))))?;
        let Some(mut values) = found.map(|steps| values_at(&steps)) else { return Ok(Raised::Nothing) };
        // Runs of a chosen length have already asked for that headroom.
        let is_stated = failing.unchanged.scenario.horizon.chosen == Chosen::Nothing;
        if is_stated && DeadlockedRuns::of(&failing.unchanged.runs).is_some() {
            let safer = self.with_headroom(&values);
            if failing.holds(&self.variant(failing, &safer))? {
                values = safer;
            }
        }
        let changes = self.changes(&values);
        Ok(if changes.is_empty() { Raised::Nothing } else { Raised::Enough(changes) })
    }

    fn with_headroom(&self, values: &[f64]) -> Vec<f64> {
        let safer = |(limit, value): (&Limit, &f64)| {
            let is_raised_pool = limit.dimension.kind == Kind::Pool && *value > limit.written;
            if is_raised_pool { limit.rounded_up(value / HEADROOM_RATIO) } else { *value }
        };
        self.all.iter().zip(values).map(safer).collect()
    }

    fn ample(&self) -> Vec<f64> {
        self.all.iter().map(|limit| limit.ample).collect()
    }

    fn guesses(&self) -> Vec<f64> {
        self.all.iter().map(Limit::guess).collect()
    }

    fn variant<'v>(&self, failing: &FailingLoad<'v>, values: &[f64]) -> Variant<'v> {
        failing.variant.with_flags(&flags_of(self.loaded, self.cell, &self.changes(values)).0)
    }

    /// The limits that these `values` raise.
    fn changes(&self, values: &[f64]) -> Vec<Resized> {
        let raised = self.all.iter().zip(values).filter(|(limit, value)| **value > limit.written);
        raised
            .map(|(limit, to)| Resized { path: limit.dimension.key.clone(), from: limit.written, to: *to })
            .collect()
    }
}

impl Limit {
    /// The written value if the requirements allow its utilization, and otherwise a round one with a margin.
    fn guess(&self) -> f64 {
        let Dimension { demand, level, .. } = self.dimension;
        if demand <= level * self.written {
            return self.written;
        }
        self.rounded_up(demand / (level / MARGIN_FACTOR).min(GUESSED_UTILIZATION_MAX)).min(self.ample)
    }

    /// The values to try in ascending order, and the size that chooses among their indices.
    fn ladder(&self, scenario: &Scenario, cell: Cell) -> (Vec<f64>, Size) {
        let Dimension { demand, level, .. } = self.dimension;
        let lasting = if self.has_lasting_demand(scenario, cell) { demand } else { 0.0 };
        // Queues grow fast beyond the guessed utilization, and take longer to fill than the runs may last.
        let lowest = (lasting / level.min(GUESSED_UTILIZATION_MAX)).min(self.ample);
        let mut values = vec![self.written];
        let mut value = self.written;
        while value < self.ample {
            value = if value > 0.0 { self.rounded_up(value * (1.0 + 1e-6)).min(self.ample) } else { 1.0 };
            values.extend((value >= lowest).then_some(value));
        }
        let guess = values.partition_point(|value| *value < self.guess()) as f64;
        let least = if lasting > level * self.written { guess.min(1.0) } else { 0.0 };
        // The `least` of an autoscaler is lowered before its maximum, which it must not exceed.
        let price = if self.dimension.key.ends_with(".least") { 2.0 } else { 1.0 };
        let size = Size { least, guess, ample: (values.len() - 1) as f64, price };
        (values, size)
    }

    /// Whether a smaller size has at least the same demand, and has to meet it at all times.
    fn has_lasting_demand(&self, scenario: &Scenario, cell: Cell) -> bool {
        let workload = &scenario.workload;
        // Fewer partitions or replicas are loaded more evenly, and a role has only a part of the agents.
        let is_divided = [".partitions", ".replicas"].iter().any(|key| self.dimension.key.ends_with(key));
        matches!(workload.arrivals, ArrivalPlan::Open { .. })
            && workload.phases.is_empty()
            && workload.backlog.is_none()
            && scenario.faults.is_empty()
            && !is_divided
            && !scenario.pools().vary()
            && (scenario.roles.is_empty() || self.dimension.key != AGENTS)
            && !has_idle_traffic(scenario, cell.topology)
    }

    fn rounded_up(&self, value: f64) -> f64 {
        let is_whole = self.written.fract() == 0.0 && !self.dimension.key.ends_with("budget_per_day");
        self.step * round_size(value / self.step, is_whole)
    }
}

/// Whether more capacity could remove the violations.
fn can_help(judgement: &Judgement) -> bool {
    !judgement.violations.iter().any(|violation| match violation {
        Violation::Outage { .. } | Violation::Stranded | Violation::Runaway(_) => true,
        // More units would make a lock useless.
        Violation::Deadlock(runs) => !runs.is_of_agents() && runs.first.unit_count == 1,
        _ => false,
    })
}

/// The resources that keep runs from holding although none is tight: those that deadlock or reject work, or else those for which it waits.
fn obstacles(done: &JudgedRuns) -> Vec<ResourceLoad> {
    if let Some(deadlocked) = DeadlockedRuns::of(&done.runs) {
        return vec![match &deadlocked.first.resource {
            Some(name) => ResourceLoad::new(ResourceKind::Held, ResourceId::pool(name), 1.0),
            None => ResourceLoad::new(ResourceKind::Agents, ResourceId::Agents(None), 1.0),
        }];
    }
    let mut limits = done.limits();
    let runs = Measured(&done.runs);
    let is_queue_of = |cause: &Overhead, resource: &ResourceLoad| matches!(cause, Overhead::Queue(id) | Overhead::SpentQuota(id) if *id == resource.id);
    let losses = runs.losses();
    let rejects = |resource: &ResourceLoad| losses.iter().any(|(cause, _)| is_queue_of(cause, resource));
    if limits.iter().any(rejects) {
        limits.retain(rejects);
        return limits;
    }
    let delays = runs.delays();
    let all_s: f64 = delays.iter().map(|delay| delay.time_s).sum();
    let bottleneck = done.judgement.most_utilized.as_ref().map(|queue| &queue.resource.id);
    limits.retain(|resource| {
        let waits = delays.iter().filter(|delay| is_queue_of(&delay.cause, resource));
        let is_near = resource.is_kv_cache() || bottleneck == Some(&resource.id);
        waits.map(|delay| delay.time_s).sum::<f64>() > RELEVANT_RATIO_MIN * all_s
            || is_near && resource.utilization >= RELEVANT_RATIO_MIN
    });
    limits
}

/// Several resources can have one key, whose demand is the largest of theirs.
fn largest_first(mut dimensions: Vec<Dimension>) -> Vec<Dimension> {
    dimensions.sort_by(|one, other| other.demand.total_cmp(&one.demand));
    dimensions
}

/// Rounds up to two digits: any up to 30, even ones up to 60, and then multiples of 5. Neighbors differ by 3 to 10 %.
fn round_size(value: f64, is_whole: bool) -> f64 {
    let unit = libm::pow(10.0, libm::log10(value).floor() - 1.0);
    let step = match value / unit {
        digits if digits <= 30.0 => unit,
        digits if digits <= 60.0 => 2.0 * unit,
        _ => 5.0 * unit,
    };
    let step = if is_whole { step.max(1.0) } else { step };
    rounded((value / step - 1e-9).ceil() * step, 6)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_size_is_rounded_up_to_a_number_that_a_user_would_write() {
        let whole =
            [0.2, 4.01, 26.0, 30.5, 61.0, 96.0, 101.0, 187_200.0].map(|value| round_size(value, true));
        assert_eq!(whole, [1.0, 5.0, 26.0, 32.0, 65.0, 100.0, 110.0, 190_000.0]);
        assert_eq!([0.51, 7.1].map(|value| round_size(value, false)), [0.52, 7.5]);
    }
}
