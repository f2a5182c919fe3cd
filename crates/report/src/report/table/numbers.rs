//! Numbers: their notation in tables, with few digits and a suitable unit.

use ceiling_numbers::{significant, trimmed};
use ceiling_study::analysis::Estimate;

/// How a number is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::report) enum Notation {
    Plain,
    /// A rate, told per hour.
    Hourly,
    Percent,
    Seconds,
}

/// Times from here on are told in hours.
const HOURS_FROM_S: f64 = 10_000.0;

/// Significant digits of a mean and of the half-width beside it.
const MEAN_DIGITS: usize = 3;
const HALF_WIDTH_DIGITS: usize = 2;

impl Notation {
    /// The factor and the unit for a number of this size.
    fn unit(self, value: f64) -> (f64, &'static str) {
        let magnitude = value.abs();
        match self {
            Notation::Plain => (1.0, ""),
            Notation::Hourly => (3600.0, ""),
            Notation::Percent => (100.0, " %"),
            Notation::Seconds if magnitude >= HOURS_FROM_S => (1.0 / 3600.0, " h"),
            Notation::Seconds if magnitude >= 1.0 || magnitude == 0.0 => (1.0, " s"),
            Notation::Seconds if magnitude >= 1e-3 => (1e3, " ms"),
            Notation::Seconds if magnitude >= 1e-6 => (1e6, " µs"),
            Notation::Seconds => (1e9, " ns"),
        }
    }

    /// A number in the unit that fits it.
    pub(in crate::report) fn number(self, value: f64, digits: usize) -> String {
        let (factor, symbol) = self.unit(value);
        format!("{}{symbol}", significant(value * factor, digits))
    }

    /// A level with no more digits than it needs.
    pub(in crate::report) fn level(self, value: f64) -> String {
        let (factor, symbol) = self.unit(value);
        format!("{}{symbol}", trimmed(value * factor, 4))
    }

    /// A distance, with its sign.
    pub(super) fn signed(self, value: f64) -> String {
        let sign = if value < 0.0 { "−" } else { "+" };
        format!("{sign}{}", self.number(value.abs(), HALF_WIDTH_DIGITS))
    }

    /// A mean and its half-width, each in the unit that fits it; both in hours if the mean is.
    pub(super) fn estimate(self, estimate: Estimate) -> String {
        if self == Notation::Seconds && estimate.mean >= HOURS_FROM_S {
            return self.short_estimate(estimate);
        }
        let mean = self.number(estimate.mean, MEAN_DIGITS);
        let half_width = estimate.half_width.map(|half_width| self.number(half_width, HALF_WIDTH_DIGITS));
        match half_width.filter(|text| says_something(text)) {
            Some(half_width) => format!("{mean} ±{half_width}"),
            None => mean,
        }
    }

    /// A mean and its half-width in one unit, which is written once.
    pub(in crate::report) fn short_estimate(self, estimate: Estimate) -> String {
        let (factor, symbol) = self.unit(estimate.mean);
        let mean = significant(estimate.mean * factor, MEAN_DIGITS);
        let half_width =
            estimate.half_width.map(|half_width| significant(half_width * factor, HALF_WIDTH_DIGITS));
        match half_width.filter(|text| says_something(text)) {
            Some(half_width) => format!("{mean} ±{half_width}{symbol}"),
            None => format!("{mean}{symbol}"),
        }
    }
}

fn says_something(number: &str) -> bool {
    number.contains(|letter| ('1'..='9').contains(&letter))
}

/// A count in three digits: 63.5k for 63,493.
pub(in crate::report) fn count(value: f64) -> String {
    let units = [(1e9, "G"), (1e6, "M"), (1e3, "k")];
    match units.into_iter().find(|(size, _)| value >= *size) {
        Some((size, symbol)) => format!("{}{symbol}", significant(value / size, MEAN_DIGITS)),
        None => significant(value, MEAN_DIGITS),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_keep_their_digits_and_take_a_fitting_unit() {
        assert_eq!(Notation::Seconds.number(0.000_25, 3), "250 µs");
        assert_eq!(Notation::Seconds.number(12.345, 3), "12.3 s");
        assert_eq!(Notation::Seconds.number(14_800.0, 2), "4.1 h");
        assert_eq!(Notation::Percent.number(0.8123, 3), "81.2 %");
    }

    #[test]
    fn a_short_estimate_tells_its_unit_once() {
        let estimate = |mean, half_width| Estimate { mean, half_width, count: 3 };
        assert_eq!(Notation::Seconds.short_estimate(estimate(8.48, Some(0.321))), "8.48 ±0.32 s");
        assert_eq!(Notation::Percent.short_estimate(estimate(0.982, Some(0.000_000_1))), "98.2 %");
        assert_eq!(Notation::Plain.short_estimate(estimate(0.226, None)), "0.226");
    }

    #[test]
    fn counts_are_short() {
        assert_eq!([42.0, 63_493.0, 1.25e6].map(count), ["42.0", "63.5k", "1.25M"]);
    }
}
