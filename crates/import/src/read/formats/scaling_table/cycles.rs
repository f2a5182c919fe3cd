//! Infers the unit of a latency by Little's law for a closed loop: users ÷ throughput = unit × latency + think time.
//!
//! The slope of that line gives the unit, whatever the think time. The level alone is weaker evidence, because a think time
//! of 1,000 latencies imitates the next larger unit.

use std::ops::RangeInclusive;

use ceiling_numbers::{least_squares_slope, upper_median};
use ceiling_scenario::TableColumn;

use super::DIFFERENT_FACTOR;
use crate::common::{ascending, mean_of};

/// The units of a latency.
pub(super) const UNITS_S: [f64; 4] = [1.0, 1e-3, 1e-6, 1e-9];
/// The ratios of latency to cycle that count as an exact fit.
const EXACT_RATIOS: RangeInclusive<f64> = 0.85..=1.15;
/// The least relative noise of a cycle. A few rows may lie on a line by chance.
const NOISE_RATIO_MIN: f64 = 0.01;
/// A slope is significant from this many standard errors.
const ERROR_COUNT_MIN: f64 = 5.0;
/// A cycle that gains less than this fraction of a latency's growth does not follow it.
const FLAT_RATIO_MAX: f64 = 0.02;
/// A user gets more tokens per second than this, so a lower rate counts requests.
const TOKEN_HZ_MIN: f64 = 5.0;

/// A test, with its latency and the time per request and user.
#[derive(Clone, Copy)]
pub(super) struct Cycle {
    /// The latency, in the unit of its column.
    pub(super) number: f64,
    /// The cycle, without a stated think time.
    pub(super) time_s: f64,
    /// The standard error of the cycle that the rounding of the throughput causes.
    pub(super) rounding_s: f64,
}

/// The tests of a table, and the line through them.
pub(super) struct Cycles {
    tests: Vec<Cycle>,
    kind: TableColumn,
    /// The seconds of a cycle per unit of latency.
    slope_s: f64,
    /// The standard deviation of the cycles from the line, or that of their rounding.
    noise_s: f64,
    /// The root of the summed squared deviations of the latency.
    spread: f64,
}

impl Cycles {
    /// Returns `None` without a test.
    pub(super) fn new(tests: Vec<Cycle>, kind: TableColumn) -> Option<Cycles> {
        tests.first()?;
        let points: Vec<(f64, f64)> = tests.iter().map(|test| (test.number, test.time_s)).collect();
        let slope_s = least_squares_slope(&points).unwrap_or(0.0);
        let spread_of = |value: &dyn Fn(&Cycle) -> f64| {
            let mean = tests.iter().map(value).sum::<f64>() / tests.len() as f64;
            tests.iter().map(|test| (value(test) - mean) * (value(test) - mean)).sum::<f64>().sqrt()
        };
        let scatter_s = spread_of(&|test| test.time_s - slope_s * test.number);
        let noise_s = (scatter_s / (tests.len() as f64 - 2.0).max(1.0).sqrt())
            .max(mean_of(tests.iter().map(|test| test.rounding_s)));
        let spread = spread_of(&|test| test.number);
        Some(Cycles { tests, kind, slope_s, noise_s, spread })
    }

    /// The unit that fits a throughput per second. Unless `is_of_requests`, that may count tokens.
    pub(super) fn unit_s(&self, is_of_requests: bool) -> Option<f64> {
        let is_slow = self.tests.iter().all(|test| test.time_s * TOKEN_HZ_MIN > 1.0);
        let ratio_max = if self.is_tail() { 10.0 } else { 2.0 };
        // About 1,000 tokens per request imitate the next smaller unit, which therefore needs an exact fit.
        let ratios = |unit_s: f64| match is_of_requests || is_slow || unit_s == 1.0 {
            true => Some(0.5..=ratio_max),
            false => (!self.is_tail()).then_some(EXACT_RATIOS),
        };
        let has_slope = |unit_s: &f64| ratios(*unit_s).is_some_and(|ratios| self.has_slope(*unit_s, &ratios));
        let mut units_s = UNITS_S.into_iter();
        units_s.clone().find(has_slope).or_else(|| units_s.find(|unit_s| self.has_level(*unit_s)))
    }

    /// The unit that fits a throughput per minute. A think time would imitate its level, so only the slope counts.
    pub(super) fn unit_per_minute_s(&self) -> Option<f64> {
        UNITS_S.into_iter().find(|unit_s| !self.is_tail() && self.has_slope(unit_s / 60.0, &EXACT_RATIOS))
    }

    /// Seconds or milliseconds, if the first latency is then near its cycle, and the cycles may follow the latency.
    pub(super) fn near_unit_s(&self) -> Option<f64> {
        let is_near = |unit_s: &f64| {
            let ratio = unit_s * self.tests[0].number / self.tests[0].time_s;
            ratio > 0.0 && ratio.max(1.0 / ratio) <= 2.0 * DIFFERENT_FACTOR
        };
        let error_s = 2.0 * self.noise_s / self.spread;
        let is_flat = |unit_s: f64| {
            self.slope_s - error_s < FLAT_RATIO_MAX * unit_s && self.slope_s + error_s < unit_s / 2.0
        };
        UNITS_S[..2].iter().copied().find(is_near).filter(|unit_s| !(self.varies() && is_flat(*unit_s)))
    }

    /// Whether the latency clearly grows by one of `ratios` times the growth of the cycle, and leaves a think time.
    fn has_slope(&self, unit_s: f64, ratios: &RangeInclusive<f64>) -> bool {
        let noise_s =
            self.noise_s.max(NOISE_RATIO_MIN * mean_of(self.tests.iter().map(|test| test.time_s.abs())));
        self.slope_s * self.spread > ERROR_COUNT_MIN * noise_s
            && ratios.contains(&(unit_s / self.slope_s))
            && upper_median(&self.levels(unit_s)).is_some_and(|level| level <= *ratios.end())
    }

    /// Whether the latency is the whole cycle, and the cycle follows any variation of it.
    fn has_level(&self, unit_s: f64) -> bool {
        let levels = self.levels(unit_s);
        !self.is_tail()
            && upper_median(&levels).is_some_and(|level| EXACT_RATIOS.contains(&level))
            && levels.iter().all(|level| (1.0 / DIFFERENT_FACTOR..=DIFFERENT_FACTOR).contains(level))
            && (!self.varies() || self.slope_s >= unit_s / 2.0)
    }

    /// The ratios of latency to cycle, in ascending order.
    fn levels(&self, unit_s: f64) -> Vec<f64> {
        ascending(self.tests.iter().map(|test| unit_s * test.number / test.time_s).collect())
    }

    /// Whether the latency varies so much that the mean latency must vary too.
    fn varies(&self) -> bool {
        let factor = if self.is_tail() { 2.0 } else { 1.05 };
        let numbers = || self.tests.iter().map(|test| test.number);
        numbers().fold(0.0, f64::max) > factor * numbers().fold(f64::INFINITY, f64::min)
    }

    /// Whether the time may be several times the mean latency.
    fn is_tail(&self) -> bool {
        !matches!(self.kind, TableColumn::LatencyMean | TableColumn::LatencyP50)
    }
}
