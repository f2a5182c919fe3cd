//! The duties of a user's own plane.

use super::{DeclinesConnections, DeclinesPooling, DeclinesRelaying, Duties, Failover, LearningDuties};
use crate::swarm::{AgentId, Fabric, Message, Ports, TaskId};

/// Answers for a plane that implements only a documented trait. Such a plane runs without `takeover`.
pub(in crate::swarm) struct CustomPlane;

impl CustomPlane {
    /// The type has no size, so this neither allocates nor leaks.
    #[inline]
    pub(in crate::swarm) fn as_mut() -> &'static mut Self {
        Box::leak(Box::new(CustomPlane))
    }
}

impl Duties for CustomPlane {
    #[inline]
    fn has_messages(&self) -> bool {
        true
    }
}

impl DeclinesPooling for CustomPlane {
    const REASON: &str = "only a built-in plane can set an agent aside";
}

impl DeclinesRelaying for CustomPlane {
    const REASON: &str = "the documented trait names no way for a post";
}

impl DeclinesConnections for CustomPlane {
    const REASON: &str = "agents connect only with `takeover`";
}

impl Failover for CustomPlane {
    fn on_dropped<P: Ports>(&mut self, _agent: AgentId, _fabric: &mut Fabric<P>) {}

    fn on_readmitted<P: Ports>(&mut self, _agent: AgentId, _fabric: &mut Fabric<P>) {}

    fn on_voided<P: Ports>(&mut self, _task: TaskId, _fabric: &mut Fabric<P>) -> bool {
        true
    }

    fn restart<P: Ports>(&mut self, _task: TaskId, _former: AgentId, _fabric: &mut Fabric<P>) {
        unreachable!("only the built-in planes run with `takeover`")
    }

    fn on_discarded<P: Ports>(&mut self, _agent: AgentId, _was_reported: bool, _fabric: &mut Fabric<P>) {}

    fn on_undeliverable<P: Ports>(&mut self, _message: Message, _fabric: &mut Fabric<P>) {}
}

impl LearningDuties for CustomPlane {
    fn on_presence_changed<P: Ports>(&mut self, _agent: AgentId, _is_gone: bool, _fabric: &mut Fabric<P>) {}

    fn asks_agents(&self) -> bool {
        false
    }

    fn reads_signatures(&self) -> bool {
        true
    }
}
