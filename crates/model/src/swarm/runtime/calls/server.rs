//! The server side of model calls: failures, batching and replicas. The server's station limits the concurrency and the queue.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::random::{Stream, mixed, uniform};
use ceiling_core::stations::Window;
use ceiling_serving::Fleet;

use super::batch::Batch;
use crate::swarm::behavior::models::ServerConfig;

/// A model server in a run.
pub(in crate::swarm) struct Server {
    config: ServerConfig,
    /// The calls in service, if they slow each other.
    batch: Option<Batch>,
    /// The replicas, if the model is self-hosted.
    fleet: Option<Fleet>,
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

impl Server {
    pub(super) fn new(config: ServerConfig, window: Window) -> Self {
        let fleet = config.hosting.map(|hosting| Fleet::new(hosting.fleet, window));
        Server {
            batch: Batch::new(config.slowdown),
            fleet: if config.pool.rule.is_some() { fleet.map(Fleet::closed) } else { fleet },
            outage_failure_ratio: 0.0,
            outage_hang_ratio: 0.0,
            config,
        }
    }

    pub(in crate::swarm) fn is_batched(&self) -> bool {
        self.batch.is_some()
    }

    #[inline]
    pub(super) fn batch(&mut self) -> Option<&mut Batch> {
        self.batch.as_mut()
    }

    #[inline]
    pub(super) fn fleet(&mut self) -> Option<&mut Fleet> {
        self.fleet.as_mut()
    }

    /// Draws the response to an attempt of the work with the random key `key`.
    #[inline]
    pub(super) fn response(&self, key: u64, attempt: u16) -> Response {
        let hang_ratio = self.config.hang_ratio + self.outage_hang_ratio;
        let no_answer_ratio = hang_ratio + self.config.failure_ratio + self.outage_failure_ratio;
        if no_answer_ratio == 0.0 {
            return Response::Answer;
        }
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

    /// The throughput in the window ÷ that of full batches; `None` unless 0 < slowdown ≤ 1. The occupied slots would
    /// understate the load, because small batches are faster.
    pub(super) fn batch_utilization(&mut self, now: SimTime, window: Window) -> Option<f64> {
        let served_ns = self.batch.as_mut().filter(|_| self.config.slowdown <= 1.0)?.served_ns(now, window);
        Some((served_ns / self.config.concurrency_at_full_speed()? / window.length().as_ns() as f64).min(1.0))
    }
}

/// The fractions of simultaneous faults add up.
fn add_or_remove(total: &mut f64, ratio: f64, is_added: bool) {
    *total = if is_added { *total + ratio } else { (*total - ratio).max(0.0) };
}
