//! The scenario keys of point-to-point polling.

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::Bytes;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Configuration of point-to-point polling.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct PointToPointParameters {
    /// Which agents a waiting step polls: `predecessor`, `ancestors`, `role` or `role_standing`. Default:
    /// `predecessor`.
    pub watch: Watch,
    /// Time between two rounds of polls. Default: 200 ms, "five times a second" (Why Do Multi-Agent AI Systems Need a
    /// Coordination Layer?).
    pub poll_interval: SimDuration,
    /// Skips a round of polls if this many are still unanswered. Counted per waiting step or, with `role_standing`, per
    /// agent. Default: unlimited.
    pub max_outstanding: Option<NonZeroU32>,
    /// Size of the message with which a client starts a workflow. Default: 512 B (assumed equal to a `peer` hand-off).
    pub start_bytes: Bytes,
    /// Size of a poll. Default: 64 B (assumed).
    pub poll_bytes: Bytes,
    /// Size of a reply, whether or not the step is done. Default: 512 B (assumed equal to a `peer` hand-off).
    pub reply_bytes: Bytes,
    /// Size of the final response to the client. Default: 512 B (assumed).
    pub final_bytes: Bytes,
}

/// Which agents a waiting step polls.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Watch {
    /// The agents of the step's direct predecessors.
    Predecessor,
    /// The agents of all earlier steps that the step depends on.
    Ancestors,
    /// All agents that have the role of one of the step's direct predecessors.
    Role,
    /// Every agent polls continuously, even if no step is waiting. It polls all agents of the roles that directly
    /// precede its own role.
    RoleStanding,
}

impl Default for PointToPointParameters {
    fn default() -> Self {
        PointToPointParameters {
            watch: Watch::Predecessor,
            poll_interval: SimDuration::from_ms(200),
            max_outstanding: None,
            start_bytes: Bytes::new(512),
            poll_bytes: Bytes::new(64),
            reply_bytes: Bytes::new(512),
            final_bytes: Bytes::new(512),
        }
    }
}
