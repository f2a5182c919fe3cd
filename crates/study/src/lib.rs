//! Takes a scenario file to its answer: runs it, judges the runs, searches for ceilings, and finds what the answer rests
//! on. A session does those steps for a front end. ARCHITECTURE.md lists the modules in that order.

pub mod analysis;
#[cfg(feature = "experiment")]
pub mod answer;
#[cfg(feature = "experiment")]
pub mod basis;
#[cfg(feature = "experiment")]
pub mod cache;
#[cfg(feature = "experiment")]
pub mod compare;
#[cfg(feature = "experiment")]
pub mod judge;
#[cfg(feature = "experiment")]
pub mod run;
#[cfg(feature = "experiment")]
pub mod search;
#[cfg(feature = "experiment")]
pub mod session;
