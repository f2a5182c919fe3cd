//! The duties of independent agents.

use super::Independent;
use crate::swarm::duties::{DeclinesConnections, DeclinesRelaying, Duties, Failover, Pooling};
use crate::swarm::{AgentId, Fabric, Message, Ports, TaskId};

impl Duties for Independent {
    #[inline]
    fn has_messages(&self) -> bool {
        false
    }
}

impl Pooling for Independent {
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

impl DeclinesRelaying for Independent {
    const REASON: &str = "agents send no messages";
}

impl Failover for Independent {
    fn on_dropped<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        for task in self.dispatcher.on_dropped(agent, fabric) {
            fabric.restart_later(task, agent);
        }
    }

    fn on_readmitted<P: Ports>(&mut self, agent: AgentId, _fabric: &mut Fabric<P>) {
        self.dispatcher.on_readmitted(agent);
    }

    /// Each step has one agent.
    fn on_voided<P: Ports>(&mut self, _task: TaskId, _fabric: &mut Fabric<P>) -> bool {
        true
    }

    fn restart<P: Ports>(&mut self, task: TaskId, former: AgentId, fabric: &mut Fabric<P>) {
        let agent = if fabric.has_steps() || self.dispatches_tasks {
            let group = self.dispatcher.group(0, fabric.role(task));
            self.dispatcher.restart(task, fabric.rank(task), group, fabric)
        } else {
            fabric.agent_for_restart(task, former)
        };
        if let Some(agent) = agent {
            fabric.assign(task, agent);
            fabric.decide(task);
        }
    }

    fn on_discarded<P: Ports>(&mut self, agent: AgentId, was_reported: bool, fabric: &mut Fabric<P>) {
        if !was_reported && (fabric.has_steps() || self.dispatches_tasks) {
            self.free(agent, fabric);
        }
    }

    /// Agents send no messages.
    fn on_undeliverable<P: Ports>(&mut self, _message: Message, _fabric: &mut Fabric<P>) {}
}

impl DeclinesConnections for Independent {
    const REASON: &str = "there is no coordinator";
}
