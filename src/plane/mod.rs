//! Simulate a custom coordination or learning strategy.
//!
//! A *plane* is such a strategy. A [`Coordination`] plane decides which agent gets a task and which messages are
//! sent. A [`Learning`] plane decides how the outcome of one agent reaches the others. The simulator calls the plane
//! on each event, and the plane acts through the simulation context, [`Fabric`]. A plane has no clock or event queue.
//!
//! A [`Simulation`] runs a plane on the workload of a scenario. The built-in topologies get the same tasks, so the
//! results are directly comparable:
//!
//! ```
#![doc = include_str!("../../examples/own_plane.rs")]
//! ```

mod model;
mod simulation;
mod summary;

#[doc(inline)]
pub use ceiling_core::kernel::{SimDuration, SimTime};
#[doc(inline)]
pub use ceiling_core::metrics::{MetricKey, RunStatus};
#[doc(inline)]
pub use ceiling_core::random::{Address, Block, ChaCha8Rng, Purpose};
#[doc(inline)]
pub use ceiling_model::learning::None as NoLearning;
#[doc(inline)]
pub use ceiling_model::swarm::{
    AgentId, Coordination, Costs, Discipline, Fabric, Kind, Learning, Message, Owner, Packet, Party, Ports,
    Problem, Readiness, StationId, StationShape, Tag, Task, TaskId, Timer,
};
#[doc(inline)]
pub use ceiling_sim::RunError;

pub use self::model::Model;
pub use self::simulation::Simulation;
pub use self::summary::{Figures, RunSummary};
