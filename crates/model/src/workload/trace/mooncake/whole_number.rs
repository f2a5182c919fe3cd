//! Deserializes a JSON integer that may be written as a float, such as `3000.0`.

use std::fmt;

use serde::de::{Deserialize, Deserializer, Error, Unexpected, Visitor};

/// A non-negative integer.
pub(super) struct WholeNumber(pub(super) u64);

/// Below 2⁵³, an `f64` represents every integer exactly.
const EXACT_MAX: f64 = 9_007_199_254_740_992.0;

struct WholeNumberVisitor;

impl<'line> Deserialize<'line> for WholeNumber {
    fn deserialize<D: Deserializer<'line>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_u64(WholeNumberVisitor)
    }
}

impl Visitor<'_> for WholeNumberVisitor {
    type Value = WholeNumber;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a whole number")
    }

    fn visit_u64<E>(self, number: u64) -> Result<WholeNumber, E> {
        Ok(WholeNumber(number))
    }

    fn visit_f64<E: Error>(self, number: f64) -> Result<WholeNumber, E> {
        let is_whole = (0.0..EXACT_MAX).contains(&number) && number.fract() == 0.0;
        is_whole
            .then_some(WholeNumber(number as u64))
            .ok_or_else(|| E::invalid_value(Unexpected::Float(number), &self))
    }
}
