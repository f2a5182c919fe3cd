//! Length: how much of each run a search needs if only busy shares are limited.
//!
//! A busy share is precise to a hundredth after some ten thousand tasks, which a large swarm does in a small part of
//! the scenario's duration. Latencies need whole runs for their tails, and agents that learn from others for their past.
//! To see on which side of a limit a large swarm is, a few latencies are enough: that is a glance.

use std::borrow::Cow;

use super::evaluations::Evaluation;
use crate::analysis::start_up_bias;
use crate::kernel::SimDuration;
use crate::learning::LearningPlane;
use crate::metrics::{Metric, RunCounts, RunSummary};
use crate::scenario::{CeilingQuestion, Horizon, Scenario};
use crate::workload::{ArrivalPlan, WorkloadPlan};

/// Events after which busy shares are precise enough.
const EVENT_COUNT: f64 = 200_000.0;

/// What a shorter window may add to the share of the load that is missed while the swarm fills.
const BIAS_MAX: f64 = 0.002;

/// The window is at least as long as this many latencies.
const LATENCY_COUNT_MIN: f64 = 100.0;

/// Events of a whole run from which on it is a large one: it has so many tasks that chance hardly moves a busy share.
const LARGE_EVENT_COUNT: f64 = 5_000_000.0;

/// The same as `LATENCY_COUNT_MIN` for large runs with a known warm-up.
const LARGE_LATENCY_COUNT_MIN: f64 = 2.0;

/// Where a whole run has more events than this, glances are taken, and runs end with their window.
const GLANCE_EVENT_COUNT_MIN: f64 = 1_000_000.0;

/// A mean latency counts if no more than one task in so many was left unfinished.
const CENSORED_ONE_IN: u64 = 50;

/// The warm-up and the window of a glance, in latencies.
const GLANCE_LATENCY_COUNTS: (f64, f64) = (2.0, 1.0);

/// Workflows of a run from which on chance moves a busy share by a few hundredths at most.
const MEDIUM_WORKFLOW_COUNT: f64 = 3_000.0;

/// How much one run says about a busy share.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum RunSize {
    /// Little: only the mean of several counts.
    Small,
    /// One is enough to step towards the crossing, and two give the slope there.
    Medium,
    /// One gives the slope, and a few the crossing.
    Large,
}

impl RunSize {
    /// The size of a whole run with so many events and completed workflows.
    pub(super) fn of(event_count: f64, workflow_count: f64) -> RunSize {
        match workflow_count >= MEDIUM_WORKFLOW_COUNT {
            true if is_large(event_count) => RunSize::Large,
            true => RunSize::Medium,
            false => RunSize::Small,
        }
    }
}

/// Whether parts of runs are enough for what is asked.
pub(super) fn is_part_enough(question: &CeilingQuestion) -> bool {
    !question.limits.is_empty() && question.limits.iter().all(|limit| limit.limited.is_busy_share())
}

/// The part of the window that is enough if a whole run takes `event_count` events: a half, a quarter and so on, so
/// that small differences do not matter. Latencies are taken from the runs in `done`.
fn part_of_window(scenario: &Scenario, topology: usize, event_count: f64, done: &[Evaluation]) -> f64 {
    let learns = !matches!(scenario.topologies[topology].learning, LearningPlane::None(_));
    let is_steady = !(learns && scenario.knowledge.is_some()) && has_constant_work(scenario);
    let (Some(latency_s), Some(duration), true) =
        (shortest_latency_s(done), scenario.horizon.duration, is_steady)
    else {
        return 1.0;
    };
    let window_s = duration.as_s() - warm_up_s(scenario);
    let latency_count = match is_large(event_count) && scenario.horizon.warm_up.is_some() {
        true => LARGE_LATENCY_COUNT_MIN,
        false => LATENCY_COUNT_MIN,
    };
    let firsts = done.iter().filter_map(|one| one.runs.first()).map(|run| &run.summary);
    let is_light = |run: &&RunSummary| {
        run.figures.get(Metric::TaskLatencyMean).is_some_and(|own_s| own_s <= 2.0 * latency_s)
    };
    let Some(largest) = firsts.filter(is_light).max_by_key(|run| run.counts.completed) else { return 1.0 };
    let of_workflows = MEDIUM_WORKFLOW_COUNT * largest.counts.events as f64 / largest.counts.completed as f64;
    let bias = |part: f64| start_up_bias(largest, largest.warm_up_s + part * window_s).unwrap_or(0.0);
    let enough = (EVENT_COUNT.max(of_workflows) / event_count).max(latency_count * latency_s / window_s);
    let mut part = 1.0;
    while part / 2.0 >= enough && bias(part / 2.0) - bias(1.0) <= BIAS_MAX {
        part /= 2.0;
    }
    part
}

