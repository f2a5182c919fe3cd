//! Coordination strategies (*planes*): how agents get their next steps, and where their results go.
//!
//! Each plane has one module, and one line in `registry.rs`. Registering a plane adds it to the scenario schema,
//! `ceiling list`, error messages and the conformance tests. What the rest of the workspace needs to know about it,
//! it states itself, as `description.rs` requires. Its `duties.rs` implements or declines each duty of `swarm/duties.rs`.
//!
//! # Design
//!
//! - **`hub`, `sharded_hub` and `hierarchy` share `hubs.rs`**, and each supplies a `Layout`.
//! - **The event spine asserts its order.** An out-of-order delivery panics.
//! - **A hub's memory is an archive in the runtime**, so hubs do not depend on learning planes. A shared store is a
//!   station that can be the bottleneck, but is not a coordinator.
//! - **A plane declares its bottleneck**, and how its stations divide the agents. The closed forms are derived from
//!   that.

#![expect(refining_impl_trait, reason = "the registry checks that `duties` returns `Self`")]

mod any_plane;
mod bottleneck;
mod claims;
pub(crate) mod description;
mod dispatcher;
mod event_spine;
mod hierarchy;
mod hub;
mod hubs;
mod independent;
mod peer;
mod point_to_point;
mod registry;
mod sharded_hub;
mod shared_list;
mod work_queue;

pub use bottleneck::Bottleneck;
pub use description::{CoordinationDescription, CoordinationEffects, CoordinationMemory, DuplicateJobs};
pub use event_spine::{EventSpine, EventSpineParameters};
pub use hierarchy::{Hierarchy, HierarchyParameters};
pub use hub::{Alone, Hub};
pub use hubs::{Dispatch, HubParameters, Hubs, Layout, SupervisorParameters};
pub use independent::{Independent, IndependentParameters};
pub use peer::{Peer, PeerParameters};
pub use point_to_point::{PointToPoint, PointToPointParameters, Watch};
pub use registry::{CoordinationChoice, CoordinationPlane, CoordinationVisitor, PlaneEntry, PlaneParameters};
pub use sharded_hub::{ShardedHub, ShardedHubParameters, Shards};
pub use shared_list::{SharedList, SharedListParameters};
pub use work_queue::{Fetch, LongPollParameters, PollParameters, WorkQueue, WorkQueueParameters};

use crate::swarm::{AgentId, Message, Party};

/// The agent that has sent `message`.
fn sender(message: &Message) -> AgentId {
    let Party::Station(inbox) = message.from else { panic!("the message comes from an agent") };
    AgentId(inbox.0 / 2)
}

/// The agent or gate whose inbox handles `message`.
fn receiver(message: &Message) -> AgentId {
    AgentId(message.to.0 / 2)
}
