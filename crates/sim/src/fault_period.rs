//! Records when any fault is active.

use std::ops::Range;

use ceiling_core::kernel::SimTime;
use ceiling_core::stations::Window;

/// The times with an active fault.
#[derive(Clone, Debug, Default)]
pub(super) struct FaultPeriod {
    /// In ascending order. The last has no end while a fault is active.
    spans: Vec<Range<SimTime>>,
    active_count: u32,
}

impl FaultPeriod {
    /// Records the start or the end of a fault.
    pub(super) fn note(&mut self, now: SimTime, begins: bool) {
        self.active_count = if begins { self.active_count + 1 } else { self.active_count - 1 };
        match (begins, self.active_count) {
            (true, 1) => self.spans.push(now..SimTime::MAX),
            (false, 0) => self.spans.last_mut().into_iter().for_each(|span| span.end = now),
            _ => (),
        }
    }

    /// Whether a fault was active at an instant of the past.
    pub(super) fn contains(&self, at: SimTime) -> bool {
        self.spans.get(self.spans.partition_point(|span| span.end <= at)).is_some_and(|span| span.start <= at)
    }

    /// Whether a fault has begun since an instant.
    pub(super) fn has_begun_since(&self, at: SimTime) -> bool {
        self.spans.last().is_some_and(|span| span.start >= at)
    }

    /// The seconds of the window in which a fault was active.
    pub(super) fn length_s(&self, window: Window) -> f64 {
        self.spans.iter().map(|span| window.overlap_ns(span.start, span.end)).sum::<u64>() as f64 / 1e9
    }
}
