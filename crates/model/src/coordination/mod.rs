//! Coordination strategies (*planes*): how agents get their next steps, and where their results go.
//!
//! Each plane has one module, and one line in `registry.rs`. Registering a plane adds it to the scenario schema,
//! `ceiling list`, error messages and the conformance tests.

mod bottleneck;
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
mod waiting_list;
mod work_queue;

pub use bottleneck::Bottleneck;
pub use event_spine::{EventSpine, EventSpineParameters};
pub use hierarchy::{Hierarchy, HierarchyParameters};
pub use hub::{Alone, Hub};
pub use hubs::{Dispatch, HubParameters, Hubs, Layout, SupervisorParameters};
pub use independent::{Independent, IndependentParameters};
pub use peer::{Peer, PeerParameters};
pub use point_to_point::{PointToPoint, PointToPointParameters, Watch};
pub use registry::{CoordinationChoice, CoordinationPlane, CoordinationVisitor, PlaneEntry, PlaneParameters};
pub use sharded_hub::{ShardedHub, ShardedHubParameters, Shards};
pub use work_queue::{Fetch, LongPollParameters, PollParameters, WorkQueue, WorkQueueParameters};
