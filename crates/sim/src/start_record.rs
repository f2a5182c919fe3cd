//! Start record: how long work waits until an agent begins with it.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{Figures, MetricKey, Percentiles};

/// The waits of all first steps, or tasks, that were released in the window.
#[derive(Clone)]
pub(super) struct StartRecord {
    waits: Percentiles,
    /// In what time work is to begin.
    within: SimDuration,
    late_count: u64,
}

impl StartRecord {
    pub(super) fn new(within: SimDuration) -> Self {
        StartRecord { waits: Percentiles::with_room(), within, late_count: 0 }
    }

    pub(super) fn note(&mut self, wait: SimDuration) {
        self.waits.record(wait.as_ns());
        self.late_count += u64::from(wait > self.within);
    }

    /// Sets all that is told of it.
    pub(super) fn figures(&mut self, figures: &mut Figures) {
        use MetricKey::*;
        let count = self.waits.count();
        figures.set_distribution(StartWaitP50, &mut self.waits);
        figures.set(StartWaitMean, self.waits.mean_s());
        figures.set(LateStarts, (count > 0).then(|| self.late_count as f64 / count as f64));
    }
}
