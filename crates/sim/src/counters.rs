//! Counters for provider calls, queue fetches, failed workflows and station visits.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{Figures, MetricKey, Percentiles};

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
        all[index].add(wait);
    }

    pub(super) fn add(&mut self, wait: SimDuration) {
        self.count += 1;
        self.wait_ns += u128::from(wait.as_ns());
    }

    /// The longest mean wait among `all`, in seconds.
    pub(super) fn longest_mean_s(all: &[GateVisits]) -> Option<f64> {
        all.iter().filter_map(GateVisits::wait_s_mean).reduce(f64::max)
    }
}

/// The visits to one coordinator that ended in the measurement window.
#[derive(Default)]
pub(super) struct Visits {
    pub(super) waits: Percentiles,
    pub(super) waited_count: u64,
    pub(super) stay_ns: u128,
}

impl Visits {
    #[inline]
    pub(super) fn add(&mut self, wait: SimDuration, stay: SimDuration) {
        self.waits.record(wait.as_ns());
        self.waited_count += u64::from(!wait.is_zero());
        self.stay_ns += u128::from(stay.as_ns());
    }

    pub(super) fn set_metrics(&mut self, metrics: &mut Figures) {
        let visit_count = self.waits.count() as f64;
        metrics.set(MetricKey::HubWaitRatio, self.waited_count as f64 / visit_count);
        metrics.set(MetricKey::HubWaitMean, self.waits.mean_s());
        metrics.set_distribution(MetricKey::HubWaitP50, &mut self.waits);
        metrics.set(MetricKey::HubTimeMean, self.stay_ns as f64 / visit_count / 1e9);
    }
}
