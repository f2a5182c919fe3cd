//! The `[workload.backlog]` and `[[workload.phase]]` tables.

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::Number;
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
