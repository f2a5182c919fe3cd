//! The `[limits]` table.

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Replaces the default limits of the framework, the client or the broker that a scenario names. A key applies only where
/// such a system has that limit. Each core of a hub or of `[hosts]` is one process. Without either, each agent is one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Limits")]
pub struct LimitsFile {
    /// The steps that one process runs at once: the threads of CrewAI, or the activities of a Temporal worker. In a body, each
    /// model call takes one, and under Temporal each tool call too. Default: min(32, cores + 4) threads, or 100 activities.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub steps: Option<NonZeroU32>,
    /// The model calls that one process has open through a `client` or the OpenAI Agents SDK. Default: 1,000, and with
    /// `litellm` at most 500 times the number of providers.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub connections: Option<NonZeroU32>,
    /// The model calls that an agent makes in sequence for one task. Under the OpenAI Agents SDK, a further call fails the
    /// request. Under CrewAI, the agent leaves its loops. Default: 10 (`max_turns`), or 25 (`max_iter`).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub calls: Option<NonZeroU32>,
    /// The longest step whose result counts with `profile = "kafka"`. A longer one fails its request. Default: that of Kafka 4,
    /// which is 5 min in a consumer group (`max.poll.interval.ms`), and 30 s in a share group.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub step_time: Option<SimDuration>,
    /// The largest `result.history` that Temporal accepts as a payload. With a larger one, every request fails. Default: 2,000,
    /// which is about 2 MiB.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub messages: Option<NonZeroU32>,
}
