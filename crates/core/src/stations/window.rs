//! The measurement window of a run.

use crate::kernel::{SimDuration, SimTime};

/// The half-open interval `[opens_at, closes_at)` of simulated time over which a run is measured. The warm-up precedes
/// it, and the drain phase follows it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Window {
    opens_at: SimTime,
    closes_at: SimTime,
}

impl Window {
    /// The window from `opens_at` to `closes_at`.
    ///
    /// # Panics
    /// If the window is empty. Scenario validation rules this out.
    pub fn new(opens_at: SimTime, closes_at: SimTime) -> Self {
        assert!(opens_at < closes_at, "a window must open before it closes");
        Window { opens_at, closes_at }
    }

    /// The first instant that is measured.
    #[inline]
    pub fn opens_at(self) -> SimTime {
        self.opens_at
    }

    /// The first instant after the window.
    #[inline]
    pub fn closes_at(self) -> SimTime {
        self.closes_at
    }

    /// The length of the window.
    #[inline]
    pub fn length(self) -> SimDuration {
        self.closes_at - self.opens_at
    }

    /// Whether `at` is within the window.
    #[inline]
    pub fn contains(self, at: SimTime) -> bool {
        self.opens_at <= at && at < self.closes_at
    }

    /// The number of nanoseconds of `[from, until)` that fall within the window.
    #[inline(always)]
    pub fn overlap_ns(self, from: SimTime, until: SimTime) -> u64 {
        until.min(self.closes_at).since(from.max(self.opens_at)).as_ns()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(ns: u64) -> SimTime {
        SimTime::from_ns(ns)
    }

    #[test]
    fn overlap_counts_only_time_inside_the_window() {
        let window = Window::new(at(10), at(20));
        assert_eq!(window.overlap_ns(at(0), at(5)), 0);
        assert_eq!(window.overlap_ns(at(0), at(12)), 2);
        assert_eq!(window.overlap_ns(at(12), at(15)), 3);
        assert_eq!(window.overlap_ns(at(15), at(99)), 5);
        assert_eq!(window.overlap_ns(at(20), at(99)), 0);
    }
}
