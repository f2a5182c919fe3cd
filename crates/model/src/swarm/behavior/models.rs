//! The models that agents call: their servers, latency, prices and prompt caches.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{ByToken, ResourceId, Server};
use ceiling_core::random::Sampler;
use ceiling_core::stations::Renewal;
use ceiling_serving::FleetConfig;

use super::quotas::{Accounting, Counted, Quota};
use super::routes::{BreakerConfig, RetryPolicy, Route};
use crate::swarm::token_time::TokenConfig;
use crate::swarm::{Discipline, PoolConfig, StationShape};

/// The name of the default model, and of its server and route.
pub const PROVIDER: &str = "provider";

/// All models of a scenario. Without any, a step takes its duration, and makes no call that could wait or fail.
#[derive(Clone, Debug, Default)]
pub struct Models {
    /// The models.
    pub list: Vec<ModelConfig>,
    /// The servers that run them.
    pub servers: Vec<ServerConfig>,
    /// The quotas that they count against.
    pub quotas: Vec<Quota>,
    /// A route for each model, in the same order, and then the routes over several models.
    pub routes: Vec<Route>,
    /// The index of the route that a step without a body calls.
    pub default_route: u16,
    /// What times the call of a step without a body.
    pub timing: CallTiming,
    /// The timeout of each model that shares the default server and has none of its own.
    pub default_timeout: Option<Sampler>,
    /// The retry policy of each model that shares the default server and has none of its own.
    pub default_retry: Option<RetryPolicy>,
    /// The prices of a million tokens that no named model bills.
    pub default_prices: Option<ByToken<f64>>,
}

/// What times the model call of a step without a body.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum CallTiming {
    /// The call takes the step's duration. There is at most one model, which only sets limits.
    #[default]
    ByStep,
    /// The call takes the model's latency, unless the step's duration is drawn or recorded.
    ByModel,
}

/// A model.
#[derive(Clone, Debug)]
pub struct ModelConfig {
    /// The name that calls refer to.
    pub name: String,
    /// The index of its server.
    pub server: u16,
    /// The indices of its quotas.
    pub quotas: Vec<u16>,
    /// How calls count against the quotas.
    pub accounting: Accounting,
    /// The service time of a call. Tokens from the prompt cache take no time.
    pub latency: TokenConfig,
    /// A random factor on the service time, with the mean 1.
    pub latency_factor: Option<Sampler>,
    /// The limit on the output of a call that sets none.
    pub max_tokens: Option<u32>,
    /// The price of one token of each kind, in [`MONEY_UNITS`](super::quotas::MONEY_UNITS).
    pub prices: Option<ByToken<u64>>,
    /// The prompt cache.
    pub cache: Option<CacheConfig>,
    /// The circuit breaker of its callers.
    pub breaker: Option<BreakerConfig>,
    /// The timeout of each attempt. With `None` a caller waits forever.
    pub timeout: Option<Sampler>,
    /// The silence after which a caller leaves a stream that hangs, if that is before its timeout.
    pub silence_max: Option<SimDuration>,
    /// The time until a caller learns of a rejection.
    pub rejection_time: SimDuration,
    /// Whether the input of an attempt that fails or hangs is billed.
    pub bills_failures: bool,
    /// Whether the server finishes a call whose caller has left, and bills all of it.
    pub finishes_abandoned: bool,
    /// Whether such a call also stays in the queue, if its service has not begun.
    pub serves_abandoned: bool,
}

/// The server of one or more models. It has a station.
#[derive(Clone, Debug)]
pub struct ServerConfig {
    /// The provider, or the model that has a server of its own.
    pub id: Server,
    /// The maximum number of calls in service at the same time. `None` means unlimited.
    pub concurrency: Option<u32>,
    /// The time that each additional concurrent call adds to every call, as a fraction of a single call's duration.
    pub slowdown: f64,
    /// The queue capacity. `None` means unlimited.
    pub queue_capacity: Option<u32>,
    /// The minimum delay that the server asks of a rejected caller.
    pub retry_after: Sampler,
    /// The fraction of calls that fail. A failure takes as long as an answer.
    pub failure_ratio: f64,
    /// The fraction of calls that are never answered.
    pub hang_ratio: f64,
    /// The replicas of a self-hosted model. They determine the duration of each call.
    pub hosting: Option<Hosting>,
    /// The machines, which are the replicas if it has any.
    pub pool: PoolConfig,
}

/// The replicas of a self-hosted model, and how well their parameters are known.
#[derive(Clone, Copy, Debug)]
pub struct Hosting {
    /// The replicas.
    pub fleet: FleetConfig,
    /// The most calls per replica in the measurements that the timing was fitted to.
    pub measured_call_count: Option<f64>,
    /// Whether those measurements did not determine the prefill cost.
    pub is_prefill_guessed: bool,
}

