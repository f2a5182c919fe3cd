//! Fits a self-hosted model to load tests, to records of single requests, or to spans.
//!
//! A fit that misses the measured times by more than 25 % (spans: 20 %) is not used. Without the prefill cost, no collapse
//! is forecast. The fitted durations trade off against each other, so they are not constants of the hardware.

mod evidence;
mod load_tests;
mod probed;
pub(crate) mod spans;
mod summary;
pub(crate) mod tested;

use ceiling_serving::fit::Fit;

pub(crate) use self::evidence::{Evidence, window};
pub(crate) use self::load_tests::{CALL_COUNT_MIN, REPLAYED_COUNT_MAX, ServerTests};
use crate::read::record::{KnownServer, Lengths, Tool};

#[derive(Clone, Debug, PartialEq, serde::Serialize, serde::Deserialize)]
pub(crate) struct FittedServer {
    /// The name of its model in the scenario.
    pub(crate) name: String,
    pub(crate) fit: Fit,
    pub(crate) known: KnownServer,
    /// The most calls in progress per replica.
    pub(crate) measured_call_count: f64,
    /// The mean tokens of the measured calls.
    pub(crate) lengths: Lengths,
    /// The input tokens of the longest prompts that were tested.
    pub(crate) input_tokens_max: f64,
    /// The number of measured calls.
    pub(crate) call_count: usize,
    /// The tool for a further test.
    pub(crate) tool: Tool,
}
