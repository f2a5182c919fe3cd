//! Record file: what work reads and writes in common with other work, as it is written.

use std::num::NonZeroU32;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Records of one kind, such as bookings or addresses. A workflow updates one of them, drawn for it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Record")]
pub struct RecordFile {
    /// What they are called.
    pub name: String,
    /// How many there are. Left out: one.
    #[serde(default = "one")]
    pub count: NonZeroU32,
    /// What happens at a write if somebody else has written since the record was read.
    #[serde(default)]
    pub on_conflict: OnConflict,
    /// Whether newer work cancels what still waits for the same record.
    #[serde(default)]
    pub newest_only: bool,
}

/// What happens if two have read the same version and both write.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum OnConflict {
    /// Nobody notices, and the first update is lost.
    #[default]
    Overwrite,
    /// The second is refused, and decides again on what is there now.
    Retry,
}

fn one() -> NonZeroU32 {
    NonZeroU32::MIN
}
