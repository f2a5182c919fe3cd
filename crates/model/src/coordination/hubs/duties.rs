//! The duties of hubs.

use ceiling_core::kernel::SimDuration;

use super::{Hubs, Layout};
use crate::swarm::duties::{Connections, Duties, Failover, Pooling, Relaying};
use crate::swarm::{AgentId, Fabric, Message, Ports, StationId, TaskId};

impl<L: Layout> Duties for Hubs<L> {
    #[inline]
    fn has_messages(&self) -> bool {
        true
    }
}

impl<L: Layout> Pooling for Hubs<L> {
    fn on_available<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        if self.has_steps {
            self.free_agent(agent, fabric);
        } else if self.is_open {
            self.add_idle(agent, fabric);
        }
    }

    fn pool_of_agent(&self, agent: AgentId) -> usize {
        self.hub_of_member(agent)
    }

    fn pool_of_task<P: Ports>(&self, task: TaskId, fabric: &Fabric<P>) -> usize {
        self.owner(task, fabric)
    }
}

impl<L: Layout> Relaying for Hubs<L> {
    fn first_relay(&self, sender: AgentId, _role: u16) -> Option<StationId> {
        Some(self.station(self.hub_of_member(sender)))
    }

    fn next_relay(&self, relay: StationId, receiver: AgentId) -> Option<StationId> {
        let target = self.hub_of_member(receiver);
        self.hub_at(relay)
            .filter(|hub| *hub != target)
            .map(|hub| self.station(self.layout.towards(hub, target)))
    }

    fn relay_demand<P: Ports>(&self, post: &Message, fabric: &Fabric<P>) -> SimDuration {
        self.post_demand(post, fabric)
    }

    fn relay_delay<P: Ports>(&self, _post: &Message, _fabric: &Fabric<P>) -> SimDuration {
        SimDuration::ZERO
    }
}

impl<L: Layout> Failover for Hubs<L> {
    fn on_dropped<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        let stranded = self.dispatcher.on_dropped(agent, fabric);
        self.restart_queued(stranded, agent, fabric);
    }

    fn on_readmitted<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        if self.dispatcher.on_readmitted(agent) && self.queues.len() > 1 {
            let stranded = self.dispatcher.take_stranded(fabric);
            self.restart_queued(stranded, agent, fabric);
        }
    }

    /// Each step has one agent.
    fn on_voided<P: Ports>(&mut self, _task: TaskId, _fabric: &mut Fabric<P>) -> bool {
        true
    }

    fn restart<P: Ports>(&mut self, task: TaskId, former: AgentId, fabric: &mut Fabric<P>) {
        self.restart_at_hub(task, former, fabric);
    }

    fn on_discarded<P: Ports>(&mut self, agent: AgentId, _was_reported: bool, fabric: &mut Fabric<P>) {
        self.on_available(agent, fabric);
    }

    /// Every agent has a coordinator.
    fn on_undeliverable<P: Ports>(&mut self, _message: Message, _fabric: &mut Fabric<P>) {}
}

impl<L: Layout> Connections for Hubs<L> {
    #[inline]
    fn coordinator_of(&self, agent: AgentId, role: u16) -> Option<StationId> {
        self.first_relay(agent, role)
    }

    fn connect_demand<P: Ports>(&self, connect: &Message, fabric: &Fabric<P>) -> SimDuration {
        self.admission_demand(connect, fabric)
    }

    fn replace<P: Ports>(&mut self, coordinator: StationId, fabric: &mut Fabric<P>) -> bool {
        self.hub_at(coordinator).is_some_and(|hub| self.replace_hub(hub, fabric))
    }

    fn on_rejoined(&mut self, coordinator: StationId) {
        self.hub_at(coordinator).inspect(|hub| self.layout.rejoin(*hub));
    }
}
