//! The duties of point-to-point polling.

use ceiling_core::kernel::SimDuration;

use super::{DROP_TIMER, PointToPoint, START, timer};
use crate::coordination::receiver;
use crate::swarm::duties::{DeclinesConnections, DeclinesPooling, DeclinesRelaying, Duties, Failover};
use crate::swarm::{AgentId, Fabric, Message, Party, Ports, Tag, TaskId};

impl Duties for PointToPoint {
    #[inline]
    fn has_messages(&self) -> bool {
        true
    }
}

impl DeclinesPooling for PointToPoint {
    const REASON: &str = "a step waits at its agent, idle or not";
}

impl DeclinesRelaying for PointToPoint {
    const REASON: &str = "agents send to each other directly";
}

impl Failover for PointToPoint {
    fn on_dropped<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        // One search serves all agents that are dropped at this instant.
        if !std::mem::replace(&mut self.has_drops, true) {
            fabric.set_timer(SimDuration::from_ns(1), timer(DROP_TIMER, agent.0));
        }
    }

    /// The plane keeps no list of available agents.
    fn on_readmitted<P: Ports>(&mut self, _agent: AgentId, _fabric: &mut Fabric<P>) {}

    /// Each step has one agent.
    fn on_voided<P: Ports>(&mut self, _task: TaskId, _fabric: &mut Fabric<P>) -> bool {
        true
    }

    fn restart<P: Ports>(&mut self, task: TaskId, former: AgentId, fabric: &mut Fabric<P>) {
        if let Some(agent) = fabric.agent_for_restart(task, former) {
            let start = Message::new(Party::Client, agent.inbox(), task, self.start_bytes, START);
            fabric.reply(Message { tag: Tag(0), ..start });
        }
    }

    /// The plane does not count an agent's steps.
    fn on_discarded<P: Ports>(&mut self, _agent: AgentId, _was_reported: bool, _fabric: &mut Fabric<P>) {}

    fn on_undeliverable<P: Ports>(&mut self, start: Message, fabric: &mut Fabric<P>) {
        if start.tag != Tag::NONE || self.gather(start.task, fabric) {
            fabric.restart_later(start.task, receiver(&start));
        }
    }
}

impl DeclinesConnections for PointToPoint {
    const REASON: &str = "there is no coordinator";
}
