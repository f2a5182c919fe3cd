//! The `[inbox]` table.

use std::num::NonZeroU32;

use ceiling_model::swarm::{Delivery, WhenFull};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The inbox in which posts wait for each agent. A request and all turns that its posts cause are a cascade, and the
/// request ends with the last of them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Inbox")]
pub struct InboxFile {
    /// How many waiting messages a turn handles. Default: `one`.
    pub delivery: Delivery,
    /// The maximum number of messages that wait for one agent, without those that it is handling. Default: unlimited.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub capacity: Option<u32>,
    /// With `capacity`: what happens to a message that finds its inbox full. Default: `drop`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub when_full: Option<WhenFull>,
    /// The budget of a cascade: its maximum number of turns, including that of the request. Default: unlimited.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_turns: Option<NonZeroU32>,
}
