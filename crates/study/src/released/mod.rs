//! The exhaustive types of version 0.1.0 that contain a `Metric`, a `Limit` or a `Scenario`, and the methods that take
//! or return them. Each converts to the current type of the same name.

pub mod analysis;
#[cfg(feature = "experiment")]
pub mod experiment;
