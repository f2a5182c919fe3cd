//! The way of a task from its assignment to its agent's queue.

use super::Run;
use crate::swarm::duties::Duties;
use crate::swarm::{AgentId, Coordination, Fabric, Learning, Part, Ports, Readiness, TaskId};

/// A subagent that waits for the end of a network partition.
#[derive(Clone, Copy, Debug)]
pub(super) enum Held {
    /// It has yet to reach its agent.
    Spawn(TaskId),
    /// Its result has yet to leave this agent.
    Result(AgentId, TaskId),
}

impl<C: Coordination, L: Learning, P: Ports> Run<C, L, P> {
    /// Lets agents collect the context and the outcomes for their new tasks.
    #[inline(always)]
    pub(super) fn start_tasks(&mut self) {
        let pending = &self.fabric.engine.pending;
        if pending.starts.len() + pending.with_context.len() > 0 {
            self.start_pending_tasks();
        }
    }

    fn start_pending_tasks(&mut self) {
        while let Some(task) = self.fabric.engine.pending.starts.pop_front() {
            if !self.fabric.context.look_back(&mut self.fabric.engine, &mut self.fabric.messaging, task) {
                self.consult(task);
            }
        }
        while let Some(task) = self.fabric.engine.pending.with_context.pop_front() {
            self.consult(task);
        }
    }

    /// Whether a network partition separates the subagent `task` at `agent` from its parent, and no message shows that.
    #[inline(always)]
    pub(super) fn is_cut_off_from_parent(&self, agent: AgentId, task: TaskId) -> bool {
        let engine = &self.fabric.engine;
        engine.outages.is_some()
            && !self.coordination.duties().has_messages()
            && engine.parent_agent(task).is_some_and(|parent| engine.are_separated(parent, agent))
    }

    /// Continues the subagents that no network partition holds any longer.
    pub(super) fn resume_held(&mut self) {
        for held in std::mem::take(&mut self.held) {
            let (Held::Spawn(task) | Held::Result(_, task)) = held;
            self.fabric.engine.charge(task, Part::Retry);
            match held {
                Held::Spawn(_) => self.fabric.engine.pending.with_context.push_back(task),
                Held::Result(agent, _) => self.report(agent, task),
            }
        }
    }

    /// Asks the learning plane for outcomes, and queues the task at its agent unless it has to wait for them.
    fn consult(&mut self, task: TaskId) {
        let agent = self.fabric.task(task).agent().expect("a task is assigned before it is executed");
        if self.is_cut_off_from_parent(agent, task) {
            return self.held.push(Held::Spawn(task));
        }
        let Fabric { engine, executor, .. } = &mut self.fabric;
        if engine.is_gate(agent) || engine.is_aborted(task) {
            return self.fabric.queue_decision(task);
        }
        if executor.defer_look_up(engine, task, agent.mind()) {
            return;
        }
        let was_queued = executor.looks_up_after_wait(engine, task);
        if let Some(knowledge) = executor.knowledge.get_mut() {
            knowledge.apply_view(engine, agent, task);
            if was_queued {
                knowledge.offer_latest(engine, agent, task);
            }
        }
        match self.learning.on_consult(agent, task, &mut self.fabric) {
            Readiness::Ready => self.fabric.queue_decision(task),
            Readiness::Asking => {
                self.fabric.executor.await_look_up(&mut self.fabric.engine, task, agent.mind());
            }
        }
    }
}
