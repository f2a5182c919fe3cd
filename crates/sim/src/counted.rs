//! Counted: what a recorder keeps of calls, of questions for work, of losses, and of visits.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::Percentiles;

/// What became of calls at the provider in the window.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Calls {
    pub(super) admitted_count: u64,
    pub(super) admitted_tokens: u64,
    pub(super) refused_count: u64,
    pub(super) served_count: u64,
    /// Of those that were served.
    pub(super) wait_ns: u128,
    pub(super) failed_count: u64,
    /// Of those that failed, from the beginning of the try.
    pub(super) wasted_ns: u128,
}

/// What became of questions for work in the window.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Fetches {
    pub(super) job_count: u64,
    pub(super) wait_ns: u128,
    pub(super) wait_max: SimDuration,
    pub(super) empty_count: u64,
    pub(super) done_again_count: u64,
}

/// What became of workflows that were released in the window and not completed.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Losses {
    /// Those that ended in the window, whenever they were released.
    pub(super) ended_count: u64,
    pub(super) given_up_count: u64,
    pub(super) lost_count: u64,
    pub(super) overtaken_count: u64,
    /// Service in the window that was done again.
    pub(super) redone_ns: u128,
    pub(super) adapted_count: u64,
}

/// The visits to one gate that ended in the window, or the units taken of one resource.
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

/// The visits of one coordinator that ended in the window.
pub(super) struct Visits {
    pub(super) waits: Percentiles,
    pub(super) waited_count: u64,
    pub(super) stay_ns: u128,
}
