//! Runs one simulation: connects the swarm, the planes and the workload, and drives the event loop.

mod availability;
mod backlog_record;
mod counters;
mod difference;
mod election_record;
#[cfg(test)]
mod event_order_tests;
mod hosting_metrics;
#[cfg(test)]
mod inbox_tests;
mod latency_record;
mod learning_recorder;
mod measurements;
mod model_metrics;
mod pilot;
mod planes;
mod record_updates;
mod recorder;
mod request;
mod resources;
mod simulation;
mod start_record;
mod summarize;
mod trace;
mod until_done;

pub use difference::{Difference, first_difference};
pub use pilot::run_pilot;
pub use request::{RunError, RunRequest, replicate_seed};
pub use simulation::Simulation;
pub use summarize::{run, run_planes};
pub use trace::{Trace, TraceRequest, trace};

/// For the other crates of the workspace. These items are not public API and may change in any release.
#[doc(hidden)]
pub mod internal {
    pub use crate::until_done::is_stuck;
}
