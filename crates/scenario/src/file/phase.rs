//! The `[[workload.phase]]` table, and the daily curve that stands for a list of them.

use std::borrow::Cow;
use std::fmt;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Number, with_help};
use ceiling_core::stations::DAY;
use ceiling_model::workload::Phase;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::value::MapAccessDeserializer;
use serde::de::{Error, IntoDeserializer, MapAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize};

/// A period with its own arrival rate. Its latencies cover the work that arrives in it, and its throughput the work
/// that completes in it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Phase")]
pub struct PhaseFile {
    /// The name shown in results. Default: `phase 1`, `phase 2`, and so on.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The duration of the phase.
    pub duration: SimDuration,
    /// The factor that multiplies the arrival rate during the phase.
    pub load: Number,
}

/// An element of `phase`.
pub(super) enum PhaseEntry {
    Table(PhaseFile),
    /// The load in one of the equal parts of a day.
    Load(Number),
}

/// Reads a list of phases, or a daily curve.
pub(super) fn phases<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<PhaseFile>, D::Error> {
    let entries = Vec::<PhaseEntry>::deserialize(deserializer)?;
    let count = entries.len() as u128;
    let is_curve = entries.iter().all(|entry| matches!(entry, PhaseEntry::Load(_)));
    let start = |index: u128| SimDuration::from_ns((u128::from(DAY.as_ns()) * index / count) as u64);
    let phase = |(index, entry): (u128, PhaseEntry)| match entry {
        PhaseEntry::Table(phase) => Ok(phase),
        PhaseEntry::Load(load) if is_curve => {
            let (from, until) = (start(index), start(index + 1));
            Ok(PhaseFile {
                name: Some(Phase::name_by_hours(from..until)),
                duration: until.saturating_sub(from),
                load,
            })
        }
        PhaseEntry::Load(_) => Err(D::Error::custom(with_help(
            "`phase` mixes numbers and tables",
            "write a daily curve such as [0.2, 1, 0.5], or give each phase a `duration` and a `load`",
        ))),
    };
    (0..).zip(entries).map(phase).collect()
}

impl<'de> Deserialize<'de> for PhaseEntry {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(EntryVisitor)
    }
}

impl JsonSchema for PhaseEntry {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        "PhaseEntry".into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        json_schema!({ "anyOf": [generator.subschema_for::<PhaseFile>(), generator.subschema_for::<Number>()] })
    }
}

struct EntryVisitor;

impl<'de> Visitor<'de> for EntryVisitor {
    type Value = PhaseEntry;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a load such as 0.5, or a table with `duration` and `load`")
    }

    fn visit_i64<E: Error>(self, number: i64) -> Result<PhaseEntry, E> {
        self.visit_f64(number as f64)
    }

    fn visit_u64<E: Error>(self, number: u64) -> Result<PhaseEntry, E> {
        self.visit_f64(number as f64)
    }

    fn visit_f64<E: Error>(self, number: f64) -> Result<PhaseEntry, E> {
        Number::deserialize(number.into_deserializer()).map(PhaseEntry::Load)
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<PhaseEntry, A::Error> {
        PhaseFile::deserialize(MapAccessDeserializer::new(map)).map(PhaseEntry::Table)
    }
}
