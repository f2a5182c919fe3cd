//! The table that gives an uncertain input its range: `[[range]]`.

use std::num::NonZeroU32;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::range::{RangeFile, RangeScale};
use crate::SweptValue;

/// The range of an input that is not known exactly. The answer gives its ceiling, cost and time within it, and says if
/// the verdict or the ranking would differ. Verdicts and checks use the scenario's own value.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "InputRange")]
pub struct InputRangeFile {
    /// A numeric key, as for `--set`, such as `workload.task.solve`.
    pub key: String,
    /// The value at one end, such as `"5 s"`.
    pub from: SweptValue,
    /// The value at the other end.
    pub to: SweptValue,
}

impl InputRangeFile {
    /// The value after `step` of `step_count` steps from `from` to `to`. The steps have equal ratios unless an end is zero.
    pub fn within(&self, step: u32, step_count: u32) -> Option<SweptValue> {
        let count = NonZeroU32::new(step_count + 1);
        let directions = [(&self.from, &self.to, step), (&self.to, &self.from, step_count - step)];
        [RangeScale::Log, RangeScale::Linear].into_iter().find_map(|scale| {
            directions.into_iter().find_map(|(from, to, index)| {
                RangeFile { from: from.clone(), to: to.clone(), count, step: None, scale }.value(index)
            })
        })
    }
}
