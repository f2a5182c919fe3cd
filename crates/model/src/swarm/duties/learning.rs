//! The duties of a learning plane.

use crate::swarm::{AgentId, Fabric, Ports};

/// All duties of a learning plane.
pub trait LearningDuties {
    /// Called when `agent` has had a fault for the time of `takeover`, so that it `is_gone`, and again at its repair.
    fn on_presence_changed<P: Ports>(&mut self, agent: AgentId, is_gone: bool, fabric: &mut Fabric<P>);

    /// Whether a lookup goes to other agents.
    fn asks_agents(&self) -> bool;

    /// Whether the plane reads the signatures of generated queries.
    fn reads_signatures(&self) -> bool;
}
