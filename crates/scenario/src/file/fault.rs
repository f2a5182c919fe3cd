//! Fault file: what fails, how and when, as it is written.

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Positive, Share};
use ceiling_core::random::Distribution;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Something that fails. Without an effect of its own it crashes.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Fault")]
pub struct FaultFile {
    /// What fails: `coordinator` (the first that a topology has) or its name (`hub`, `shard 2`, `partition`), `store`,
    /// `provider`, `gate NAME`, `agent 17`, `agents`, or `wire`.
    pub of: String,
    /// The share of the agents that is hit, where `of` is `agents`. Left out: each of them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub share: Option<Share>,
    /// When it begins, from the start of the run. Either this or `mtbf`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at: Option<SimDuration>,
    /// How long it lasts. Left out: to the end of the run, or as `mttr` says.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lasts: Option<Distribution<SimDuration>>,
    /// Mean time between a repair and the next failure, exponential. Agents fail each for itself.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mtbf: Option<SimDuration>,
    /// Mean time to repair, exponential.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mttr: Option<SimDuration>,
    /// Whether a crash loses nothing: all work waits, and goes on where it was.
    #[serde(default)]
    pub keeps_work: bool,
    /// It does not crash, but works at this part of its speed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub speed: Option<Positive>,
    /// It does not crash: this share of the calls to the provider fails.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failures: Option<Share>,
    /// It does not crash: this share of the calls to the provider is never answered.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hangs: Option<Share>,
    /// It does not crash: this share of the messages on the wire is lost.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub loss: Option<Share>,
    /// They do not crash: these agents, and all others, cannot reach each other.
    #[serde(default)]
    pub cut_off: bool,
    /// It does not crash: what it sends has a new form from now on. Whoever gets that for the first time takes so long
    /// to be changed for it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub new_form: Option<Distribution<SimDuration>>,
}
