//! Provider: the model service that all minds call, with its limits.
//!
//! The provider has three limits. *Concurrency*: so many calls are served at the same time, so many more wait, first
//! come first served, and the rest are refused. *Requests per minute*: so many calls are admitted. *Tokens per
//! minute*: a call takes the tokens that its decision reads and writes from a bucket as it is admitted, and is
//! refused if it finds too few; one that asks for more than the bucket can ever hold takes a full one. A call that is
//! refused for want of tokens or requests takes neither. What becomes of refused calls is in `calls.rs`.

use ceiling_core::internal::Pool;
use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::random::Sampler;
use ceiling_core::stations::{JobId, TokenBucket};

use crate::swarm::fabric::batching::Batch;
use crate::swarm::{Discipline, Retry, StationId, StationShape, Tag};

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

/// The provider in a run.
pub(in crate::swarm) struct Provider {
    pub(in crate::swarm) law: ProviderLaw,
    pub(in crate::swarm) station: StationId,
    /// The calls that it serves, if they slow each other.
    pub(in crate::swarm) batch: Option<Batch>,
    tokens: Option<TokenBucket>,
    requests: Option<TokenBucket>,
    /// Calls under way; a call's job names its place.
    calls: Pool<Call>,
    try_count: u32,
    /// Share of the calls that fail beside the usual ones, as long as something is wrong with the provider.
    pub(in crate::swarm) outage_failure_ratio: f64,
    /// The share that hangs, beyond what its law says.
    pub(in crate::swarm) outage_hang_ratio: f64,
}

/// A call under way.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) struct Call {
    /// The decision that holds the mind.
    pub(in crate::swarm) decision: JobId,
    /// Its own job, at the provider or at rest.
    pub(in crate::swarm) job: JobId,
    /// Nominal time before the problem is solved from scratch, and for that.
    pub(in crate::swarm) times: (SimDuration, SimDuration),
    /// What it reads and writes.
    pub(in crate::swarm) tokens: u64,
    /// Which of all tries the present one is: the timeout of another is void.
    pub(in crate::swarm) try_number: u32,
    /// When the present try began.
    pub(in crate::swarm) tried_at: SimTime,
    /// When the caller stops waiting for it.
    pub(in crate::swarm) waits_until: SimTime,
    /// How the present try ends if nothing comes before.
    pub(in crate::swarm) end: CallEnd,
}

/// How a try ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::swarm) enum CallEnd {
    /// With an answer.
    Answer,
    /// With an error.
    Failure,
    /// Not at all.
    Silence,
}

impl ProviderLaw {
    /// The station that a swarm of `agent_count` calls. A mind makes one call at a time: without a limit all
    /// of them are served.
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

impl Provider {
    pub(in crate::swarm) fn new(law: ProviderLaw, station: StationId) -> Self {
        let bucket = |limit: RateLimit| TokenBucket::full(limit.per_minute, limit.burst);
        let (tokens, requests) = (law.tokens.map(bucket), law.requests.map(bucket));
        Provider {
            batch: Batch::of(&law),
            law,
            station,
            tokens,
            requests,
            calls: Pool::default(),
            try_count: 0,
            outage_failure_ratio: 0.0,
            outage_hang_ratio: 0.0,
        }
    }

    /// Whether only so many calls are served at the same time.
    pub(in crate::swarm) fn limits_calls(&self) -> bool {
        self.law.concurrency.is_some()
    }

    /// Takes a request and its tokens, or neither. Returns how many tokens were taken.
    ///
    /// # Errors
    /// If there are too few of either: returns how long it takes until there are enough.
    pub(in crate::swarm) fn admit(&mut self, now: SimTime, tokens: u64) -> Result<u32, SimDuration> {
        let request_wait = self.requests.as_mut().map_or(SimDuration::ZERO, |requests| requests.wait(now, 1));
        let token_wait = self.tokens.as_mut().map_or(SimDuration::ZERO, |bucket| bucket.wait(now, tokens));
        let wait = request_wait.max(token_wait);
        if !wait.is_zero() {
            return Err(wait);
        }
        if let Some(requests) = &mut self.requests {
            requests.take(now, 1)?;
        }
        self.tokens.as_mut().map_or(Ok(0), |bucket| bucket.take(now, tokens))
    }

    /// The time until both buckets are full.
    pub(in crate::swarm) fn refill_time(&self, now: SimTime) -> SimDuration {
        let buckets = self.tokens.iter().chain(&self.requests);
        buckets.map(|bucket| bucket.clone().wait(now, u64::MAX)).max().unwrap_or_default()
    }

    pub(in crate::swarm) fn insert(&mut self, call: Call) -> Tag {
        Tag(self.calls.insert(call))
    }

    /// Takes out a call that has ended: its timeout is void.
    pub(in crate::swarm) fn remove(&mut self, tag: Tag) -> Call {
        self.calls.release(tag.0);
        let call = &mut self.calls[tag.0 as usize];
        std::mem::replace(call, Call { try_number: 0, ..*call })
    }

    pub(in crate::swarm) fn call(&self, tag: Tag) -> &Call {
        &self.calls[tag.0 as usize]
    }

    pub(in crate::swarm) fn call_mut(&mut self, tag: Tag) -> &mut Call {
        &mut self.calls[tag.0 as usize]
    }

    /// The number of a new try.
    pub(in crate::swarm) fn number_try(&mut self) -> u32 {
        self.try_count = self.try_count.wrapping_add(1).max(1);
        self.try_count
    }
}
