//! The `[[record]]` table.

use std::num::NonZeroU32;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A set of shared records, such as bookings or addresses. Each workflow updates one record, chosen at random.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Record")]
pub struct RecordFile {
    /// The name that `updates` refers to.
    pub name: String,
    /// The number of records. Default: 1.
    #[serde(default = "one")]
    pub count: NonZeroU32,
    /// How to handle a write to a record that has changed since it was read. Default: `overwrite`.
    #[serde(default)]
    pub on_conflict: OnConflict,
    /// If true, newer work cancels older work that is still waiting to update the same record. Default: false.
    #[serde(default)]
    pub newest_only: bool,
}

/// How to handle two tasks that read the same version of a record and then both write it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum OnConflict {
    /// The second write overwrites the first, which is silently lost.
    #[default]
    Overwrite,
    /// The second write is rejected, and its task runs again with the current version.
    Retry,
}

fn one() -> NonZeroU32 {
    NonZeroU32::MIN
}
