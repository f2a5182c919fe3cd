//! The parameters of a server.

use serde::{Deserialize, Serialize};

/// The most replicas of a model. The router looks at each for every call.
pub const REPLICA_COUNT_MAX: u32 = 1_024;

/// The replicas of one model, and their router.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct FleetConfig {
    /// The number of replicas, at least 1.
    pub replica_count: u32,
    /// The capacity of each replica's KV cache in tokens. `None` means unlimited.
    pub kv_tokens: Option<u32>,
    /// The most calls that each replica runs at once. `None` means unlimited.
    pub running_max: Option<u32>,
    /// How a call's replica is chosen.
    pub router: Router,
    /// Whether an answer stays cached as the end of its context, so that the next prompt hits it.
    pub caches_answers: bool,
    /// The speed of each replica.
    pub timing: Timing,
}

/// How a call's replica is chosen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Router {
    /// Any replica.
    Random,
    /// The replica with the fewest running and waiting calls.
    LeastLoaded,
    /// The least loaded of the replicas that have cached the prompt, if any has.
    PrefixAffinity,
}

/// The time parameters of a replica, in seconds.
///
/// A decode step gives each of n calls one token, and takes `step_s` + `batch_s` √n + `call_s` n + `context_s` × the sum
/// of their contexts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Timing {
    /// The fixed part of a decode step.
    pub step_s: f64,
    /// The part of a decode step that grows with the square root of the batch size.
    pub batch_s: f64,
    /// The part of a decode step for each call in the batch.
    pub call_s: f64,
    /// The part of a decode step for each token of context.
    pub context_s: f64,
    /// The prefill time for each token that is not cached.
    pub prefill_s: f64,
    /// The delay outside the engine: network, router and tokenizer.
    pub delay_s: f64,
}

impl FleetConfig {
    /// One replica without limits.
    pub fn unlimited(timing: Timing) -> FleetConfig {
        FleetConfig {
            replica_count: 1,
            kv_tokens: None,
            running_max: None,
            router: Router::LeastLoaded,
            caches_answers: true,
            timing,
        }
    }

    /// Whether a call fits into an empty KV cache.
    #[inline]
    pub fn fits(&self, input_tokens: u32, output_tokens: u32) -> bool {
        u64::from(input_tokens) + u64::from(output_tokens.max(1)) <= self.kv_tokens.unwrap_or(u32::MAX).into()
    }

    /// Like [`Timing::closed_latency_s`], for clients that share the replicas, and wait for their slots.
    pub fn closed_latency_s(&self, client_count: f64, input_tokens: f64, output_tokens: f64) -> f64 {
        let present_count = (client_count / f64::from(self.replica_count)).max(1.0);
        let running_count = present_count.min(self.running_max.map_or(f64::MAX, f64::from));
        self.timing.closed_latency_s(running_count, input_tokens, output_tokens) * present_count
            / running_count
    }
}

impl Timing {
    /// Multiplies all times by `factor`.
    #[must_use]
    pub fn scaled(self, factor: f64) -> Timing {
        Timing {
            step_s: factor * self.step_s,
            batch_s: factor * self.batch_s,
            call_s: factor * self.call_s,
            context_s: factor * self.context_s,
            prefill_s: factor * self.prefill_s,
            delay_s: factor * self.delay_s,
        }
    }

    /// The duration of a decode step of `call_count` calls, whose contexts total `context_tokens`.
    #[inline]
    pub fn decode_step_s(&self, call_count: f64, context_tokens: f64) -> f64 {
        self.step_s
            + self.batch_s * call_count.sqrt()
            + self.call_s * call_count
            + self.context_s * context_tokens
    }

    /// The mean latency of `client_count` clients that make uncached calls without pauses, if memory is no limit.
    pub fn closed_latency_s(&self, client_count: f64, input_tokens: f64, output_tokens: f64) -> f64 {
        let step_s = self.decode_step_s(client_count, client_count * (input_tokens + output_tokens / 2.0));
        output_tokens * step_s + client_count * self.prefill_s * input_tokens + self.delay_s
    }
}
