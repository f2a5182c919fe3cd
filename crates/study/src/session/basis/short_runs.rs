//! Shortens a scenario for paired runs, which show how another value changes its results.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::MetricKey;
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::{Horizon, Model};

use super::Load;
use crate::experiment::execute::runs_of_cell;
use crate::experiment::{Cell, Execution, ExperimentError, RunResult, pooled_estimate};

/// A run lasts at least this many cycles of a client.
const CYCLE_COUNT_MIN: f64 = 8.0;

/// A run has at least this many tasks, and this many agents unless the scenario has fewer.
const TASK_COUNT_MIN: f64 = 200.0;
const AGENT_COUNT_MIN: u32 = 10;

/// A backlog keeps at least this many jobs for each agent.
const JOBS_PER_AGENT_MIN: f64 = 4.0;

/// A run with phases, faults or a trace keeps its length if that needs at most this multiple of the wanted events.
const TIMED_FACTOR_MAX: f64 = 16.0;

/// A run with another value may take this multiple of the events, and then counts as overloaded.
const EVENT_FACTOR_MAX: f64 = 20.0;

/// The size of the paired runs of one topology.
#[derive(Clone, Copy)]
pub(super) struct ShortRuns<'a> {
    cell: Cell,
    horizon: Horizon,
    /// The fraction of the backlog that is kept.
    job_ratio: f64,
    /// The expected events of a run.
    pub(super) event_count: f64,
    pub(super) replicate: u32,
    execution: &'a Execution<'a>,
}

impl<'a> ShortRuns<'a> {
    /// Runs of about `event_count` events that resemble those of `load`. Returns `None` if no work completes there.
    pub(super) fn of(
        scenario: &Model,
        topology: usize,
        load: Load<'_>,
        event_count: f64,
        execution: &'a Execution<'a>,
    ) -> Option<Self> {
        let mean = |metric| Some(pooled_estimate(load.runs, metric)?.mean).filter(|mean| *mean > 0.0);
        let summary = &load.runs.first()?.summary;
        let task_event_count = summary.counts.events as f64 / summary.counts.released.max(1) as f64;
        let task_count = (event_count / task_event_count).max(TASK_COUNT_MIN);
        let (throughput_hz, agent_count) = (mean(MetricKey::Throughput)?, f64::from(load.agent_count));
        let cell = Cell { topology, agent_count: load.agent_count };
        let mut short = ShortRuns {
            cell,
            horizon: scenario.horizon,
            job_ratio: 1.0,
            event_count: 0.0,
            replicate: 0,
            execution,
        };
        if let Some(backlog) = scenario.workload.backlog.filter(|_| scenario.is_one_job()) {
            let job_count = f64::from(backlog.job_count);
            short.job_ratio = (task_count.max(JOBS_PER_AGENT_MIN * agent_count) / job_count).min(1.0);
            return Some(ShortRuns { event_count: short.job_ratio * job_count * task_event_count, ..short });
        }
        let cycle_s = match scenario.workload.arrivals {
            ArrivalPlan::Closed { .. } => {
                scenario.workload.arrivals.client_count(load.agent_count) as f64 / throughput_hz
            }
            _ => mean(MetricKey::TaskLatencyMean)?,
        };
        let full_s = scenario.closes_at(load.agent_count).as_s();
        let is_timed = !scenario.faults.is_empty()
            || !scenario.workload.phases.is_empty()
            || scenario.workload.backlog.is_some();
        let length_s = match is_timed && full_s * throughput_hz <= TIMED_FACTOR_MAX * task_count {
            true => full_s,
            false => (task_count / throughput_hz).max(CYCLE_COUNT_MIN * cycle_s).min(full_s),
        };
        let agent_ratio = task_count / (length_s * throughput_hz);
        if scenario.grows_with_agents() && !scenario.has_growing_posts() && scenario.faults.is_empty() {
            let fewest = AGENT_COUNT_MIN.max(scenario.agent_count_min()).min(load.agent_count);
            // Work that waits at a saturated resource would not wait with fewer agents.
            let is_queued =
                mean(MetricKey::BusiestResource) > Some(0.9) || !scenario.ceiling.is_of_busy_shares();
            let ratio = if is_queued { TIMED_FACTOR_MAX * agent_ratio } else { agent_ratio };
            short.cell.agent_count = ((ratio.min(1.0) * agent_count) as u32).max(fewest);
        }
        let warm_up_s = scenario.horizon.warm_up.map_or(full_s / 4.0, SimDuration::as_s) * length_s / full_s;
        let [duration, warm_up] = [length_s, warm_up_s].map(|time_s| Some(SimDuration::from_s(time_s)));
        short.horizon = Horizon { duration, warm_up, drain: Some(SimDuration::ZERO) };
        let task_count = length_s * throughput_hz * f64::from(short.cell.agent_count) / agent_count;
        Some(ShortRuns { event_count: task_count * task_event_count, ..short })
    }

    /// Runs of the scenario's own size, like those of `load`.
    pub(super) fn in_full(
        scenario: &Model,
        topology: usize,
        load: Load<'_>,
        execution: &'a Execution<'a>,
    ) -> Self {
        let cell = Cell { topology, agent_count: load.agent_count };
        let event_count = (load.runs.iter().map(|run| run.summary.counts.events).sum::<u64>()
            / load.runs.len().max(1) as u64) as f64;
        ShortRuns { cell, horizon: scenario.horizon, job_ratio: 1.0, event_count, replicate: 0, execution }
    }

    /// Returns `None` if `scenario` cannot run with these agents.
    pub(super) fn run(&self, mut scenario: Model) -> Result<Option<RunResult>, ExperimentError> {
        scenario.horizon = self.horizon;
        scenario.budget.events =
            scenario.budget.events.min((EVENT_FACTOR_MAX * self.event_count) as u64 + 100_000);
        if let Some(backlog) = &mut scenario.workload.backlog {
            backlog.job_count = ((self.job_ratio * f64::from(backlog.job_count)).round() as u32).max(1);
        }
        if !scenario.can_hold(self.cell.agent_count) {
            return Ok(None);
        }
        let execution = Execution { keeping: None, logs_decisions: false, ..*self.execution };
        Ok(runs_of_cell(&scenario, self.cell, self.replicate..self.replicate + 1, &execution)?.pop())
    }
}
