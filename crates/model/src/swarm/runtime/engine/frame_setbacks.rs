//! The setbacks of each frame of a body, in a run that can cancel work.
//!
//! A quorum can do without a branch, so the failure of a frame need not abandon its request. Its cause is held here, and is
//! reported only if the request fails.

use ceiling_core::kernel::{SimDuration, SimTime};

use crate::swarm::TaskId;
use crate::swarm::setback::Setback;

/// By task slot: the record of a frame, if the task is its latency account.
#[derive(Debug, Default)]
pub(in crate::swarm) struct FrameSetbacks(Vec<Option<Record>>);

#[derive(Clone, Copy, Debug)]
struct Record {
    opened_at: SimTime,
    cause: Option<Setback>,
    /// The time of its failed attempts.
    failed_time: SimDuration,
}

impl FrameSetbacks {
    #[inline(never)]
    pub(in crate::swarm) fn open(&mut self, account: TaskId, now: SimTime) {
        self.0.resize(self.0.len().max(account.index() + 1), None);
        self.0[account.index()] =
            Some(Record { opened_at: now, cause: None, failed_time: SimDuration::ZERO });
    }

    /// Ends the record of a frame. Returns the cause of its failure, if it has one.
    pub(in crate::swarm) fn close(&mut self, account: TaskId) -> Option<Setback> {
        self.0[account.index()].take()?.cause
    }

    /// Records why a frame fails, unless it has an earlier cause. Returns `false` if `account` belongs to no running frame.
    pub(in crate::swarm) fn blame(&mut self, account: TaskId, cause: Setback) -> bool {
        self.record(account).map(|record| record.cause.get_or_insert(cause)).is_some()
    }

    pub(in crate::swarm) fn add_failed_attempt(&mut self, account: TaskId, time: SimDuration) {
        self.record(account).into_iter().for_each(|record| record.failed_time += time);
    }

    /// The time for which a frame has run until `instant`, without its failed attempts, which already count as wasted.
    pub(in crate::swarm) fn spent(&mut self, account: TaskId, instant: SimTime) -> SimDuration {
        let spent = |record: &mut Record| instant.since(record.opened_at).saturating_sub(record.failed_time);
        self.record(account).map(spent).unwrap_or_default()
    }

    fn record(&mut self, account: TaskId) -> Option<&mut Record> {
        self.0.get_mut(account.index())?.as_mut()
    }
}
