//! The `[[fault]]` table.

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Positive, Share};
use ceiling_core::random::Distribution;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A fault to inject. The target crashes, unless `speed`, `failures`, `hangs`, `loss`, `cut_off` or `new_form` sets
/// another effect. It affects every topology that has its target.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Fault")]
pub struct FaultFile {
    /// The target: `coordinator` (the first coordinator of each topology), a coordinator's name (`hub`, `shard 2`,
    /// `partition`), `store`, `database` (the first, number 0), `database 1`,
    /// `provider` (all models), `model NAME`, `resource NAME` (only with `keeps_work`), `gate NAME`,
    /// `agent 17`, `agents`, or `wire` (the network).
    pub of: String,
    /// With `of = "agents"`, the fraction of agents that are affected. Default: all.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub share: Option<Share>,
    /// The time of a one-time fault, from the start of the run. Set either this or `mtbf`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at: Option<SimDuration>,
    /// The distribution of the fault's duration. For a coordinator with a standby, it is the failover time, and
    /// otherwise the time of a restart. Set either this or `mttr`. Default: until the end of the run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub duration: Option<Distribution<SimDuration>>,
    /// The mean time from a repair to the next failure, exponentially distributed. Agents fail independently. Set
    /// either this or `at`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mtbf: Option<SimDuration>,
    /// The mean time to repair, exponentially distributed. Set either this or `duration`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mttr: Option<SimDuration>,
    /// If true, the target stalls: its work pauses, and resumes after the repair. Arrivals and timeouts continue. A
    /// stalled lock or pool grants no unit, and lookups wait for a stalled store. Default: false.
    #[serde(default)]
    pub keeps_work: bool,
    /// Instead of crashing, the target runs at this fraction of its normal speed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub speed: Option<Positive>,
    /// For `provider` or a model: instead of a crash, this fraction of calls fails.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failures: Option<Share>,
    /// For `provider` or a model: instead of a crash, this fraction of calls never gets a response.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hangs: Option<Share>,
    /// For `wire`: the fraction of messages that are lost, below 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub loss: Option<Share>,
    /// For agents: instead of a crash, a network partition separates the affected agents from the rest of the system.
    /// Default: false.
    #[serde(default)]
    pub cut_off: bool,
    /// For agents: instead of crashing, the affected agents switch to a new message schema. The value is the
    /// distribution of the time that a receiver needs to adapt when it first sees the new schema.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub new_form: Option<Distribution<SimDuration>>,
}
