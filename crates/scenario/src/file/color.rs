//! The color of a topology in charts.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The color of a topology in charts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum TopologyColor {
    Orange,
    Blue,
    Green,
    Pink,
    Yellow,
    Sky,
    Navy,
    Wine,
    Olive,
    Violet,
}
