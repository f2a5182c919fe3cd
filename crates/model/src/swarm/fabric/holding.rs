//! Holding: what work needs beside its agent, in so many units: a lock, a pool of connections, slots.
//!
//! ```text
//! mind taken ─▶ a unit of each that it holds throughout, in turn ─▶ work ─▶ a unit of each that it needs for a part
//!               kept until the end                                          given back after that part
//! ```
//!
//! A resource is a station with a core for each unit: who finds none waits, first come first served, or asks again after
//! a while. The mind is held meanwhile. A workflow of several steps may also hold units as a whole, from before its
//! first step until its client is told.
//!
//! *Charged*: the wait for a unit is a wait at a station, a part that is done under one is decide. *Not charged*: the
//! messages by which a unit is taken and given back.

use ceiling_core::internal::Pool;
use ceiling_core::internal::Stream;
use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::random::mixed;
use ceiling_core::stations::{Admission, JobId, VisitTable};

use super::Fabric;
use crate::swarm::state::job::Stage;
use crate::swarm::{
    Event, Fate, HeldResources, Kind, Message, Needs, Part, Party, Ports, Recorder, ResourceLaw, StationId,
    Tag, TaskId,
};

/// Marks the word of a decision that names its call, and not what it holds.
pub(super) const CALL: u32 = 1 << 31;

/// Who holds what in a run.
pub(super) struct Holdings {
    resources: HeldResources,
    /// Work that needs anything.
    pub(super) table: Pool<Holding>,
}

/// What one piece of work holds.
#[derive(Clone, Debug, Default)]
pub(super) struct Holding {
    /// The decision that holds the mind; none for a workflow as a whole.
    pub(super) decision: Option<JobId>,
    /// How many needs have been met or begun.
    met_count: usize,
    /// Units that are given back at its end.
    kept: Vec<(StationId, JobId)>,
    /// Since when it waits for the present unit.
    asked_at: SimTime,
    /// The unit that it waits for, or holds for a part.
    pub(super) present: Option<JobId>,
    /// The call by which it is decided.
    pub(super) call: Option<Tag>,
}

impl Holdings {
    pub(super) fn new(resources: HeldResources) -> Option<Self> {
        (!resources.laws.is_empty()).then(|| Holdings { resources, table: Pool::default() })
    }

    fn needs(&self, step: Option<u16>) -> &Needs {
        &self.resources.needs[step.map_or(0, usize::from)]
    }

    fn open(&mut self, decision: Option<JobId>) -> Tag {
        let place = self.table.reuse_or(Holding::default);
        let holding = &mut self.table[place as usize];
        (holding.decision, holding.met_count, holding.present, holding.call) = (decision, 0, None, None);
        Tag(place)
    }

    pub(super) fn get_mut(&mut self, tag: Tag) -> &mut Holding {
        &mut self.table[tag.0 as usize]
    }
}

impl<P: Ports> Fabric<P> {
    /// Whether the step or task that `task` is needs any resource.
    #[inline]
    pub(super) fn needs_resources(&self, task: TaskId) -> bool {
        !P::IS_PLAIN
            && self
                .holdings
                .as_ref()
                .is_some_and(|holdings| !holdings.needs(self.tasks.get(task).step()).is_empty())
    }

    /// The mind of a decision is taken: the decision needs what it needs, one after the other.
    pub(super) fn take_resources(&mut self, decision: JobId) {
        let holdings = self.holdings.as_mut().expect("something is needed");
        let tag = holdings.open(Some(decision));
        let entry = self.plant.jobs.get_mut(decision);
        entry.message.tag = tag;
        let task = entry.message.task;
        self.meet_next_need(tag, task);
    }

    /// Takes the next unit, or begins the work once it has all that it holds throughout. Returns whether there was
    /// anything left to do.
    fn meet_next_need(&mut self, tag: Tag, task: TaskId) -> bool {
        let step = self.tasks.get(task).step();
        let holdings = self.holdings.as_mut().expect("something is needed");
        let place = holdings.get_mut(tag).met_count;
        holdings.get_mut(tag).met_count += 1;
        let needs = holdings.needs(step);
        let throughout_count = needs.throughout.len();
        if let Some(&resource) = needs.throughout.get(place) {
            self.ask_for(resource, tag, task);
        } else if place == throughout_count {
            let decision = holdings.get_mut(tag).decision.expect("it is a mind that works");
            self.work(decision);
        } else if let Some(&(resource, _)) = needs.for_parts.get(place - throughout_count - 1) {
            self.ask_for(resource, tag, task);
        } else {
            return false;
        }
        true
    }

    /// The work of a decision that has what it needs begins.
    pub(super) fn work(&mut self, decision: JobId) {
        if self.calls_provider() {
            return self.call(decision);
        }
        let Message { task, to: station, .. } = self.message(decision);
        let times = self.choose(task);
        let demand = self.answer_demand(task, times);
        let demand = self.under_faults(station, decision, demand);
        let ends_at = self.now() + demand;
        let visit = self.plant.jobs.visit_mut(decision);
        visit.demand = ends_at - visit.began_at;
        self.calendar.schedule(ends_at, Event::Served { station, job: decision });
    }

