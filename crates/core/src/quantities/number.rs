//! Unitless numbers, such as token counts, coefficients of variation and shape parameters.

use std::fmt;

use super::error::QuantityError;
use super::kind::Kind;
use super::quantity::{Quantity, written_as};
use super::units::unitless_number;

/// A finite number, zero or more.
#[derive(Clone, Copy, Debug, Default, PartialEq, PartialOrd)]
pub struct Number(f64);

/// A finite number above zero.
#[derive(Clone, Copy, Debug, PartialEq, PartialOrd)]
pub struct Positive(f64);

impl Number {
    /// Creates a number. Returns `None` if it is negative or not finite.
    pub fn new(number: f64) -> Option<Number> {
        (number.is_finite() && number >= 0.0).then_some(Number(number + 0.0))
    }

    /// The number, zero or more.
    pub const fn get(self) -> f64 {
        self.0
    }
}

impl Positive {
    /// Creates a positive number. Returns `None` unless it is finite and above zero.
    pub fn new(number: f64) -> Option<Positive> {
        (number.is_finite() && number > 0.0).then_some(Positive(number))
    }

    /// The number, above zero.
    pub const fn get(self) -> f64 {
        self.0
    }
}

impl Quantity for Number {
    const KIND: Kind = Kind::Number;

    fn from_text(text: &str) -> Result<Self, QuantityError> {
        Self::from_bare(unitless_number(text, Self::KIND)?.as_f64())
    }

    fn from_bare(number: f64) -> Result<Self, QuantityError> {
        Number::new(number).ok_or_else(|| out_of_range(number, Self::KIND))
    }
}

impl Quantity for Positive {
    const KIND: Kind = Kind::Positive;

    fn from_text(text: &str) -> Result<Self, QuantityError> {
        Self::from_bare(unitless_number(text, Self::KIND)?.as_f64())
    }

    fn from_bare(number: f64) -> Result<Self, QuantityError> {
        Positive::new(number).ok_or_else(|| out_of_range(number, Self::KIND))
    }
}

fn out_of_range(number: f64, kind: Kind) -> QuantityError {
    let text = number.to_string();
    match number {
        0.0 => QuantityError::Zero { kind },
        _ if number.is_finite() => QuantityError::Negative { text, kind },
        _ => QuantityError::NotFinite { text, kind },
    }
}

written_as!(
    number(serialize_f64),
    Number,
    "Number",
    schemars::json_schema!({ "type": "number", "minimum": 0, "description": "a number, zero or more" })
);

written_as!(
    number(serialize_f64),
    Positive,
    "Positive",
    schemars::json_schema!({ "type": "number", "exclusiveMinimum": 0, "description": "a number above zero" })
);

impl fmt::Display for Number {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(formatter)
    }
}

impl fmt::Display for Positive {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(formatter)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn zero_is_a_number_but_not_positive() {
        assert_eq!("0".parse::<Number>().unwrap(), Number(0.0));
        let error = "0".parse::<Positive>().expect_err("must be rejected").to_string();
        assert_eq!(error, "the number must be above zero\u{1f}write a value such as 1.5");
    }

    #[test]
    fn a_unit_on_a_unitless_number_is_rejected() {
        let error = "5 s".parse::<Number>().expect_err("must be rejected").to_string();
        assert_eq!(
            error,
            "unexpected unit `s`: this number takes no unit\u{1f}write only the number, such as 1.5"
        );
    }

    #[test]
    fn negative_and_infinite_numbers_are_rejected() {
        assert!("-1".parse::<Number>().is_err());
        assert!("inf".parse::<Positive>().is_err());
        assert!(Number::new(f64::NAN).is_none());
    }
}
