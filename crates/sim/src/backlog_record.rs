//! Backlog record: when the work is done that waited as a run began.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::{Figures, MetricKey, Percentiles};
use ceiling_model::swarm::{Fate, Task};
use ceiling_model::workload::Backlog;

/// What became of the work that waited.
pub(super) struct BacklogRecord {
    law: Backlog,
    agent_count: u64,
    /// From the beginning until each job was done.
    done: Percentiles,
    late_count: u64,
    /// Until when more work comes.
    closes_at: SimTime,
    /// Workflows released so far, those that have ended, and pieces of work that are with people at gates.
    released_count: u64,
    ended_count: u64,
    at_gate_count: u64,
    caught_up_at: Option<SimTime>,
}

impl BacklogRecord {
    pub(super) fn new(law: Backlog, agent_count: u32, closes_at: SimTime) -> Self {
        BacklogRecord {
            law,
            agent_count: agent_count.into(),
            done: Percentiles::with_room(),
            late_count: 0,
            closes_at,
            released_count: 0,
            ended_count: 0,
            at_gate_count: 0,
            caught_up_at: None,
        }
    }

    pub(super) fn note_released(&mut self, now: SimTime) {
        self.released_count += 1;
        self.look(now);
    }

    /// A workflow was completed, or has met another fate. What is lost or given up misses any deadline.
    pub(super) fn note_ended(&mut self, now: SimTime, task: &Task, fate: Fate) {
        let has_failed = matches!(fate, Fate::Lost | Fate::GivenUp) && task.number() < self.law.job_count;
        self.late_count += u64::from(has_failed && !self.is_late(now));
        self.ended_count += 1;
        self.note_done(now, task);
        self.look(now);
    }

    /// A workflow was done at `now`, or was not done then and is followed no further.
    pub(super) fn note_done(&mut self, now: SimTime, task: &Task) {
        if task.number() < self.law.job_count {
            let after = now - SimTime::ZERO;
            self.done.record(after.as_ns());
            self.late_count += u64::from(self.is_late(now));
        }
    }

    fn is_late(&self, now: SimTime) -> bool {
        self.law.deadline.is_some_and(|deadline| now - SimTime::ZERO > deadline)
    }

    /// Work has come to people at a gate, or has left them.
    pub(super) fn note_at_gate(&mut self, now: SimTime, is_there: bool) {
        self.at_gate_count = match is_there {
            true => self.at_gate_count + 1,
            false => self.at_gate_count.saturating_sub(1),
        };
        self.look(now);
    }

    /// Whether everybody has caught up, which is so once nothing waits for an agent any more. Once no more work comes, it
    /// cannot be told.
    fn look(&mut self, now: SimTime) {
        let is_there = self.released_count >= u64::from(self.law.job_count) && now < self.closes_at;
        let with_agents = (self.released_count - self.ended_count).saturating_sub(self.at_gate_count);
        if is_there && with_agents <= self.agent_count {
            self.caught_up_at.get_or_insert(now);
        }
    }

    /// Whether work still waited for agents at the end.
    pub(super) fn is_behind(&self) -> bool {
        self.caught_up_at.is_none()
    }

    /// Sets what is told of it.
    pub(super) fn figures(&mut self, figures: &mut Figures) {
        figures.set_distribution(MetricKey::BacklogDoneP50, &mut self.done);
        figures.set(MetricKey::BacklogDoneMax, self.done.max_s());
        let late_ratio = self.late_count as f64 / f64::from(self.law.job_count);
        figures.set(MetricKey::BacklogLate, self.law.deadline.map(|_: SimDuration| late_ratio));
        figures.set(MetricKey::CaughtUp, self.caught_up_at.unwrap_or(self.closes_at).as_s());
    }
}
