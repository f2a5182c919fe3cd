//! The partitions of the log, with their sequence numbers and replication state.

use std::collections::VecDeque;

use ceiling_core::kernel::SimTime;

use crate::swarm::{AgentId, StationId, TaskId};

/// One partition of the log.
#[derive(Clone, Debug)]
pub(super) struct Partition {
    pub(super) station: StationId,
    /// The sequence number of the latest event.
    last_number: u64,
    /// The time at which all events appended so far are visible.
    visible_from: SimTime,
    /// Events that are still being replicated, in log order.
    replicating: VecDeque<TaskId>,
}

/// An event between its publication and its delivery.
#[derive(Clone, Copy, Debug)]
pub(super) struct Event {
    /// The task of the next step that the same event triggers.
    pub(super) next: Option<TaskId>,
    pub(super) number: u64,
    /// The sequence number of the previous delivery to the same member.
    pub(super) previous: u64,
    pub(super) binding: Binding,
    /// With `orders_records`, the shared record whose update this event reports as finished.
    pub(super) frees: Option<usize>,
}

/// The recipient of an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Binding {
    /// No recipient yet, because the step still needs other events.
    Incomplete,
    /// The next member to become ready. No member was ready during the append.
    Unbound,
    /// This member. The append includes the CPU time to send the delivery.
    To(AgentId),
    /// The client, because the event comes from a final step of the workflow.
    Client,
}

impl Partition {
    pub(super) fn new(station: StationId) -> Self {
        Partition { station, last_number: 0, visible_from: SimTime::ZERO, replicating: VecDeque::new() }
    }

    /// Allocates the sequence number of the next event.
    pub(super) fn number(&mut self) -> u64 {
        self.last_number += 1;
        self.last_number
    }

    /// Returns when the latest event becomes visible: at `replicated_at`, but not before any earlier event.
    pub(super) fn visible_from(&mut self, replicated_at: SimTime) -> SimTime {
        self.visible_from = self.visible_from.max(replicated_at);
        self.visible_from
    }

    /// Queues the event for `task` until it is replicated.
    pub(super) fn replicate(&mut self, task: TaskId) {
        self.replicating.push_back(task);
    }

    /// Whether any event is still being replicated.
    pub(super) fn is_replicating(&self) -> bool {
        !self.replicating.is_empty()
    }

    /// Dequeues the oldest event, whose replication has finished.
    pub(super) fn take_replicated(&mut self) -> TaskId {
        self.replicating.pop_front().expect("a replication timer fires only for an appended event")
    }
}

/// Undelivered events, indexed by task.
#[derive(Clone, Debug, Default)]
pub(super) struct Events(Vec<Event>);

impl Events {
    /// Adds an event for `task`. `next` links to another task that the same event triggers.
    pub(super) fn insert(&mut self, task: TaskId, next: Option<TaskId>) {
        let event = Event { next, number: 0, previous: 0, binding: Binding::Incomplete, frees: None };
        if self.0.len() <= task.index() {
            self.0.resize(task.index() + 1, event);
        }
        self.0[task.index()] = event;
    }

    pub(super) fn get(&self, task: TaskId) -> &Event {
        &self.0[task.index()]
    }

    pub(super) fn get_mut(&mut self, task: TaskId) -> &mut Event {
        &mut self.0[task.index()]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn events_become_visible_in_log_order() {
        let mut partition = Partition::new(StationId(0));
        assert_eq!([(); 3].map(|()| partition.number()), [1, 2, 3]);
        let seen = [5, 9, 7, 12].map(|ns| partition.visible_from(SimTime::from_ns(ns)).as_ns());
        assert_eq!(seen, [5, 9, 9, 12]);
    }
}
