//! Backlog file: work that waits as a run begins, and how the load changes over time, as a scenario writes them.

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::Number;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Work that waits as a run begins.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Backlog")]
pub struct BacklogFile {
    /// How many jobs wait.
    pub jobs: NonZeroU32,
    /// How long after the beginning all of them have to be done; if more work comes meanwhile, until nothing waits for
    /// an agent any more. Left out: any time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub deadline: Option<SimDuration>,
}

/// A stretch of time with a load of its own.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Phase")]
pub struct PhaseFile {
    /// What it is called in results. Left out: by its number.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// How long it lasts.
    pub lasts: SimDuration,
    /// Its rate of arrivals ÷ that of the process.
    pub load: Number,
}
