//! A value on a sweep axis, and its conversion to a number.

use std::borrow::Cow;
use std::str::FromStr;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Bandwidth, Bytes, Kind, Quantity, Rate, Share};
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Serialize};

/// The kinds of quantity that a string value is tried as, in order.
const KINDS: [Kind; 5] = [Kind::Share, Kind::Duration, Kind::Size, Kind::Rate, Kind::Bandwidth];

/// A value on a sweep axis. It can have any type that the swept key accepts.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct SweptValue(toml::Value);

impl JsonSchema for SweptValue {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        "SweptValue".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({ "description": "A value of any type that the swept key accepts." })
    }
}

impl SweptValue {
    pub(crate) fn of(value: impl Into<toml::Value>) -> Self {
        SweptValue(value.into())
    }

    /// Returns the underlying TOML value.
    pub(crate) fn written(&self) -> &toml::Value {
        &self.0
    }

    /// Returns the value as text, without the quotes of a string.
    pub fn text(&self) -> String {
        match &self.0 {
            toml::Value::String(text) => text.clone(),
            other => other.to_string(),
        }
    }

    /// Returns the value in TOML syntax, with the quotes of a string.
    pub fn toml(&self) -> String {
        self.0.to_string()
    }

    /// Returns the value if it is a number without a unit.
    pub fn number(&self) -> Option<f64> {
        match self.0 {
            toml::Value::Integer(number) => Some(number as f64),
            toml::Value::Float(number) => Some(number),
            _ => None,
        }
    }

    /// Converts `values` to numbers in base units. Returns `None` unless all are bare numbers or all are quantities of
    /// one kind.
    pub(crate) fn numbers(values: &[SweptValue]) -> Option<(Vec<f64>, Kind)> {
        if let Some(numbers) = values.iter().map(SweptValue::number).collect() {
            return Some((numbers, Kind::Number));
        }
        KINDS.into_iter().find_map(|kind| {
            let numbers: Option<Vec<f64>> = values.iter().map(|value| value.number_of(kind)).collect();
            Some((numbers?, kind))
        })
    }

    /// Converts the value to the base unit of `kind`: seconds, bytes, 1/s, bytes/s or a fraction. A bare number is
    /// accepted only if `kind` has no units.
    pub(crate) fn number_of(&self, kind: Kind) -> Option<f64> {
        let toml::Value::String(text) = &self.0 else {
            return self.number().filter(|_| kind.units().is_empty());
        };
        match kind {
            Kind::Share => read(text, Share::get),
            Kind::Duration => read(text, SimDuration::as_s),
            Kind::Size => read(text, |bytes: Bytes| bytes.get() as f64),
            Kind::Rate => read(text, Rate::as_hz),
            Kind::Bandwidth => read(text, Bandwidth::as_bytes_per_s),
            Kind::Number | Kind::Positive | Kind::Count => None,
        }
    }
}

fn read<Q: Quantity + FromStr>(text: &str, number: impl Fn(Q) -> f64) -> Option<f64> {
    text.parse().ok().map(number)
}
