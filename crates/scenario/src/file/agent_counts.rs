//! The `agents` key of an expectation or claim.
//!
//! It is one count (`agents = 200`), a list (`agents = [10, 100]`) or a range (`agents = { from = 10, to = 1000 }`).

use std::borrow::Cow;
use std::fmt;
use std::num::NonZeroU32;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::value::MapAccessDeserializer;
use serde::de::{Error, IntoDeserializer, MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// The agent counts that an expectation or claim applies to, as written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StatedSizes {
    /// One agent count.
    One(NonZeroU32),
    /// A list of agent counts.
    Several(Vec<NonZeroU32>),
    /// All simulated agent counts in a range.
    Range(SizeRange),
}

/// A range of agent counts that includes both ends.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SizeRange {
    /// The lower end. Default: the smallest simulated count.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<NonZeroU32>,
    /// The upper end. Default: the largest simulated count.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to: Option<NonZeroU32>,
}

impl Serialize for StatedSizes {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            StatedSizes::One(size) => size.serialize(serializer),
            StatedSizes::Several(sizes) => sizes.serialize(serializer),
            StatedSizes::Range(range) => range.serialize(serializer),
        }
    }
}

impl<'de> Deserialize<'de> for StatedSizes {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(StatedSizesVisitor)
    }
}

struct StatedSizesVisitor;

impl<'de> Visitor<'de> for StatedSizesVisitor {
    type Value = StatedSizes;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter
            .write_str("an agent count such as 200, a list such as [10, 100], or { from = 10, to = 1000 }")
    }

    fn visit_i64<E: Error>(self, number: i64) -> Result<StatedSizes, E> {
        NonZeroU32::deserialize(number.into_deserializer()).map(StatedSizes::One)
    }

    fn visit_u64<E: Error>(self, number: u64) -> Result<StatedSizes, E> {
        NonZeroU32::deserialize(number.into_deserializer()).map(StatedSizes::One)
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<StatedSizes, A::Error> {
        let mut sizes = Vec::new();
        while let Some(size) = list.next_element()? {
            sizes.push(size);
        }
        Ok(StatedSizes::Several(sizes))
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<StatedSizes, A::Error> {
        SizeRange::deserialize(MapAccessDeserializer::new(map)).map(StatedSizes::Range)
    }
}

impl JsonSchema for StatedSizes {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        "StatedSizes".into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        let size = generator.subschema_for::<NonZeroU32>();
        let range = generator.subschema_for::<SizeRange>();
        json_schema!({ "anyOf": [size, { "type": "array", "items": size, "minItems": 1 }, range] })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    struct ScenarioCheck {
        agents: StatedSizes,
    }

    #[test]
    fn agent_counts_round_trip_through_toml() {
        for text in ["agents = 200\n", "agents = [10, 100]\n", "[agents]\nfrom = 10\n", "[agents]\nto = 20\n"]
        {
            let check: ScenarioCheck = toml::from_str(text).expect("the agent counts are valid");
            assert_eq!(toml::to_string(&check).as_deref(), Ok(text));
        }
    }

    #[test]
    fn zero_agents_and_unknown_range_keys_are_rejected() {
        assert!(toml::from_str::<ScenarioCheck>("agents = 0").is_err());
        assert!(toml::from_str::<ScenarioCheck>("agents = { from = 1, until = 2 }").is_err());
    }
}
