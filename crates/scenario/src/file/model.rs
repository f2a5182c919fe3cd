//! The `[[model]]` and `[[quota]]` tables.

use std::num::{NonZeroU32, NonZeroU64};

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Number, Positive, Share};
use ceiling_core::random::Distribution;
use ceiling_core::stations::{PoolSize, Scaling};
use ceiling_model::swarm::{Counted, MaxTokensRule};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::route::{BreakerFile, RetryPolicyFile};
use super::server::ServerFile;

/// A model that agents call, with its latency, prices and limits. If the scenario has a `[provider]`, that serves the
/// models which set no `concurrency`, `server` or quota, and they share its limits. A model's own quota replaces only
/// the provider's quota with the same key. The keys `queue_capacity`, `slowdown`, `retry_after`, `failures` and `hangs`
/// then need the model's own `concurrency`, `server` or quota, and make it independent of the provider.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Model")]
pub struct ModelFile {
    /// The name that calls, routes and faults refer to.
    pub name: String,
    /// The provider whose rules fill in `accounting` and `cache`. `ceiling list presets` shows them. It fills in only
    /// unset keys, so set a large value to remove one of its limits. Default: none.
    pub preset: Option<String>,
    /// The client library whose defaults fill in `retry` and `timeout`. `ceiling list presets` shows them. Its
    /// limit on connections applies too. Default: none.
    pub client: Option<String>,
    /// The replicas (GPU servers) of a self-hosted model, which determine its latency and its cache. Default: a
    /// provider serves the model.
    pub server: Option<ServerFile>,
    /// The time to the first output token (TTFT), for an empty prompt. Default: `workload.tokens.base`.
    pub time_to_first_token: Option<SimDuration>,
    /// The time per output token. Default: `workload.tokens.per_output`.
    pub time_per_output_token: Option<SimDuration>,
    /// The time per input token that is not read from the cache. Default: `workload.tokens.per_input`.
    pub time_per_input_token: Option<SimDuration>,
    /// The coefficient of variation of a lognormal factor on the duration of each call. Default: 0.
    pub latency_cv: Option<Number>,
    /// The limit on the output tokens of each call. Some providers count it against their quotas. Default: unlimited.
    pub max_tokens: Option<NonZeroU32>,
    /// The prices of one million tokens. Default: `workload.prices`, or the cost is unknown.
    pub prices_per_million: Option<TokenPricesFile>,
    /// The prompt cache. `cache = {}` turns it on with the values of the preset. Only the calls of a body use it.
    /// Default: no cache.
    pub cache: Option<CacheFile>,
    /// The maximum number of calls served at the same time. With a `server`, it covers all replicas, including the
    /// calls that wait there. Otherwise it can be a timetable. Default: unlimited.
    pub concurrency: Option<PoolSize>,
    /// The price of one machine (a GPU server) for an hour, from its launch until it stops. A machine is a replica, or one slot of
    /// `concurrency`, or `scaling.slots` of them. Without either size, only busy slots cost. Default: the bill has only tokens.
    pub price_per_hour: Option<Number>,
    /// Autoscaling: starts and stops machines with the calls. `server.replicas`, or else `concurrency`, is then the maximum.
    /// Default: all machines always run.
    pub scaling: Option<Scaling>,
    /// The maximum number of calls that wait for `concurrency`. Further calls are rejected. Default: unlimited.
    pub queue_capacity: Option<u32>,
    /// The fraction of a single call's duration by which each additional concurrent call lengthens all calls. Requires
    /// `concurrency`. Default: 0.
    pub slowdown: Option<Share>,
    /// The quota on requests per minute (RPM). Calls above this rate limit are rejected (HTTP 429). Default: unlimited.
    pub requests_per_minute: Option<NonZeroU64>,
    /// The quota on input plus output tokens per minute (TPM). Calls above this rate limit are rejected (HTTP 429).
    /// Default: unlimited.
    pub tokens_per_minute: Option<NonZeroU64>,
    /// The quota on input tokens per minute (ITPM). Default: unlimited.
    pub input_tokens_per_minute: Option<NonZeroU64>,
    /// The quota on output tokens per minute (OTPM). Default: unlimited.
    pub output_tokens_per_minute: Option<NonZeroU64>,
    /// The quota on requests per day (RPD). Default: unlimited.
    pub requests_per_day: Option<NonZeroU64>,
    /// The quota on input plus output tokens per day (TPD). Default: unlimited.
    pub tokens_per_day: Option<NonZeroU64>,
    /// The money that the model may cost per day. It resets every 24 hours. Default: unlimited.
    pub budget_per_day: Option<Positive>,
    /// The names of the `[[quota]]` tables that the model also counts against. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub quotas: Vec<String>,
    /// How the provider counts and bills calls. Default: that of the preset.
    pub accounting: Option<AccountingFile>,
    /// The distribution of the delay that the provider asks of a rejected caller: the Retry-After of an HTTP 429. A
    /// quota extends it until the call would fit. Default: 1 s (assumed).
    pub retry_after: Option<Distribution<SimDuration>>,
    /// The time until a caller learns that its attempt was rejected. Default: 50 ms (assumed).
    pub rejection_time: Option<SimDuration>,
    /// The fraction of calls that return an error (HTTP 5xx, such as 500 or 503) after the normal response time.
    /// Default: 0 (assumed).
    pub failures: Option<Share>,
    /// The fraction of calls that never get a response. Requires `timeout`. Default: 0 (assumed).
    pub hangs: Option<Share>,
    /// The distribution of the time that a caller waits for a response, including time in the queue. Default: that
    /// of the `client` or of a route, or no timeout.
    pub timeout: Option<Distribution<SimDuration>>,
    /// The retry policy of calls to this model. Default: that of the `client`. Without one, a caller retries after
    /// `retry_after` until the call succeeds, or makes one attempt if there is a `fallback`.
    pub retry: Option<RetryPolicyFile>,
    /// A circuit breaker, which stops calls to the model for a cooldown after failures. Default: none.
    pub breaker: Option<BreakerFile>,
    /// Failover: the model or route that takes a call after its last attempt, or while the breaker is open. Default:
    /// the work is abandoned.
    pub fallback: Option<String>,
}

