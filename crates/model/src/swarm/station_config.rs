//! The configuration of a station that a plane requests.

use ceiling_core::kernel::SimDuration;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The queueing discipline of a station.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Discipline {
    /// First come, first served.
    Fifo,
    /// All jobs share the cores equally, as in an event loop.
    ProcessorSharing,
}

/// The configuration of a station.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StationShape {
    /// The name in reports. Several stations with the same name are numbered.
    pub name: &'static str,
    /// The number of jobs that the station can serve at full speed at the same time.
    pub cores: u32,
    /// The queueing discipline.
    pub discipline: Discipline,
    /// The queue capacity. `None` means unlimited.
    pub places: Option<u32>,
    /// The fixed CPU time to send a message, which is charged when a message is sent again. `None` means the same as at
    /// an inbox.
    pub send: Option<SimDuration>,
}
