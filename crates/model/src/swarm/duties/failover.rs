//! The duty to continue the work of a dropped agent, in a run with `takeover`.

use crate::swarm::{AgentId, Fabric, Message, Ports, TaskId};

/// Stops using a dropped agent, and restarts its steps. No built-in plane can decline this.
pub trait Failover {
    /// Called when `agent` is dropped, before its steps become void.
    fn on_dropped<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>);

    /// Called when a dropped agent is back.
    fn on_readmitted<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>);

    /// Called before the step of `task` becomes void. Returns whether it must restart, because no other agent has it.
    fn on_voided<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) -> bool;

    /// Finds an agent for a step that has begun, and that `former` will not finish.
    fn restart<P: Ports>(&mut self, task: TaskId, former: AgentId, fabric: &mut Fabric<P>);

    /// Called when `agent` has thrown a void step away. If that `was_reported`, `on_decided` has been called for it.
    fn on_discarded<P: Ports>(&mut self, agent: AgentId, was_reported: bool, fabric: &mut Fabric<P>);

    /// Called with a message that is not sent again, because its sender or its receiver was dropped. Only a plane without
    /// a coordinator gets this call.
    fn on_undeliverable<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>);
}
