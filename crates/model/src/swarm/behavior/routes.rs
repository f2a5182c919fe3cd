//! The client's side of model calls: load balancing, retries, fallbacks and circuit breakers.

use ceiling_core::kernel::SimDuration;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::swarm::Retry;

/// The models that a call may go to, and what happens if they do not answer. Each model is also a route of its own.
#[derive(Clone, Debug)]
pub struct Route {
    /// The name that calls refer to.
    pub name: String,
    /// The models among which the route chooses.
    pub deployments: Vec<Deployment>,
    /// How the route chooses.
    pub balancing: Balancing,
    /// With `None` a caller retries without limit, after the provider's Retry-After time.
    pub retry: Option<RetryPolicy>,
    /// The index of the route that takes a call after its last attempt on this one.
    pub fallback: Option<u16>,
}

impl Route {
    /// The maximum number of deployments. A call marks those that it has tried in 64 bits.
    pub const DEPLOYMENTS_MAX: usize = 64;
}

/// A model in a route.
#[derive(Clone, Copy, Debug)]
pub struct Deployment {
    /// The index of the model.
    pub model: u16,
    /// Its weight, relative to the other deployments.
    pub weight: f64,
}

/// How a route chooses among its models.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Balancing {
    /// At random, in proportion to the weights.
    #[default]
    Random,
    /// In turn, in proportion to the weights.
    RoundRobin,
    /// The model with the fewest calls in progress per weight.
    LeastBusy,
    /// The same model for all calls with the same context, which keeps its prompt cache warm.
    Sticky,
}

/// When a caller repeats an attempt.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct RetryPolicy {
    /// The maximum number of attempts, including the first. `None` means unlimited.
    pub attempt_count_max: Option<u16>,
    /// The delays between attempts.
    pub backoff: Retry,
    /// Whether a rejected caller waits for the provider's Retry-After time if that is longer than the backoff.
    pub heeds_retry_after: bool,
    /// The longest Retry-After time that the caller waits for.
    pub retry_after_max: Option<SimDuration>,
    /// Whether the caller stops retrying at a longer one. Otherwise it uses its own delay.
    pub stops_at_long_retry_after: bool,
}

impl RetryPolicy {
    /// The delay after the attempt `number`, counted from zero, or `None` if that attempt was the last. `retry_after` is
    /// the provider's advice after a rejection, and `chance` a uniform draw between 0 and 1.
    pub fn delay(&self, number: u16, retry_after: Option<SimDuration>, chance: f64) -> Option<SimDuration> {
        if self.attempt_count_max.is_some_and(|count_max| number.saturating_add(1) >= count_max) {
            return None;
        }
        let backoff = self.backoff.wait(number, chance);
        match retry_after.filter(|_| self.heeds_retry_after) {
            Some(advice) if self.retry_after_max.is_none_or(|max| advice <= max) => Some(backoff.max(advice)),
            Some(_) if self.stops_at_long_retry_after => None,
            _ => Some(backoff),
        }
    }
}

/// When callers stop sending calls to a model. All callers share its state.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct BreakerConfig {
    /// The breaker opens after this many unanswered attempts in a row.
    pub consecutive_count: Option<u32>,
    /// The breaker opens if more than this fraction of the attempts in a window is unanswered.
    pub failure_ratio: Option<f64>,
    /// The least number of attempts in a window to which `failure_ratio` applies.
    pub attempt_count_min: u32,
    /// The length of a window.
    pub window: SimDuration,
    /// Whether the breaker opens at the first rate-limited attempt.
    pub opens_on_rate_limit: bool,
    /// How long the breaker stays open.
    pub cooldown: SimDuration,
    /// Whether the Retry-After time of a rejection takes precedence over `cooldown`.
    pub heeds_retry_after: bool,
    /// Whether a single call tests the model after the cooldown. Otherwise all calls resume.
    pub probes: bool,
}
