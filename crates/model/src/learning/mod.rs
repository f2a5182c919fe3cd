//! Learning strategies (*planes*): how the outcomes of one agent reach other agents.
//!
//! Each plane has one module, and one line in `registry.rs`. What the rest of the workspace needs to know about it, it
//! states itself, as `description.rs` requires.

#![expect(refining_impl_trait, reason = "the registry checks that `duties` returns `Self`")]

mod broadcast;
mod delivery;
pub(crate) mod description;
mod gossip;
mod hub_memory;
mod none;
mod outcome_routing;
mod registry;
mod search_cost;
mod shared_payloads;
mod shared_store;

pub use broadcast::{Broadcast, BroadcastParameters};
use ceiling_core::kernel::SimDuration;
pub use delivery::Delivery;
pub use description::{LearningDescription, LearningEffects, LearningMemory};
pub use gossip::{Forward, Gossip, GossipParameters};
pub use hub_memory::{HubMemory, HubMemoryParameters};
pub use none::{None, NoneParameters};
pub use outcome_routing::{Bands, Dht, Mode, OutcomeRouting, OutcomeRoutingParameters, Route};
pub use registry::{
    Contradiction, LearningChoice, LearningEntry, LearningParameters, LearningPlane, LearningVisitor,
};
pub use shared_store::{Eviction, SharedStore, SharedStoreParameters, StoreKind};

use crate::swarm::{AgentId, Fabric, Message, Ports};

/// The agent whose inbox handles `message`.
fn agent_at(message: &Message) -> AgentId {
    AgentId(message.to.0 / 2)
}

/// CPU time for an agent to send `count` messages of size `bytes`.
fn sending<P: Ports>(bytes: u32, count: usize, fabric: &Fabric<P>) -> SimDuration {
    let costs = fabric.costs();
    SimDuration::from_ns(costs.sending(costs.send, bytes).as_ns() * count as u64)
}

/// The number of unordered pairs of agents.
fn pairs(agent_count: u32) -> u64 {
    u64::from(agent_count) * u64::from(agent_count - 1) / 2
}
