//! The duty to connect agents to coordinators, in a run with `takeover`.

use ceiling_core::kernel::SimDuration;

use crate::swarm::{AgentId, Fabric, Message, Ports, StationId};

/// Connects each agent to a coordinator, and replaces a coordinator that is silent.
#[diagnostic::on_unimplemented(note = "implement `Connections`, or give a reason in `DeclinesConnections`")]
pub trait Connections {
    /// The coordinator to which `agent`, of `role`, is connected.
    fn coordinator_of(&self, agent: AgentId, role: u16) -> Option<StationId>;

    /// The CPU time in which a coordinator admits an agent.
    fn connect_demand<P: Ports>(&self, connect: &Message, fabric: &Fabric<P>) -> SimDuration;

    /// Lets other coordinators take the agents and the work of a silent `coordinator`. Returns `false` if none can.
    fn replace<P: Ports>(&mut self, coordinator: StationId, fabric: &mut Fabric<P>) -> bool;

    /// Called when a coordinator that was replaced is repaired.
    fn on_rejoined(&mut self, coordinator: StationId);
}

/// A plane without coordinators.
pub(crate) trait DeclinesConnections {
    /// Why the duty does not apply.
    #[expect(dead_code, reason = "only the reader of a strategy needs it")]
    const REASON: &str;
}

#[diagnostic::do_not_recommend]
impl<Plane: DeclinesConnections> Connections for Plane {
    fn coordinator_of(&self, _agent: AgentId, _role: u16) -> Option<StationId> {
        None
    }

    fn connect_demand<P: Ports>(&self, connect: &Message, fabric: &Fabric<P>) -> SimDuration {
        fabric.inbox_handling(connect.bytes)
    }

    fn replace<P: Ports>(&mut self, _coordinator: StationId, _fabric: &mut Fabric<P>) -> bool {
        false
    }

    fn on_rejoined(&mut self, _coordinator: StationId) {}
}
