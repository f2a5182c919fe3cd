//! Measures how long work waits before an agent starts it.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{Figures, MetricKey, Percentiles};

/// The start waits of the tasks, or first workflow steps, that arrived in the measurement window.
#[derive(Clone)]
pub(super) struct StartRecord {
    waits: Percentiles,
    /// A start counts as late if the wait is longer than this.
    within: SimDuration,
    late_count: u64,
}

impl StartRecord {
    pub(super) fn new(within: SimDuration) -> Self {
        StartRecord { waits: Percentiles::with_room(), within, late_count: 0 }
    }

    pub(super) fn note(&mut self, wait: SimDuration) {
        self.waits.record(wait.as_ns());
        self.late_count += u64::from(self.is_late(wait));
    }

    pub(super) fn is_late(&self, wait: SimDuration) -> bool {
        wait > self.within
    }

    /// Sets the start wait metrics.
    pub(super) fn set_metrics(&mut self, metrics: &mut Figures) {
        use MetricKey::*;
        let count = self.waits.count();
        metrics.set_distribution(StartWaitP50, &mut self.waits);
        metrics.set(StartWaitMean, self.waits.mean_s());
        metrics.set(LateStarts, (count > 0).then(|| self.late_count as f64 / count as f64));
    }
}
