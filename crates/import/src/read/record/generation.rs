//! What a test of a language model shows in addition to response times: tokens, the time to the first one, and the
//! settings of its server.

use super::ClosedLoop;
use crate::common::{Sample, ascending};

pub(crate) const CALL_COUNT_MAX: usize = 100_000;
/// The most tokens of a prompt or an answer. More come from a damaged file.
const TOKENS_MAX: f64 = 1e8;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub(crate) enum Tool {
    #[default]
    Vllm,
    GuideLlm,
    AiPerf,
}

/// The tokens of a call, or their means.
#[derive(Clone, Copy, Debug, Default, PartialEq, serde::Serialize, serde::Deserialize)]
pub(crate) struct Lengths {
    pub(crate) input: f64,
    /// The part of the input that is known to have been cached.
    pub(crate) cached: f64,
    pub(crate) output: f64,
}

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct GeneratedCall {
    pub(crate) start_s: f64,
    pub(crate) lengths: Lengths,
    pub(crate) first_token_s: Option<f64>,
    /// `None` if the call has only added load, as one does that the end of a test cuts off.
    pub(crate) latency_s: Option<f64>,
}

/// The answered calls of a test.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Generation {
    pub(crate) tool: Tool,
    pub(crate) lengths: Lengths,
    /// The mean time to first token, or 0 if the single calls lack it.
    pub(crate) first_token_s: f64,
    /// The calls in order of their start. Empty unless the test has all of them with their times.
    pub(crate) calls: Vec<GeneratedCall>,
}

/// What is known of a server without a fit: from the command line, or from its settings.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub(crate) struct KnownServer {
    pub(crate) replica_count: Option<u32>,
    pub(crate) kv_tokens: Option<u32>,
    pub(crate) running_max: Option<u32>,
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

impl GeneratedCall {
    pub(crate) fn end_s(&self) -> f64 {
        self.start_s + self.latency_s.unwrap_or(f64::INFINITY)
    }
}

impl Lengths {
    /// Returns `None` unless there is an input and an output.
    pub(crate) fn new(input: Option<f64>, cached: Option<f64>, output: Option<f64>) -> Option<Lengths> {
        let is_valid = |tokens: &f64| (1.0..=TOKENS_MAX).contains(tokens);
        let input = input.filter(is_valid)?;
        let output = output.filter(is_valid)?;
        Some(Lengths { input, cached: cached.unwrap_or(0.0).clamp(0.0, input), output })
    }
}

impl Generation {
    /// Returns `None` unless the test has tokens and a time to first token.
    pub(crate) fn from_means(tool: Tool, lengths: Option<Lengths>, first_s: Option<f64>) -> Option<Self> {
        let first_token_s = first_s.filter(|seconds| *seconds > 0.0)?;
        Some(Generation { tool, lengths: lengths?, first_token_s, calls: Vec::new() })
    }

    /// Like [`Generation::from_means`], for single calls.
    pub(crate) fn from_calls(tool: Tool, calls: Vec<GeneratedCall>) -> Option<Generation> {
        let answered = || calls.iter().filter(|call| call.latency_s.is_some());
        let mean = |values: Sample| Some(values.mean()?.mean);
        let tokens = |count: fn(Lengths) -> f64| mean(answered().map(|call| count(call.lengths)).collect());
        let lengths =
            Lengths::new(tokens(|one| one.input), tokens(|one| one.cached), tokens(|one| one.output));
        let first_token_s = mean(answered().filter_map(|call| call.first_token_s).collect());
        let means = Generation {
            tool,
            lengths: lengths?,
            first_token_s: first_token_s.unwrap_or(0.0),
            calls: Vec::new(),
        };
        // Without the first token, only a closed loop tells a server that batches from a provider that is slow at times.
        Some(means.with_calls(calls))
            .filter(|own| own.first_token_s > 0.0 || ClosedLoop::detect(&own.calls).is_some())
    }

    pub(crate) fn with_calls(self, mut calls: Vec<GeneratedCall>) -> Generation {
        calls.sort_by(|one, other| one.start_s.total_cmp(&other.start_s));
        calls.truncate(CALL_COUNT_MAX);
        Generation { calls, ..self }
    }
}

/// For each call that was answered: the number of calls in progress after the fraction `ratio` of it, including itself.
/// `calls` are in order of their start.
pub(crate) fn levels(calls: &[GeneratedCall], ratio: f64) -> Sample {
    let ends_s = ascending(calls.iter().map(GeneratedCall::end_s).collect());
    let level = |at_s: f64| {
        let started_count = calls.partition_point(|call| call.start_s <= at_s);
        started_count.saturating_sub(ends_s.partition_point(|end_s| *end_s < at_s)) as f64
    };
    calls.iter().filter_map(|call| Some(level(call.start_s + ratio * call.latency_s?))).collect()
}