    fn ask_for(&mut self, resource: u16, tag: Tag, task: TaskId) {
        let station = self.plant.resource(resource.into());
        let message = Message { tag, ..Message::new(Party::Client, station, task, 0, Kind(0)) };
        let job = self.plant.jobs.insert(message, Stage::Holding);
        let now = self.now();
        let holding = self.holdings.as_mut().expect("something is needed").get_mut(tag);
        (holding.asked_at, holding.present) = (now, Some(job));
        self.queue_for_unit(job);
    }

    /// A unit is taken, waited for, or asked for later.
    fn queue_for_unit(&mut self, job: JobId) {
        let Message { to: station, tag, task, .. } = self.message(job);
        let law = self.law_of(station);
        if law.kills && !self.plant.has_free_core(station) {
            self.doom(task, Fate::GivenUp);
            self.plant.jobs.get_mut(job).stage = Stage::Asking;
            return self.calendar.schedule(self.now(), Event::Resent { job });
        }
        if let Some(rest) = law.asks_again.as_ref().filter(|_| !self.plant.has_free_core(station)) {
            let entry = self.plant.jobs.get(job);
            let word =
                mixed(Stream::RESOURCE_RETRY.draw(self.tasks.get(task).work.key), entry.attempt.into());
            let again_at = self.now() + rest.duration(word);
            let entry = self.plant.jobs.get_mut(job);
            entry.stage = Stage::Asking;
            entry.attempt = entry.attempt.saturating_add(1);
            return self.calendar.schedule(again_at, Event::Resent { job });
        }
        self.plant.jobs.get_mut(job).stage = Stage::Holding;
        if self.arrive(station, job, SimDuration::ZERO) == Admission::Begins {
            self.begin_turn(job, tag);
        }
    }

    /// Begins the service of a job of the fabric's own whose turn it is.
    fn begin_turn(&mut self, job: JobId, tag: Tag) {
        self.end_wait(job);
        let demand = self.known_demand(job);
        self.begin(job, tag, demand);
    }

    /// A core is free at a station whose jobs are all the fabric's own: who is next begins.
    pub(super) fn give_turn(&mut self, station: StationId) {
        if let Some(turn) = self.take_turn(station) {
            self.begin_turn(turn, self.message(turn).tag);
        }
    }

    /// A decision is made by a call. The decision's own job names it, or what it holds.
    pub(super) fn note_call(&mut self, decision: JobId, call: Tag) {
        let tag = &mut self.plant.jobs.get_mut(decision).message.tag;
        match &mut self.holdings {
            Some(holdings) if *tag != Tag::NONE => holdings.get_mut(*tag).call = Some(call),
            _ => *tag = Tag(call.0 | CALL),
        }
    }

    /// The call of a decision has ended.
    pub(super) fn forget_call(&mut self, decision: JobId) {
        let tag = &mut self.plant.jobs.get_mut(decision).message.tag;
        if tag.0 & CALL != 0 {
            *tag = Tag::NONE;
        } else if let Some(holdings) = &mut self.holdings {
            holdings.get_mut(*tag).call = None;
        }
    }

    /// A unit that was not free is asked for again, unless the work was given up for want of it: then its decision ends, and
    /// is returned.
    pub(super) fn ask_again(&mut self, job: JobId) -> Option<JobId> {
        let Message { task, to: station, tag, .. } = self.message(job);
        self.charge(task, self.now(), Part::StationWait);
        if self.law_of(station).kills {
            self.tasks.get_mut(task).skip_work();
            self.plant.jobs.remove(job);
            let holding = self.holdings.as_mut().expect("something is needed").get_mut(tag);
            holding.present = None;
            return holding.decision;
        }
        self.queue_for_unit(job);
        None
    }

    fn law_of(&self, station: StationId) -> &ResourceLaw {
        let place = self.plant.resource_index(station).expect("units are those of a resource");
        &self.holdings.as_ref().expect("there are resources").resources.laws[place]
    }

    /// For how long a unit is held that has been taken; nothing for one that is kept until the end.
    pub(super) fn holding_demand(&self, job: JobId) -> SimDuration {
        self.part_time(job).unwrap_or(SimDuration::ZERO)
    }

    /// How long the part takes for which a unit is held, if it is for a part.
    fn part_time(&self, job: JobId) -> Option<SimDuration> {
        let Message { tag, task, .. } = self.message(job);
        let holdings = self.holdings.as_ref().expect("there are resources");
        let holding = &holdings.table[tag.0 as usize];
        holding.decision?;
        let state = self.tasks.get(task);
        let needs = holdings.needs(state.step());
        let place = holding.met_count.checked_sub(needs.throughout.len() + 2)?;
        let (_, time) = needs.for_parts.get(place)?;
        let speed = state.agent().map_or(1.0, |agent| self.speed(agent));
        let time = time.duration(mixed(Stream::HOLD_TIME.draw(state.work.key), place as u64));
        Some(if speed == 1.0 { time } else { time.scaled(1.0 / speed) })
    }

