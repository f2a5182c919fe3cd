//! The duties of a tree of hubs, most of which `Hubs` performs.

use ceiling_core::kernel::SimDuration;

use super::Hierarchy;
use crate::swarm::duties::{Connections, Duties, Failover, Pooling, Relaying};
use crate::swarm::{AgentId, Fabric, Message, Ports, StationId, TaskId};

impl Duties for Hierarchy {
    #[inline]
    fn has_messages(&self) -> bool {
        true
    }
}

impl Pooling for Hierarchy {
    fn on_available<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        self.hubs.on_available(agent, fabric);
        self.use_permits(self.hubs.hub_of_member(agent), fabric);
    }

    fn pool_of_agent(&self, agent: AgentId) -> usize {
        self.hubs.pool_of_agent(agent)
    }

    fn pool_of_task<P: Ports>(&self, task: TaskId, fabric: &Fabric<P>) -> usize {
        self.hubs.pool_of_task(task, fabric)
    }
}

impl Relaying for Hierarchy {
    fn first_relay(&self, sender: AgentId, role: u16) -> Option<StationId> {
        self.hubs.first_relay(sender, role)
    }

    fn next_relay(&self, relay: StationId, receiver: AgentId) -> Option<StationId> {
        self.hubs.next_relay(relay, receiver)
    }

    fn relay_demand<P: Ports>(&self, post: &Message, fabric: &Fabric<P>) -> SimDuration {
        self.hubs.relay_demand(post, fabric)
    }

    fn relay_delay<P: Ports>(&self, post: &Message, fabric: &Fabric<P>) -> SimDuration {
        self.hubs.relay_delay(post, fabric)
    }
}

impl Failover for Hierarchy {
    fn on_dropped<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        self.hubs.on_dropped(agent, fabric);
    }

    fn on_readmitted<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        self.hubs.on_readmitted(agent, fabric);
    }

    fn on_voided<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) -> bool {
        self.hubs.on_voided(task, fabric)
    }

    fn restart<P: Ports>(&mut self, task: TaskId, former: AgentId, fabric: &mut Fabric<P>) {
        let leaf = self.hubs.restart_at_hub(task, former, fabric);
        self.use_permits(leaf, fabric);
    }

    fn on_discarded<P: Ports>(&mut self, agent: AgentId, _was_reported: bool, fabric: &mut Fabric<P>) {
        self.on_available(agent, fabric);
    }

    fn on_undeliverable<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        self.hubs.on_undeliverable(message, fabric);
    }
}

impl Connections for Hierarchy {
    #[inline]
    fn coordinator_of(&self, agent: AgentId, role: u16) -> Option<StationId> {
        self.hubs.coordinator_of(agent, role)
    }

    fn connect_demand<P: Ports>(&self, connect: &Message, fabric: &Fabric<P>) -> SimDuration {
        self.hubs.connect_demand(connect, fabric)
    }

    /// The takeover of a tree's nodes is not modeled.
    fn replace<P: Ports>(&mut self, _coordinator: StationId, _fabric: &mut Fabric<P>) -> bool {
        false
    }

    fn on_rejoined(&mut self, _coordinator: StationId) {}
}
