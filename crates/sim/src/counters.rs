//! Counters for provider calls, queue fetches, failed workflows and station visits.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::Percentiles;

/// Counts of provider calls in the measurement window.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Calls {
    pub(super) refused_count: u64,
    pub(super) served_count: u64,
    /// The total queueing time of the served calls.
    pub(super) wait_ns: u128,
    pub(super) failed_count: u64,
    /// The total duration of the failed attempts.
    pub(super) wasted_ns: u128,
}

/// Counts of work queue fetches in the measurement window.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Fetches {
    pub(super) job_count: u64,
    pub(super) wait_ns: u128,
    pub(super) wait_max: SimDuration,
    pub(super) empty_count: u64,
    pub(super) done_again_count: u64,
}

/// Counts of workflows that arrived in the measurement window and failed to complete.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Losses {
    /// The workflows that failed during the window, regardless of when they arrived.
    pub(super) ended_count: u64,
    pub(super) given_up_count: u64,
    pub(super) lost_count: u64,
    pub(super) overtaken_count: u64,
    /// The service time in the window that had to be repeated.
    pub(super) redone_ns: u128,
    pub(super) adapted_count: u64,
    /// The agents without a fault that were dropped in the window.
    pub(super) false_death_count: u64,
}

/// The number and total wait of the visits to one gate, or of the acquisitions of one resource, in the measurement
/// window.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct GateVisits {
    pub(super) count: u64,
    pub(super) wait_ns: u128,
}

impl GateVisits {
    /// The mean wait, in seconds.
    pub(super) fn wait_s_mean(&self) -> Option<f64> {
        (self.count > 0).then(|| self.wait_ns as f64 / self.count as f64 / 1e9)
    }

    pub(super) fn note(all: &mut Vec<GateVisits>, index: usize, wait: SimDuration) {
        if all.len() <= index {
            all.resize(index + 1, GateVisits::default());
        }
        all[index].count += 1;
        all[index].wait_ns += u128::from(wait.as_ns());
    }
}

/// The visits to one coordinator that ended in the measurement window.
pub(super) struct Visits {
    pub(super) waits: Percentiles,
    pub(super) waited_count: u64,
    pub(super) stay_ns: u128,
}
