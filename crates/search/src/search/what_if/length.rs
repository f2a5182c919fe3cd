//! Chooses the length of a run: long enough for a number of tasks, and for every client to have several turns.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::MetricKey;
use ceiling_experiment::run::{RunResult, judged_estimate};
use ceiling_model::workload::ArrivalPlan;
pub use ceiling_scenario::TASK_COUNT_MIN;
pub use ceiling_scenario::WINDOW_CYCLE_COUNT;
use ceiling_scenario::{Chosen, Horizon, Scenario};

use super::run::Effort;
use super::variant::Variant;
use crate::judge::LongQuotas;

/// The cycles of a client in the shortest warm-up. Clients that start together need a few to drift apart.
pub const WARM_UP_CYCLE_COUNT: f64 = 3.0;

/// A short run has at least this many agents, unless the variant has fewer.
const AGENT_COUNT_MIN: u32 = 10;

/// A backlog keeps at least this many jobs for each agent.
const JOBS_PER_AGENT_MIN: f64 = 4.0;

/// A run keeps its length or its agents, if they matter, up to this multiple of the wanted events.
const KEEPING_FACTOR_MAX: f64 = 16.0;

/// Above this utilization, work waits in a queue.
const QUEUED_RATIO: f64 = 0.9;

/// A window is not shortened below this, so that a quota per minute takes effect.
const WINDOW_S_MIN: f64 = 300.0;

/// What earlier runs have shown about the flow of tasks.
#[derive(Clone, Copy, Debug)]
pub struct Traffic {
    /// The tasks that complete per second.
    pub throughput_hz: f64,
    /// The time from one task of a client to its next. It is 0 if that does not matter.
    pub cycle_s: f64,
}

/// What a stretch of a run must contain.
#[derive(Clone, Copy, Debug)]
pub struct Window {
    /// It has this many tasks, as far as `min_s` and `max_s` allow.
    pub task_count: f64,
    /// Its shortest length.
    pub min_s: f64,
    /// The longest that it gets for the sake of `task_count`.
    pub max_s: f64,
    /// It has at least this many cycles in any case.
    pub cycle_count: f64,
}

/// The size of runs that stand in for longer ones.
#[derive(Clone, Debug)]
pub struct Shortened {
    /// The effort for any variant that is compared with the shortened one.
    pub effort: Effort,
    /// The expected events of a run.
    pub event_count: f64,
}

/// The timing of runs that the judge takes for the scenario's own.
#[derive(Clone, Copy, Debug)]
pub struct Timing {
    /// A shorter one than the scenario's, if there is one.
    pub horizon: Option<Horizon>,
    /// The tasks of a run, if nothing waits.
    pub task_count: f64,
}

impl Traffic {
    /// The length of `window`.
    pub fn window_s(self, window: Window) -> f64 {
        let for_tasks_s = (window.task_count / self.throughput_hz).max(window.min_s).min(window.max_s);
        for_tasks_s.max(window.cycle_count * self.cycle_s)
    }
}

