//! Found: the result of a search.

use std::fmt;

use ceiling_core::metrics::{MetricKey, RunStatus};
use ceiling_scenario::Limit;

use super::super::RunResult;
use super::evaluations::Evaluation;
use crate::analysis::{Estimate, ScalabilityLaw};
use crate::experiment::FailedWork;

/// Up to this share of the ceiling there is hardly any waiting.
const LIGHT_SHARE: f64 = 0.6;

/// Below this share of the ceiling, runs have too little work to tell a busy share.
const EMPTY_SHARE: f64 = 0.1;

/// Up to this distance, relative to the ceiling, the load is that of the ceiling.
const NEAR_SHARE: f64 = 0.2;

/// From this share of the agents that are needed on, all work is done.
const ENOUGH_SHARE: f64 = 0.97;

/// What must hold up to the ceiling.
#[derive(Clone, Debug, PartialEq)]
pub enum Criterion {
    /// A figure must stay on one side of its level.
    Limit(Limit),
    /// The backlog must not grow, and no run exceed its budget.
    Stability,
}

/// How a search ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ending {
    /// The interval is as narrow as was asked.
    Precise,
    /// The event budget was spent before, or that of a run does not allow larger swarms; without an estimate, before any
    /// criterion broke.
    BudgetSpent,
    /// All criteria hold up to the end of the range.
    HoldsThroughout,
    /// Some criterion breaks even at the beginning of the range.
    NeverHolds,
    /// More replicates would not help: the interval is as narrow as whole numbers allow.
    WholeNumbers,
    /// The scenario does not allow the next value.
    OutOfRange,
    /// Some criterion breaks in the range, but no curve through the figures around it crosses the limit.
    NoCurve,
}

/// What a search over the size says of a swarm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SizeVerdict {
    /// It meets all criteria.
    Holds,
    /// It is too small for its work.
    TooSmall,
    /// It is too large.
    TooLarge,
    /// The crossing is so near that chance decides.
    WithinError,
    /// No swarm like it was run.
    NotTried,
}

/// The ceiling of a topology, or why there is none.
#[derive(Clone, Debug)]
pub struct FoundCeiling {
    /// Where each replicate passes the criterion that breaks first; empty without an estimate.
    pub per_replicate: Vec<f64>,
    /// Their mean with its 95 % interval.
    pub estimate: Option<Estimate>,
    /// What breaks first.
    pub broke_first: Option<Criterion>,
    /// The fullest resource there: its name if it is the same in all replicates, else its sort.
    pub station: Option<String>,
    /// Whether this is the smallest swarm that is enough, not the largest, since more agents bring no more work.
    pub is_need: bool,
    /// If so, the largest swarm that meets the criteria.
    pub too_many: Option<Box<FoundCeiling>>,
    /// How the search ended.
    pub ending: Ending,
    /// The value nearest to the ceiling at which all criteria held.
    pub holds_at: Option<f64>,
    /// The value nearest to the ceiling at which a criterion broke.
    pub breaks_at: Option<f64>,
    /// Whether the latencies around the crossing are lower bounds, so that it may lie below the estimate.
    pub is_censored: bool,
    /// Limits on figures that no run has.
    pub unmeasured: Vec<Limit>,
    /// Events that the runs of the search handled.
    pub event_count: u64,
    /// Everything that was run, by value and size.
    pub evaluations: Vec<Evaluation>,
}

impl Criterion {
    /// What tables and records call it.
    pub fn text(&self) -> &str {
        match self {
            Criterion::Limit(limit) => &limit.text,
            Criterion::Stability => "stable queues",
        }
    }
}

impl fmt::Display for Criterion {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.text().fmt(formatter)
    }
}

impl Ending {
    /// The word that stands for it in records.
    pub fn name(self) -> &'static str {
        match self {
            Ending::Precise => "precise",
            Ending::BudgetSpent => "budget_spent",
            Ending::HoldsThroughout => "holds_throughout",
            Ending::NeverHolds => "never_holds",
            Ending::WholeNumbers => "whole_numbers",
            Ending::OutOfRange => "out_of_range",
            Ending::NoCurve => "no_curve",
        }
    }
}

impl FoundCeiling {
    /// The largest whole number of agents that is carried, or the smallest that is enough, where the size was searched.
    pub fn whole(&self) -> Option<u64> {
        let round = if self.is_need { libm::ceil } else { libm::floor };
        self.estimate.map(|estimate| round(estimate.mean).max(0.0) as u64)
    }

