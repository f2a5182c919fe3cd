//! How hubs match single tasks with agents.

use super::{Dispatch, Hubs, Layout, SUBMIT};
use crate::swarm::{AgentId, Fabric, Message, Ports, TaskId};

impl<L: Layout> Hubs<L> {
    /// Assigns an idle agent to a submitted task when its visit starts. Applies only to `dispatch = "with_result"`.
    pub(super) fn match_submit<P: Ports>(
        &mut self,
        hub: usize,
        task: TaskId,
        fabric: &mut Fabric<P>,
    ) -> Option<TaskId> {
        let agent = if self.is_combined() { self.queues[hub].take_idle(fabric) } else { None };
        fabric.assign(task, agent?);
        Some(task)
    }

    /// Assigns a queued task to `agent` when the visit for its result starts. Applies only to `dispatch =
    /// "with_result"`.
    pub(super) fn match_result<P: Ports>(
        &mut self,
        agent: AgentId,
        fabric: &mut Fabric<P>,
    ) -> Option<TaskId> {
        let hub = self.hub_of_member(agent);
        let queue = &mut self.queues[hub];
        let is_combined = self.parameters.dispatch == Dispatch::WithResult;
        let can_work = !fabric.is_absent(agent) && !fabric.is_off(agent);
        let task = if is_combined && can_work { queue.waiting.pop() } else { None }?;
        queue.report_waiting(fabric);
        fabric.discard(self.length(SUBMIT));
        fabric.assign_waiting(task, agent);
        Some(task)
    }

    /// Assigns queued tasks to idle agents. Both can exist after a visit that found no match when it started.
    pub(in crate::coordination) fn match_waiting<P: Ports>(&mut self, hub: usize, fabric: &mut Fabric<P>) {
        while !self.queues[hub].waiting.is_empty()
            && let Some(agent) = self.queues[hub].take_idle(fabric)
        {
            let task = self.queues[hub].waiting.pop().expect("the queue is not empty");
            fabric.discard(self.length(SUBMIT));
            fabric.assign_waiting(task, agent);
            self.dispatch(task, fabric);
        }
        self.queues[hub].report_waiting(fabric);
    }

    pub(super) fn on_submit_handled<P: Ports>(&mut self, submit: Message, fabric: &mut Fabric<P>) {
        if submit.tag.get().is_some() {
            return self.instruct(submit.task, fabric);
        }
        let hub = self.hub_of(&submit);
        // The hub may have been replaced since the task was sent.
        let hub = if fabric.can_drop() && !self.has_agents(hub) {
            self.hub_of_member(fabric.home(submit.task))
        } else {
            hub
        };
        fabric.retain(self.length(SUBMIT));
        self.queues[hub].waiting.push(submit.task, fabric.rank(submit.task));
        self.match_waiting(hub, fabric);
    }

    pub(super) fn on_result_handled<P: Ports>(&mut self, result: Message, fabric: &mut Fabric<P>) {
        let agent = fabric.task(result.task).agent().expect("a result comes from an agent");
        fabric.file_outcome(result.task);
        if let Some(task) = fabric.complete(result.task) {
            fabric.assign(task, agent);
            if result.tag.get().is_some() {
                self.instruct(task, fabric);
            } else if self.is_combined() && self.ignores_results {
                self.instruct_if_permitted(task, fabric);
            } else if self.is_combined() {
                self.hold(self.hub_of(&result), task, fabric);
            }
        } else if let Some(task) = result.tag.get() {
            fabric.end_visit(TaskId(task));
            self.instruct(TaskId(task), fabric);
        } else {
            self.add_idle(agent, fabric);
        }
    }

    /// Lets `agent` take the next open-loop task.
    #[inline]
    pub(super) fn add_idle<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        let hub = self.hub_of_member(agent);
        self.queues[hub].idle.push_back(agent);
        self.match_waiting(hub, fabric);
    }
}
