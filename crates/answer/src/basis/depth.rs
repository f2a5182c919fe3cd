//! The stages in which the page asks for the answer of a run.

use serde::Deserialize;

/// How far the answer of a run is examined. Each depth includes the ones before it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Depth {
    /// The ceilings, and their ranges.
    Ceilings,
    /// The recovery from a stall, and the runs behind a cause and a fix.
    Verdicts,
    /// The defaults that decide, the reuse with other queries, and the keys without an effect.
    #[default]
    Full,
}
