//! Log: the partitions, the numbers of their events, and when events are replicated.

use std::collections::VecDeque;

use ceiling_core::kernel::SimTime;

use crate::swarm::{AgentId, StationId, TaskId};

/// One partition of the log.
#[derive(Clone, Debug)]
pub(super) struct Partition {
    pub(super) station: StationId,
    /// The number of the last event.
    last_number: u64,
    /// When all events so far are visible.
    visible_from: SimTime,
    /// The events that are not replicated yet, in order.
    replicating: VecDeque<TaskId>,
}

/// An event between its publication and its delivery.
#[derive(Clone, Copy, Debug)]
pub(super) struct Event {
    /// The task of another step that the same event is about.
    pub(super) next: Option<TaskId>,
    pub(super) number: u64,
    /// The number of the delivery before it to the same member.
    pub(super) previous: u64,
    pub(super) binding: Binding,
    /// The record whose update it announces as done, if those are ordered.
    pub(super) frees: Option<usize>,
}

/// Who gets an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Binding {
    /// Nobody yet: other events that the step needs are missing.
    Incomplete,
    /// The next member that is ready: none was as the event was appended.
    Unbound,
    /// This member: sending the delivery is part of the append.
    To(AgentId),
    /// The client: the event is an end of its workflow.
    Client,
}

impl Partition {
    pub(super) fn new(station: StationId) -> Self {
        Partition { station, last_number: 0, visible_from: SimTime::ZERO, replicating: VecDeque::new() }
    }

    /// Its sequencer begins to append the next event. Returns the event's number.
    pub(super) fn number(&mut self) -> u64 {
        self.last_number += 1;
        self.last_number
    }

    /// The event that was appended last is replicated at `replicated_at`. Returns when it is visible: not before the
    /// events before it.
    pub(super) fn visible_from(&mut self, replicated_at: SimTime) -> SimTime {
        self.visible_from = self.visible_from.max(replicated_at);
        self.visible_from
    }

    /// Queues the event about `task` until it is replicated.
    pub(super) fn replicate(&mut self, task: TaskId) {
        self.replicating.push_back(task);
    }

    /// Whether an event is not replicated yet.
    pub(super) fn is_replicating(&self) -> bool {
        !self.replicating.is_empty()
    }

    /// Removes and returns the next event, which is replicated now.
    pub(super) fn take_replicated(&mut self) -> TaskId {
        self.replicating.pop_front().expect("what is replicated was appended before")
    }
}

/// All events that are not delivered yet, by task.
#[derive(Clone, Debug, Default)]
pub(super) struct Events(Vec<Event>);

impl Events {
    /// An event about `task` and, after it, about the task `next`.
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
    fn no_event_is_seen_before_those_before_it() {
        let mut partition = Partition::new(StationId(0));
        assert_eq!([(); 3].map(|()| partition.number()), [1, 2, 3]);
        let seen = [5, 9, 7, 12].map(|ns| partition.visible_from(SimTime::from_ns(ns)).as_ns());
        assert_eq!(seen, [5, 9, 9, 12]);
    }
}
