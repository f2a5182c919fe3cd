//! Backward compatibility: command lines, scenarios and columns that worked with a released version must still work.
//!
//! `tests/released` holds small scenarios, and command lines with their recorded results. Those of 0.1.0 are at its top,
//! and a later release has a directory for what it added, with the data that it wrote in `stored`. Add files there as
//! needed, but never change one to make a test pass.

#[path = "../documented/library/mod.rs"]
mod library;

mod baselines;
mod commands;
mod expectations;
mod routers;
mod version;
