//! The `[provider]` table.

use std::num::{NonZeroU16, NonZeroU32};

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Positive, Share};
use ceiling_core::random::Distribution;
use ceiling_core::stations::PoolSize;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::positive;

/// The model provider that all agents call, and its limits.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Provider")]
pub struct ProviderFile {
    /// The maximum number of calls served at the same time, or a timetable of it. Default: unlimited.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub concurrency: Option<PoolSize>,
    /// The slowdown from batching on a self-hosted model server. Each additional concurrent call lengthens all calls by
    /// this fraction of the time of a single call. Requires `concurrency`. Default: 0.
    #[serde(skip_serializing_if = "Share::is_zero")]
    pub slowdown: Share,
    /// The maximum number of calls that wait in the queue. Further calls are rejected. Requires `concurrency`.
    /// Default: unlimited.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queue_capacity: Option<u32>,
    /// The rate limit on input plus output tokens per minute (TPM). A call is rejected (HTTP 429) if too few tokens are
    /// available. Default: unlimited.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tokens_per_minute: Option<NonZeroU32>,
    /// The size of the token bucket: the most tokens that are available at once after an idle period. Default:
    /// `tokens_per_minute`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub burst_tokens: Option<NonZeroU32>,
    /// The rate limit on calls per minute (RPM). Further calls are rejected (HTTP 429). Default: unlimited.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub requests_per_minute: Option<NonZeroU32>,
    /// The size of the request bucket: the most calls that are admitted at once after an idle period. Default:
    /// `requests_per_minute`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub burst_requests: Option<NonZeroU32>,
    /// The distribution of the delay before a rejected call is retried. A rate-limited call waits at least until enough
    /// tokens or requests are available. Default: 1 s (assumed).
    pub retry_after: Distribution<SimDuration>,
    /// The fraction of calls that return an error (HTTP 5xx, such as 500 or 503) after the normal response time.
    /// Default: 0 (assumed).
    pub failures: Share,
    /// The fraction of calls that never get a response. Requires `timeout`. Default: 0 (assumed).
    pub hangs: Share,
    /// The distribution of the time that a caller waits for a response, including time in the queue. Default: no
    /// timeout.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub timeout: Option<Distribution<SimDuration>>,
    /// The retry policy for calls that are rejected, fail or time out. Default: retry after `retry_after` until the
    /// call succeeds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub retry: Option<CallRetryFile>,
}

/// The retry policy for model calls: exponential backoff with jitter.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "CallRetry")]
pub struct CallRetryFile {
    /// The maximum number of attempts, including the first. If the last attempt fails, the work is abandoned. Default:
    /// unlimited.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_attempts: Option<NonZeroU16>,
    /// The backoff delay before the second attempt. Default: 2 s (assumed).
    pub wait: SimDuration,
    /// The backoff factor by which the delay grows with each attempt, at least 1. Default: 2 (assumed).
    pub factor: Positive,
    /// The maximum delay, before jitter is added. Default: 1 min (assumed).
    pub max_delay: SimDuration,
    /// The maximum random addition to a delay, as a fraction of the delay. Default: 0.5 (assumed).
    pub jitter: Share,
    /// If true, a rejected caller waits for the provider's `retry_after` when that is longer than the backoff delay.
    /// Default: true.
    pub heeds_retry_after: bool,
}

impl Default for CallRetryFile {
    fn default() -> Self {
        CallRetryFile {
            max_attempts: None,
            wait: SimDuration::from_ms(2_000),
            factor: positive(2.0),
            max_delay: SimDuration::from_ms(60_000),
            jitter: Share::new(0.5).expect("0.5 is a valid fraction"),
            heeds_retry_after: true,
        }
    }
}

impl Default for ProviderFile {
    fn default() -> Self {
        ProviderFile {
            concurrency: None,
            slowdown: Share::ZERO,
            queue_capacity: None,
            tokens_per_minute: None,
            burst_tokens: None,
            requests_per_minute: None,
            burst_requests: None,
            retry_after: Distribution::Constant(SimDuration::from_ms(1_000)),
            failures: Share::ZERO,
            hangs: Share::ZERO,
            timeout: None,
            retry: None,
        }
    }
}
