//! Station shape: a station as a plane asks for it.

use ceiling_core::kernel::SimDuration;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// In which order a station serves.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Discipline {
    /// First come, first served.
    Fifo,
    /// All present share the cores equally: an event loop.
    ProcessorSharing,
}

/// A station that a plane asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StationShape {
    /// What it is called in tables; where a plane has several of one name, with its number.
    pub name: &'static str,
    /// Servers.
    pub cores: u32,
    /// In which order it serves.
    pub discipline: Discipline,
    /// Places for waiting jobs; `None` is without limit.
    pub places: Option<u32>,
    /// CPU to send a message, lengths aside: what sending one again costs. `None`: as at an inbox.
    pub send: Option<SimDuration>,
}