    /// A unit has been taken.
    pub(super) fn hold(&mut self, job: JobId, end: (SimTime, Event)) {
        let now = self.now();
        let Message { tag, task, to: station, .. } = self.message(job);
        let place = self.plant.resource_index(station).expect("units are those of a resource");
        let is_for_part = self.part_time(job).is_some();
        let holding = self.holdings.as_mut().expect("there are resources").get_mut(tag);
        self.recorder.on_unit_taken(now, place, now - holding.asked_at);
        if is_for_part {
            let (at, event) = end;
            return self.calendar.schedule(at, event);
        }
        holding.present = None;
        holding.kept.push((station, job));
        // Its task may have ended when the unit is given back.
        self.plant.jobs.get_mut(job).message.task = TaskId::NONE;
        match holding.decision {
            Some(_) => {
                self.meet_next_need(tag, task);
            }
            None => self.take_slots(tag, task),
        }
    }

    /// The work of a job is done. Returns whether it goes on: a decision with a part for which it needs a resource, or
    /// anew; another job with what only one core can do at a time.
    #[inline]
    pub(crate) fn goes_on(&mut self, decision: JobId) -> bool {
        if self.serial.is_some() && self.goes_on_serially(decision) {
            return true;
        }
        if !self.has_holdings() && !self.has_records() || self.stage(decision) != Stage::Deciding {
            return false;
        }
        if self.goes_on_with_part(decision) {
            return true;
        }
        let is_made_again = self.is_in_conflict(decision);
        if is_made_again {
            self.decide_again(decision);
        }
        is_made_again
    }

    fn goes_on_with_part(&mut self, decision: JobId) -> bool {
        let Message { tag, task, .. } = self.message(decision);
        if tag.0 & CALL != 0 || self.is_doomed(task) {
            return false;
        }
        self.charge(task, self.now(), Part::Decide);
        self.meet_next_need(tag, task)
    }

    /// A decision is made again, and so are the parts of its work for which it needs a resource.
    pub(super) fn restart_parts(&mut self, decision: JobId) {
        let Message { tag, task, .. } = self.message(decision);
        let step = self.tasks.get(task).step();
        if let Some(holdings) = self.holdings.as_mut().filter(|_| tag.0 & CALL == 0) {
            holdings.get_mut(tag).met_count = holdings.needs(step).throughout.len() + 1;
        }
    }

    /// A part under a resource is done, and its unit is given back: the turn of who waits for it is to be taken.
    /// Returns the decision that the part belongs to.
    pub(crate) fn end_part(&mut self, station: StationId, job: JobId) -> JobId {
        self.depart(station, job);
        let tag = self.plant.jobs.remove(job).tag;
        let holding = self.holdings.as_mut().expect("there are resources").get_mut(tag);
        holding.present = None;
        holding.decision.expect("parts are those of decisions")
    }

    /// Whether `station` has the units of a resource.
    #[inline]
    pub(crate) fn is_resource(&self, station: StationId) -> bool {
        self.has_holdings() && self.plant.resource_index(station).is_some()
    }

    /// Gives all units back that were kept under `tag`. Who waits for them takes them at once.
    #[inline]
    pub(crate) fn give_back(&mut self, tag: Tag) {
        let Some(holdings) = self.holdings.as_mut().filter(|_| !P::IS_PLAIN && tag.0 & CALL == 0) else {
            return;
        };
        let mut kept = std::mem::take(&mut holdings.get_mut(tag).kept);
        holdings.table.release(tag.0);
        for (station, job) in kept.drain(..) {
            self.depart(station, job);
            self.plant.jobs.remove(job);
            self.give_turn(station);
        }
        // The room is used again, unless somebody who waited has the place by now.
        let holding = self.holdings.as_mut().expect("there are resources").get_mut(tag);
        if holding.kept.is_empty() {
            holding.kept = kept;
        }
    }

    /// Has the workflow that `task` stands for wait until it holds what workflows hold as a whole. Returns whether it
    /// does: then it is released once more when it has all.
    #[inline]
    pub(crate) fn waits_for_slots(&mut self, task: TaskId) -> bool {
        if !self.has_holdings() {
            return false;
        }
        let Some(holdings) = &mut self.holdings else { return false };
        if holdings.resources.of_workflows.is_empty() {
            return false;
        }
        let tag = holdings.open(None);
        self.workflows.set_held(self.tasks.get(task).workflow, tag);
        self.take_slots(tag, task);
        true
    }

    fn take_slots(&mut self, tag: Tag, task: TaskId) {
        let holdings = self.holdings.as_mut().expect("there are resources");
        let place = holdings.get_mut(tag).met_count;
        holdings.get_mut(tag).met_count += 1;
        match holdings.resources.of_workflows.get(place) {
            Some(resource) => {
                let resource = *resource;
                self.ask_for(resource, tag, task);
            }
            None => self.releasing.push_back(task),
        }
    }
}