/// Whether a whole run with so many events is a large one.
fn is_large(event_count: f64) -> bool {
    event_count >= LARGE_EVENT_COUNT
}

/// The scenario as long as a glance takes, and the part of a whole run that this is; `None` if a glance would not be
/// much shorter, or would not show the same.
pub(super) fn glance(scenario: &Scenario, event_count: f64, done: &[Evaluation]) -> Option<(Scenario, f64)> {
    let latency = SimDuration::from_s(shortest_latency_s(done)?);
    let whole = scenario.horizon.duration?;
    let (before, within) = GLANCE_LATENCY_COUNTS;
    let duration = latency.scaled(before + within);
    let part = duration.as_s() / whole.as_s();
    let is_worth_it = event_count >= GLANCE_EVENT_COUNT_MIN && part <= 0.5 && has_constant_work(scenario);
    let horizon = Horizon {
        duration: Some(duration),
        warm_up: Some(latency.scaled(before)),
        drain: Some(SimDuration::ZERO),
    };
    is_worth_it.then(|| (Scenario { horizon, ..scenario.clone() }, part))
}

/// Whether work comes, and is done, at the same rate all the time.
pub(super) fn has_constant_work(scenario: &Scenario) -> bool {
    let is_uneven = matches!(scenario.workload.arrivals, ArrivalPlan::Trace(_) | ArrivalPlan::Bursts { .. });
    let WorkloadPlan { epoch, backlog, phases, .. } = &scenario.workload;
    epoch.is_none() && backlog.is_none() && phases.is_empty() && !is_uneven && scenario.faults.is_empty()
}

/// The shortest mean latency of the runs so far that followed nearly all tasks to their end.
fn shortest_latency_s(done: &[Evaluation]) -> Option<f64> {
    let firsts = done.iter().filter_map(|one| one.runs.first()).map(|run| &run.summary);
    let is_followed = |counts: RunCounts| counts.censored <= counts.completed / CENSORED_ONE_IN;
    let followed = firsts.filter(|summary| is_followed(summary.counts));
    followed.filter_map(|summary| summary.figures.get(Metric::TaskLatencyMean)).reduce(f64::min)
}

/// How much of a run is done.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Length {
    /// The part of the window.
    part: f64,
    /// Whether tasks are followed beyond the window, which changes no busy share.
    drains: bool,
}

impl Length {
    pub(super) const WHOLE: Length = Length { part: 1.0, drains: true };

    /// What is enough for busy shares if a whole run takes `event_count` events.
    pub(super) fn enough(
        scenario: &Scenario,
        topology: usize,
        event_count: f64,
        done: &[Evaluation],
    ) -> Length {
        let drains = event_count < GLANCE_EVENT_COUNT_MIN || scenario.workload.backlog.is_some();
        Length { part: part_of_window(scenario, topology, event_count, done), drains }
    }

    /// Its share of the scenario's duration, which includes the warm-up.
    pub(super) fn share(self, scenario: &Scenario) -> f64 {
        let warm_up_ratio = scenario.horizon.duration.map_or(0.0, |whole| warm_up_s(scenario) / whole.as_s());
        1.0 - (1.0 - self.part) * (1.0 - warm_up_ratio)
    }

    /// The scenario at this length, after the same warm-up.
    pub(super) fn applied(self, mut scenario: Cow<'_, Scenario>) -> Cow<'_, Scenario> {
        if self.part < 1.0 {
            let duration = scenario.horizon.duration.map(|whole| whole.scaled(self.share(&scenario)));
            scenario.to_mut().horizon.duration = duration;
        }
        if !self.drains {
            scenario.to_mut().horizon.drain = Some(SimDuration::ZERO);
        }
        scenario
    }
}

fn warm_up_s(scenario: &Scenario) -> f64 {
    scenario.horizon.warm_up.map_or(0.0, SimDuration::as_s)
}
