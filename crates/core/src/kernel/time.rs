//! Instants (`SimTime`) and durations (`SimDuration`) in whole nanoseconds.
//!
//! Integers make sums exact, comparisons total, and results identical on every machine. 64 bits cover 584 years. A
//! scenario's clock ends at [`SimTime::MAX`], half of that, so adding any single duration to any instant of a run
//! cannot overflow.

use std::fmt;
use std::ops::{Add, AddAssign, Sub};

use serde::{Deserialize, Serialize};

/// Nanoseconds in one second.
pub const NS_PER_S: u64 = 1_000_000_000;

/// An instant of simulated time: nanoseconds since the start of the run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct SimTime(u64);

/// A length of simulated time in nanoseconds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct SimDuration(u64);

/// For `#[serde(with)]`: a [`SimDuration`] as a number of nanoseconds. Its default form is text such as `"250 ms"`.
#[derive(Serialize, Deserialize)]
#[serde(remote = "SimDuration")]
pub(crate) struct Nanoseconds(u64);

impl SimTime {
    /// The start of every run.
    pub const ZERO: SimTime = SimTime(0);
    /// The last instant that a scenario may reach: 2⁶³ − 1 ns, about 292 years.
    pub const MAX: SimTime = SimTime(i64::MAX as u64);

    /// The instant `ns` nanoseconds after the start.
    #[inline]
    pub const fn from_ns(ns: u64) -> Self {
        SimTime(ns)
    }

    /// Nanoseconds since the start.
    #[inline]
    pub const fn as_ns(self) -> u64 {
        self.0
    }

    /// Seconds since the start, for output and statistics.
    #[inline]
    pub fn as_s(self) -> f64 {
        self.0 as f64 / NS_PER_S as f64
    }

    /// The time elapsed since `earlier`, or zero if `earlier` is later.
    #[inline]
    pub const fn since(self, earlier: SimTime) -> SimDuration {
        SimDuration(self.0.saturating_sub(earlier.0))
    }

    /// This instant, limited to the closed interval `[lower, upper]`.
    #[inline]
    pub fn clamp_to(self, lower: SimTime, upper: SimTime) -> SimTime {
        SimTime(self.0.clamp(lower.0, upper.0))
    }
}

impl SimDuration {
    /// A duration of zero.
    pub const ZERO: SimDuration = SimDuration(0);
    /// The longest duration allowed in a scenario: 2⁶³ − 1 ns, about 292 years.
    pub const MAX: SimDuration = SimDuration(i64::MAX as u64);

    /// `ns` nanoseconds.
    #[inline]
    pub const fn from_ns(ns: u64) -> Self {
        SimDuration(ns)
    }

    /// `us` microseconds.
    #[inline]
    pub const fn from_us(us: u64) -> Self {
        SimDuration(us * 1_000)
    }

    /// `ms` milliseconds.
    #[inline]
    pub const fn from_ms(ms: u64) -> Self {
        SimDuration(ms * 1_000_000)
    }

    /// `seconds`, rounded to the nearest nanosecond. Negative, not-a-number and infinite values are
    /// clamped into `[0, SimDuration::MAX]`: a sampler's far tail must not wrap around.
    #[inline]
    pub fn from_s(seconds: f64) -> Self {
        let ns = seconds * NS_PER_S as f64 + 0.5;
        // `as` saturates and maps not-a-number to zero.
        SimDuration((ns as u64).min(Self::MAX.0))
    }

    /// Nanoseconds.
    #[inline]
    pub const fn as_ns(self) -> u64 {
        self.0
    }

    /// Seconds, for output and statistics.
    #[inline]
    pub fn as_s(self) -> f64 {
        self.0 as f64 / NS_PER_S as f64
    }

    /// Whether the duration is zero.
    #[inline]
    pub const fn is_zero(self) -> bool {
        self.0 == 0
    }

    /// Multiplies the duration by `factor`. Returns `None` if the result exceeds [`SimDuration::MAX`].
    #[inline]
    pub fn checked_mul(self, factor: u64) -> Option<SimDuration> {
        self.0.checked_mul(factor).filter(|ns| *ns <= Self::MAX.0).map(SimDuration)
    }

    /// Subtracts `other`, or returns zero if `other` is longer.
    #[inline]
    pub const fn saturating_sub(self, other: SimDuration) -> SimDuration {
        SimDuration(self.0.saturating_sub(other.0))
    }

    /// Multiplies the duration by a non-negative factor, rounding to the nearest nanosecond.
    #[inline]
    pub fn scaled(self, factor: f64) -> SimDuration {
        SimDuration(((self.0 as f64 * factor + 0.5) as u64).min(Self::MAX.0))
    }
}

impl Add<SimDuration> for SimTime {
    type Output = SimTime;
    #[inline]
    fn add(self, duration: SimDuration) -> SimTime {
        SimTime(self.0.saturating_add(duration.0))
    }
}

impl AddAssign<SimDuration> for SimTime {
    #[inline]
    fn add_assign(&mut self, duration: SimDuration) {
        *self = *self + duration;
    }
}

impl Sub for SimTime {
    type Output = SimDuration;
    /// # Panics
    /// If `earlier` is after `self`: time does not run backwards, so that is a bug of the caller.
    #[inline]
    fn sub(self, earlier: SimTime) -> SimDuration {
        assert!(earlier.0 <= self.0, "an interval ends before it begins");
        SimDuration(self.0 - earlier.0)
    }
}

impl Add for SimDuration {
    type Output = SimDuration;
    #[inline]
    fn add(self, other: SimDuration) -> SimDuration {
        SimDuration(self.0.saturating_add(other.0))
    }
}

impl AddAssign for SimDuration {
    #[inline]
    fn add_assign(&mut self, other: SimDuration) {
        *self = *self + other;
    }
}

impl fmt::Display for SimTime {
    /// Seconds with all nine decimals, as in an event log.
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}.{:09} s", self.0 / NS_PER_S, self.0 % NS_PER_S)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn seconds_round_to_the_nearest_nanosecond() {
        assert_eq!(SimDuration::from_s(1.000_000_000_4), SimDuration::from_ns(1_000_000_000));
        assert_eq!(SimDuration::from_s(1.000_000_000_6), SimDuration::from_ns(1_000_000_001));
    }

    #[test]
    fn out_of_range_seconds_are_clamped() {
        assert_eq!(SimDuration::from_s(1e30), SimDuration::MAX);
        assert_eq!(SimDuration::from_s(-1.0), SimDuration::ZERO);
        assert_eq!(SimDuration::from_s(f64::NAN), SimDuration::ZERO);
    }

    #[test]
    #[should_panic(expected = "ends before it begins")]
    fn a_negative_interval_panics() {
        let _ = SimTime::from_ns(1) - SimTime::from_ns(2);
    }
}
