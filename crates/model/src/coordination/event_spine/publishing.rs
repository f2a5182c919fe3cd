//! Publishes events from clients and agents to the log.

use super::log::Binding;
use super::{EventSpine, PUBLISH, READY};
use crate::swarm::{AgentId, Fabric, Message, Party, Ports, TaskId};

impl EventSpine {
    /// The size of the event that reports the step of `task` as done, including the context of the steps so far.
    pub(super) fn event_bytes<P: Ports>(&self, task: TaskId, fabric: &Fabric<P>) -> u32 {
        Message::length(self.parameters.event_bytes).saturating_add(fabric.context_behind(task))
    }

    /// The size of the delivery for the step of `task`. At a join, it includes the envelopes of all joined events.
    pub(super) fn delivery_bytes<P: Ports>(&self, task: TaskId, fabric: &Fabric<P>) -> u32 {
        Message::length(self.parameters.event_bytes).saturating_add(fabric.context_before(task))
    }

    /// Publishes an event of size `bytes` once to each partition that one of `tasks` belongs to.
    pub(super) fn publish<P: Ports>(
        &mut self,
        from: Party,
        bytes: u32,
        tasks: &mut Vec<TaskId>,
        fabric: &mut Fabric<P>,
    ) {
        while let Some(task) = tasks.first() {
            let partition = self.partition(*task, fabric);
            let mut first = *task;
            let mut next = None;
            // Iterate backwards, so that each event can link to the next one.
            for index in (0..tasks.len()).rev() {
                if self.partition(tasks[index], fabric) == partition {
                    first = tasks.remove(index);
                    self.events.insert(first, next);
                    next = Some(first);
                }
            }
            self.publish_one(from, bytes, first, fabric);
        }
    }

    fn publish_one<P: Ports>(&self, from: Party, bytes: u32, first: TaskId, fabric: &mut Fabric<P>) {
        let to = self.partitions[self.partition(first, fabric)].station;
        let message = Message::new(from, to, first, bytes, PUBLISH);
        match from {
            Party::Client => fabric.submit(message),
            Party::Station(_) => fabric.reply(message),
        }
    }

    /// Publishes the completion of a step. The job that just ended included the CPU time for sending.
    pub(super) fn publish_done<P: Ports>(&mut self, agent: AgentId, task: TaskId, fabric: &mut Fabric<P>) {
        let from = Party::Station(agent.inbox());
        let bytes = self.event_bytes(task, fabric);
        let is_ready = self.binds_late && !fabric.is_gate(agent);
        let done_record = self.ordered_record(task, fabric);
        if Self::is_end(task, fabric) {
            fabric.accept_result(task);
            let ready = is_ready.then(|| fabric.split(task));
            fabric.let_go(task);
            self.events.insert(task, None);
            let event = self.events.get_mut(task);
            (event.binding, event.frees) = (Binding::Client, done_record);
            self.publish_one(from, bytes, task, fabric);
            if let Some(ready) = ready {
                self.send_ready(agent, ready, fabric);
            }
            return;
        }
        let mut followers = std::mem::take(&mut self.followers);
        fabric.follow(task, &mut followers);
        let first = followers.first().copied();
        self.publish(from, bytes, &mut followers, fabric);
        if let Some(first) = first {
            self.events.get_mut(first).frees = done_record;
        }
        self.followers = followers;
        if is_ready {
            fabric.step_aside(task);
            self.send_ready(agent, task, fabric);
        } else {
            fabric.retire(task);
        }
    }

    /// Sends the *ready* message of `agent`, and charges it to `task`, which the agent has just finished.
    fn send_ready<P: Ports>(&self, agent: AgentId, task: TaskId, fabric: &mut Fabric<P>) {
        let to = self.partitions[self.partition(task, fabric)].station;
        let bytes = Message::length(self.parameters.ready_bytes);
        fabric.reply(Message::new(Party::Station(agent.inbox()), to, task, bytes, READY));
    }

    /// The number of partitions to which the completion of `task` is published.
    pub(super) fn publication_count<P: Ports>(&self, task: TaskId, fabric: &Fabric<P>) -> u64 {
        if Self::is_end(task, fabric) {
            return 1;
        }
        let steps = &fabric.blueprint().steps;
        let partition = |step: u16| usize::from(steps[usize::from(step)].role) % self.partitions.len();
        let followers = fabric.followers(task);
        let is_first =
            |step: &u16| !followers.iter().any(|other| other < *step && partition(other) == partition(*step));
        followers.iter().filter(is_first).count() as u64
    }

    fn is_end<P: Ports>(task: TaskId, fabric: &Fabric<P>) -> bool {
        !fabric.has_steps() || fabric.is_end(task)
    }
}
