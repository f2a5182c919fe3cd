//! Priority scheduling: an agent takes the queued task of the highest priority, and may preempt its current task.
//!
//! A preempted task resumes when no task of a higher priority waits.

use std::collections::BTreeMap;

use ceiling_core::kernel::SimDuration;
use ceiling_core::stations::{Admission, JobId, Visit, VisitTable};

use crate::swarm::runtime::engine::Engine;
use crate::swarm::state::job::{Job, Stage};
use crate::swarm::{Part, Ports, Recorder, StationId};

/// The state of priority scheduling.
#[derive(Clone, Debug)]
pub(in crate::swarm) struct Priorities {
    /// By kind of work: whether it preempts.
    preempts: Vec<bool>,
    /// By agent: the decision that it started last.
    last_started: Vec<JobId>,
    /// By station and priority: the decision that was queued last, which may have left the queue since.
    last_queued: BTreeMap<(StationId, u8), JobId>,
    /// The remaining time of each preempted decision.
    remaining: BTreeMap<JobId, SimDuration>,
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

    /// Queues a decision after all of the same or a higher priority. Returns the decision that the caller must start.
    pub(super) fn queue<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        mind: StationId,
        job: JobId,
    ) -> Option<JobId> {
        let (now, priority) = (engine.now(), priority_of(engine, job));
        // The new job may have got the slot of the one that was queued last.
        let last = self.last_of_priority(engine, mind, priority).filter(|last| *last != job);
        let after = last.or_else(|| last_waiting(engine, mind, |other| other >= priority));
        self.last_queued.insert((mind, priority), job);
        *engine.plant.jobs.visit_mut(job) = Visit::arriving(now, SimDuration::ZERO);
        if engine.plant.arrive_behind(now, mind, job, after) == Admission::Begins {
            return Some(job);
        }
        let current = self.preempted_by(engine, mind, job)?;
        Some(self.preempt(engine, mind, current))
    }

    /// Records that a decision starts. Returns its remaining time if it was preempted before.
    pub(super) fn begin<P: Ports>(&mut self, engine: &mut Engine<P>, decision: JobId) -> Option<SimDuration> {
        if let Some(last) = self.last_started.get_mut(engine.message(decision).to.index() / 2) {
            *last = decision;
        }
        let remaining = self.remaining.remove(&decision)?;
        engine.recorder.on_minds_changed(engine.now(), 1);
        Some(remaining)
    }

    /// The last waiting decision of a priority, if it is known. It saves a walk through a long queue.
    fn last_of_priority<P: Ports>(&self, engine: &Engine<P>, mind: StationId, priority: u8) -> Option<JobId> {
        let last = *self.last_queued.get(&(mind, priority))?;
        let visit = &decision_at(engine, mind, last)?.visit;
        (!visit.is_in_service() && !visit.has_left() && priority_of(engine, last) == priority).then_some(last)
    }

    /// The decision in service that a new one preempts, if any.
    fn preempted_by<P: Ports>(&self, engine: &Engine<P>, mind: StationId, job: JobId) -> Option<JobId> {
        let kind = engine.tasks.get(engine.message(job).task).work.kind;
        let current = *self.last_started.get(mind.index() / 2)?;
        let is_preempted = *self.preempts.get(usize::from(kind))?
            && current != JobId::NONE
            && decision_at(engine, mind, current)?.visit.is_in_service()
            && priority_of(engine, current) < priority_of(engine, job);
        is_preempted.then_some(current)
    }

    /// Returns the current decision of an agent to its queue. Returns the decision at the head of the queue.
    fn preempt<P: Ports>(&mut self, engine: &mut Engine<P>, mind: StationId, current: JobId) -> JobId {
        let (now, priority) = (engine.now(), priority_of(engine, current));
        engine.charge(engine.message(current).task, Part::Decide);
        engine.recorder.on_minds_changed(now, -1);
        let remaining = engine.plant.interrupt(now, mind, current);
        let after = last_waiting(engine, mind, |other| other > priority);
        let moved = engine.plant.jobs.leave_behind(current);
        if self.last_of_priority(engine, mind, priority).is_none() {
            self.last_queued.insert((mind, priority), moved);
        }
        engine.plant.return_behind(mind, moved, after);
        self.remaining.insert(moved, remaining);
        engine.plant.take_turn(mind).expect("the decision that preempts is in the queue")
    }
}

/// The job in a slot, unless the slot has been reused for something other than a decision at `mind`.
fn decision_at<P: Ports>(engine: &Engine<P>, mind: StationId, job: JobId) -> Option<&Job> {
    Some(engine.plant.jobs.get(job)).filter(|job| job.stage == Stage::Deciding && job.message.to == mind)
}

fn priority_of<P: Ports>(engine: &Engine<P>, job: JobId) -> u8 {
    engine.tasks.get(engine.message(job).task).work.priority
}

/// The last job of the initial part of a queue in which all priorities satisfy `is_ahead`.
fn last_waiting<P: Ports>(
    engine: &mut Engine<P>,
    mind: StationId,
    is_ahead: impl Fn(u8) -> bool,
) -> Option<JobId> {
    let tasks = &engine.tasks;
    engine.plant.last_waiting(mind, |message| is_ahead(tasks.get(message.task).work.priority))
}
