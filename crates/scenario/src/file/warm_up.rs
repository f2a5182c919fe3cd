//! The `warm_up` key: a duration, or `auto`.

use std::borrow::Cow;
use std::fmt;

use ceiling_core::kernel::SimDuration;
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::de::{self, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// The time at the start of a run that is excluded from measurement.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum WarmUp {
    /// Detect the warm-up with MSER-5 on the latencies of all replicates.
    #[default]
    Auto,
    /// A fixed duration.
    Given(SimDuration),
}

impl Serialize for WarmUp {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            WarmUp::Auto => serializer.serialize_str("auto"),
            WarmUp::Given(duration) => duration.serialize(serializer),
        }
    }
}

impl<'de> Deserialize<'de> for WarmUp {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(WarmUpVisitor)
    }
}

struct WarmUpVisitor;

impl WarmUpVisitor {
    /// Parses any value other than `auto` as a duration, so that invalid values get the errors of a duration.
    fn duration<E: de::Error>(value: impl de::IntoDeserializer<'static, E>) -> Result<WarmUp, E> {
        SimDuration::deserialize(value.into_deserializer()).map(WarmUp::Given)
    }
}

impl Visitor<'_> for WarmUpVisitor {
    type Value = WarmUp;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a duration such as \"60 s\", or \"auto\"")
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<WarmUp, E> {
        if text == "auto" { Ok(WarmUp::Auto) } else { Self::duration(text.to_owned()) }
    }

    fn visit_i64<E: de::Error>(self, number: i64) -> Result<WarmUp, E> {
        Self::duration(number)
    }

    fn visit_f64<E: de::Error>(self, number: f64) -> Result<WarmUp, E> {
        Self::duration(number)
    }
}

impl JsonSchema for WarmUp {
    fn schema_name() -> Cow<'static, str> {
        "WarmUp".into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        let duration = generator.subschema_for::<SimDuration>();
        schemars::json_schema!({ "anyOf": [{ "const": "auto" }, duration] })
    }
}
