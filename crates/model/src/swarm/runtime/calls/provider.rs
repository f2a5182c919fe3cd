//! The server side of model calls: rate limits, failures and batching.
//!
//! The provider's station limits the concurrency and the queue. A call takes one request and all its tokens from the
//! token buckets when it is admitted, or neither if it is rejected. A call that is larger than the bucket is admitted
//! when the bucket is full, and leaves it in debt.

use ceiling_core::internal::Stream;
use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::random::{mixed, uniform};
use ceiling_core::stations::{TokenBucket, Window};

use super::batch::Batch;
use crate::swarm::{ProviderLaw, RateLimit, StationId};

/// The model provider in a run.
pub(in crate::swarm) struct Provider {
    config: ProviderLaw,
    station: StationId,
    /// The calls in service, if they slow each other.
    batch: Option<Batch>,
    tokens: Option<TokenBucket>,
    requests: Option<TokenBucket>,
    /// The additional fraction of calls that fail because of current faults.
    outage_failure_ratio: f64,
    /// The additional fraction of calls that hang because of current faults.
    outage_hang_ratio: f64,
}

/// How an admitted attempt ends, unless it times out first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Response {
    Answer,
    Error,
    Hang,
}

impl Provider {
    pub(super) fn new(config: ProviderLaw, station: StationId) -> Self {
        let bucket = |limit: RateLimit| TokenBucket::full(limit.per_minute, limit.burst);
        Provider {
            station,
            batch: Batch::new(config.slowdown),
            tokens: config.tokens.map(bucket),
            requests: config.requests.map(bucket),
            outage_failure_ratio: 0.0,
            outage_hang_ratio: 0.0,
            config,
        }
    }

    #[inline]
    pub(in crate::swarm) fn station(&self) -> StationId {
        self.station
    }

    pub(in crate::swarm) fn limits_concurrency(&self) -> bool {
        self.config.concurrency.is_some()
    }

    pub(in crate::swarm) fn is_batched(&self) -> bool {
        self.batch.is_some()
    }

    pub(super) fn batch(&mut self) -> Option<&mut Batch> {
        self.batch.as_mut()
    }

    /// Takes a request and its tokens. Returns the number of tokens that were taken.
    ///
    /// # Errors
    /// If either bucket has too little: returns the time until both have enough.
    pub(super) fn admit(&mut self, now: SimTime, tokens: u64) -> Result<u32, SimDuration> {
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

    /// Draws the response to an attempt of the work with the random key `key`.
    pub(super) fn response(&self, key: u64, attempt: u16) -> Response {
        let hang_ratio = self.config.mishaps.hang_ratio + self.outage_hang_ratio;
        let no_answer_ratio = hang_ratio + self.config.mishaps.failure_ratio + self.outage_failure_ratio;
        match uniform(mixed(Stream::ATTEMPT_END.draw(key), attempt.into())) {
            chance if chance < hang_ratio => Response::Hang,
            chance if chance < no_answer_ratio => Response::Error,
            _ => Response::Answer,
        }
    }

    /// Draws the Retry-After time of an attempt that was rejected or has failed.
    pub(super) fn retry_after(&self, key: u64, attempt: u16) -> SimDuration {
        self.config.retry_after.duration(mixed(Stream::RETRY_AFTER.draw(key), attempt.into()))
    }

    /// Starts or ends a fault that makes a fraction of the calls fail.
    pub(in crate::swarm) fn change_failures(&mut self, ratio: f64, begins: bool) {
        add_or_remove(&mut self.outage_failure_ratio, ratio, begins);
    }

    /// Starts or ends a fault that makes a fraction of the calls hang.
    pub(in crate::swarm) fn change_hangs(&mut self, ratio: f64, begins: bool) {
        add_or_remove(&mut self.outage_hang_ratio, ratio, begins);
    }

    /// The time until both buckets are full.
    pub(in crate::swarm) fn refill_time(&self, now: SimTime) -> SimDuration {
        let buckets = self.tokens.iter().chain(&self.requests);
        buckets.map(|bucket| bucket.clone().wait(now, u64::MAX)).max().unwrap_or_default()
    }

    /// A model server's throughput in the window ÷ that of full batches; `None` unless 0 < slowdown ≤ 1. Its occupied
    /// slots would understate the load, because small batches are faster.
    pub(in crate::swarm) fn batch_utilization(&mut self, now: SimTime, window: Window) -> Option<f64> {
        let served_ns = self.batch.as_mut().filter(|_| self.config.slowdown <= 1.0)?.served_ns(now, window);
        Some((served_ns / self.config.concurrency_at_full_speed()? / window.length().as_ns() as f64).min(1.0))
    }
}

/// The fractions of simultaneous faults add up.
fn add_or_remove(total: &mut f64, ratio: f64, is_added: bool) {
    *total = if is_added { *total + ratio } else { (*total - ratio).max(0.0) };
}
