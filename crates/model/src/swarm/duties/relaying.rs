//! The duty to pass posts through coordinators.

use ceiling_core::kernel::SimDuration;

use crate::swarm::{AgentId, Fabric, Message, Ports, StationId};

/// Names the coordinators on the way of a post, and what it costs there.
#[diagnostic::on_unimplemented(note = "implement `Relaying`, or give a reason in `DeclinesRelaying`")]
pub trait Relaying {
    /// The coordinator to which `sender` gives a post for agents of `role`. With `None`, it sends to each receiver itself.
    fn first_relay(&self, sender: AgentId, role: u16) -> Option<StationId>;

    /// The coordinator that follows `relay` on the way of a post to `receiver`, if any.
    fn next_relay(&self, relay: StationId, receiver: AgentId) -> Option<StationId>;

    /// The CPU time in which a coordinator takes `post`, without that for sending it on.
    fn relay_demand<P: Ports>(&self, post: &Message, fabric: &Fabric<P>) -> SimDuration;

    /// The time from then until the coordinator sends it on.
    fn relay_delay<P: Ports>(&self, post: &Message, fabric: &Fabric<P>) -> SimDuration;
}

/// A plane whose posts go directly to each receiver.
pub(crate) trait DeclinesRelaying {
    /// Why the duty does not apply.
    #[expect(dead_code, reason = "only the reader of a strategy needs it")]
    const REASON: &str;
}

#[diagnostic::do_not_recommend]
impl<Plane: DeclinesRelaying> Relaying for Plane {
    fn first_relay(&self, _sender: AgentId, _role: u16) -> Option<StationId> {
        None
    }

    fn next_relay(&self, _relay: StationId, _receiver: AgentId) -> Option<StationId> {
        None
    }

    fn relay_demand<P: Ports>(&self, post: &Message, fabric: &Fabric<P>) -> SimDuration {
        fabric.inbox_handling(post.bytes)
    }

    fn relay_delay<P: Ports>(&self, _post: &Message, _fabric: &Fabric<P>) -> SimDuration {
        SimDuration::ZERO
    }
}
