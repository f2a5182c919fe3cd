//! The hidden modules of version 0.1.0.
//!
//! Each module lists the released names, so a new item of the workspace does not become public. A type that is as it was
//! released is the workspace's own. A type that has to change has a frozen copy here, and the functions that take or
//! return the copy convert it. So does a type that contains a frozen one, or names one in a method.
//!
//! A value that a frozen type cannot hold is an error. A function whose released signature has no error panics with the
//! same message.

#![allow(missing_docs, deprecated, reason = "these modules are hidden, and keep deprecated names")]

#[macro_use]
mod convert;

pub mod analysis;
pub mod coordination;
#[cfg(feature = "session")]
pub mod experiment;
pub mod learning;
#[cfg(feature = "session")]
pub mod report;
pub mod scenario;
pub mod simulation;
mod unchanged;

pub(crate) use convert::{Released, TooNew};
pub use unchanged::{kernel, metrics, quantities, random, stations, swarm, tables, workload};
