//! Fits a self-hosted model to load tests, to records of single requests, or to spans.

mod evidence;
mod of_tests;
mod text;

use ceiling_serving::fit::Fit;

pub(crate) use self::evidence::{Evidence, window};
pub(crate) use self::of_tests::{TestFit, backtest, of_load_tests};
use crate::generation::{Lengths, Tool};

/// What is known of a server without a fit: from the command line, or from its settings.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct KnownServer {
    pub(crate) replica_count: Option<u32>,
    pub(crate) kv_tokens: Option<u32>,
    pub(crate) running_max: Option<u32>,
}

/// A server that was fitted to measurements.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct FittedServer {
    /// The name of its model in the scenario.
    pub(crate) name: String,
    pub(crate) fit: Fit,
    known: KnownServer,
    /// The most calls in progress per replica.
    pub(crate) measured_call_count: f64,
    /// The mean tokens of the measured calls.
    lengths: Lengths,
    /// The mean input tokens of the test with the longest prompts.
    input_tokens_max: f64,
    /// The number of measured calls.
    call_count: usize,
    /// The tool for a further test.
    tool: Tool,
}

impl KnownServer {
    /// Adds the values of `other` that are not set.
    pub(crate) fn or(self, other: KnownServer) -> KnownServer {
        KnownServer {
            replica_count: self.replica_count.or(other.replica_count),
            kv_tokens: self.kv_tokens.or(other.kv_tokens),
            running_max: self.running_max.or(other.running_max),
        }
    }
}
