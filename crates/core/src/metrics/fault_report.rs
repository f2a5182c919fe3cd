//! What the faults of a run have done, in tasks and seconds.

use serde::{Deserialize, Serialize};

/// The differences between a run and the same run without faults.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct FaultReport {
    /// The tasks that have failed, less those that fail without faults.
    pub failed_count: f64,
    /// The tasks that fail in the same time without faults.
    pub usual_failed_count: f64,
    /// The tasks that have arrived while a fault was active.
    pub arrived_count: f64,
    /// Those of them that have failed.
    pub arrived_failed_count: f64,
    /// The tasks that were delayed, less those that were faster.
    pub delayed_count: f64,
    /// The mean delay of a delayed task.
    pub delay_s: f64,
    /// The closed-loop clients with a delayed task.
    pub user_count: f64,
    /// The length of the window.
    pub window_s: f64,
    /// The part of the window after the start of the first fault.
    pub exposed_s: f64,
    /// The fraction of the calls that a fallback answers without faults.
    pub usual_fallback_ratio: f64,
    /// Whether the system gets back to normal after its events.
    pub comeback: Comeback,
}

/// Whether a system gets back to normal after its events.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Comeback {
    /// It does so in time, or has no event.
    #[default]
    InTime,
    /// It does not.
    Missed,
    /// A run that is long enough to show it exceeds its budget.
    Unknown,
}