/// The prices of one million tokens. Use one currency for all models.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "TokenPrices")]
pub struct TokenPricesFile {
    /// The price of input tokens.
    pub input: Number,
    /// The price of output tokens.
    pub output: Number,
    /// The price of input tokens that are read from the cache. Default: `input` × `cache.read_price_factor`.
    pub cache_read: Option<Number>,
    /// The price of input tokens that are written to the cache. Default: `input` × `cache.write_price_factor`.
    pub cache_write: Option<Number>,
}

/// A prompt cache. It holds the prompt of a context's previous call, and the `shared_prompt` of each body.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Cache")]
pub struct CacheFile {
    /// How long an entry lives (its TTL) after the start of the last call that used it. Default: that of the preset, or
    /// 5 min.
    pub lifetime: Option<SimDuration>,
    /// Shorter prompts are not cached. Default: that of the preset, or 0.
    pub min_tokens: Option<u32>,
    /// The price of a cached token as a multiple of the input price. Default: that of the preset. Without one, the price
    /// must be given.
    pub read_price_factor: Option<Number>,
    /// The price of writing a token as a multiple of the input price. Default: that of the preset, or 1.
    pub write_price_factor: Option<Number>,
}

/// How a provider counts calls against its quotas, and which attempts it bills.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Accounting")]
pub struct AccountingFile {
    /// Whether tokens that are read from the cache count. Default: true.
    pub counts_cached_tokens: Option<bool>,
    /// Whether a rejected attempt uses up a request. Default: false.
    pub counts_rejected_requests: Option<bool>,
    /// How many times an output token counts in a quota on input plus output tokens. Default: 1.
    pub output_weight: Option<Number>,
    /// How `max_tokens` counts. A call without it uses its actual output. Default: `ignored`.
    pub max_tokens_rule: Option<MaxTokensRule>,
    /// Whether the quotas per minute reset each minute. Default: false (they refill continuously).
    pub resets_each_minute: Option<bool>,
    /// Whether the quotas per day reset every 24 hours. Default: false (they refill continuously).
    pub resets_each_day: Option<bool>,
    /// The interval in which `requests_per_minute` is enforced in proportion, such as `"10 s"`. Default: 1 min.
    pub request_window: Option<SimDuration>,
    /// Whether the input of an attempt that fails or hangs is billed. Default: false.
    pub bills_failures: Option<bool>,
    /// Whether the server finishes and bills a call whose caller has left. Otherwise it stops at once, and bills the
    /// input and the output so far. Default: true, but false for a self-hosted model.
    pub finishes_abandoned_calls: Option<bool>,
    /// Whether a waiting call stays in the queue after its caller has left, so that the server serves and bills it. Many
    /// servers do that, and recover from a stall only at a lower load. Default: false (assumed), but the test of
    /// recovery tries both for a `server`.
    pub serves_abandoned_calls: Option<bool>,
}

/// A quota that several models can share, or one with any period.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Quota")]
pub struct QuotaFile {
    /// The name that the `quotas` of a model, or the `quota` of a tool, refer to.
    pub name: String,
    /// What the quota counts. Each model applies its own `accounting`.
    pub counts: Counted,
    /// The amount per period.
    pub limit: Positive,
    /// The period, such as `"5 h"`. Default: the quota is a total that is never restored.
    pub per: Option<SimDuration>,
    /// Whether the quota resets at the end of each period. Default: false (it refills continuously).
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub resets: bool,
    /// The most that a quota which refills continuously has available at once. Default: `limit`.
    pub burst: Option<Positive>,
}
