//! The duties of the work queue.

use ceiling_core::kernel::SimDuration;

use super::{PUT, WorkQueue};
use crate::swarm::duties::{Connections, Duties, Failover, Pooling, Relaying};
use crate::swarm::waiting_list::WaitingList;
use crate::swarm::{AgentId, Fabric, Message, Ports, StationId, TaskId};

impl Duties for WorkQueue {
    #[inline]
    fn has_messages(&self) -> bool {
        true
    }
}

impl Pooling for WorkQueue {
    fn on_available<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        self.request_work(agent, fabric);
    }

    #[inline]
    fn pool_of_agent(&self, _agent: AgentId) -> usize {
        0
    }

    fn pool_of_task<P: Ports>(&self, _task: TaskId, _fabric: &Fabric<P>) -> usize {
        0
    }
}

impl Relaying for WorkQueue {
    fn first_relay(&self, _sender: AgentId, _role: u16) -> Option<StationId> {
        Some(self.station)
    }

    #[inline]
    fn next_relay(&self, _relay: StationId, _receiver: AgentId) -> Option<StationId> {
        None
    }

    fn relay_demand<P: Ports>(&self, post: &Message, fabric: &Fabric<P>) -> SimDuration {
        self.handle(fabric.costs(), post.bytes) + fabric.sample(&self.put, post.task, PUT)
    }

    fn relay_delay<P: Ports>(&self, _post: &Message, _fabric: &Fabric<P>) -> SimDuration {
        SimDuration::ZERO
    }
}

impl Failover for WorkQueue {
    /// Jobs wait in the queue, and not for a particular agent.
    fn on_dropped<P: Ports>(&mut self, _agent: AgentId, _fabric: &mut Fabric<P>) {}

    fn on_readmitted<P: Ports>(&mut self, _agent: AgentId, _fabric: &mut Fabric<P>) {}

    fn on_voided<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) -> bool {
        self.queues[usize::from(fabric.role(task))].read.retain(|(read, _)| *read != task);
        self.claims.withdraw(task, fabric)
    }

    fn restart<P: Ports>(&mut self, task: TaskId, _former: AgentId, fabric: &mut Fabric<P>) {
        self.offer_by(WaitingList::push_front, task, fabric);
    }

    fn on_discarded<P: Ports>(&mut self, agent: AgentId, was_reported: bool, fabric: &mut Fabric<P>) {
        if !was_reported && !fabric.has_workers_as_needed() {
            self.end_job(agent, fabric);
        }
    }

    /// Every agent has a coordinator.
    fn on_undeliverable<P: Ports>(&mut self, _message: Message, _fabric: &mut Fabric<P>) {}
}

impl Connections for WorkQueue {
    #[inline]
    fn coordinator_of(&self, _agent: AgentId, _role: u16) -> Option<StationId> {
        Some(self.station)
    }

    fn connect_demand<P: Ports>(&self, connect: &Message, fabric: &Fabric<P>) -> SimDuration {
        self.handle(fabric.costs(), connect.bytes) + self.sending(connect.bytes, fabric)
    }

    /// There is only one queue.
    fn replace<P: Ports>(&mut self, _coordinator: StationId, _fabric: &mut Fabric<P>) -> bool {
        false
    }

    fn on_rejoined(&mut self, _coordinator: StationId) {}
}
