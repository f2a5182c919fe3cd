//! One limit of admission control: its slots, and the measurements of their use.

use ceiling_core::kernel::SimTime;
use ceiling_core::metrics::TimeWeightedLevel;
use ceiling_core::stations::Window;

/// The overall limit, or that of one kind of work.
pub(super) struct Limit {
    in_progress: TimeWeightedLevel,
    waiting: TimeWeightedLevel,
    totals: LimitTotals,
}

/// The use of a limit of admission control in the window.
#[derive(Clone, Copy, Debug, Default)]
pub struct LimitTotals {
    /// The kind of work that it limits; `None` for the overall limit.
    pub kind: Option<u8>,
    /// The number of its slots.
    pub slot_count: u32,
    /// The mean fraction of them that are taken.
    pub utilization: f64,
    /// The mean number of requests that wait because they have found it full.
    pub waiting_count: f64,
    /// The requests that have arrived.
    pub arrived_count: u64,
    /// Those of them that have found it full, and were rejected.
    pub rejected_count: u64,
}

impl Limit {
    pub(super) fn new(kind: Option<u8>, slot_count: u32) -> Limit {
        Limit {
            in_progress: TimeWeightedLevel::default(),
            waiting: TimeWeightedLevel::default(),
            totals: LimitTotals { kind, slot_count, ..LimitTotals::default() },
        }
    }

    pub(super) fn is_full(&self) -> bool {
        self.in_progress.level() >= self.totals.slot_count.into()
    }

    /// Its kind, and the number of its slots that are taken.
    pub(super) fn taken(&self) -> (Option<u8>, u64) {
        (self.totals.kind, self.in_progress.level())
    }

    pub(super) fn take_slot(&mut self, now: SimTime, window: Window) {
        self.in_progress.raise(now, 1, window);
    }

    pub(super) fn free_slot(&mut self, now: SimTime, window: Window) {
        self.in_progress.lower(now, 1, window);
    }

    pub(super) fn begin_wait(&mut self, now: SimTime, window: Window) {
        self.waiting.raise(now, 1, window);
    }

    pub(super) fn end_wait(&mut self, now: SimTime, window: Window) {
        self.waiting.lower(now, 1, window);
    }

    pub(super) fn count_arrival(&mut self, now: SimTime, window: Window) {
        self.totals.arrived_count += u64::from(window.contains(now));
    }

    pub(super) fn count_rejection(&mut self, arrived_at: SimTime, window: Window) {
        self.totals.rejected_count += u64::from(window.contains(arrived_at));
    }

    pub(super) fn close(mut self, now: SimTime, window: Window) -> LimitTotals {
        self.in_progress.set(now, self.in_progress.level(), window);
        self.waiting.set(now, self.waiting.level(), window);
        LimitTotals {
            utilization: self.in_progress.mean(window) / f64::from(self.totals.slot_count),
            waiting_count: self.waiting.mean(window),
            ..self.totals
        }
    }
}
