//! Interrupted needs: what becomes of a decision's call and units when its mind stops, or changes its speed.

use ceiling_core::stations::JobId;

use super::Fabric;
use super::holding::CALL;
use crate::swarm::state::job::Stage;
use crate::swarm::{Ports, Tag};

impl<P: Ports> Fabric<P> {
    /// The mind of a decision has failed: its call is cancelled, and what it holds is given back. Returns whether it was
    /// held by these, so that no event of its own is pending.
    pub(super) fn release_needs(&mut self, decision: JobId) -> bool {
        let tag = std::mem::replace(&mut self.plant.jobs.get_mut(decision).message.tag, Tag::NONE);
        if tag == Tag::NONE {
            return false;
        }
        if tag.0 & CALL != 0 {
            self.cancel_call(Tag(tag.0 & !CALL));
            return true;
        }
        let holding = self.holdings.as_mut().expect("there are resources").get_mut(tag);
        let (call, present) = (holding.call.take(), holding.present.take());
        call.into_iter().for_each(|call| self.cancel_call(call));
        present.into_iter().for_each(|job| self.cancel_unit(job));
        self.give_back(tag);
        call.is_some() || present.is_some()
    }

    /// Whether a decision waits for its call or a unit, or has a part under one: so no event of its own is pending.
    pub(super) fn awaits_others(&self, decision: JobId) -> bool {
        let tag = self.message(decision).tag;
        let Some(holdings) = self.holdings.as_ref().filter(|_| tag.0 & CALL == 0) else {
            return tag != Tag::NONE;
        };
        let holding = holdings.table.get(tag.0 as usize);
        holding.is_some_and(|holding| holding.call.is_some() || holding.present.is_some())
    }

    /// The job of a decision has another place.
    pub(super) fn move_decision(&mut self, to: JobId) {
        let tag = self.message(to).tag;
        if let Some(holdings) = self.holdings.as_mut().filter(|_| tag.0 & CALL == 0) {
            holdings.get_mut(tag).decision = Some(to);
        }
    }

    /// A unit is not waited for any more, or given back in the middle of its part.
    fn cancel_unit(&mut self, job: JobId) {
        let station = self.message(job).to;
        let (job, has_begun) = match self.stage(job) {
            Stage::Holding => self.withdraw(station, job),
            _ => (self.plant.jobs.leave_behind(job), false),
        };
        self.plant.jobs.remove(job);
        if has_begun {
            self.give_turn(station);
        }
    }
}