/// A prompt cache.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CacheConfig {
    /// How long an entry lives after its last use.
    pub lifetime: SimDuration,
    /// Shorter prompts are not cached.
    pub tokens_min: u32,
}

impl Models {
    /// Whether there is no model to call.
    pub fn is_empty(&self) -> bool {
        self.list.is_empty()
    }

    /// Whether utilization includes the calls that a model has not taken.
    #[inline]
    pub fn counts_offered_load(&self) -> bool {
        self.timing == CallTiming::ByModel
    }

    /// The server that models share unless they have their own, if there is one.
    pub fn default_server(&self) -> Option<&ServerConfig> {
        self.servers.first().filter(|server| server.id == Server::Provider)
    }

    /// The indices of the quotas of the default server.
    pub fn default_quotas(&self) -> impl Iterator<Item = u16> {
        let is_default = |quota: &Quota| matches!(quota.id, ResourceId::Quota(Server::Provider, _));
        (0..).zip(&self.quotas).filter_map(move |(index, quota)| is_default(quota).then_some(index))
    }

    /// The amount per minute that the first continuous quota on `counts` allows.
    pub fn allowed_per_minute(&self, counts: Counted) -> Option<f64> {
        match self.quotas.iter().find(|quota| quota.counts == counts)?.renewal {
            Renewal::Continuous { amount, period } => Some(amount as f64 * (60.0 / period.as_s())),
            Renewal::FixedWindow(_) | Renewal::Never => None,
        }
    }

    /// The first model of a route.
    pub fn first_of(&self, route: u16) -> &ModelConfig {
        &self.list[usize::from(self.routes[usize::from(route)].deployments[0].model)]
    }

    /// The replicas of a model, if it is self-hosted.
    #[inline]
    pub fn hosting(&self, model: &ModelConfig) -> Option<&Hosting> {
        self.servers[usize::from(model.server)].hosting.as_ref()
    }

    /// The servers of the self-hosted models.
    pub fn hosted(&self) -> impl Iterator<Item = (&ServerConfig, &Hosting)> {
        self.servers.iter().filter_map(|server| Some((server, server.hosting.as_ref()?)))
    }

    /// Whether a call can be too large for a quota or for a KV cache.
    pub fn can_be_oversized(&self) -> bool {
        self.quotas.iter().any(|quota| !quota.allows_debt) || self.has_kv_limit()
    }

    /// Whether a self-hosted model has a KV cache that can fill.
    pub fn has_kv_limit(&self) -> bool {
        self.hosted().any(|(_, hosting)| hosting.fleet.kv_tokens.is_some())
    }

    /// Whether attempts can fail, hang or time out, or callers have a retry policy.
    pub fn have_failures(&self) -> bool {
        self.servers.iter().any(|server| server.failure_ratio > 0.0 || server.hang_ratio > 0.0)
            || self.list.iter().any(|model| model.timeout.is_some())
            || self.routes.iter().any(|route| route.retry.is_some())
    }

    /// Whether attempts can fail, or there is a default timeout or retry policy, even if every model replaces it.
    pub fn expect_failures(&self) -> bool {
        self.have_failures() || self.default_timeout.is_some() || self.default_retry.is_some()
    }

    /// Whether the default retry policy limits the attempts.
    pub fn have_default_attempt_limit(&self) -> bool {
        self.default_retry.is_some_and(|retry| retry.attempt_count_max.is_some())
    }

    /// Whether a call can end without an answer.
    pub fn can_abandon(&self) -> bool {
        let is_bounded =
            |retry: RetryPolicy| retry.attempt_count_max.is_some() || retry.stops_at_long_retry_after;
        self.routes.iter().filter_map(|route| route.retry).any(is_bounded)
            || self.quotas.iter().any(|quota| !quota.allows_debt && quota.counts != Counted::Requests)
            || self.quotas.iter().any(|quota| quota.renewal == Renewal::Never)
            || self.has_kv_limit()
    }
}

impl ModelConfig {
    /// The cost of tokens in [`MONEY_UNITS`](super::quotas::MONEY_UNITS); 0 without prices.
    #[inline]
    pub fn cost<T: Copy + Into<u128>>(&self, tokens: ByToken<T>) -> u128 {
        let Some(prices) = self.prices else { return 0 };
        tokens.zip(prices, |count, price| count.into() * u128::from(price)).values().iter().sum()
    }
}

impl ServerConfig {
    /// The number of calls at full speed that give the same throughput as a full batch.
    pub fn concurrency_at_full_speed(&self) -> Option<f64> {
        let calls = f64::from(self.concurrency?);
        Some(calls / (1.0 + self.slowdown * (calls - 1.0)))
    }

    pub(in crate::swarm) fn shape(&self) -> StationShape {
        StationShape {
            name: PROVIDER,
            cores: self.concurrency.unwrap_or(u32::MAX),
            discipline: Discipline::Fifo,
            places: self.queue_capacity,
            send: None,
        }
    }
}
