//! The simulated system: agents and their messages, coordination and learning planes, workloads, and the event loop.

pub mod coordination;
mod feedback;
mod key_roles;
pub mod learning;
pub mod swarm;
pub mod workload;

pub use feedback::{LoopKind, StrategyLoop};
pub use key_roles::KeyRoles;
