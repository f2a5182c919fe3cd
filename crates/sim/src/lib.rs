//! Simulation: one run. It joins the swarm, the planes and the workload, and turns the loop.

mod availability;
mod backlog_record;
mod counted;
mod difference;
mod election_record;
mod figures;
mod latency_record;
mod learning_recorder;
#[cfg(test)]
mod order_of_events;
mod pilot;
mod planes;
mod record_updates;
mod recorder;
mod request;
mod resources;
mod simulation;
mod start_record;
mod summarise;
mod trace;
mod until_done;

pub use difference::{Difference, first_difference};
pub use pilot::run_pilot;
pub use request::{RunError, RunRequest, replicate_seed};
pub use simulation::Simulation;
pub use summarise::{run, run_planes};
pub use trace::{Trace, TraceRequest, trace};

/// For the other crates of the workspace. These items are not public API and may change in any release.
#[doc(hidden)]
pub mod internal {
    pub use crate::until_done::is_stuck;
}
