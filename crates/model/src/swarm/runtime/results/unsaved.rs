//! The asynchronous writes that each request has yet to get saved, and the steps that wait for them.

use std::collections::{BTreeMap, BTreeSet};

use crate::swarm::{AgentId, Task, TaskId};

/// A position in the order of the writes and the ends of steps in one request, with its subagents and its turns.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Ticket {
    /// The client and the number of the request.
    request: (u32, u32),
    serial: u64,
}

/// The unsaved writes. A step waits only for earlier ones, so that background work cannot keep its request from ending.
#[derive(Default)]
pub(super) struct Unsaved {
    writes: BTreeSet<Ticket>,
    /// The steps and turns that have ended, with their agents.
    waiting: BTreeMap<Ticket, (AgentId, TaskId)>,
    last_serial: u64,
}

impl Unsaved {
    /// The next position in the request of `task`.
    pub(super) fn ticket(&mut self, task: &Task) -> Ticket {
        self.last_serial += 1;
        Ticket { request: (task.client(), task.number()), serial: self.last_serial }
    }

    pub(super) fn add(&mut self, write: Ticket) {
        self.writes.insert(write);
    }

    pub(super) fn remove(&mut self, write: Ticket) {
        self.writes.remove(&write);
    }

    /// Lets `task` wait for the writes before `ticket`. Returns `false` if all are saved.
    pub(super) fn wait(&mut self, ticket: Ticket, agent: AgentId, task: TaskId) -> bool {
        let waits = self.has_writes_before(ticket);
        if waits {
            self.waiting.insert(ticket, (agent, task));
        }
        waits
    }

    /// Removes a step that has waited for the saved `write`, and waits for no other.
    pub(super) fn take_ready(&mut self, write: Ticket) -> Option<(AgentId, TaskId)> {
        let (first, _) = self.waiting.range(write..Ticket { serial: u64::MAX, ..write }).next()?;
        let ready = Some(*first).filter(|ticket| !self.has_writes_before(*ticket))?;
        self.waiting.remove(&ready)
    }

    fn has_writes_before(&self, ticket: Ticket) -> bool {
        self.writes.range(Ticket { serial: 0, ..ticket }..ticket).next().is_some()
    }
}
