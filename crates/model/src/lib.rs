//! The simulated system: agents and their messages, coordination and learning planes, workloads, and the event loop.

pub mod coordination;
pub mod learning;
pub mod swarm;
pub mod workload;

/// Items for the other crates of the workspace. They are not public API, and may change in any release.
#[doc(hidden)]
pub mod internal {
    pub use crate::swarm::fabric::event_loop::totals::RunTotals;
    pub use crate::swarm::fabric::event_loop::{End, Run};
    pub use crate::swarm::features::{Configuration, Feature, Features};
    pub use crate::swarm::runtime::accounting::poll_spans::Growth;
    pub use crate::swarm::runtime::accounting::trace_log::{TraceLog, TraceOrder};
    pub use crate::swarm::state::peak_utilization::{BusyStation, StationOwner};
    pub use crate::workload::phases::PhaseOverload;
}
