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
//! | `session` | [`session`] |
//! | `command` (default) | the command, and `session` |
//! | `drawing` (default) | SVG and PNG charts, and `command` |
//! | `traces` (default) | [`import`], the commands `import`, `plan`, `record` and `probe`, and `command` |
//!
//! Three further names remain: `cli` is `command` with `traces`, `charts` is `cli` with `drawing`, and `search` is `session`.
//!
//! Without `command` the library compiles for `wasm32-unknown-unknown`.
//!
//! # Stability
//!
//! A program that follows this documentation keeps working with the next release. The crates `ceiling-*` are internal and
//! may change in any release, except `ceiling-outcome`. So may a type that none of these modules exports.

#[cfg(feature = "command")]
#[doc(hidden)]
#[allow(
    rustdoc::invalid_html_tags,
    reason = "doc comments on options are help texts that contain placeholders"
)]
pub mod cli;
#[cfg(feature = "traces")]
pub mod import;
pub mod plane;
#[cfg(feature = "session")]
pub mod session;

#[doc(inline)]
pub use ceiling_outcome as outcome;