    /// Whether a swarm of this size meets the criteria, where the size was searched.
    pub fn verdict_on(&self, agent_count: u32) -> SizeVerdict {
        let size = f64::from(agent_count);
        let broken = if self.is_need { SizeVerdict::TooSmall } else { SizeVerdict::TooLarge };
        // A swarm that is needed holds from the crossing upwards, one that is carried up to it.
        let is_beyond = |value: f64| if self.is_need { size < value } else { size > value };
        let verdict = match (self.estimate, self.holds_at, self.breaks_at) {
            (Some(Estimate { mean, half_width, .. }), ..) => match is_beyond(mean) {
                _ if half_width.is_some_and(|half| (size - mean).abs() <= half) => SizeVerdict::WithinError,
                true => broken,
                false => SizeVerdict::Holds,
            },
            (None, Some(holds_at), _) if !is_beyond(holds_at) => SizeVerdict::Holds,
            (None, _, Some(breaks_at)) if size == breaks_at || is_beyond(breaks_at) => broken,
            _ => SizeVerdict::NotTried,
        };
        match &self.too_many {
            Some(too_many) if verdict == SizeVerdict::Holds => too_many.verdict_on(agent_count),
            _ => verdict,
        }
    }

    /// The value at which the resource that breaks first would be busy all the time, if agents did as much work as in a
    /// small swarm, where hardly anything waits.
    ///
    /// `None` where that does not hold, so that it would be full before its ceiling, and where the work does not succeed.
    pub fn capacity(&self) -> Option<f64> {
        let mean = self.estimate.filter(|_| self.failed_work().is_none() && self.violation().is_none())?.mean;
        self.capacity_at_light_load(mean).filter(|capacity| (*capacity > mean) != self.is_need)
    }

    /// The value that a search for a setting reports as enough. If the limits hold throughout, that is the lowest.
    pub fn reported_setting(&self) -> Option<f64> {
        let crossing = self.estimate.filter(|_| !self.per_replicate.is_empty()).map(|estimate| estimate.mean);
        let least = self.evaluations.first().filter(|_| self.ending == Ending::HoldsThroughout);
        crossing.or(least.map(|one| one.value)).or(self.holds_at)
    }

    /// What is lost or given up at the ceiling, or else at the last value that holds.
    pub fn failed_work(&self) -> Option<FailedWork> {
        let value = self.estimate.map(|estimate| estimate.mean).or(self.holds_at)?;
        let distance = |one: &&Evaluation| (one.value - value).abs();
        let measured = self
            .evaluations
            .iter()
            .filter(|one| one.runs.iter().all(|run| run.summary.status != RunStatus::Unstable));
        FailedWork::of(&measured.min_by(|one, other| distance(one).total_cmp(&distance(other)))?.runs)
    }

    fn capacity_at_light_load(&self, mean: f64) -> Option<f64> {
        if self.is_need {
            // The same work is shared by more agents.
            let (values, loads) =
                self.totals(|one| one.value >= ENOUGH_SHARE * mean, |value, load, _| value * value * load)?;
            return Some(loads / values);
        }
        // A small swarm may have a role of one agent that is overloaded.
        let is_growing = |one: &Evaluation| one.runs.iter().any(|run| run.summary.is_growing);
        let is_light = |one: &Evaluation| one.value <= LIGHT_SHARE * mean && !is_growing(one);
        let is_near = |one: &Evaluation| {
            (one.value - mean).abs() <= NEAR_SHARE * mean && one.runs.len() >= self.per_replicate.len()
        };
        if self.evaluations.iter().any(|one| one.value != f64::from(one.agent_count)) {
            // At light load the busy share is in proportion to a load; nothing is known of values that lessen it.
            let is_load = self.breaks_at >= self.holds_at;
            let light =
                self.totals(|one| is_light(one) && one.value >= EMPTY_SHARE * mean, |_, load, _| load);
            let (values, loads) =
                light.or_else(|| self.totals(is_near, |_, load, _| load)).filter(|_| is_load)?;
            return (loads > 0.0).then_some(values / loads);
        }
        let (agents, loads) = self.totals(is_near, |_, load, _| load)?;
        let (_, throughputs) = self.totals(is_near, |_, _, throughput| throughput)?;
        // Open arrivals bring as much work however long it waits, and most runs are near the ceiling.
        let is_closed = |one: &Evaluation| {
            one.runs.iter().all(|run| run.summary.figures.value(MetricKey::OfferedLoad).is_none())
        };
        let per_agent = self.totals(|one| is_light(one) && is_closed(one), |_, _, throughput| throughput);
        let per_agent = per_agent.map_or(throughputs / agents, |(agents, throughputs)| throughputs / agents);
        (loads > 0.0 && per_agent > 0.0).then(|| throughputs / loads / per_agent)
    }

