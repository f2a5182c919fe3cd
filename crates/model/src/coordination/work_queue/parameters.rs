//! The scenario keys of the work queue.

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Bytes, Positive, Share};
use ceiling_core::random::Distribution;
use ceiling_core::stations::Scaling;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::coordination::registry::ParameterError;

/// Configuration of a work queue from which agents fetch jobs.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct WorkQueueParameters {
    /// Number of cores of the queue server. Default: 1 (assumed; a single-threaded server such as Redis).
    pub cores: NonZeroU32,
    /// How agents fetch jobs: `poll`, `long_poll` or `notified`. Default: `long_poll`.
    pub fetch: Fetch,
    /// Maximum number of jobs per fetch. The agent runs them sequentially. Default: 1.
    pub batch: NonZeroU32,
    /// CPU time to enqueue a job, in addition to `handle`. Default: 0 s (assumed to be included in `handle`).
    pub put: Distribution<SimDuration>,
    /// CPU time to look up jobs for a fetch, even if there are none, in addition to `handle`. Default: 0 s (assumed to
    /// be included in `handle`).
    pub take: Distribution<SimDuration>,
    /// CPU time to mark a job as done, in addition to `handle`. Default: 0 s (assumed to be included in `handle`).
    pub done: Distribution<SimDuration>,
    /// Time between reading a job and writing the claim to it. Other agents that fetch during this gap run the same
    /// job. Default: 0 s (claims are atomic).
    pub claim_gap: SimDuration,
    /// Time for which a claim is valid (the visibility timeout of SQS). A job that is not done by then is requeued for any
    /// agent (redelivery). There is no dead letter queue. Default: claims never expire.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lease: Option<SimDuration>,
    /// The autoscaler of the agents in this topology. Default: `agent.scaling`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub scaling: Option<Scaling>,
    /// CPU time for the queue to handle any message. Default: the same as for agent inboxes.
    pub handle: Option<SimDuration>,
    /// CPU time for the queue to send any message. Default: the same as for agent inboxes.
    pub send: Option<SimDuration>,
    /// Size of a job. Default: 512 B, the size of an outcome packet.
    pub job_bytes: Bytes,
    /// Size of a fetch request, and of an empty reply. Default: 64 B (assumed).
    pub fetch_bytes: Bytes,
    /// Size of the message that reports a finished job. Default: 512 B, the size of an outcome packet.
    pub done_bytes: Bytes,
    /// Size of the final response to the client of a multi-step workflow. Default: 512 B (assumed).
    pub final_bytes: Bytes,
}

/// How agents fetch jobs.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Fetch {
    /// Agents poll repeatedly, and the queue replies immediately.
    Poll(PollParameters),
    /// The queue holds a request until a job arrives or the request times out.
    LongPoll(LongPollParameters),
    /// The queue holds a request until a job arrives, without a timeout.
    Notified,
}

/// The delay before an agent polls again after an empty reply.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct PollParameters {
    /// Delay after the first empty reply. An agent that finishes a job polls immediately. Default: 1 s
    /// (assumed), or `max_delay` if that is shorter.
    pub interval: SimDuration,
    /// Backoff factor by which the delay grows after each further empty reply. Default: 1.
    pub factor: Positive,
    /// Maximum delay between polls. Must be at least `interval`. Default: 1 min, or `interval` if that is longer.
    pub max_delay: SimDuration,
    /// Shortens each delay by a random fraction of up to this value. Default: 0.
    pub jitter: Share,
}

impl Default for PollParameters {
    fn default() -> Self {
        PollParameters {
            interval: SimDuration::from_ms(1_000),
            factor: Positive::new(1.0).expect("1 is positive"),
            max_delay: SimDuration::from_ms(60_000),
            jitter: Share::ZERO,
        }
    }
}

/// Configuration of long polling.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct LongPollParameters {
    /// How long the queue holds a request. It then sends an empty reply, and the agent polls again immediately.
    /// Default: 20 s, the maximum of Amazon SQS.
    pub wait: SimDuration,
}

impl Default for LongPollParameters {
    fn default() -> Self {
        LongPollParameters { wait: SimDuration::from_ms(20_000) }
    }
}

impl Default for WorkQueueParameters {
    fn default() -> Self {
        let zero = Distribution::Constant(SimDuration::ZERO);
        WorkQueueParameters {
            cores: NonZeroU32::MIN,
            fetch: Fetch::LongPoll(LongPollParameters::default()),
            batch: NonZeroU32::MIN,
            put: zero.clone(),
            take: zero.clone(),
            done: zero,
            claim_gap: SimDuration::ZERO,
            lease: None,
            scaling: None,
            handle: None,
            send: None,
            job_bytes: Bytes::new(512),
            fetch_bytes: Bytes::new(64),
            done_bytes: Bytes::new(512),
            final_bytes: Bytes::new(512),
        }
    }
}

impl WorkQueueParameters {
    /// Returns the first invalid value or combination of values, if any.
    pub(super) fn validation_error(&self) -> Option<ParameterError> {
        let zero_delay = "the time between polls is zero, so simulated time might never advance";
        let above_zero = "use a duration greater than zero, such as \"1 s\"";
        match self.fetch {
            Fetch::Poll(poll) if poll.interval.is_zero() => {
                Some(("fetch.poll.interval", zero_delay, above_zero))
            }
            Fetch::Poll(poll) if poll.max_delay < poll.interval => {
                let message = "`max_delay` is shorter than `interval`";
                Some(("fetch.poll.max_delay", message, "set `max_delay` to at least `interval`"))
            }
            Fetch::Poll(poll) if poll.factor.get() < 1.0 => Some((
                "fetch.poll.factor",
                "a backoff factor below 1 would shrink the delay toward zero",
                "use a factor of at least 1",
            )),
            Fetch::LongPoll(poll) if poll.wait.is_zero() => Some((
                "fetch.long_poll.wait",
                zero_delay,
                "use a duration greater than zero, such as \"20 s\"",
            )),
            _ if self.lease.is_some_and(SimDuration::is_zero) => {
                let message = "the lease is zero, so every claim would expire immediately";
                Some((
                    "lease",
                    message,
                    "use a duration greater than zero, or remove the key so that claims never expire",
                ))
            }
            _ => None,
        }
    }
}
