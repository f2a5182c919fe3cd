//! The duties of the shared list.

use super::SharedList;
use crate::swarm::duties::{DeclinesConnections, DeclinesRelaying, Duties, Failover, Pooling};
use crate::swarm::{AgentId, Fabric, Message, Ports, TaskId};

impl Duties for SharedList {
    #[inline]
    fn has_messages(&self) -> bool {
        false
    }
}

impl Pooling for SharedList {
    fn on_available<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        self.look(agent, fabric);
    }

    #[inline]
    fn pool_of_agent(&self, _agent: AgentId) -> usize {
        0
    }

    fn pool_of_task<P: Ports>(&self, _task: TaskId, _fabric: &Fabric<P>) -> usize {
        0
    }
}

impl DeclinesRelaying for SharedList {
    const REASON: &str = "agents send no messages";
}

impl Failover for SharedList {
    /// Jobs wait in the list, and not for a particular agent.
    fn on_dropped<P: Ports>(&mut self, _agent: AgentId, _fabric: &mut Fabric<P>) {}

    fn on_readmitted<P: Ports>(&mut self, _agent: AgentId, _fabric: &mut Fabric<P>) {}

    fn on_voided<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) -> bool {
        self.jobs.remove(task);
        self.claims.withdraw(task, fabric)
    }

    fn restart<P: Ports>(&mut self, task: TaskId, _former: AgentId, fabric: &mut Fabric<P>) {
        if fabric.has_workers_as_needed() {
            return self.offer(task, fabric);
        }
        self.jobs.add_first(task, fabric.role(task), fabric.rank(task));
        self.announce(fabric.role(task), fabric);
    }

    fn on_discarded<P: Ports>(&mut self, agent: AgentId, was_reported: bool, fabric: &mut Fabric<P>) {
        if !was_reported && !fabric.has_workers_as_needed() {
            self.free(agent, fabric);
        }
    }

    /// Agents send no messages.
    fn on_undeliverable<P: Ports>(&mut self, _message: Message, _fabric: &mut Fabric<P>) {}
}

impl DeclinesConnections for SharedList {
    const REASON: &str = "there is no coordinator";
}
