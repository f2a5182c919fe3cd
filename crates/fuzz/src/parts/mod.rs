//! Independent generators for the parts of a scenario. Each shrinks toward its first and simplest choice.
//!
//! A part is omitted from the text if it does not apply, such as a store fault in a scenario without a store. So
//! shrinking can remove any part and still leave a valid scenario.

mod coordination;
mod elections;
mod fault;
mod knowledge;
mod learning;
mod provider;
mod record;
mod resource;
mod topology;
mod values;
mod work;
mod workflow;

pub use self::coordination::{Coordination, Hub, coordination, hub};
pub use self::fault::{Fault, FaultTarget, Surroundings, fault};
pub use self::knowledge::{Problems, knowledge, problems};
pub use self::learning::{Learning, broadcast, gossip, hub_memory, learning, outcome_routing, shared_store};
pub use self::provider::{Provider, provider};
pub use self::record::{Record, record};
pub use self::resource::{Need, Resource, resource};
pub use self::topology::{Topology, topology};
pub use self::values::{duration, duration_or_none};
pub use self::work::{Work, arrivals, differences, work};
pub use self::workflow::{Rework, Step, Workflow, workflow};
