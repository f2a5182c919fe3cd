//! A fraction or probability, written as `0.18` or `"18 %"`.

use std::fmt;

use super::error::QuantityError;
use super::kind::Kind;
use super::quantity::{Quantity, written_as};
use super::units::{number_and_rest, number_and_unit, trimmed};

/// A fraction or probability from 0 to 1, inclusive.
#[derive(Clone, Copy, Debug, Default, PartialEq, PartialOrd)]
pub struct Share(f64);

impl Share {
    /// 0 %.
    pub const ZERO: Share = Share(0.0);
    /// 100 %.
    pub const ONE: Share = Share(1.0);

    /// Creates a fraction. Returns `None` if `ratio` is outside `[0, 1]`.
    pub fn new(ratio: f64) -> Option<Share> {
        (0.0..=1.0).contains(&ratio).then_some(Share(ratio + 0.0))
    }

    /// Returns `true` if the fraction is zero.
    pub fn is_zero(&self) -> bool {
        *self == Share::ZERO
    }

    /// The fraction as a number from 0 to 1.
    pub const fn get(self) -> f64 {
        self.0
    }
}

impl Quantity for Share {
    const KIND: Kind = Kind::Share;

    fn from_text(text: &str) -> Result<Self, QuantityError> {
        match percent(text)? {
            (ratio, true) => {
                Share::new(ratio).ok_or_else(|| QuantityError::AboveOne { text: trimmed(text).to_string() })
            }
            (number, false) => Self::from_bare(number),
        }
    }

    fn from_bare(number: f64) -> Result<Self, QuantityError> {
        let text = number.to_string();
        Share::new(number).ok_or(match number {
            _ if !number.is_finite() => QuantityError::NotFinite { text, kind: Self::KIND },
            _ if number < 0.0 => QuantityError::Negative { text, kind: Self::KIND },
            _ => QuantityError::AboveOne { text },
        })
    }
}

/// Parses a ratio that, unlike a [`Share`], may exceed 1: `1.5` or `"150 %"`.
pub fn proportion(text: &str) -> Result<f64, QuantityError> {
    percent(text).map(|(ratio, _)| ratio)
}

/// Parses a ratio, and returns whether it was written as a percentage.
fn percent(text: &str) -> Result<(f64, bool), QuantityError> {
    let (decimal, rest) = number_and_rest(text, Kind::Share)?;
    if rest.is_empty() {
        return Ok((decimal.as_f64(), false));
    }
    number_and_unit(text, Kind::Share)?;
    // Shift the decimal point in the text instead of dividing, so that `18 %` gives exactly the same float as `0.18`.
    let hundredth = format!("{}e-2", decimal.text()).parse().unwrap_or(decimal.as_f64() / 100.0);
    Ok((hundredth, true))
}

written_as!(
    number(serialize_f64),
    Share,
    "Share",
    schemars::json_schema!({
        "description": "a fraction: a number from 0 to 1, or a percentage such as \"18 %\"",
        "anyOf": [
            { "type": "number", "minimum": 0, "maximum": 1 },
            { "type": "string", "pattern": r"^\s*\+?[0-9_]*\.?[0-9_]+([eE][+-]?[0-9]+)?\s*%?\s*$" }
        ]
    })
);

impl fmt::Display for Share {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(formatter)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn percent_and_ratio_are_the_same_number() {
        for (percent, ratio) in
            [("18 %", 0.18), ("0.7%", 0.007), ("100 %", 1.0), ("0 %", 0.0), ("1e1 %", 0.1)]
        {
            assert_eq!(percent.parse::<Share>().unwrap(), Share(ratio));
        }
        assert_eq!("0.18".parse::<Share>().unwrap().to_string(), "0.18");
    }

    #[test]
    fn a_value_above_one_suggests_a_percentage() {
        let error = "18".parse::<Share>().expect_err("must be rejected").to_string();
        assert_eq!(
            error,
            "`18` is out of range: a fraction must be between 0 and 1\u{1f}write 0.18 or \"18 %\""
        );
        assert!("120 %".parse::<Share>().is_err());
        assert!("-0.1".parse::<Share>().is_err());
    }
}
