//! The `[recovery]` table.

use ceiling_core::kernel::SimDuration;
use ceiling_model::swarm::FaultTarget;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The stall from which the system should recover. With this table, the test of recovery runs even if it takes long.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Recovery")]
pub struct RecoveryFile {
    /// What stalls, written like the `of` of a fault, such as `provider` or `database`. Default: the bottleneck.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub of: Option<String>,
    /// The duration of the stall, at most 30 days. A timer is a lease, the lifetime of a cache entry, or all attempts of
    /// one call. Default: 5 min, or three times the longest timer if that is more.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stall: Option<SimDuration>,
}

/// The validated `[recovery]` table.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct RecoveryQuestion {
    /// What stalls, unless it is the bottleneck.
    pub target: Option<FaultTarget>,
    /// The duration of the stall, unless it follows from the timers.
    pub stall: Option<SimDuration>,
}

impl RecoveryQuestion {
    /// The longest stall: 30 days.
    pub const STALL_MAX: SimDuration = SimDuration::from_ms(30 * 86_400_000);
}
