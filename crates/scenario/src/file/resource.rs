//! Resource file: what work holds beside its agent, as it is written.

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::Bytes;
use ceiling_core::random::Distribution;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Something of which work holds a unit as long as it needs it: a lock, a pool of connections, slots, a line.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Resource")]
pub struct ResourceFile {
    /// What it is called.
    pub name: String,
    /// How many can be held at the same time. Left out: one, as of a lock.
    #[serde(default = "one")]
    pub units: NonZeroU32,
    /// Memory of each unit, if these are hosts. As many busy agents have room in one as `memory_per_agent` says.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub memory: Option<Bytes>,
    /// Memory that a busy agent needs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub memory_per_agent: Option<Bytes>,
    /// Whether who finds no room is killed, and its work given up, in place of waiting. Left out: it waits.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub kills: bool,
    /// Until who finds none asks again. Left out: it waits in line, first come first served.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub asks_again: Option<Distribution<SimDuration>>,
}

fn one() -> NonZeroU32 {
    NonZeroU32::MIN
}
