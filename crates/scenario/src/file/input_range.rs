//! The table that gives an uncertain input its range: `[[range]]`.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::SweptValue;

/// The range of an input that is not known exactly. The answer gives its ceiling, cost and time at both ends, and says if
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
