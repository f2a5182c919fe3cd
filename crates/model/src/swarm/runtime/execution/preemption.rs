//! Preemption: a queued task interrupts its agent's task of a lower priority.
//!
//! The interrupted task resumes when no task of a higher priority waits.

use std::collections::BTreeMap;

use ceiling_core::kernel::SimDuration;
use ceiling_core::stations::JobId;

use crate::swarm::runtime::engine::Engine;
use crate::swarm::state::job::Stage;
use crate::swarm::{Part, Ports, Precedence};

/// The executions that can be interrupted, and those that have been.
#[derive(Clone, Debug)]
pub(in crate::swarm) struct Preemption {
    /// By kind of work: whether it preempts.
    preempts: Vec<bool>,
    /// By agent: the execution that it started last.
    last_started: Vec<JobId>,
    /// The remaining time of each interrupted execution.
    remaining: BTreeMap<JobId, SimDuration>,
}

impl Preemption {
    /// Returns `None` if no kind preempts.
    pub(in crate::swarm) fn new(kinds: &[Precedence], agent_count: u32) -> Option<Preemption> {
        kinds.iter().any(|kind| kind.preempts).then(|| Preemption {
            preempts: kinds.iter().map(|kind| kind.preempts).collect(),
            last_started: vec![JobId::NONE; agent_count as usize],
            remaining: BTreeMap::new(),
        })
    }

    /// Moves the running execution back into the queue, if the newly queued `job` preempts it. Returns whether it does, so that
    /// the caller must pass the model slot on.
    pub(super) fn interrupts<P: Ports>(&mut self, engine: &mut Engine<P>, job: JobId) -> bool {
        let Some(current) = self.preempted_by(engine, job) else { return false };
        let message = engine.message(current);
        engine.charge(message.task, Part::Decide);
        engine.note_busy(message.to, -1);
        let remaining = engine.interrupt(message.to, current);
        if engine.pools.is_some() {
            engine.free_slot(message.to, current);
        }
        let moved = engine.stations.jobs.relocate(current);
        engine.stations.requeue(message.to, moved, engine.rank(message.task));
        self.remaining.insert(moved, remaining);
        true
    }

    /// Records that an execution starts. Returns its remaining time if it was interrupted before.
    pub(super) fn begin<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        execution: JobId,
    ) -> Option<SimDuration> {
        let model_slot = engine.message(execution).to;
        if let Some(last) = self.last_started.get_mut(model_slot.index() / 2) {
            *last = execution;
        }
        let remaining = self.remaining.remove(&execution)?;
        engine.note_busy(model_slot, 1);
        Some(remaining)
    }

    fn preempted_by<P: Ports>(&self, engine: &Engine<P>, job: JobId) -> Option<JobId> {
        let message = engine.message(job);
        let work = &engine.tasks.get(message.task).work;
        let current = *self.last_started.get(message.to.index() / 2).filter(|last| **last != JobId::NONE)?;
        // Its slot in the job table may have been reused.
        let running = engine.stations.jobs.get(current);
        let is_preempted = *self.preempts.get(usize::from(work.kind))?
            && running.stage == Stage::Executing
            && running.message.to == message.to
            && running.visit.is_in_service()
            && engine.rank(running.message.task).priority < work.priority;
        is_preempted.then_some(current)
    }
}
