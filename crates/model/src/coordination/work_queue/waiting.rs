//! Waiting: the jobs that nobody has claimed.

use std::collections::VecDeque;

use ceiling_core::kernel::{SimDuration, SimTime};

use crate::coordination::waiting_list::WaitingList;
use crate::swarm::TaskId;

/// The jobs of one role that nobody has claimed.
#[derive(Clone, Debug, Default)]
pub(super) struct Waiting {
    pub(super) waiting: WaitingList,
    /// By place of a task: since when it waits.
    pub(super) since: Vec<SimTime>,
    /// By place of a task: its length when it was put. Its context may grow while it waits.
    pub(super) bytes: Vec<u32>,
    /// Jobs that somebody has read, and until when the claim is not written.
    pub(super) read: VecDeque<(TaskId, SimTime)>,
}

impl Waiting {
    pub(super) fn put(&mut self, task: TaskId, priority: u8, bytes: u32, now: SimTime) {
        if self.since.len() <= task.index() {
            self.since.resize(task.index() + 1, SimTime::ZERO);
            self.bytes.resize(task.index() + 1, 0);
        }
        self.bytes[task.index()] = bytes;
        self.since[task.index()] = now;
        self.waiting.push(task, priority);
    }

    /// How long the oldest job has waited.
    pub(super) fn age(&self, now: SimTime) -> SimDuration {
        let oldest = self.waiting.firsts().map(|task| now - self.since[task.index()]);
        oldest.max().unwrap_or(SimDuration::ZERO)
    }
}
