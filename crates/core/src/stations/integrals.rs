//! Time integrals of a station's level (the number of jobs present) and of its busy cores over the measurement window.
//!
//! The level integral (∫N dt) is computed in two independent ways: at each change of the level, and as the sum of all
//! jobs' sojourn times. By Little's law the two integers are exactly equal, and a run fails if they differ.

use super::Window;
use crate::kernel::SimTime;

/// The integrals of one station, in whole nanoseconds. Aligned to 8 bytes, so that a station fits into one cache line.
#[derive(Clone, Copy, Debug, Default)]
#[repr(Rust, packed(8))]
pub(super) struct Integrals {
    level_area_ns: u128,
    /// The sum of sojourn times modulo 2⁶⁴, which is enough for the comparison.
    stay_area_ns: u64,
    busy_ns: u64,
    added_until: SimTime,
}

/// A station's totals for the measurement window.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct StationAccount {
    /// The number of servers.
    pub cores: u32,
    /// Core-nanoseconds of service within the window.
    pub busy_ns: u64,
    /// Job-nanoseconds present within the window.
    pub level_area_ns: u128,
}

/// A failed conservation check at a station. This is always a bug in the simulator, never an error in the scenario.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum StationError {
    /// Little's law is violated: ∫N dt differs from the sum of the sojourn times.
    #[error(
        "Little's law does not hold: level integral {level_area_ns} ns, sum of sojourn times \
             {stay_area_ns} ns (mod 2^64)"
    )]
    LittlesLawBroken {
        /// ∫N dt over the window, in ns.
        level_area_ns: u128,
        /// The sum of all admitted jobs' sojourn times within the window, in ns, modulo 2⁶⁴.
        stay_area_ns: u64,
    },
    /// The busy time exceeds the available core time.
    #[error("busy time of {busy_ns} core-ns exceeds the available {available_ns} core-ns")]
    BusierThanPossible {
        /// Core-ns of service within the window.
        busy_ns: u64,
        /// cores × window, in ns.
        available_ns: u128,
    },
}

impl Integrals {
    /// Integrates `level` up to `now`. Returns the number of elapsed nanoseconds that fall within the window.
    #[inline]
    pub(super) fn add_level(&mut self, now: SimTime, level: u32, window: Window) -> u64 {
        let measured_ns = window.overlap_ns(self.added_until, now);
        self.level_area_ns += u128::from(level) * u128::from(measured_ns);
        self.added_until = now;
        measured_ns
    }

    /// Adds the part of a job's sojourn time that falls within the window.
    #[inline]
    pub(super) fn add_stay(&mut self, arrived_at: SimTime, now: SimTime, window: Window) {
        self.stay_area_ns = self.stay_area_ns.wrapping_add(window.overlap_ns(arrived_at, now));
    }

    /// Adds busy core time. The sum saturates at 584 core-years, which only a station without a limit can reach.
    #[inline]
    pub(super) fn add_busy(&mut self, core_ns: u64) {
        self.busy_ns = self.busy_ns.saturating_add(core_ns);
    }

    /// The busy core time so far, and the instant up to which the level is integrated.
    pub(super) fn busy_ns(&self) -> (u64, SimTime) {
        (self.busy_ns, self.added_until)
    }

    /// Runs the conservation checks, and returns the totals of a station with `cores` servers.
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
