//! The parts of the simulator that do not depend on agents: virtual time and the event queue, values with units, random
//! numbers, queueing stations and metrics.

pub mod kernel;
pub mod metrics;
pub mod quantities;
pub mod random;
pub mod stations;
