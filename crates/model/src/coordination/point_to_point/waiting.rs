//! Waiting: the waiting steps that poll, each with the steps that it does not yet know to be done.
//!
//! Timers and polls refer to a slot of the table. It is used again once the step has begun, its timer has fired for the
//! last time, and all of its polls are answered or lost.

use ceiling_core::internal::Pool;
use ceiling_core::kernel::SimTime;

use super::super::dispatcher::Partners;
use crate::swarm::{AgentId, Fabric, Ports, StepSet, TaskId};

/// A waiting step.
#[derive(Clone, Copy, Debug)]
pub(super) struct Waiter {
    /// The agent whose step it is.
    pub(super) asker: AgentId,
    /// The agents that do the steps of its workflow.
    pub(super) partners: Partners,
    /// The index of its workflow's first step among all steps in progress.
    first_place: u32,
    /// The steps that it polls for: it does not know yet that they are done.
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
    /// By index among all steps in progress: the slot of a step that polls, else `SENDS_NO_POLLS`.
    slots: Vec<u32>,
    /// By index among all steps in progress: when the step was done.
    done_at: Vec<SimTime>,
}

/// The step sends no polls.
const SENDS_NO_POLLS: u32 = u32::MAX;

/// The step is not done.
const NOT_YET: SimTime = SimTime::MAX;

impl Waiting {
    /// Adds the steps of a workflow that begins, the first of them at `first_place`.
    pub(super) fn begin_workflow(&mut self, first_place: usize, step_count: usize) {
        let places = first_place..first_place + step_count;
        if self.slots.len() < places.end {
            self.slots.resize(places.end, SENDS_NO_POLLS);
            self.done_at.resize(places.end, NOT_YET);
        }
        self.slots[places.clone()].fill(SENDS_NO_POLLS);
        self.done_at[places].fill(NOT_YET);
    }

    /// `step` of that workflow waits, and polls for `unknown`. Returns its slot, for which the caller sets a timer.
    pub(super) fn wait(
        &mut self,
        first_place: usize,
        step: u16,
        asker: AgentId,
        partners: Partners,
        unknown: StepSet,
    ) -> u32 {
        let waiter = Waiter {
            asker,
            partners,
            first_place: first_place as u32,
            unknown,
            outstanding: 0,
            has_begun: false,
            has_timer: true,
        };
        let slot = self.table.insert(waiter);
        self.slots[first_place + usize::from(step)] = slot;
        slot
    }

    pub(super) fn get_mut(&mut self, slot: u32) -> &mut Waiter {
        &mut self.table[slot as usize]
    }

    /// The slot of the step at `place`, if it waits and polls.
    pub(super) fn slot(&self, place: usize) -> Option<u32> {
        self.slots.get(place).copied().filter(|slot| *slot != SENDS_NO_POLLS)
    }

    /// The step at `place` begins.
    pub(super) fn begin(&mut self, place: usize) {
        if let Some(slot) = self.slot(place) {
            self.slots[place] = SENDS_NO_POLLS;
            self.table[slot as usize].has_begun = true;
        }
    }

    /// The step at `place` is done.
    pub(super) fn note_done(&mut self, place: usize, now: SimTime) {
        if let Some(done_at) = self.done_at.get_mut(place) {
            *done_at = now;
        }
    }

    /// The timer of a step has fired. Returns whether the step still waits; if not, the timer is not set again.
    pub(super) fn on_timer(&mut self, slot: u32) -> bool {
        let waiter = &mut self.table[slot as usize];
        waiter.has_timer = !waiter.has_begun;
        let still_waits = waiter.has_timer;
        self.release_if_over(slot);
        still_waits
    }

    /// A poll of a step has ended: its reply shows the state of an agent at an instant, or it was lost (`None`).
    pub(super) fn end_poll<P: Ports>(
        &mut self,
        slot: u32,
        seen: Option<(AgentId, SimTime)>,
        fabric: &Fabric<P>,
    ) {
        let waiter = &mut self.table[slot as usize];
        waiter.outstanding -= 1;
        if let Some((asked, seen_at)) = seen.filter(|_| !waiter.has_begun) {
            let done_at = |step: u16| self.done_at[waiter.first_place as usize + usize::from(step)];
            let is_known =
                |step: &u16| waiter.partners.at(*step, fabric) == asked && done_at(*step) <= seen_at;
            let known = waiter.unknown.iter().filter(is_known);
            waiter.unknown = known.fold(waiter.unknown, StepSet::without);
        }
        self.release_if_over(slot);
    }

    /// Frees a slot if no timer and no poll refers to it any more.
    fn release_if_over(&mut self, slot: u32) {
        let waiter = &self.table[slot as usize];
        if waiter.has_begun && !waiter.has_timer && waiter.outstanding == 0 {
            self.table.release(slot);
        }
    }
}

/// All steps that come before `step` in the workflow of `task`.
pub(super) fn ancestors<P: Ports>(task: TaskId, step: u16, fabric: &Fabric<P>) -> StepSet {
    // Steps are in topological order, so one loop backwards finds all ancestors.
    let mut ancestors = fabric.predecessors(task, step);
    for ancestor in (0..step).rev() {
        if ancestors.contains(ancestor) {
            ancestors = fabric.predecessors(task, ancestor).iter().fold(ancestors, StepSet::with);
        }
    }
    ancestors
}
