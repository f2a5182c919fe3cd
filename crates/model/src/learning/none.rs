//! No sharing: each agent keeps its outcomes in local memory. There are no messages and no costs.

use ceiling_core::random::Samplers;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::registry::LearningParameters;
use crate::swarm::Learning;

/// Disables the sharing of outcomes. It has no keys.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct NoneParameters {}

/// The learning plane that shares nothing.
#[derive(Clone, Debug)]
pub struct None;

impl LearningParameters for NoneParameters {
    type Plane = None;
    const SUMMARY: &'static str = "agents do not share their outcomes";
    const EXAMPLE: &'static str = "[topology.learning.none]\n";

    const NEEDS_PROBLEMS: bool = false;

    fn prepare(&self, _samplers: &mut Samplers<'_>) -> None {
        None
    }
}

impl Learning for None {
    const KINDS: &'static [&'static str] = &[];
}
