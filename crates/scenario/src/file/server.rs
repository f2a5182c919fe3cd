//! The `[model.server]` table.

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::Positive;
use ceiling_core::stations::Timetable;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The replicas of a self-hosted model. Each prefills one call at a time, and otherwise decodes all its running calls
/// together. `ceiling import` fits the durations to a load test.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Server")]
pub struct ServerFile {
    /// The number of replicas, at most 1,024, or a timetable of it. Each is one GPU, or one group of GPUs. Default: 1.
    #[serde(default = "one")]
    pub replicas: Timetable,
    /// The capacity of each replica's KV cache in tokens, which running calls and cached prefixes share. vLLM logs it
    /// as "GPU KV cache size". Default: unlimited, so that the server cannot collapse.
    pub kv_tokens: Option<NonZeroU32>,
    /// The maximum number of calls that each replica runs at once: its batch size (vLLM's `max_num_seqs`). Default:
    /// unlimited.
    pub max_running: Option<NonZeroU32>,
    /// How the replica of a call is chosen. Default: `least_loaded`.
    pub router: Option<RouterFile>,
    /// Whether an answer stays cached, so that the next prompt of its conversation hits it, as in vLLM. Set it to false
    /// if the client rewrites answers, such as by removing their reasoning. Default: true.
    pub caches_answers: Option<bool>,
    /// The fixed part of a decode step, which gives each running call one token.
    pub step: SimDuration,
    /// The part of a decode step that is multiplied by the square root of the number of running calls. Default: 0 s.
    pub step_per_sqrt_call: Option<SimDuration>,
    /// The part of a decode step for each running call. It dominates without a GPU. Default: 0 s.
    pub step_per_call: Option<SimDuration>,
    /// The part of a decode step for each 1,000 tokens in the contexts of the running calls. Default: 0 s.
    pub step_per_1k_context: Option<SimDuration>,
    /// The time to prefill 1,000 tokens that are not cached. The replica does not decode meanwhile.
    pub prefill_per_1k_tokens: SimDuration,
    /// The delay of each answer outside the engine: network, router and tokenizer. Default: 0 s.
    pub delay: Option<SimDuration>,
    /// The most calls in progress per replica at which the durations were measured. The interval of a forecast widens
    /// with the distance from it. Default: the durations count as exact.
    pub measured_calls: Option<Positive>,
    /// Whether the measurements did not determine `prefill_per_1k_tokens`. A collapse is then not forecast. Default: false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub prefill_is_guessed: bool,
}

/// How the replica of a call is chosen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "Router")]
pub enum RouterFile {
    /// Any replica.
    Random,
    /// The replica with the fewest running and waiting calls.
    LeastLoaded,
    /// The least loaded of the replicas that have cached half of the call's context or prompt, if there are any.
    PrefixAffinity,
}

fn one() -> Timetable {
    Timetable::constant(1)
}
