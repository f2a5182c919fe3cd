//! The links from a frame to its groups, and from a group to its members. Only a run that can cancel work keeps them.
//!
//! A link is not removed when its target ends. [Canceling](super::canceling) checks each link that it follows.

use ceiling_core::stations::JobId;

use super::BodyRunner;
use super::quorums::Failure;
use crate::swarm::Ports;
use crate::swarm::runtime::engine::Engine;
use crate::swarm::setback::Setback;
use crate::swarm::state::workflow::WorkflowId;

/// What a run must know to cancel work.
#[derive(Debug, Default)]
pub(super) struct Watches {
    /// By group.
    groups: Vec<Watch>,
    /// By frame: the groups that it has started since it last had none.
    forks: Vec<Vec<u32>>,
    /// By workflow slot: why a subagent has failed.
    causes: Vec<Option<Setback>>,
    /// A reusable buffer for the frames that are being canceled.
    pub(super) victims: Vec<Victim>,
}

/// The progress of one group.
#[derive(Debug, Default)]
pub(super) struct Watch {
    /// All that it has started, in that order.
    pub(super) members: Vec<Member>,
    /// The number of its members that have ended without a failure.
    pub(super) ended_count: u32,
    /// The number of those that their `probability` has skipped. They count as if they had not started.
    pub(super) skipped_count: u32,
    /// The latest failure of a member that its quorum has done without.
    pub(super) failure: Option<Failure>,
    /// The timeout of a group in the background.
    pub(super) timer: Option<JobId>,
}

/// Something that a group has started.
#[derive(Clone, Copy, Debug)]
pub(super) enum Member {
    /// A branch, or a subagent in its parent's process.
    Frame(u32),
    Subagent(WorkflowId),
    /// The first frame of a subagent. If several agents run the subagent, each has one.
    BodyOfSubagent(u32),
}

/// A frame that is being canceled.
#[derive(Clone, Copy, Debug)]
pub(super) struct Victim {
    pub(super) frame: u32,
    /// The frame that has started it, if that is being canceled too.
    pub(super) parent: Option<u32>,
}

impl Watch {
    /// The number of its members that have succeeded.
    pub(super) fn done_count(&self) -> u32 {
        self.ended_count - self.skipped_count
    }
}

impl Watches {
    pub(super) fn of_group(&mut self, group: u32) -> &mut Watch {
        slot(&mut self.groups, group as usize)
    }

    pub(super) fn forks_of(&mut self, frame: u32) -> &mut Vec<u32> {
        slot(&mut self.forks, frame as usize)
    }

    pub(super) fn cause_of(&mut self, subagent: WorkflowId) -> &mut Option<Setback> {
        slot(&mut self.causes, subagent.slot().expect("a subagent is a workflow"))
    }

    /// The number of members of a running group that have succeeded, and whether it has a timeout.
    pub(super) fn progress(&self, group: u32) -> (u32, bool) {
        let watch = &self.groups[group as usize];
        (watch.done_count(), watch.timer.is_some())
    }
}

impl BodyRunner {
    pub(super) fn watches(&mut self) -> &mut Watches {
        self.watches.as_mut().expect("only a run with a timeout or a quorum cancels work")
    }

    /// Links a new group to its frame, and starts its timeout.
    #[inline(never)]
    pub(super) fn watch_group<P: Ports>(&mut self, engine: &mut Engine<P>, index: u32) {
        let group = self.groups[index as usize];
        let timeout = self.program.fork_at(group.op).0.timeout;
        let timer = timeout.map(|timeout| self.start_timer_of_group(engine, index, timeout));
        let frame = self.table.get(group.frame);
        frame.asked_at = engine.now();
        let is_first = frame.group_count == 0;
        let forks = self.watches().forks_of(group.frame);
        if is_first {
            forks.clear();
        }
        forks.push(index);
        let watch = self.watches().of_group(index);
        watch.members.clear();
        *watch = Watch { members: std::mem::take(&mut watch.members), timer, ..Watch::default() };
    }

    #[inline]
    pub(super) fn watch_member(&mut self, group: u32, member: Member) {
        if let Some(watches) = &mut self.watches {
            watches.of_group(group).members.push(member);
            if let Member::Subagent(workflow) = member {
                *watches.cause_of(workflow) = None;
            }
        }
    }
}

fn slot<T: Default>(table: &mut Vec<T>, index: usize) -> &mut T {
    if table.len() <= index {
        table.resize_with(index + 1, T::default);
    }
    &mut table[index]
}
