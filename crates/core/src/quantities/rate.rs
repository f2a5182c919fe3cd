//! A rate of events, such as `"0.1 /s"` or `"6 /min"`.

use std::fmt;

use super::error::QuantityError;
use super::kind::Kind;
use super::quantity::{Quantity, number_with, written_as};
use super::units::{RATE_UNITS, Unit, number_and_unit};

/// A rate per second: finite, zero or more.
#[derive(Clone, Copy, Debug, Default, PartialEq, PartialOrd)]
pub struct Rate(f64);

impl Rate {
    /// Creates a rate of `hz` events per second. Returns `None` if `hz` is negative or not finite.
    pub fn from_hz(hz: f64) -> Option<Rate> {
        (hz.is_finite() && hz >= 0.0).then_some(Rate(hz + 0.0))
    }

    /// Events per second.
    pub const fn as_hz(self) -> f64 {
        self.0
    }
}

fn in_hz(number: f64, unit: Unit) -> f64 {
    number * unit.numerator as f64 / unit.denominator as f64
}

impl Quantity for Rate {
    const KIND: Kind = Kind::Rate;

    fn from_text(text: &str) -> Result<Self, QuantityError> {
        let (decimal, unit) = number_and_unit(text, Self::KIND)?;
        let too_large = || QuantityError::TooLarge { text: text.trim().to_string(), kind: Self::KIND };
        Rate::from_hz(in_hz(decimal.as_f64(), unit)).ok_or_else(too_large)
    }
}

written_as!(
    text,
    Rate,
    "Rate",
    "a rate: a number and a unit, as in \"2 /s\"",
    number_with!("/s|/min|/h|/d|/ms")
);

impl fmt::Display for Rate {
    /// Writes the shortest form that parses back exactly. Prefers `/s` on a tie.
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let spelling = |unit: &Unit| {
            let number = self.0 * unit.denominator as f64 / unit.numerator as f64;
            (in_hz(number, *unit) == self.0).then(|| format!("{number} {}", unit.name))
        };
        let shortest = RATE_UNITS.iter().filter_map(spelling).min_by_key(String::len);
        formatter.write_str(&shortest.expect("every rate is exact in /s"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn rate(text: &str) -> Rate {
        text.parse().unwrap_or_else(|error| panic!("{error}"))
    }

    #[test]
    fn every_unit_becomes_per_second() {
        assert_eq!(rate("0.1 /s").as_hz(), 0.1);
        assert_eq!(rate("6 /min").as_hz(), 0.1);
        assert_eq!(rate("36 /h").as_hz(), 0.01);
    }

    #[test]
    fn display_round_trips_exactly() {
        for text in ["0.1 /s", "7 /min", "100 /h", "1 /d", "0 /s", "2000 /s"] {
            assert_eq!(rate(&rate(text).to_string()), rate(text));
        }
        assert_eq!(rate("100 /h").to_string(), "100 /h");
    }

    #[test]
    fn a_missing_unit_gets_a_hint_and_aliases_are_accepted() {
        let error = "5".parse::<Rate>().expect_err("must be rejected").to_string();
        assert!(error.ends_with("write \"5 /s\", \"5 /min\" or \"5 /h\""), "{error}");
        assert_eq!(rate("5 Hz"), rate("5 /s"));
        assert_eq!(rate("5 per minute"), rate("5 /min"));
    }
}
