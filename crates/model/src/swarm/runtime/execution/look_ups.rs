//! An agent looks up the outcomes for a task when it starts the task, not when the task arrives.
//!
//! The agent keeps its model slot free until it has the answer, so later tasks queue. That time is a latency of the
//! task, but no part of the slot's utilization.

use ceiling_core::kernel::SimDuration;
use ceiling_core::stations::{JobId, Visit, VisitTable};

use super::Executor;
use crate::swarm::runtime::engine::Engine;
use crate::swarm::{AgentId, Packet, Part, Ports, StationId, TaskId};

/// The state of each task's lookup, by task slot.
#[derive(Debug, Default)]
pub(in crate::swarm) struct LookUps(Vec<LookUp>);

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum LookUp {
    /// The lookup is not due, or is over.
    #[default]
    None,
    /// The task is queued, and its lookup has to wait.
    Deferred,
    /// The task has found its agent idle, and is not queued.
    OnArrival,
    /// The task has reached the head of its agent's queue.
    AtHead,
}

impl LookUps {
    #[inline]
    pub(super) fn get(&self, task: TaskId) -> LookUp {
        self.0.get(task.index()).copied().unwrap_or_default()
    }

    #[inline]
    pub(super) fn set(&mut self, task: TaskId, state: LookUp) {
        if self.0.len() <= task.index() {
            self.0.resize(task.index() + 1, LookUp::None);
        }
        self.0[task.index()] = state;
    }
}

impl<P: Ports> Executor<P> {
    /// Queues `task` without its lookup, if its agent is busy. Returns whether it did.
    #[inline]
    pub(in crate::swarm) fn defer_look_up(
        &mut self,
        engine: &mut Engine<P>,
        task: TaskId,
        model_slot: StationId,
    ) -> bool {
        let is_deferred = self.look_ups.get().is_some_and(|look_ups| look_ups.get(task) == LookUp::None)
            && !engine.stations.has_free_core(model_slot)
            && engine.tasks.get(task).work.problem.is_some();
        if is_deferred {
            self.look_ups.present().set(task, LookUp::Deferred);
            self.queue(engine, task);
        }
        is_deferred
    }

    /// Keeps the model slot of an idle agent free for `task`, whose lookup has begun.
    #[inline]
    pub(in crate::swarm) fn await_look_up(
        &mut self,
        engine: &mut Engine<P>,
        task: TaskId,
        model_slot: StationId,
    ) {
        if let Some(look_ups) = self.look_ups.get_mut().filter(|look_ups| look_ups.get(task) == LookUp::None)
            && !engine.stations.is_unlimited(model_slot)
        {
            look_ups.set(task, LookUp::OnArrival);
            engine.stations.block(model_slot);
        }
    }

    /// Starts the lookup of the next task at a station, if it has been deferred. The caller then leaves the core taken.
    #[inline]
    pub(in crate::swarm) fn begins_look_up(&mut self, engine: &mut Engine<P>, station: StationId) -> bool {
        let Some(look_ups) = self.look_ups.get_mut() else { return false };
        let next = engine.stations.next_execution(station).map(|job| engine.message(job).task);
        let Some(task) = next.filter(|task| look_ups.get(*task) == LookUp::Deferred) else { return false };
        look_ups.set(task, LookUp::AtHead);
        engine.charge(task, Part::WaitForAgent);
        engine.pending.with_context.push_back(task);
        true
    }

    /// Whether `task` looks up its outcomes after it has waited for its agent, in any queue.
    #[inline]
    pub(in crate::swarm) fn looks_up_after_wait(&self, engine: &Engine<P>, task: TaskId) -> bool {
        self.look_ups.get().is_some() && engine.tasks.get(task).released_at < engine.now()
    }

    /// Prolongs the lookup of `task` until another task has solved its problem, if one is doing so. Returns whether it does.
    #[inline]
    pub(super) fn follows_other_solve(
        &mut self,
        engine: &mut Engine<P>,
        task: TaskId,
        agent: AgentId,
    ) -> bool {
        let follows = self.look_ups.get().is_some_and(|look_ups| look_ups.get(task) != LookUp::Deferred)
            && !engine.is_gate(agent)
            && self.knowledge.get_mut().is_some_and(|knowledge| knowledge.follows(engine, task));
        if follows {
            self.await_look_up(engine, task, agent.mind());
        }
        follows
    }

    /// Offers the outcome of a solve that has ended, if it has one, to the tasks that have waited for it, and queues them.
    #[inline(never)]
    pub(in crate::swarm) fn release_followers(
        &mut self,
        engine: &mut Engine<P>,
        followers: Vec<TaskId>,
        outcome: Option<Packet>,
    ) {
        for task in followers {
            engine.charge(task, Part::WaitForAgent);
            outcome.inspect(|packet| self.knowledge.present().offer(engine, task, packet));
            self.queue(engine, task);
        }
    }

    /// Ends the lookup of `task`, and returns the state that it was in. A deferred lookup stays deferred.
    #[inline]
    pub(super) fn end_look_up(&mut self, task: TaskId) -> LookUp {
        let state = self.look_ups.get().map_or(LookUp::None, |look_ups| look_ups.get(task));
        if matches!(state, LookUp::OnArrival | LookUp::AtHead) {
            self.look_ups.present().set(task, LookUp::None);
        }
        state
    }

    /// Queues `job` ahead of the tasks that have arrived during its lookup, unless they have a higher priority.
    pub(super) fn queue_first(&mut self, engine: &mut Engine<P>, model_slot: StationId, job: JobId) {
        *engine.stations.jobs.visit_mut(job) = Visit::arriving(engine.now(), SimDuration::ZERO);
        let rank = engine.has_ranks().then(|| engine.rank(engine.message(job).task));
        engine.stations.arrive_first(engine.now(), model_slot, job, rank);
        self.start_next(engine, model_slot);
    }
}
