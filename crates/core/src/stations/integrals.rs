//! Integrals: the level and the busy time of a station over the window, with a check.
//!
//! The level over time (∫N dt) is computed in two independent ways: at each change of the level, and as the sum of all
//! jobs' stays. By Little's law, as an identity of integers, both are equal; a run in which they differ is an error.

use super::Window;
use crate::kernel::SimTime;

/// The integrals of one station, in whole nanoseconds. Packed to words of 8 bytes, so that a station fills one cache
/// line.
#[derive(Clone, Copy, Debug, Default)]
#[repr(Rust, packed(8))]
pub(super) struct Integrals {
    level_area_ns: u128,
    /// Modulo 2⁶⁴, which is enough to compare it.
    stay_area_ns: u64,
    busy_ns: u64,
    added_until: SimTime,
}

/// What a station did during the window.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct StationAccount {
    /// Servers.
    pub cores: u32,
    /// Core-nanoseconds of service within the window.
    pub busy_ns: u64,
    /// Job-nanoseconds present within the window.
    pub level_area_ns: u128,
}

/// A station whose integrals contradict each other: a bug of the program, never of the scenario.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum StationError {
    /// Little's law is broken: ∫N dt is not the sum of the stays.
    #[error(
        "Little's law does not hold: level integral {level_area_ns} ns, sum of stays {stay_area_ns} ns (mod 2^64)"
    )]
    LittlesLawBroken {
        /// ∫N dt over the window, in ns.
        level_area_ns: u128,
        /// Σ of each admitted job's stay within the window, in ns, modulo 2⁶⁴.
        stay_area_ns: u64,
    },
    /// More core time was used than there was.
    #[error("busy for {busy_ns} core-ns where {available_ns} were there")]
    BusierThanPossible {
        /// Core-ns of service within the window.
        busy_ns: u64,
        /// cores × window, in ns.
        available_ns: u128,
    },
}

impl Integrals {
    /// Adds the time up to `now` at `level`. Returns how many nanoseconds of it are measured.
    #[inline]
    pub(super) fn add_level(&mut self, now: SimTime, level: u32, window: Window) -> u64 {
        let measured_ns = window.overlap_ns(self.added_until, now);
        self.level_area_ns += u128::from(level) * u128::from(measured_ns);
        self.added_until = now;
        measured_ns
    }

    /// Adds the measured part of a job's stay.
    #[inline]
    pub(super) fn add_stay(&mut self, arrived_at: SimTime, now: SimTime, window: Window) {
        self.stay_area_ns = self.stay_area_ns.wrapping_add(window.overlap_ns(arrived_at, now));
    }

    /// Adds busy core time.
    pub(super) fn add_busy(&mut self, core_ns: u64) {
        self.busy_ns += core_ns;
    }

    /// The account of a station with `cores` servers, checked.
    pub(super) fn close(&self, cores: u32, window: Window) -> Result<StationAccount, StationError> {
        let available_ns = u128::from(cores) * u128::from(window.length().as_ns());
        let (level_area_ns, stay_area_ns) = (self.level_area_ns, self.stay_area_ns);
        if level_area_ns as u64 != stay_area_ns {
            return Err(StationError::LittlesLawBroken { level_area_ns, stay_area_ns });
        }
        if u128::from(self.busy_ns) > available_ns {
            return Err(StationError::BusierThanPossible { busy_ns: self.busy_ns, available_ns });
        }
        Ok(StationAccount { cores, busy_ns: self.busy_ns, level_area_ns })
    }
}

impl StationAccount {
    /// Busy core time ÷ (cores × window): between 0 and 1.
    pub fn utilisation(&self, window: Window) -> f64 {
        self.busy_ns as f64 / (f64::from(self.cores) * window.length().as_ns() as f64)
    }

    /// Mean number of jobs present during the window.
    pub fn level_mean(&self, window: Window) -> f64 {
        self.level_area_ns as f64 / window.length().as_ns() as f64
    }
}
