//! The steps that each agent has been given, and whose results have yet to count.
//!
//! When an agent is dropped, a copy of each such step restarts, and the original becomes *void*. A void task stays where it
//! is, whether on the network, in a queue or in a lookup. It passes on as a no-op, and ends when its agent would report it.
//! Nothing has to search for it, and a plane frees its agent in the usual order.

use std::collections::BTreeMap;

use ceiling_core::kernel::SimDuration;

use super::Engine;
use crate::swarm::{AgentId, Ports, TaskId, Work};

/// The duties of all agents.
#[derive(Default)]
pub(in crate::swarm) struct Duties {
    /// By task slot.
    states: Vec<State>,
    /// By agent, and in the order in which they were given.
    open: BTreeMap<(AgentId, u64), Duty>,
    last_serial: u64,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum State {
    #[default]
    None,
    Open(AgentId, u64),
    Void,
}

/// A step that an agent has been given.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) struct Duty {
    pub(in crate::swarm) task: TaskId,
    /// The work before the agent's execution changed it.
    pub(in crate::swarm) work: Work,
    /// Whether that execution has begun. Only a run with rules for repeated tasks records this.
    pub(in crate::swarm) has_begun: bool,
    /// The duration of that execution, once it has finished.
    pub(in crate::swarm) spent: Option<SimDuration>,
}

impl Duties {
    /// Makes `task` a duty of `agent`. Returns `false` if it is a duty already, or void.
    pub(in crate::swarm) fn open(&mut self, agent: AgentId, task: TaskId, work: Work) -> bool {
        self.states.resize(self.states.len().max(task.index() + 1), State::None);
        let is_new = self.states[task.index()] == State::None;
        if is_new {
            self.last_serial += 1;
            self.states[task.index()] = State::Open(agent, self.last_serial);
            self.open.insert((agent, self.last_serial), Duty { task, work, has_begun: false, spent: None });
        }
        is_new
    }

    /// Records that the execution of `task` has begun.
    pub(in crate::swarm) fn note_begun(&mut self, task: TaskId) {
        if let Some(State::Open(agent, serial)) = self.states.get(task.index()) {
            self.open.entry((*agent, *serial)).and_modify(|duty| duty.has_begun = true);
        }
    }

    /// Records that the execution of `task` has finished after `spent`.
    pub(in crate::swarm) fn note_finished(&mut self, task: TaskId, spent: SimDuration) {
        if let Some(State::Open(agent, serial)) = self.states.get(task.index()) {
            self.open.entry((*agent, *serial)).and_modify(|duty| duty.spent = Some(spent));
        }
    }

    #[inline(never)]
    fn close(&mut self, task: TaskId) {
        if let Some(State::Open(agent, serial)) = self.states.get_mut(task.index()).map(std::mem::take) {
            self.open.remove(&(agent, serial));
        }
    }

    pub(in crate::swarm) fn has_any(&self, agent: AgentId) -> bool {
        self.open.range((agent, 0)..=(agent, u64::MAX)).next().is_some()
    }

    /// Removes the oldest duty of `agent`, and makes its task void.
    pub(in crate::swarm) fn take_oldest(&mut self, agent: AgentId) -> Option<Duty> {
        let key = *self.open.range((agent, 0)..=(agent, u64::MAX)).next()?.0;
        self.open.remove(&key).inspect(|duty| self.states[duty.task.index()] = State::Void)
    }
}

impl<P: Ports> Engine<P> {
    /// Whether `task` is a step whose agent was dropped, and whose result does not count.
    #[inline]
    pub(in crate::swarm) fn is_void(&self, task: TaskId) -> bool {
        self.roster.get().is_some_and(|roster| roster.duties.states.get(task.index()) == Some(&State::Void))
    }

    /// Records that the result of `task` counts, or that the task has ended.
    #[inline(always)]
    pub(in crate::swarm) fn close_duty(&mut self, task: TaskId) {
        if let Some(roster) = self.roster.get_mut() {
            roster.duties.close(task);
        }
    }
}
