//! The duties of peer-to-peer handoffs.

use super::Peer;
use crate::coordination::receiver;
use crate::swarm::duties::{DeclinesConnections, DeclinesPooling, DeclinesRelaying, Duties, Failover};
use crate::swarm::{AgentId, Fabric, Message, Party, Ports, TaskId};

impl Duties for Peer {
    #[inline]
    fn has_messages(&self) -> bool {
        true
    }
}

impl DeclinesPooling for Peer {
    const REASON: &str = "a step waits at its agent, idle or not";
}

impl DeclinesRelaying for Peer {
    const REASON: &str = "agents send to each other directly";
}

impl Failover for Peer {
    /// Each hand-off checks whether its receiver is dropped.
    fn on_dropped<P: Ports>(&mut self, _agent: AgentId, _fabric: &mut Fabric<P>) {}

    fn on_readmitted<P: Ports>(&mut self, _agent: AgentId, _fabric: &mut Fabric<P>) {}

    /// Each step has one agent.
    fn on_voided<P: Ports>(&mut self, _task: TaskId, _fabric: &mut Fabric<P>) -> bool {
        true
    }

    fn restart<P: Ports>(&mut self, task: TaskId, former: AgentId, fabric: &mut Fabric<P>) {
        if let Some(agent) = fabric.agent_for_restart(task, former) {
            fabric.reply(self.passed_on(Party::Client, agent, task, fabric));
        }
    }

    fn on_discarded<P: Ports>(&mut self, agent: AgentId, was_reported: bool, _fabric: &mut Fabric<P>) {
        if !was_reported {
            self.end_step(agent);
        }
    }

    fn on_undeliverable<P: Ports>(&mut self, hand_off: Message, fabric: &mut Fabric<P>) {
        if hand_off.tag.get().is_some() || !fabric.has_steps() || fabric.gather(hand_off.task) {
            fabric.restart_later(hand_off.task, receiver(&hand_off));
        }
    }
}

impl DeclinesConnections for Peer {
    const REASON: &str = "there is no coordinator";
}
