//! The two promises of compatibility.
//!
//! 1. A program that follows the documentation of the last release keeps working. `tests/documented` has what it shows.
//! 2. The data that users have stored with any version still opens. `tests/stored` has files of each.
//!
//! Never change a file in these directories to make a test pass.

#[path = "../documented/library/mod.rs"]
mod library;

mod baselines;
mod commands;
mod documented;
mod expectations;
mod routers;
mod stored;
mod version;
