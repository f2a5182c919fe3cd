//! Counted: a whole number in JSON, which some programs write as a float: `3000.0`.

use std::fmt;

use serde::de::{Deserialize, Deserializer, Error, Unexpected, Visitor};

/// A whole number from 0 on.
pub(super) struct Counted(pub(super) u64);

/// Largest float up to which all whole numbers are exact: 2⁵³.
const EXACT_MAX: f64 = 9_007_199_254_740_992.0;

struct CountedVisitor;

impl<'line> Deserialize<'line> for Counted {
    fn deserialize<D: Deserializer<'line>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_u64(CountedVisitor)
    }
}

impl Visitor<'_> for CountedVisitor {
    type Value = Counted;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a whole number")
    }

    fn visit_u64<E>(self, number: u64) -> Result<Counted, E> {
        Ok(Counted(number))
    }

    fn visit_f64<E: Error>(self, number: f64) -> Result<Counted, E> {
        let is_whole = (0.0..EXACT_MAX).contains(&number) && number.fract() == 0.0;
        is_whole
            .then_some(Counted(number as u64))
            .ok_or_else(|| E::invalid_value(Unexpected::Float(number), &self))
    }
}
