//! The runs of a search at one value.

use std::borrow::Cow;

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{Exhausted, MetricKey, RunSummary};
use ceiling_experiment::run::{RunResult, Trend, judged_estimate};
use ceiling_scenario::Scenario;

use super::arrivals::WindowArrivals;
use super::length::{LONG_EVENT_COUNT, Length, Volume};
use crate::judge::DeadlockedRuns;
use crate::search::what_if::Effort;

/// With this many workflows, a surplus is within about 1 % of one. That bounds the noise that it adds to a load which does
/// not come from arrivals, such as that of heartbeats.
const CONTROLLED_WORKFLOW_COUNT_MIN: u64 = 20_000;

/// The runs of one topology at one value of the searched variable.
#[derive(Clone, Debug)]
pub struct Evaluation {
    /// The value of the searched variable, which is the agent count by default.
    pub value: f64,
    /// The number of agents.
    pub agent_count: u32,
    /// The runs, indexed by replicate.
    pub runs: Vec<RunResult>,
    pub(super) length: Length,
    /// What longer runs would show, if these have not settled.
    pub(super) trend: Option<Trend>,
    /// Whether they then show neither that the value holds nor that it fails.
    pub(super) is_undecided: bool,
    /// The [surplus](WindowArrivals::surplus) of the first runs.
    pub(super) surpluses: Vec<f64>,
}

impl Evaluation {
    /// An evaluation without runs.
    pub(super) fn new(value: f64, agent_count: u32, length: Length) -> Self {
        Evaluation {
            value,
            agent_count,
            runs: Vec::new(),
            length,
            trend: None,
            is_undecided: false,
            surpluses: Vec::new(),
        }
    }

    /// Returns the end of the measurement window in seconds. The search may have chosen a different one from the
    /// scenario's.
    pub fn closes_s(&self, scenario: &Scenario) -> f64 {
        let chosen = self.length.horizon.and_then(|horizon| horizon.duration);
        chosen.map_or_else(|| scenario.length().closes_at(self.agent_count).as_s(), SimDuration::as_s)
    }

    /// Whether these are runs of the `written` scenario, with its own load and length.
    pub fn is_as_written(&self, written: &Scenario) -> bool {
        let any = Volume { event_count: 1.0, workflow_count: 1.0 };
        matches!(written.steady().as_searched(&written.ceiling), Cow::Borrowed(_))
            && matches!(written.length().long_enough(), Cow::Borrowed(_))
            && self.length.horizon == Length::whole(written, self.agent_count, any).horizon
    }

    /// Further runs of the same length.
    pub fn effort(&self, replicate_count: u32) -> Effort {
        Effort { horizon: self.length.horizon, is_cached: false, ..Effort::of_count(replicate_count) }
    }

    /// Whether the runs are so long that a control variate costs less than further replicates, and can do little harm.
    pub(super) fn is_long(&self) -> bool {
        let counts = self.first().counts;
        counts.events as f64 >= LONG_EVENT_COUNT && counts.completed >= CONTROLLED_WORKFLOW_COUNT_MIN
    }

    /// Returns the [surplus](WindowArrivals::surplus) of the first `count` runs.
    pub(super) fn surpluses(&mut self, scenario: &Scenario, count: usize) -> Option<Vec<f64>> {
        let first = self.first();
        let arrivals = WindowArrivals {
            scenario,
            agent_count: self.agent_count,
            ramp: self.length.horizon.unwrap_or(scenario.horizon).ramp,
            window_s: first.warm_up_s..self.closes_s(scenario),
            latency_s: first.figures.value(MetricKey::TaskLatencyMean)?,
        };
        for replicate in self.surpluses.len()..count {
            self.surpluses.push(arrivals.surplus(replicate as u32)?);
        }
        Some(self.surpluses[..count].to_vec())
    }

    /// Whether the runs are so near to a capacity that they have not settled. The value then counts as saturated, which
    /// lowers a ceiling by at most 2 %.
    pub(super) fn may_be_saturated(&self) -> bool {
        self.is_undecided && self.trend == Some(Trend::Saturated)
    }

    /// Whether the runs have not settled for another reason, and so show nothing about the limits.
    pub(super) fn is_cut_short(&self) -> bool {
        self.is_undecided && !self.may_be_saturated()
    }

    pub(super) fn deadlocked(&self) -> Option<DeadlockedRuns> {
        DeadlockedRuns::of(&self.runs)
    }

    /// The budget that a run has exceeded, unless another run shows a deadlock.
    pub(super) fn exhausted(&self) -> Option<Exhausted> {
        self.runs
            .iter()
            .find_map(|run| run.judged().figures.exhausted())
            .filter(|_| self.deadlocked().is_none())
    }

    pub(super) fn mean(&self, metric: MetricKey) -> Option<f64> {
        Some(judged_estimate(&self.runs, metric)?.mean)
    }

    /// The completed tasks per second, if there are any.
    pub(super) fn throughput_hz(&self) -> Option<f64> {
        self.mean(MetricKey::Throughput).filter(|hz| *hz > 0.0)
    }

    /// The tasks that all runs together have completed.
    pub(super) fn completed_count(&self) -> u64 {
        self.runs.iter().map(|run| run.judged().counts.completed).sum()
    }

    /// Whether closed-loop clients send the work.
    pub(super) fn is_closed(&self) -> bool {
        self.runs.iter().all(|run| run.judged().figures.value(MetricKey::OfferedLoad).is_none())
    }

    pub(super) fn first(&self) -> &RunSummary {
        &self.runs[0].summary
    }

    /// Returns the volume of a full-length run, extrapolated from this evaluation's runs.
    pub(super) fn volume(&self) -> Volume {
        let counts = || self.runs.iter().map(|run| run.judged().counts);
        let all = Volume {
            event_count: counts().map(|counts| counts.events as f64).sum(),
            workflow_count: counts().map(|counts| counts.completed as f64).sum(),
        };
        all.scaled(1.0 / (self.length.duration_ratio * self.runs.len() as f64))
    }

    /// Returns the distances to another point in agent count and in value. Each is the ratio of the larger number to
    /// the smaller.
    pub(super) fn distance(&self, value: f64, agent_count: u32) -> (f64, f64) {
        let ratio = |one: f64, other: f64| if one == other { 1.0 } else { (one / other).max(other / one) };
        (ratio(self.agent_count.into(), agent_count.into()), ratio(self.value, value))
    }
}
