//! The queue of unclaimed jobs.

use std::collections::VecDeque;

use ceiling_core::kernel::SimTime;

use crate::swarm::TaskId;
use crate::swarm::waiting_list::WaitingList;

/// The unclaimed jobs of one role.
#[derive(Clone, Debug, Default)]
pub(super) struct Waiting {
    pub(super) waiting: WaitingList,
    /// The time at which each job was enqueued, indexed by task.
    pub(super) since: Vec<SimTime>,
    /// The size of each job when it was enqueued, indexed by task. Its context may grow while it waits.
    pub(super) bytes: Vec<u32>,
    /// Jobs that an agent has read, each with the time at which its claim is written.
    pub(super) read: VecDeque<(TaskId, SimTime)>,
    /// Whether the fabric was last told that jobs wait.
    pub(super) is_reported: bool,
}

impl Waiting {
    /// Records the size and the time of a job that is enqueued.
    pub(super) fn note_put(&mut self, task: TaskId, bytes: u32, now: SimTime) {
        if self.since.len() <= task.index() {
            self.since.resize(task.index() + 1, SimTime::ZERO);
            self.bytes.resize(task.index() + 1, 0);
        }
        self.bytes[task.index()] = bytes;
        self.since[task.index()] = now;
    }
}
