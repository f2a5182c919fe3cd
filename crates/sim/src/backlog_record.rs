//! Measures how long a run takes to clear its initial backlog.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::{Figures, MetricKey, Percentiles};
use ceiling_model::swarm::{Fate, Task};
use ceiling_model::workload::Backlog;

/// The progress of the initial backlog.
pub(super) struct BacklogRecord {
    config: Backlog,
    agent_count: u64,
    /// The time from the start of the run until each backlog job ended.
    done: Percentiles,
    late_count: u64,
    /// The time at which arrivals stop.
    closes_at: SimTime,
    /// The number of workflows that have arrived so far.
    released_count: u64,
    ended_count: u64,
    at_gate_count: u64,
    caught_up_at: Option<SimTime>,
    /// When as many workflows had ended as the backlog has jobs.
    pub(super) done_at: Option<SimTime>,
}

impl BacklogRecord {
    pub(super) fn new(config: Backlog, agent_count: u32, closes_at: SimTime) -> Self {
        BacklogRecord {
            config,
            agent_count: agent_count.into(),
            done: Percentiles::with_room(),
            late_count: 0,
            closes_at,
            released_count: 0,
            ended_count: 0,
            at_gate_count: 0,
            caught_up_at: None,
            done_at: None,
        }
    }

    pub(super) fn note_released(&mut self, now: SimTime) {
        self.released_count += 1;
        self.check_caught_up(now);
    }

    /// Records that a workflow completed or failed. A lost or abandoned backlog job always counts as late.
    pub(super) fn note_ended(&mut self, now: SimTime, task: &Task, fate: Fate) {
        let has_failed = matches!(fate, Fate::Lost | Fate::GivenUp) && task.number() < self.config.job_count;
        self.late_count += u64::from(has_failed && !self.is_late(now));
        self.ended_count += 1;
        if self.ended_count == u64::from(self.config.job_count) {
            self.done_at = Some(now);
        }
        self.note_done(now, task);
        self.check_caught_up(now);
    }

    /// Records the end time of a backlog job that ended, or was censored, at `now`.
    pub(super) fn note_done(&mut self, now: SimTime, task: &Task) {
        if task.number() < self.config.job_count {
            let after = now - SimTime::ZERO;
            self.done.record(after.as_ns());
            self.late_count += u64::from(self.is_late(now));
        }
    }

    fn is_late(&self, now: SimTime) -> bool {
        self.config.deadline.is_some_and(|deadline| now - SimTime::ZERO > deadline)
    }

    /// Records that a step entered or left a human review gate.
    pub(super) fn note_at_gate(&mut self, now: SimTime, has_entered: bool) {
        self.at_gate_count = match has_entered {
            true => self.at_gate_count + 1,
            false => self.at_gate_count.saturating_sub(1),
        };
        self.check_caught_up(now);
    }

    /// Marks the system as caught up if no work is waiting for an agent. The check only applies while work is still
    /// arriving, because afterward even an overloaded system drains.
    fn check_caught_up(&mut self, now: SimTime) {
        let is_checkable = self.released_count >= u64::from(self.config.job_count) && now < self.closes_at;
        let with_agents = (self.released_count - self.ended_count).saturating_sub(self.at_gate_count);
        if is_checkable && with_agents <= self.agent_count {
            self.caught_up_at.get_or_insert(now);
        }
    }

    /// Returns `true` if the agents never caught up with the backlog.
    pub(super) fn is_behind(&self) -> bool {
        self.caught_up_at.is_none()
    }

    /// Sets the backlog metrics.
    pub(super) fn set_metrics(&mut self, metrics: &mut Figures) {
        metrics.set_distribution(MetricKey::BacklogDoneP50, &mut self.done);
        metrics.set(MetricKey::BacklogDoneMax, self.done.max_s());
        let late_ratio = self.late_count as f64 / f64::from(self.config.job_count);
        metrics.set(MetricKey::BacklogLate, self.config.deadline.map(|_: SimDuration| late_ratio));
        metrics.set(MetricKey::CaughtUp, self.caught_up_at.unwrap_or(self.closes_at).as_s());
    }
}
