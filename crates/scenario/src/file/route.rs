//! The `[[route]]` table, and the retry policy and circuit breaker of a client.

use std::num::{NonZeroU16, NonZeroU32};

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Positive, Share};
use ceiling_core::random::Distribution;
use ceiling_model::swarm::Balancing;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A load balancer over several models, such as deployments of one model. A retry goes to another model if it can.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Route")]
pub struct RouteFile {
    /// The name that calls and fallbacks refer to.
    pub name: String,
    /// The names of the models. Their own `retry` and `fallback` do not apply to calls through the route. A route has
    /// at most 64 models.
    pub models: Vec<String>,
    /// The relative weight of each model. Default: equal weights.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub weights: Vec<Positive>,
    /// How the route chooses a model. Default: `random`.
    #[serde(default)]
    pub balancing: Balancing,
    /// The client library whose defaults fill in `retry`, `timeout` and `breaker`. `ceiling list presets` shows them.
    /// Default: none.
    pub client: Option<String>,
    /// The retry policy. Default: that of the `client`. Without one, a caller retries until the call succeeds, or makes
    /// one attempt per model if there is a `fallback`.
    pub retry: Option<RetryPolicyFile>,
    /// The timeout of each listed model that has none, also for calls that do not use the route. Default: that of the
    /// `client`, or none.
    pub timeout: Option<Distribution<SimDuration>>,
    /// The circuit breaker of each listed model that has none, also for calls that do not use the route. All callers of
    /// a model share its breaker, so two routes must not give it different ones. Default: that of the `client`, or
    /// none.
    pub breaker: Option<BreakerFile>,
    /// Failover: the model or route that takes a call after its last attempt, or while all breakers are open. Default:
    /// the work is abandoned.
    pub fallback: Option<String>,
}

/// The retry policy for calls that are rejected, fail or time out: exponential backoff with jitter.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "RetryPolicy")]
pub struct RetryPolicyFile {
    /// The maximum number of attempts, including the first. Default: that of the `client`. Without one: unlimited, or one
    /// per model if there is a fallback.
    pub max_attempts: Option<NonZeroU16>,
    /// The backoff delay before the second attempt. Default: 2 s (assumed).
    pub wait: Option<SimDuration>,
    /// The backoff factor by which the delay grows with each attempt, at least 1. Default: 2 (assumed).
    pub factor: Option<Positive>,
    /// The maximum delay, before jitter. Default: 1 min (assumed).
    pub max_delay: Option<SimDuration>,
    /// The maximum random addition to a delay, as a fraction of the delay. Default: 0.5 (assumed).
    pub jitter: Option<Share>,
    /// The maximum random reduction of a delay, as a fraction of the delay, below 1. Default: 0.
    pub negative_jitter: Option<Share>,
    /// If true, a rejected caller waits for the provider's Retry-After time when that is longer than its own delay.
    /// Default: true.
    pub heeds_retry_after: Option<bool>,
    /// The longest Retry-After time that a caller waits for. Default: unlimited.
    pub max_retry_after: Option<SimDuration>,
    /// If true, a caller stops retrying at a longer Retry-After time. Default: false (it uses its own delay).
    pub stops_at_long_retry_after: Option<bool>,
}

/// A circuit breaker that all callers of a model share. An attempt counts as failed if it is rejected, fails or times
/// out.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Breaker")]
pub struct BreakerFile {
    /// How long the breaker stays open. Default: 30 s (assumed).
    pub cooldown: Option<SimDuration>,
    /// The breaker opens after this many failed attempts in a row. Default: 3 (assumed), unless another condition is
    /// set.
    pub consecutive_failures: Option<NonZeroU32>,
    /// The breaker opens if more than this fraction of the attempts in a `window` fails. Default: no such condition.
    pub failure_ratio: Option<Share>,
    /// The least number of attempts in a window to which `failure_ratio` applies. Default: 5.
    pub min_attempts: Option<NonZeroU32>,
    /// The length of the fixed windows in which attempts are counted. Default: 1 min.
    pub window: Option<SimDuration>,
    /// If true, the breaker opens at the first attempt that a quota or a full queue rejects. Default: false.
    pub opens_on_rate_limit: Option<bool>,
    /// If true, a single call tests the model after the cooldown. Default: false (all calls resume).
    pub probes: Option<bool>,
}