    /// The sum of the values that are asked for, and that of a figure made of the value, the busy share of the resource
    /// that breaks first and the throughput, over all runs there; `None` without any. Single runs are left out.
    fn totals(
        &self,
        is_asked: impl Fn(&Evaluation) -> bool,
        figure: impl Fn(f64, f64, f64) -> f64,
    ) -> Option<(f64, f64)> {
        let name = self.station.as_deref()?;
        let figures = |run: &RunResult| {
            let figures = &run.summary.figures;
            let load = figures.resources().iter().find(|load| load.name == name || load.sort() == name)?;
            Some((load.busy_ratio, figures.value(MetricKey::Throughput)?))
        };
        let asked = self.evaluations.iter().filter(|one| one.runs.len() > 1 && is_asked(one));
        let runs = asked.flat_map(|one| one.runs.iter().filter_map(|run| Some((one.value, figures(run)?))));
        let totals = runs.fold((0.0, 0.0), |(values, total), (value, (load, throughput))| {
            (values + value, total + figure(value, load, throughput))
        });
        (totals.0 > 0.0).then_some(totals)
    }

    /// The values at which no end of the warm-up was found although no backlog grows, so that half of each run is cut.
    pub fn values_without_start(&self) -> Vec<f64> {
        let is_without =
            |run: &RunResult| run.summary.status == RunStatus::NoSteadyState && !run.summary.is_growing;
        let without = self.evaluations.iter().filter(|one| one.runs.iter().any(is_without));
        let mut values: Vec<f64> = without.map(|one| one.value).collect();
        values.dedup();
        values
    }

    /// The mean throughput at each size that has one, by size. For searches over the size.
    pub fn throughputs(&self) -> Vec<(f64, f64)> {
        self.throughput_estimates().into_iter().map(|(size, estimate)| (size, estimate.mean)).collect()
    }

    fn throughput_estimates(&self) -> Vec<(f64, Estimate)> {
        let of_size = |one: &Evaluation| {
            let figures = one.runs.iter().map(|run| run.summary.figures.value(MetricKey::Throughput));
            let figures: Vec<f64> = figures.collect::<Option<_>>()?;
            Some((one.value, Estimate::of(&figures)?))
        };
        self.evaluations.iter().filter_map(of_size).collect()
    }

    /// The scalability law of these throughputs. For searches over the size.
    pub fn law(&self) -> Option<ScalabilityLaw> {
        ScalabilityLaw::fit_estimates(&self.throughput_estimates())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(is_need: bool, mean: f64) -> FoundCeiling {
        FoundCeiling {
            per_replicate: vec![mean - 1.0, mean + 1.0],
            estimate: Some(Estimate { mean, half_width: Some(5.0), count: 2 }),
            broke_first: None,
            station: None,
            is_need,
            too_many: None,
            ending: Ending::Precise,
            holds_at: None,
            breaks_at: None,
            is_censored: false,
            unmeasured: Vec::new(),
            event_count: 0,
            evaluations: Vec::new(),
        }
    }

    #[test]
    fn a_swarm_is_held_to_the_interval() {
        use SizeVerdict::{Holds, TooLarge, TooSmall, WithinError};
        let carried = found(false, 200.0);
        assert_eq!([190, 198, 210].map(|size| carried.verdict_on(size)), [Holds, WithinError, TooLarge]);
        let needed = FoundCeiling { too_many: Some(Box::new(carried)), ..found(true, 100.0) };
        assert_eq!([90, 150, 210].map(|size| needed.verdict_on(size)), [TooSmall, Holds, TooLarge]);
    }

    #[test]
    fn without_a_crossing_a_swarm_is_held_to_what_was_run() {
        use SizeVerdict::{Holds, NotTried, TooLarge};
        let none = FoundCeiling { estimate: None, holds_at: Some(50.0), ..found(false, 0.0) };
        assert_eq!([50, 51].map(|size| none.verdict_on(size)), [Holds, NotTried]);
        let some = FoundCeiling { breaks_at: Some(60.0), ..none };
        assert_eq!([55, 60, 70].map(|size| some.verdict_on(size)), [NotTried, TooLarge, TooLarge]);
    }
}
