//! The color of a topology in charts.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::ScenarioFile;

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

impl ScenarioFile {
    /// The position of a topology's color in the palette. One without a `color` takes the first that is still free.
    pub fn color_index(&self, topology: usize) -> usize {
        let stated = |index: usize| self.topology[index].color.map(|color| color as usize);
        stated(topology).unwrap_or_else(|| {
            let taken: Vec<usize> = (0..self.topology.len()).filter_map(stated).collect();
            let earlier_count = (0..topology).filter(|index| stated(*index).is_none()).count();
            (0..).filter(|index| !taken.contains(index)).nth(earlier_count).unwrap_or(topology)
        })
    }
}
