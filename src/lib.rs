//! How many agents can this architecture carry, and what breaks first?
//!
//! A deterministic discrete-event simulator of multi-agent systems. The command `ceiling` runs scenario
//! files under several topologies and leaves latency, hub CPU, throughput and where the time goes
//! against the number of agents. This library is what it is made of; without its default features it is
//! the simulator alone: no threads, clock or files.
//!
//! From text to figures:
//!
//! ```
#![doc = include_str!("../examples/first_run.rs")]
//! ```
//!
//! The folders stand in one total order, and a module uses only those above it in
//! `ARCHITECTURE.md`'s list. Start with [`scenario::Scenario`] (what is asked), [`swarm::Fabric`] (what a
//! plane may do), [`simulation::run`] (one run) and [`metrics::MetricKey`] (what is measured).

#[cfg(feature = "cli")]
#[doc(hidden)]
pub mod cli;
#[doc(hidden)]
mod compat;
#[cfg(feature = "cli")]
#[doc(hidden)]
pub mod fuzz;

#[doc(hidden)]
pub use ceiling_core::{kernel, metrics, quantities, random, stations};
#[cfg(feature = "cli")]
#[doc(inline)]
pub use ceiling_import as import;
#[doc(hidden)]
pub use ceiling_model::{coordination, learning, swarm, workload};
#[doc(inline)]
pub use ceiling_outcome as outcome;
#[cfg(feature = "search")]
#[doc(hidden)]
pub use ceiling_report::page;
#[doc(hidden)]
pub use ceiling_tables as tables;
#[doc(hidden)]
pub use compat::{analysis, scenario, simulation};
#[cfg(feature = "search")]
#[doc(hidden)]
pub use compat::{experiment, report, session};
