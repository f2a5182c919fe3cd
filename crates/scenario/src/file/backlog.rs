//! The `[workload.backlog]` table.

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Jobs that are already queued when a run starts.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Backlog")]
pub struct BacklogFile {
    /// The number of queued jobs.
    pub jobs: NonZeroU32,
    /// The time, from the start of the run, by which all backlog jobs must be done. If other work also arrives, this is
    /// the time by which no job may still be waiting for an agent. It replaces the default requirement. To size for
    /// only the backlog's jobs, require `"backlog late <= 1 %"`. Default: no deadline.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub deadline: Option<SimDuration>,
}
