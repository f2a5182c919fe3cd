//! Decides whether a system holds at a target load.

mod summary;

pub use summary::{Assumption, BacktestSummary, Compared, ImportSummary, ParameterSummary};
