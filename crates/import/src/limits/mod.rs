//! The third stage: finds what limits the recorded system, in its spans or its load tests.

pub(crate) mod contention;
mod hidden_retries;
pub(crate) mod hosted;
pub(crate) mod load_tests;
mod slowdown;
pub(crate) mod spans;
mod token_fit;

pub(crate) use self::contention::Timed;
pub(crate) use self::hidden_retries::delayed_ratio;
pub(crate) use self::slowdown::{BATCH_SLOWDOWN_MIN, leaves_and_gaps, without_token_effects};
