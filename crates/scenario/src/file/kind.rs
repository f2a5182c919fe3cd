//! Kind file: a kind of work as a scenario writes it.

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Number, Positive};
use ceiling_core::random::Distribution;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A kind of work, told apart from others in results.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "WorkKind")]
pub struct WorkKindFile {
    /// What it is called.
    pub name: String,
    /// Its part of the work, in proportion to the shares of all kinds.
    pub share: Positive,
    /// Where work waits for whoever is free, what is higher comes first.
    #[serde(default)]
    pub priority: u8,
    /// Whether an agent that has work of a lower priority leaves it for this one, and goes on with it later. It does so
    /// where work is given to agents that are busy: `independent`, `peer`, `point_to_point`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub preempts: bool,
    /// The steps with which its workflows begin. None: all that nothing comes before.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub begins_with: Vec<String>,
    /// Time to decide it at speed 1. Left out: by its tokens, if it has any, else as `workload.task` says.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub solve: Option<Distribution<SimDuration>>,
    /// Tokens that the model reads for it. Left out: as `workload.tokens` says.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub input: Option<Distribution<Number>>,
    /// Tokens that the model writes for it. Left out: as `workload.tokens` says.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub output: Option<Distribution<Number>>,
}
