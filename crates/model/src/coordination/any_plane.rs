//! Passes each call of the event loop to the plane that a scenario selects, so that the loop is compiled once for all planes.

use ceiling_core::kernel::SimDuration;

use super::registry::{CoordinationPlane, with_plane};
use crate::swarm::duties::{Connections, Duties, Failover, Pooling, Relaying};
use crate::swarm::{AgentId, Coordination, Fabric, Message, Ports, StationId, StationShape, TaskId, Timer};

/// The constants of the trait cannot depend on the plane, so the event loop must call their methods instead.
#[deny(clippy::missing_trait_methods, reason = "a default would hide the method of the plane")]
impl Coordination for CoordinationPlane {
    const KINDS: &'static [&'static str] = &[];

    #[inline]
    fn duties(&self) -> &Self {
        self
    }

    #[inline]
    fn duties_mut(&mut self) -> &mut Self {
        self
    }

    fn message_kinds(&self) -> &'static [&'static str] {
        with_plane!(self, |plane| plane.message_kinds())
    }

    fn watches_agents(&self) -> bool {
        with_plane!(self, |plane| plane.watches_agents())
    }

    fn coordinators(&self, agent_count: u32) -> Vec<StationShape> {
        with_plane!(self, |plane| plane.coordinators(agent_count))
    }

    fn start<P: Ports>(&mut self, fabric: &mut Fabric<P>) {
        with_plane!(self, |plane| plane.start(fabric));
    }

    #[inline(always)]
    fn on_released<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) {
        with_plane!(self, |plane| plane.on_released(task, fabric));
    }

    #[inline(always)]
    fn is_free<P: Ports>(&self, message: &Message, fabric: &Fabric<P>) -> bool {
        with_plane!(self, |plane| plane.is_free(message, fabric))
    }

    #[inline(always)]
    fn demand<P: Ports>(&mut self, message: &mut Message, fabric: &mut Fabric<P>) -> SimDuration {
        with_plane!(self, |plane| plane.demand(message, fabric))
    }

    #[inline(always)]
    fn on_handled<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        with_plane!(self, |plane| plane.on_handled(message, fabric));
    }

    #[inline(always)]
    fn on_served<P: Ports>(&mut self, job: Message, fabric: &mut Fabric<P>) {
        with_plane!(self, |plane| plane.on_served(job, fabric));
    }

    fn on_lost<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        with_plane!(self, |plane| plane.on_lost(message, fabric));
    }

    #[inline(always)]
    fn on_decided<P: Ports>(&mut self, agent: AgentId, task: TaskId, fabric: &mut Fabric<P>) {
        with_plane!(self, |plane| plane.on_decided(agent, task, fabric));
    }

    fn memory_of<P: Ports>(&self, task: TaskId, fabric: &Fabric<P>) -> Option<StationId> {
        with_plane!(self, |plane| plane.memory_of(task, fabric))
    }

    fn on_timer_fired<P: Ports>(&mut self, timer: Timer, fabric: &mut Fabric<P>) {
        with_plane!(self, |plane| plane.on_timer_fired(timer, fabric));
    }
}

impl Duties for CoordinationPlane {
    #[inline]
    fn has_messages(&self) -> bool {
        with_plane!(self, |plane| plane.has_messages())
    }
}

impl Pooling for CoordinationPlane {
    fn on_available<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        with_plane!(self, |plane| plane.on_available(agent, fabric));
    }

    #[inline]
    fn pool_of_agent(&self, agent: AgentId) -> usize {
        with_plane!(self, |plane| plane.pool_of_agent(agent))
    }

    fn pool_of_task<P: Ports>(&self, task: TaskId, fabric: &Fabric<P>) -> usize {
        with_plane!(self, |plane| plane.pool_of_task(task, fabric))
    }
}

impl Relaying for CoordinationPlane {
    #[inline]
    fn first_relay(&self, sender: AgentId, role: u16) -> Option<StationId> {
        with_plane!(self, |plane| plane.first_relay(sender, role))
    }

    #[inline]
    fn next_relay(&self, relay: StationId, receiver: AgentId) -> Option<StationId> {
        with_plane!(self, |plane| plane.next_relay(relay, receiver))
    }

    fn relay_demand<P: Ports>(&self, post: &Message, fabric: &Fabric<P>) -> SimDuration {
        with_plane!(self, |plane| plane.relay_demand(post, fabric))
    }

    fn relay_delay<P: Ports>(&self, post: &Message, fabric: &Fabric<P>) -> SimDuration {
        with_plane!(self, |plane| plane.relay_delay(post, fabric))
    }
}

impl Failover for CoordinationPlane {
    fn on_dropped<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        with_plane!(self, |plane| plane.on_dropped(agent, fabric));
    }

    fn on_readmitted<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        with_plane!(self, |plane| plane.on_readmitted(agent, fabric));
    }

    fn on_voided<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) -> bool {
        with_plane!(self, |plane| plane.on_voided(task, fabric))
    }

    fn restart<P: Ports>(&mut self, task: TaskId, former: AgentId, fabric: &mut Fabric<P>) {
        with_plane!(self, |plane| plane.restart(task, former, fabric));
    }

    fn on_discarded<P: Ports>(&mut self, agent: AgentId, was_reported: bool, fabric: &mut Fabric<P>) {
        with_plane!(self, |plane| plane.on_discarded(agent, was_reported, fabric));
    }

    fn on_undeliverable<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        with_plane!(self, |plane| plane.on_undeliverable(message, fabric));
    }
}

impl Connections for CoordinationPlane {
    #[inline]
    fn coordinator_of(&self, agent: AgentId, role: u16) -> Option<StationId> {
        with_plane!(self, |plane| plane.coordinator_of(agent, role))
    }

    fn connect_demand<P: Ports>(&self, connect: &Message, fabric: &Fabric<P>) -> SimDuration {
        with_plane!(self, |plane| plane.connect_demand(connect, fabric))
    }

    fn replace<P: Ports>(&mut self, coordinator: StationId, fabric: &mut Fabric<P>) -> bool {
        with_plane!(self, |plane| plane.replace(coordinator, fabric))
    }

    fn on_rejoined(&mut self, coordinator: StationId) {
        with_plane!(self, |plane| plane.on_rejoined(coordinator));
    }
}
