//! The settings of one run: its seed, measurement window and budget.

use ceiling_core::kernel::{QueueKind, SimTime, TieOrder};
use ceiling_core::stations::Window;

/// The limits beyond which a run is stopped as unstable. They are counts, never wall-clock time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Budget {
    /// The maximum number of events.
    pub events: u64,
    /// The maximum number of jobs in flight, and separately of tasks in progress.
    pub in_flight: usize,
}

/// The settings of a run that are not part of the model.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RunSettings {
    /// The seed of this replicate.
    pub seed: u64,
    /// The measurement window.
    pub window: Window,
    /// The latest time until which the run waits for workflows that arrived in the window.
    pub drain_until: SimTime,
    /// The limits at which the run is stopped.
    pub budget: Budget,
    /// The implementation of the event queue. It does not affect the results.
    pub queue_kind: QueueKind,
    /// The order of simultaneous events. No conclusion may depend on it.
    pub tie_order: TieOrder,
}
