//! Formats numbers with few digits and a suitable unit.

use ceiling_experiment::analysis::Estimate;
use ceiling_numbers::{RateUnit, price, significant, trimmed, with_separators};

/// How a number is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Notation {
    /// A number without a unit.
    Plain,
    /// A rate, followed by its unit.
    Rate(RateUnit),
    /// A rate without its unit, for a column whose heading has the unit.
    BareRate(RateUnit),
    /// A fraction, as a percentage.
    Percent,
    /// A duration, in the unit that suits it.
    Seconds,
}

/// Durations from this value upward are shown in hours.
const HOURS_FROM_S: f64 = 10_000.0;

/// The significant digits of a mean and of its half-width.
const MEAN_DIGITS: usize = 3;
const HALF_WIDTH_DIGITS: usize = 2;

impl Notation {
    /// The scale factor and the unit symbol for a value of this magnitude.
    fn unit(self, value: f64) -> (f64, &'static str) {
        let magnitude = value.abs();
        match self {
            Notation::Plain => (1.0, ""),
            Notation::Rate(unit) => (unit.seconds(), unit.suffix()),
            Notation::BareRate(unit) => (unit.seconds(), ""),
            Notation::Percent => (100.0, " %"),
            Notation::Seconds if magnitude >= HOURS_FROM_S => (1.0 / 3600.0, " h"),
            Notation::Seconds if magnitude >= 1.0 || magnitude == 0.0 => (1.0, " s"),
            Notation::Seconds if magnitude >= 1e-3 => (1e3, " ms"),
            Notation::Seconds if magnitude >= 1e-6 => (1e6, " µs"),
            Notation::Seconds => (1e9, " ns"),
        }
    }

    /// Formats a value with `digits` significant digits and a suitable unit.
    pub fn number(self, value: f64, digits: usize) -> String {
        self.number_like(value, value, digits)
    }

    /// Like [`Notation::number`], in the unit that suits `reference`.
    pub fn number_like(self, value: f64, reference: f64, digits: usize) -> String {
        let (factor, symbol) = self.unit(reference);
        format!("{}{symbol}", significant(value * factor, digits))
    }

    /// Formats two values in the unit that suits the higher: `26 to 83 ms`.
    pub fn range(self, [lowest, highest]: [f64; 2], digits: usize) -> String {
        let (factor, _) = self.unit(highest);
        format!("{} to {}", significant(lowest * factor, digits), self.number(highest, digits))
    }

    /// Formats the level of a limit or bound, without trailing zeros.
    pub fn level(self, value: f64) -> String {
        let (factor, symbol) = self.unit(value);
        format!("{}{symbol}", trimmed(value * factor, 4))
    }

    /// Formats a difference with an explicit sign.
    pub fn signed(self, value: f64) -> String {
        let sign = if value < 0.0 { "−" } else { "+" };
        format!("{sign}{}", self.number(value.abs(), HALF_WIDTH_DIGITS))
    }

    /// Formats a mean and its half-width with a shared unit: `8.48 ± 0.32 s`. A half-width that rounds to zero is
    /// omitted.
    pub fn short_estimate(self, estimate: Estimate) -> String {
        let (factor, symbol) = self.unit(estimate.mean);
        let mean = significant(estimate.mean * factor, MEAN_DIGITS);
        let half_width =
            estimate.half_width.map(|half_width| significant(half_width * factor, HALF_WIDTH_DIGITS));
        match half_width.filter(|text| is_nonzero(text)) {
            Some(half_width) => format!("{mean} ± {half_width}{symbol}"),
            None => format!("{mean}{symbol}"),
        }
    }
}

/// Formats a ceiling, with its half-width rounded to the same decimals but never to zero: `119 ± 1`, `27.8 ± 0.3`.
pub fn ceiling_estimate(estimate: Estimate) -> String {
    let mean = significant(estimate.mean, MEAN_DIGITS);
    let Some(half_width) = estimate.half_width.filter(|half_width| *half_width > 0.0) else {
        return with_separators(&mean);
    };
    let decimals = mean.split_once('.').map_or(0, |(_, fraction)| fraction.len());
    let last_digit = libm::pow(10.0, -(decimals as f64));
    let half_width = format!("{:.decimals$}", half_width.max(last_digit));
    format!("{} ± {}", with_separators(&mean), with_separators(&half_width))
}

/// Formats an amount of money, with its half-width rounded to the same decimals: `0.0630 ± 0.0012`, `1,544 ± 31`.
pub fn money(estimate: Estimate) -> String {
    let mean = if estimate.mean < 100.0 { price(estimate.mean) } else { format!("{:.0}", estimate.mean) };
    let decimals = mean.split_once('.').map_or(0, |(_, fraction)| fraction.len());
    let half_width = estimate.half_width.map(|half_width| format!("{half_width:.decimals$}"));
    match half_width.filter(|text| is_nonzero(text)) {
        Some(half_width) => format!("{} ± {}", with_separators(&mean), with_separators(&half_width)),
        None => with_separators(&mean),
    }
}

/// Formats a value without an interval: an integer in full, and anything else with three significant digits.
pub fn exact(value: f64) -> String {
    let is_whole = value == libm::round(value);
    with_separators(&if is_whole { value.to_string() } else { Notation::Plain.number(value, 3) })
}

fn is_nonzero(number: &str) -> bool {
    number.contains(|digit| ('1'..='9').contains(&digit))
}

/// Abbreviates a count to three digits: 63,493 becomes `63.5k`.
pub fn count(value: f64) -> String {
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
    fn an_estimate_shows_its_unit_once() {
        let estimate = |mean, half_width| Estimate { mean, half_width, count: 3 };
        assert_eq!(Notation::Seconds.short_estimate(estimate(8.48, Some(0.321))), "8.48 ± 0.32 s");
        assert_eq!(Notation::Percent.short_estimate(estimate(0.982, Some(0.000_000_1))), "98.2 %");
        assert_eq!(Notation::Plain.short_estimate(estimate(0.226, None)), "0.226");
    }

    #[test]
    fn the_half_width_of_a_ceiling_has_the_precision_of_its_value_and_is_never_zero() {
        let format =
            |(mean, half_width)| ceiling_estimate(Estimate { mean, half_width: Some(half_width), count: 3 });
        let formatted =
            [(119.0, 1.2), (119.0, 0.2), (27.84, 0.26), (2.5, 0.001), (123_456.0, 1_234.4)].map(format);
        assert_eq!(formatted, ["119 ± 1", "119 ± 1", "27.8 ± 0.3", "2.50 ± 0.01", "123,456 ± 1,234"]);
    }

    #[test]
    fn integers_have_no_decimals_and_thousands_are_grouped() {
        assert_eq!([1.0, 2.5, 248.3, 100_000.0].map(exact), ["1", "2.50", "248", "100,000"]);
    }

    #[test]
    fn counts_are_abbreviated() {
        assert_eq!([42.0, 63_493.0, 1.25e6].map(count), ["42.0", "63.5k", "1.25M"]);
    }
}
