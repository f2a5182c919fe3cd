//! Priority scheduling: an agent takes the queued task of the highest priority, and may preempt its current task.
//!
//! A preempted task resumes when no task of a higher priority waits.

use std::collections::BTreeMap;

use ceiling_core::kernel::SimDuration;
use ceiling_core::stations::{Admission, JobId, Visit, VisitTable};

use crate::swarm::runtime::engine::Engine;
use crate::swarm::state::job::{Job, Stage};
use crate::swarm::{Part, Ports, StationId};

/// The state of priority scheduling.
#[derive(Clone, Debug)]
pub(in crate::swarm) struct Priorities {
    /// By kind of work: whether it preempts.
    preempts: Vec<bool>,
    /// By agent: the execution that it started last.
    last_started: Vec<JobId>,
    /// By station and priority: the execution that was queued last, which may have left the queue since.
    last_queued: BTreeMap<(StationId, u8), JobId>,
    /// The remaining time of each preempted execution.
    remaining: BTreeMap<JobId, SimDuration>,
}

/// What a queued execution does next.
pub(super) enum Queued {
    Begins,
    Waits,
    /// It has interrupted the running execution, whose model slot the caller must pass on.
    Preempts,
}

impl Priorities {
    /// Takes the priority of each kind of work, and whether it preempts. Returns `None` if all priorities are equal.
    pub(in crate::swarm) fn new(kinds: &[(u8, bool)], agent_count: u32) -> Option<Priorities> {
        let are_equal = kinds.windows(2).all(|pair| pair[0].0 == pair[1].0);
        (!are_equal).then(|| Priorities {
            preempts: kinds.iter().map(|(_, preempts)| *preempts).collect(),
            last_started: vec![JobId::NONE; agent_count as usize],
            last_queued: BTreeMap::new(),
            remaining: BTreeMap::new(),
        })
    }

    /// Queues an execution after those with the same or a higher priority.
    pub(super) fn queue<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        model_slot: StationId,
        job: JobId,
    ) -> Queued {
        let (now, priority) = (engine.now(), priority_of(engine, job));
        // The new job may have reused the slot of the job that was queued last.
        let last = self.last_of_priority(engine, model_slot, priority).filter(|last| *last != job);
        let after = last.or_else(|| last_waiting(engine, model_slot, |other| other >= priority));
        self.last_queued.insert((model_slot, priority), job);
        *engine.stations.jobs.visit_mut(job) = Visit::arriving(now, SimDuration::ZERO);
        if engine.stations.arrive_after(now, model_slot, job, after) == Admission::Begins {
            return Queued::Begins;
        }
        let Some(current) = self.preempted_by(engine, model_slot, job) else { return Queued::Waits };
        self.preempt(engine, model_slot, current);
        Queued::Preempts
    }

    /// Queues an execution at a model slot that is taken, ahead of those with the same priority.
    pub(super) fn queue_first<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        model_slot: StationId,
        job: JobId,
    ) {
        let priority = priority_of(engine, job);
        let after = last_waiting(engine, model_slot, |other| other > priority);
        if self.last_of_priority(engine, model_slot, priority).is_none() {
            self.last_queued.insert((model_slot, priority), job);
        }
        engine.stations.arrive_after(engine.now(), model_slot, job, after);
    }

    /// Records that an execution starts. Returns its remaining time if it was preempted before.
    pub(super) fn begin<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        execution: JobId,
    ) -> Option<SimDuration> {
        if let Some(last) = self.last_started.get_mut(engine.message(execution).to.index() / 2) {
            *last = execution;
        }
        let remaining = self.remaining.remove(&execution)?;
        engine.note_busy(engine.message(execution).to, 1);
        Some(remaining)
    }

    /// The last queued execution with this priority, if it is cached. The cache avoids scanning a long queue.
    fn last_of_priority<P: Ports>(
        &self,
        engine: &Engine<P>,
        model_slot: StationId,
        priority: u8,
    ) -> Option<JobId> {
        let last = *self.last_queued.get(&(model_slot, priority))?;
        let visit = &execution_at(engine, model_slot, last)?.visit;
        (!visit.is_in_service() && !visit.has_left() && priority_of(engine, last) == priority).then_some(last)
    }

    /// The running execution that the new `job` preempts, if any.
    fn preempted_by<P: Ports>(&self, engine: &Engine<P>, model_slot: StationId, job: JobId) -> Option<JobId> {
        let kind = engine.tasks.get(engine.message(job).task).work.kind;
        let current = *self.last_started.get(model_slot.index() / 2)?;
        let is_preempted = *self.preempts.get(usize::from(kind))?
            && current != JobId::NONE
            && execution_at(engine, model_slot, current)?.visit.is_in_service()
            && priority_of(engine, current) < priority_of(engine, job);
        is_preempted.then_some(current)
    }

    /// Moves an agent's running execution back into its queue.
    fn preempt<P: Ports>(&mut self, engine: &mut Engine<P>, model_slot: StationId, current: JobId) {
        let priority = priority_of(engine, current);
        engine.charge(engine.message(current).task, Part::Decide);
        engine.note_busy(model_slot, -1);
        let remaining = engine.interrupt(model_slot, current);
        let after = last_waiting(engine, model_slot, |other| other > priority);
        let moved = engine.stations.jobs.relocate(current);
        if self.last_of_priority(engine, model_slot, priority).is_none() {
            self.last_queued.insert((model_slot, priority), moved);
        }
        engine.stations.requeue_after(model_slot, moved, after);
        self.remaining.insert(moved, remaining);
    }
}

/// The job in a slot, unless the slot has been reused for something other than an execution at `model_slot`.
fn execution_at<P: Ports>(engine: &Engine<P>, model_slot: StationId, job: JobId) -> Option<&Job> {
    Some(engine.stations.jobs.get(job))
        .filter(|job| job.stage == Stage::Executing && job.message.to == model_slot)
}

fn priority_of<P: Ports>(engine: &Engine<P>, job: JobId) -> u8 {
    engine.tasks.get(engine.message(job).task).work.priority
}

/// The last job of the longest prefix of the queue in which all priorities satisfy `is_ahead`.
fn last_waiting<P: Ports>(
    engine: &mut Engine<P>,
    model_slot: StationId,
    is_ahead: impl Fn(u8) -> bool,
) -> Option<JobId> {
    let tasks = &engine.tasks;
    engine.stations.last_waiting(model_slot, |message| is_ahead(tasks.get(message.task).work.priority))
}
