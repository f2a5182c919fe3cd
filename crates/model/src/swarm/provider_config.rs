//! The model provider, and the model that it stands for.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{OwnQuota, ResourceId, Server};
use ceiling_core::random::Sampler;
use ceiling_core::stations::Renewal;

use super::Retry;
use super::behavior::models::{ModelConfig, Models, PROVIDER, ServerConfig};
use super::behavior::quotas::{Accounting, Counted, Quota};
use super::behavior::routes::{Balancing, Deployment, Route};
use super::token_time::TokenConfig;

/// The configuration of the model provider.
#[derive(Clone, Debug)]
pub struct ProviderConfig {
    /// The maximum number of calls in service at the same time. `None` means unlimited.
    pub concurrency: Option<u32>,
    /// The time that each additional concurrent call adds to every call in service, as a fraction of a single call's
    /// duration.
    pub slowdown: f64,
    /// The queue capacity. `None` means unlimited.
    pub queue_places: Option<u32>,
    /// The rate limit on tokens, if any.
    pub tokens: Option<RateLimit>,
    /// The rate limit on requests, if any.
    pub requests: Option<RateLimit>,
    /// The Retry-After time: the minimum delay that the provider asks of a rejected caller.
    pub retry_after: Sampler,
    /// The failure rates of calls, and the callers' timeout and retry policy.
    pub mishaps: CallMishaps,
}

/// The ways in which admitted calls fail, and the callers' timeout and retry policy.
#[derive(Clone, Debug, Default)]
pub struct CallMishaps {
    /// The fraction of calls that fail. A failure takes as long as an answer.
    pub failure_ratio: f64,
    /// The fraction of calls that are never answered.
    pub hang_ratio: f64,
    /// The timeout of each attempt. With `None` a caller waits forever.
    pub timeout: Option<Sampler>,
    /// The retry policy. With `None` a caller retries without limit, after the provider's Retry-After time.
    pub retry: Option<CallRetry>,
}

impl CallMishaps {
    /// Whether calls can fail, hang or time out, or callers have a retry policy.
    pub fn are_possible(&self) -> bool {
        let fails = self.failure_ratio > 0.0 || self.hang_ratio > 0.0;
        fails || self.timeout.is_some() || self.retry.is_some()
    }
}

/// The retry policy for model calls.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct CallRetry {
    /// The maximum number of attempts, including the first. `None` means unlimited.
    pub try_count_max: Option<u16>,
    /// The backoff between attempts.
    pub waits: Retry,
    /// Whether a rejected caller waits for the provider's Retry-After time if that is longer than the backoff.
    pub heeds_provider: bool,
}

/// A token-bucket rate limit on tokens or requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RateLimit {
    /// The refill rate, per minute.
    pub per_minute: u32,
    /// The size of the bucket: the amount available at once after an idle period.
    pub burst: u32,
}

impl ProviderConfig {
    /// The one model that the provider stands for. Its calls take no time beyond that of their steps.
    pub fn to_models(&self) -> Models {
        let quota = |counts, own: OwnQuota, limit: Option<RateLimit>| {
            let (RateLimit { per_minute, burst }, period) = (limit?, SimDuration::from_ms(60_000));
            Some(Quota {
                id: ResourceId::Quota(Server::Provider, own),
                key: format!("{PROVIDER}.{}", own.key()),
                counts,
                capacity: burst.into(),
                renewal: Renewal::Continuous { amount: per_minute.into(), period },
                allows_debt: true,
                starts_spent: false,
            })
        };
        let tokens = quota(Counted::Tokens, OwnQuota::Tokens, self.tokens);
        let quotas: Vec<Quota> =
            tokens.into_iter().chain(quota(Counted::Requests, OwnQuota::Requests, self.requests)).collect();
        let model = ModelConfig {
            name: PROVIDER.to_owned(),
            server: 0,
            quotas: (0..quotas.len() as u16).collect(),
            accounting: Accounting::PLAIN,
            latency: TokenConfig { base_s: 0.0, per_output_s: 0.0, per_input_s: 0.0 },
            latency_factor: None,
            max_tokens: None,
            prices: None,
            cache: None,
            breaker: None,
            timeout: self.mishaps.timeout.clone(),
            rejection_time: SimDuration::ZERO,
            bills_failures: true,
            finishes_abandoned: false,
            serves_abandoned: false,
        };
        let server = ServerConfig {
            id: Server::Provider,
            concurrency: self.concurrency,
            slowdown: self.slowdown,
            queue_capacity: self.queue_places,
            retry_after: self.retry_after.clone(),
            failure_ratio: self.mishaps.failure_ratio,
            hang_ratio: self.mishaps.hang_ratio,
            hosting: None,
        };
        let route = Route {
            name: PROVIDER.to_owned(),
            deployments: vec![Deployment { model: 0, weight: 1.0 }],
            balancing: Balancing::Random,
            retry: self.mishaps.retry.map(Into::into),
            fallback: None,
        };
        Models {
            list: vec![model],
            servers: vec![server],
            quotas,
            routes: vec![route],
            default_route: 0,
            counts_offered_load: false,
        }
    }

    /// The number of calls at full speed that give the same throughput as a full batch.
    pub fn concurrency_at_full_speed(&self) -> Option<f64> {
        let calls = f64::from(self.concurrency?);
        Some(calls / (1.0 + self.slowdown * (calls - 1.0)))
    }
}