impl Variant<'_> {
    /// Shortens the window toward `task_count` tasks, if it then measures the same system, and is still long enough to judge.
    /// Returns `None` if the variant is invalid.
    pub fn timing(&self, task_count: f64) -> Option<Timing> {
        let mut scenario = self.runnable()?;
        let agent_count = self.cell.agent_count;
        let rate_hz = scenario.unqueued().rate_hz(agent_count);
        let full_s = scenario.length().closes_at(agent_count).as_s();
        let full = Timing { horizon: None, task_count: rate_hz * full_s };
        // The first length of runs that must settle is as short as any.
        let stated = scenario.horizon.warm_up.filter(|_| scenario.horizon.chosen == Chosen::Nothing);
        let Some(warm_up_s) = stated.map(SimDuration::as_s) else { return Some(full) };
        let short_s = warm_up_s + (task_count / rate_hz).max(WINDOW_S_MIN).max(2.0 * warm_up_s);
        if short_s >= full_s || !is_stationary(&scenario) {
            return Some(full);
        }
        scenario.horizon.duration = Some(SimDuration::from_s(short_s.ceil()));
        let short = Timing { horizon: Some(scenario.horizon), task_count: rate_hz * short_s };
        Some(if scenario.length().long_enough().horizon == scenario.horizon { short } else { full })
    }

    /// Sizes one replicate to about `event_count` events, so that it still resembles the variant's `runs`. Returns `None` if
    /// the variant is invalid, or no work completes in those runs.
    pub fn shortened(&self, runs: &[RunResult], event_count: f64, replicate: u32) -> Option<Shortened> {
        let scenario = self.scenario()?;
        let counts = runs.first()?.judged().counts;
        let task_event_count = counts.events as f64 / counts.released.max(1) as f64;
        let wanted_count = (event_count / task_event_count).max(TASK_COUNT_MIN);
        let throughput_hz = positive_mean(runs, MetricKey::Throughput)?;
        let own_agent_count = self.cell.agent_count;

        // One job gets a smaller backlog.
        if let Some(backlog) = scenario.workload.backlog.filter(|_| scenario.is_one_job()) {
            let job_count = f64::from(backlog.job_count);
            let kept_count = wanted_count.max(JOBS_PER_AGENT_MIN * f64::from(own_agent_count));
            let job_ratio = (kept_count / job_count).min(1.0);
            let event_count = job_ratio * job_count * task_event_count;
            let horizon = Some(scenario.horizon);
            let effort = Effort { horizon, job_ratio, ..Effort::paired(replicate, event_count) };
            return Some(Shortened { effort, event_count });
        }

        // Any other scenario gets less time, and then fewer agents.
        let cycle_s = match scenario.workload.arrivals {
            ArrivalPlan::Closed { .. } => {
                scenario.workload.arrivals.client_count(own_agent_count) as f64 / throughput_hz
            }
            _ => positive_mean(runs, MetricKey::TaskLatencyMean)?,
        };
        let full_s = scenario.length().closes_at(own_agent_count).as_s();
        let length_s = short_length_s(&scenario, Traffic { throughput_hz, cycle_s }, wanted_count, full_s);
        let agent_ratio = wanted_count / (length_s * throughput_hz);
        let agent_count = fewer_agents(&scenario, runs, own_agent_count, agent_ratio);

        let own = scenario.length().first(own_agent_count);
        let warm_up_s = own.warm_up.map_or(full_s / 4.0, SimDuration::as_s) * length_s / full_s;
        let ramp = own.ramp.scaled(length_s / full_s);
        let horizon = Some(Horizon { ramp, ..Horizon::exactly(warm_up_s, length_s, 0.0) });
        let task_count = length_s * throughput_hz * f64::from(agent_count) / f64::from(own_agent_count);
        let event_count = task_count * task_event_count;
        let effort =
            Effort { horizon, agent_count: Some(agent_count), ..Effort::paired(replicate, event_count) };
        Some(Shortened { effort, event_count })
    }
}

/// Whether a longer or a shorter window measures the same system.
fn is_stationary(scenario: &Scenario) -> bool {
    let workload = &scenario.workload;
    let has_history = scenario.knowledge.is_some()
        || scenario.pools().vary()
        || workload.sessions.is_some()
            && (scenario.recording.is_none() || scenario.hosted().next().is_some());
    matches!(workload.arrivals, ArrivalPlan::Closed { .. } | ArrivalPlan::Open { .. })
        && scenario.faults.is_empty()
        && workload.phases.is_empty()
        && !workload.is_scheduled()
        && workload.backlog.is_none()
        && !has_history
        && LongQuotas::of(scenario).is_empty()
}

/// The length of a whole run with about `task_count` tasks. Phases, streams, faults and a backlog need all of `full_s`.
fn short_length_s(scenario: &Scenario, traffic: Traffic, task_count: f64, full_s: f64) -> f64 {
    let workload = &scenario.workload;
    let is_timed = !scenario.faults.is_empty() || !workload.phases.is_empty() || workload.backlog.is_some();
    if workload.is_scheduled()
        || is_timed && full_s * traffic.throughput_hz <= KEEPING_FACTOR_MAX * task_count
    {
        return full_s;
    }
    let cycle_count = WARM_UP_CYCLE_COUNT + WINDOW_CYCLE_COUNT;
    traffic.window_s(Window { task_count, min_s: 0.0, max_s: full_s, cycle_count }).min(full_s)
}

/// About `ratio` of `agent_count`, if the agents bring their own work.
fn fewer_agents(scenario: &Scenario, runs: &[RunResult], agent_count: u32, ratio: f64) -> u32 {
    if !scenario.grows_with_agents() || scenario.cascades().has_growing_posts() || !scenario.faults.is_empty()
    {
        return agent_count;
    }
    // Work that waits at a saturated resource would not wait with fewer agents.
    let is_queued = positive_mean(runs, MetricKey::BusiestResource) > Some(QUEUED_RATIO)
        || !scenario.ceiling.is_of_utilizations();
    let ratio = if is_queued { KEEPING_FACTOR_MAX * ratio } else { ratio };
    let fewest = AGENT_COUNT_MIN.max(scenario.agent_count_min()).min(agent_count);
    ((ratio.min(1.0) * f64::from(agent_count)) as u32).max(fewest)
}

fn positive_mean(runs: &[RunResult], metric: MetricKey) -> Option<f64> {
    Some(judged_estimate(runs, metric)?.mean).filter(|mean| *mean > 0.0)
}
