//! The duties of the event spine.

use ceiling_core::kernel::SimDuration;

use super::{EventSpine, PUBLISH};
use crate::swarm::duties::{Connections, Duties, Failover, Pooling, Relaying};
use crate::swarm::{AgentId, Fabric, Message, Ports, StationId, TaskId};

impl Duties for EventSpine {
    #[inline]
    fn has_messages(&self) -> bool {
        true
    }
}

impl Pooling for EventSpine {
    fn on_available<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        self.free(agent, fabric);
    }

    #[inline]
    fn pool_of_agent(&self, _agent: AgentId) -> usize {
        0
    }

    fn pool_of_task<P: Ports>(&self, _task: TaskId, _fabric: &Fabric<P>) -> usize {
        0
    }
}

impl Relaying for EventSpine {
    fn first_relay(&self, _sender: AgentId, role: u16) -> Option<StationId> {
        Some(self.partitions[usize::from(role) % self.partitions.len()].station)
    }

    #[inline]
    fn next_relay(&self, _relay: StationId, _receiver: AgentId) -> Option<StationId> {
        None
    }

    fn relay_demand<P: Ports>(&self, post: &Message, fabric: &Fabric<P>) -> SimDuration {
        self.append(fabric.costs(), post.bytes)
    }

    fn relay_delay<P: Ports>(&self, post: &Message, fabric: &Fabric<P>) -> SimDuration {
        fabric.sample(&self.replication, post.task, PUBLISH)
    }
}

impl Failover for EventSpine {
    fn on_dropped<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        self.dispatcher
            .on_dropped(agent, fabric)
            .into_iter()
            .for_each(|task| fabric.restart_later(task, agent));
    }

    fn on_readmitted<P: Ports>(&mut self, agent: AgentId, _fabric: &mut Fabric<P>) {
        self.dispatcher.on_readmitted(agent);
    }

    /// Each step has one agent.
    fn on_voided<P: Ports>(&mut self, _task: TaskId, _fabric: &mut Fabric<P>) -> bool {
        true
    }

    fn restart<P: Ports>(&mut self, task: TaskId, former: AgentId, fabric: &mut Fabric<P>) {
        self.redeliver(task, former, fabric);
    }

    fn on_discarded<P: Ports>(&mut self, agent: AgentId, _was_reported: bool, fabric: &mut Fabric<P>) {
        if self.binds_late {
            self.free(agent, fabric);
        }
    }

    /// Every agent has a coordinator.
    fn on_undeliverable<P: Ports>(&mut self, _message: Message, _fabric: &mut Fabric<P>) {}
}

impl Connections for EventSpine {
    fn coordinator_of(&self, agent: AgentId, role: u16) -> Option<StationId> {
        let key = if self.subscribes_by_agent { agent.index() } else { role.into() };
        Some(self.partitions[key % self.partitions.len()].station)
    }

    fn connect_demand<P: Ports>(&self, connect: &Message, fabric: &Fabric<P>) -> SimDuration {
        self.handle(fabric.costs(), connect.bytes) + self.send(fabric.costs(), connect.bytes)
    }

    /// No other partition has the log of a silent one.
    fn replace<P: Ports>(&mut self, _coordinator: StationId, _fabric: &mut Fabric<P>) -> bool {
        false
    }

    fn on_rejoined(&mut self, _coordinator: StationId) {}
}
