//! The way of a task from its assignment to its agent's queue.

use super::Run;
use crate::swarm::{Coordination, Fabric, Learning, Ports, Readiness, TaskId};

impl<C: Coordination, L: Learning, P: Ports> Run<C, L, P> {
    /// Lets agents collect the context and the outcomes for their new tasks.
    #[inline]
    pub(super) fn start_tasks(&mut self) {
        while let Some(task) = self.fabric.engine.pending.starts.pop_front() {
            if !self.fabric.context.look_back(&mut self.fabric.engine, &mut self.fabric.messaging, task) {
                self.consult(task);
            }
        }
        while let Some(task) = self.fabric.engine.pending.with_context.pop_front() {
            self.consult(task);
        }
    }

    /// Asks the learning plane for outcomes, and queues the task at its agent unless it has to wait for them.
    fn consult(&mut self, task: TaskId) {
        let Fabric { engine, executor, .. } = &mut self.fabric;
        let agent = engine.tasks.get(task).agent().expect("a task is assigned before it is executed");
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
