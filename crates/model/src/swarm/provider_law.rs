//! The configuration of the model provider, and of the callers' timeouts and retries.

use ceiling_core::random::Sampler;

use super::{Discipline, Retry, StationShape};

/// The model service as a scenario sets it up.
#[derive(Clone, Debug)]
pub struct ProviderLaw {
    /// Calls that are served at the same time; `None`: all.
    pub concurrency: Option<u32>,
    /// By how much each further call lengthens all that are served, in proportion to a call alone.
    pub slowdown: f64,
    /// Places for calls that wait; `None` is without limit.
    pub queue_places: Option<u32>,
    /// How many tokens calls may take; `None`: any.
    pub tokens: Option<RateLimit>,
    /// How many calls are admitted; `None`: any.
    pub requests: Option<RateLimit>,
    /// How long who is refused waits, at least.
    pub retry_after: Sampler,
    /// What goes wrong with calls, and what callers do about it.
    pub mishaps: CallMishaps,
}

/// What goes wrong with calls that are not refused, and what callers do about it.
#[derive(Clone, Debug, Default)]
pub struct CallMishaps {
    /// Share of the calls that fail: they take as long as an answer.
    pub failure_ratio: f64,
    /// Share of the calls that are never answered.
    pub hang_ratio: f64,
    /// How long a caller waits for the answer to a try; `None`: for ever.
    pub timeout: Option<Sampler>,
    /// When a call is made again; `None`: as the provider says.
    pub retry: Option<CallRetry>,
}

impl CallMishaps {
    /// Whether anything can go wrong beside refusals, or callers have an end to their patience.
    pub fn are_possible(&self) -> bool {
        let fails = self.failure_ratio > 0.0 || self.hang_ratio > 0.0;
        fails || self.timeout.is_some() || self.retry.is_some()
    }
}

/// When a caller tries again.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct CallRetry {
    /// Tries in all; `None`: until one succeeds.
    pub try_count_max: Option<u16>,
    /// The waits between them.
    pub waits: Retry,
    /// Whether who is refused waits as long as the provider says, if that is longer.
    pub heeds_provider: bool,
}

/// A limit on what can be taken in a minute: tokens, or requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RateLimit {
    /// How many come back in a minute.
    pub per_minute: u32,
    /// How many can be taken at once when none were taken for long.
    pub burst: u32,
}

impl ProviderLaw {
    /// The number of calls at full speed that give the same throughput as a full batch.
    pub fn concurrency_at_full_speed(&self) -> Option<f64> {
        let calls = f64::from(self.concurrency?);
        Some(calls / (1.0 + self.slowdown * (calls - 1.0)))
    }

    /// The provider's station. An agent makes one call at a time, so `agent_count` cores mean no limit.
    pub(in crate::swarm) fn shape(&self, agent_count: u32) -> StationShape {
        StationShape {
            name: "provider",
            cores: self.concurrency.unwrap_or(agent_count),
            discipline: Discipline::Fifo,
            places: self.queue_places,
            send: None,
        }
    }
}
