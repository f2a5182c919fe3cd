//! The inputs of all reports, which are cells and findings, and the values that several forms of output share.

mod answer;
pub(crate) mod ceiling;
pub(crate) mod latency_components;
pub(crate) mod paths;
pub(crate) mod rate_unit;
pub(crate) mod resource_types;
mod run;
#[cfg(test)]
pub(crate) mod samples;
pub(crate) mod status;
mod sweep;

pub use ceiling::CeilingStudy;
pub use run::{Derived, RunStudy};
pub use sweep::SweepStudy;
