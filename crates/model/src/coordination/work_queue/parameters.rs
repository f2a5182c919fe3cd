//! Parameters: the work queue as a scenario writes it.

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Bytes, Positive, Share};
use ceiling_core::random::Distribution;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::scaling::ScalingParameters;
use crate::coordination::registry::ParameterError;

/// The work queue as a scenario writes it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct WorkQueueParameters {
    /// Cores of the queue's server. One: a server that handles commands on one thread, as Redis does. Assumed.
    pub cores: NonZeroU32,
    /// How agents come to their work: `poll`, `long_poll` or `notified`.
    pub fetch: Fetch,
    /// Jobs that an agent takes at a time, if there are as many. It does one after the other.
    pub batch: NonZeroU32,
    /// CPU to store a job, beyond `handle`. Assumed to be part of that.
    pub put: Distribution<SimDuration>,
    /// CPU to look for work, whether or not there is any, beyond `handle`. Assumed to be part of that.
    pub take: Distribution<SimDuration>,
    /// CPU to note that a job is done, beyond `handle`. Assumed to be part of that.
    pub done: Distribution<SimDuration>,
    /// From reading which jobs wait until the claim to one of them is written: meanwhile others read the same, and do it
    /// too. None: a claim is atomic.
    pub claim_gap: SimDuration,
    /// How long a job is its agent's: one that is not done by then waits again for anybody. Left out: for ever.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lease: Option<SimDuration>,
    /// How agents come and go with what waits; the swarm's size is then the most there are. Left out: all are there.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub scaling: Option<ScalingParameters>,
    /// CPU of the queue to handle any message; left out, that of the agents' inboxes.
    pub handle: Option<SimDuration>,
    /// CPU of the queue to send any message; left out, that of the agents' inboxes.
    pub send: Option<SimDuration>,
    /// Length of a job. 512 B: an outcome packet.
    pub job_bytes: Bytes,
    /// Length of a question for work, and of the answer that there is none. Assumed.
    pub fetch_bytes: Bytes,
    /// Length of what an agent tells of a job that is done. 512 B: an outcome packet.
    pub done_bytes: Bytes,
    /// Length of the answer that a client gets when its workflow of several steps is done. Assumed.
    pub final_bytes: Bytes,
}

/// How agents come to their work.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Fetch {
    /// They ask again and again, and are answered at once.
    Poll(PollParameters),
    /// They ask, and the answer waits until there is work, or for a while.
    LongPoll(LongPollParameters),
    /// They ask once, and are told when there is work.
    Notified,
}

/// When an agent asks again that was told that there is nothing.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct PollParameters {
    /// After the first empty answer. Who has done its work asks at once. Assumed.
    pub interval: SimDuration,
    /// By how much the wait grows after each further one.
    pub factor: Positive,
    /// The longest wait. Left out: 1 min, or `interval` if that is longer.
    pub longest: SimDuration,
    /// Random part of a wait.
    pub jitter: Share,
}

impl Default for PollParameters {
    fn default() -> Self {
        PollParameters {
            interval: SimDuration::from_ms(1_000),
            factor: Positive::new(1.0).expect("one is above zero"),
            longest: SimDuration::from_ms(60_000),
            jitter: Share::ZERO,
        }
    }
}

/// How long the answer to a question waits for work.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct LongPollParameters {
    /// Then it says that there is none, and the agent asks again at once. 20 s: the longest that Amazon SQS waits.
    pub wait: SimDuration,
}

impl Default for LongPollParameters {
    fn default() -> Self {
        LongPollParameters { wait: SimDuration::from_ms(20_000) }
    }
}

impl Default for WorkQueueParameters {
    fn default() -> Self {
        let nothing = Distribution::Constant(SimDuration::ZERO);
        WorkQueueParameters {
            cores: NonZeroU32::MIN,
            fetch: Fetch::LongPoll(LongPollParameters::default()),
            batch: NonZeroU32::MIN,
            put: nothing.clone(),
            take: nothing.clone(),
            done: nothing,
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
    /// What makes no sense though its type allows it: the key, what is wrong, and what would fit.
    pub(super) fn contradiction(&self) -> Option<ParameterError> {
        let endless = "agents would ask without end at one instant";
        let above_zero = "write a duration above zero, such as \"1 s\"";
        if let Some(refusal) = self.scaling.and_then(|scaling| scaling.contradiction()) {
            return Some(refusal);
        }
        match self.fetch {
            Fetch::Poll(poll) if poll.interval.is_zero() => {
                Some(("fetch.poll.interval", endless, above_zero))
            }
            Fetch::Poll(poll) if poll.longest < poll.interval => {
                let message = "the longest wait is shorter than the first";
                Some(("fetch.poll.longest", message, "write `interval` or more"))
            }
            Fetch::Poll(poll) if poll.factor.get() < 1.0 => {
                Some(("fetch.poll.factor", "waits would become shorter and shorter", "write 1 or more"))
            }
            Fetch::Poll(poll) if poll.jitter.get() >= 1.0 => {
                let message = "a wait that is random altogether may be none";
                Some(("fetch.poll.jitter", message, "write a share below 1"))
            }
            Fetch::LongPoll(poll) if poll.wait.is_zero() => {
                Some(("fetch.long_poll.wait", endless, "write a duration above zero, such as \"20 s\""))
            }
            _ if self.lease.is_some_and(SimDuration::is_zero) => {
                let message = "no job would ever be anybody's";
                Some(("lease", message, "write a duration above zero, or leave it out"))
            }
            _ => None,
        }
    }
}
