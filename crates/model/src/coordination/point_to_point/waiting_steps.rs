//! Tracks the steps that are polling, and the earlier steps that each still polls for.
//!
//! Timers and polls refer to a slot in the table. A slot is reused only after its step has started, its timer has fired
//! for the last time, and all its polls are answered or lost.

use ceiling_core::kernel::{Pool, SimTime};

use super::super::dispatcher::Partners;
use crate::swarm::{AgentId, Fabric, Ports, StepSet, TaskId};

/// A waiting step.
#[derive(Clone, Copy, Debug)]
pub(super) struct Waiter {
    /// The agent that will run the step.
    pub(super) asker: AgentId,
    /// The agents of all steps of the workflow.
    pub(super) partners: Partners,
    /// The index of the workflow's first step among all steps in progress.
    first_index: u32,
    /// The watched steps that are not yet known to be done.
    pub(super) unknown: StepSet,
    /// Polls that are neither answered nor lost.
    pub(super) outstanding: u32,
    has_begun: bool,
    has_timer: bool,
}

/// All waiting steps.
#[derive(Clone, Debug, Default)]
pub(super) struct Waiting {
    table: Pool<Waiter>,
    /// For each step in progress, its slot in `table`, or `SENDS_NO_POLLS`.
    slots: Vec<u32>,
    /// For each step in progress, the time at which it finished, or `NOT_YET`.
    done_at: Vec<SimTime>,
}

const SENDS_NO_POLLS: u32 = u32::MAX;

const NOT_YET: SimTime = SimTime::MAX;

impl Waiting {
    /// Adds the steps of a new workflow, starting at `first_index`.
    pub(super) fn begin_workflow(&mut self, first_index: usize, step_count: usize) {
        let range = first_index..first_index + step_count;
        if self.slots.len() < range.end {
            self.slots.resize(range.end, SENDS_NO_POLLS);
            self.done_at.resize(range.end, NOT_YET);
        }
        self.slots[range.clone()].fill(SENDS_NO_POLLS);
        self.done_at[range].fill(NOT_YET);
    }

    /// Registers `step` as polling for the steps in `unknown`. Returns its slot, for which the caller must set a timer.
    pub(super) fn wait(
        &mut self,
        first_index: usize,
        step: u16,
        asker: AgentId,
        partners: Partners,
        unknown: StepSet,
    ) -> u32 {
        let waiter = Waiter {
            asker,
            partners,
            first_index: first_index as u32,
            unknown,
            outstanding: 0,
            has_begun: false,
            has_timer: true,
        };
        let slot = self.table.insert(waiter);
        self.slots[first_index + usize::from(step)] = slot;
        slot
    }

    pub(super) fn get_mut(&mut self, slot: u32) -> &mut Waiter {
        &mut self.table[slot as usize]
    }

    /// The slot of the step at `index`, if that step is polling.
    pub(super) fn slot(&self, index: usize) -> Option<u32> {
        self.slots.get(index).copied().filter(|slot| *slot != SENDS_NO_POLLS)
    }

    /// Marks the step at `index` as started.
    pub(super) fn begin(&mut self, index: usize) {
        if let Some(slot) = self.slot(index) {
            self.slots[index] = SENDS_NO_POLLS;
            self.table[slot as usize].has_begun = true;
        }
    }

    /// Records when the step at `index` finished.
    pub(super) fn note_done(&mut self, index: usize, now: SimTime) {
        if let Some(done_at) = self.done_at.get_mut(index) {
            *done_at = now;
        }
    }

    /// Handles a step's poll timer. Returns whether the step is still waiting. If not, the caller must not set the
    /// timer again.
    pub(super) fn on_timer(&mut self, slot: u32) -> bool {
        let waiter = &mut self.table[slot as usize];
        waiter.has_timer = !waiter.has_begun;
        let still_waits = waiter.has_timer;
        self.release_if_unused(slot);
        still_waits
    }

    /// Ends a poll. `seen` holds the polled agent and the time of its reported state, or is `None` if the poll or its
    /// reply was lost.
    pub(super) fn end_poll<P: Ports>(
        &mut self,
        slot: u32,
        seen: Option<(AgentId, SimTime)>,
        fabric: &Fabric<P>,
    ) {
        let waiter = &mut self.table[slot as usize];
        waiter.outstanding -= 1;
        if let Some((asked, seen_at)) = seen.filter(|_| !waiter.has_begun) {
            let done_at = |step: u16| self.done_at[waiter.first_index as usize + usize::from(step)];
            let is_known =
                |step: &u16| waiter.partners.at(*step, fabric) == asked && done_at(*step) <= seen_at;
            let known = waiter.unknown.iter().filter(is_known);
            waiter.unknown = known.fold(waiter.unknown, StepSet::without);
        }
        self.release_if_unused(slot);
    }

    /// Frees a slot once no timer or poll refers to it.
    fn release_if_unused(&mut self, slot: u32) {
        let waiter = &self.table[slot as usize];
        if waiter.has_begun && !waiter.has_timer && waiter.outstanding == 0 {
            self.table.release(slot);
        }
    }
}

/// All steps that `step` depends on, directly or indirectly, in the workflow of `task`.
pub(super) fn ancestors<P: Ports>(task: TaskId, step: u16, fabric: &Fabric<P>) -> StepSet {
    // Steps are in topological order, so one backward pass finds all ancestors.
    let mut ancestors = fabric.predecessors(task, step);
    for ancestor in (0..step).rev() {
        if ancestors.contains(ancestor) {
            ancestors = fabric.predecessors(task, ancestor).iter().fold(ancestors, StepSet::with);
        }
    }
    ancestors
}
