//! Provider file: the model service that all minds call, as a scenario writes it.

use std::num::{NonZeroU16, NonZeroU32};

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Positive, Share};
use ceiling_core::random::Distribution;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::positive;

/// The model service that all minds call, and its limits.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Provider")]
pub struct ProviderFile {
    /// Calls that are served at the same time. Left out: all that minds make.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub concurrency: Option<NonZeroU32>,
    /// By how much each further call lengthens all that are served at the same time, in proportion to a call alone: a model
    /// server of one's own. Left out: not at all.
    #[serde(skip_serializing_if = "Share::is_zero")]
    pub slowdown: Share,
    /// Places for further calls, which wait first come first served; beyond them calls are refused. Left
    /// out: without limit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queue_places: Option<u32>,
    /// Tokens that calls may take in a minute, read and written ones together; a call that finds too few
    /// is refused. Left out: any number.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tokens_per_minute: Option<NonZeroU32>,
    /// Tokens that can be taken at once when none were taken for long. Left out: those of a minute.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub burst_tokens: Option<NonZeroU32>,
    /// Calls that are admitted in a minute; one beyond them is refused. Left out: any number.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub requests_per_minute: Option<NonZeroU32>,
    /// Calls that are admitted at once when there were none for long. Left out: those of a minute.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub burst_requests: Option<NonZeroU32>,
    /// How long a refused call waits until it is made again; refused for want of tokens or requests, at least
    /// until they will be there. Assumed.
    pub retry_after: Distribution<SimDuration>,
    /// Share of the calls that fail after the time of an answer. Assumed: none.
    pub failures: Share,
    /// Share of the calls that are never answered. Assumed: none.
    pub hangs: Share,
    /// How long a caller waits for an answer before it hangs up. Left out: as long as it takes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub timeout: Option<Distribution<SimDuration>>,
    /// When callers try again what was refused, failed or timed out. Left out: after `retry_after`, until it succeeds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub retry: Option<CallRetryFile>,
}

/// When callers try again.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "CallRetry")]
pub struct CallRetryFile {
    /// Tries in all, the first one included; behind the last one the work is given up. Left out: until one succeeds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tries: Option<NonZeroU16>,
    /// Until the second try. 2 s: assumed.
    pub wait: SimDuration,
    /// By which each further wait is longer, at least 1. Assumed.
    pub factor: Positive,
    /// The longest wait, before jitter. Assumed.
    pub longest: SimDuration,
    /// The random part of a wait, in proportion to it. Assumed.
    pub jitter: Share,
    /// Whether who is refused waits as long as the provider says, if that is longer.
    pub heeds_retry_after: bool,
}

impl Default for CallRetryFile {
    fn default() -> Self {
        CallRetryFile {
            tries: None,
            wait: SimDuration::from_ms(2_000),
            factor: positive(2.0),
            longest: SimDuration::from_ms(60_000),
            jitter: Share::new(0.5).expect("one half is a share"),
            heeds_retry_after: true,
        }
    }
}

impl Default for ProviderFile {
    fn default() -> Self {
        ProviderFile {
            concurrency: None,
            slowdown: Share::ZERO,
            queue_places: None,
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
