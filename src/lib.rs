//! A deterministic discrete-event simulator of multi-agent systems. It answers one question: how many agents does this
//! architecture support, and what saturates first?
//!
//! | to | use |
//! | --- | --- |
//! | run a scenario, or find its ceilings, as the `ceiling` command does | [`session`] |
//! | make a scenario from traces, transcripts or job logs | [`import`] |
//! | simulate a custom coordination or learning strategy | [`plane`] |
//! | share outcomes between real agents | [`outcome`] |
//!
//! Each of these modules begins with an example. `docs/reference/scenarios.md` in the repository describes the scenario format.
//!
//! # Features
//!
//! | feature | adds |
//! | --- | --- |
//! | none | [`plane`] and [`outcome`] |
//! | `search` | [`session`] |
//! | `cli` (default) | [`import`] and the command |
//! | `charts` (default) | SVG and PNG charts |
//!
//! Without `cli` the library compiles for `wasm32-unknown-unknown`.
//!
//! # Stability
//!
//! The documented items are the supported API. Every other path of version 0.1.0 still compiles, and is hidden from this
//! documentation. The crates `ceiling-*` are internal and may change in any release, except `ceiling-outcome`.

#[cfg(feature = "cli")]
#[doc(hidden)]
#[allow(
    rustdoc::invalid_html_tags,
    reason = "doc comments on options are help texts that contain placeholders"
)]
pub mod cli;
#[cfg(feature = "cli")]
#[doc(hidden)]
pub mod fuzz;
#[cfg(feature = "cli")]
pub mod import;
#[cfg(feature = "search")]
#[doc(hidden)]
pub mod page;
pub mod plane;
#[doc(hidden)]
mod released;
#[cfg(feature = "search")]
pub mod session;

#[doc(inline)]
pub use ceiling_outcome as outcome;
#[doc(hidden)]
pub use released::{
    analysis, coordination, kernel, learning, metrics, quantities, random, scenario, simulation, stations,
    swarm, tables, workload,
};
#[cfg(feature = "search")]
#[doc(hidden)]
pub use released::{experiment, report};
