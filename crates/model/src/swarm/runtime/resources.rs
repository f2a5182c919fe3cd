//! Resources that work holds in addition to its agent: a lock, a connection pool, slots.
//!
//! ```text
//! agent taken ─▶ acquire each resource that is held throughout ─▶ work ─▶ acquire, use and release each other one
//! ```
//!
//! A resource is a station with one core for each unit. Work that finds no free unit queues, polls or is abandoned, and
//! its agent is blocked meanwhile. With a maximum wait, work is abandoned after that time.
//! A unit that is made on demand starts before its holder gets it, and a released one may stay with its session.
//! A workflow may also hold units from before its first step until it ends.
//!
//! The wait for a unit is charged to [`Part::StationWait`], and the use of a unit to [`Part::Decide`]. The messages
//! that acquire and release a unit are not modeled.

mod kept;
pub(in crate::swarm) mod records;

use ceiling_core::kernel::{Pool, SimDuration, SimTime};
use ceiling_core::random::{Stream, mixed};
use ceiling_core::stations::JobId;

use self::kept::KeptUnits;
use super::deadlock::{WaitGraph, Waiter};
use super::engine::Engine;
use crate::swarm::setback::Setback;
use crate::swarm::state::job::Stage;
use crate::swarm::{
    HeldResources, Kind, Message, Needs, Part, Party, Ports, Recorder, ResourceConfig, StationId, Tag, TaskId,
};

/// The resources of a run and their holders. A tag names a holder.
///
/// A method that returns `Option<JobId>` returns an execution that now has all the units that it holds throughout. The
/// caller must start its work.
pub(in crate::swarm) struct Resources {
    configuration: HeldResources,
    holders: Pool<Holder>,
    kept: KeptUnits,
}

/// An execution or a whole workflow that needs resources.
#[derive(Clone, Debug, Default)]
struct Holder {
    /// `None` for a whole workflow.
    execution: Option<JobId>,
    /// The number of phases that have begun: one for each unit held throughout, the work, one for each other unit.
    phase_count: usize,
    /// The units that are released at the end, in the order of their acquisition.
    units: Vec<JobId>,
    /// The unit that the holder waits for, or uses for a limited time.
    current: Option<JobId>,
    /// The time at which the holder requested that unit.
    asked_at: SimTime,
    /// The model call or the body of the execution.
    call: Option<Tag>,
}

/// The model call or the unit that a holder waits for.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) struct Awaited {
    pub(in crate::swarm) call: Option<Tag>,
    pub(in crate::swarm) unit: Option<JobId>,
}

/// What becomes of a unit that its holder releases.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) enum Released {
    /// The caller must free it.
    Free,
    /// It stays with its session.
    Kept,
    /// A request of its session has waited, to which the caller must grant it.
    PassedOn,
}

impl Awaited {
    pub(in crate::swarm) fn is_any(self) -> bool {
        self.call.is_some() || self.unit.is_some()
    }
}

impl Resources {
    /// Returns `None` if there are no resources.
    pub(in crate::swarm) fn new(configuration: HeldResources) -> Option<Self> {
        (!configuration.resources.is_empty()).then(|| Resources {
            configuration,
            holders: Pool::default(),
            kept: KeptUnits::default(),
        })
    }

    /// Whether the step of `task` needs any resource.
    #[inline]
    pub(in crate::swarm) fn are_needed<P: Ports>(&self, engine: &Engine<P>, task: TaskId) -> bool {
        !self.needs(engine, task).is_empty()
    }

    /// Starts to acquire the resources of an execution, and stores the holder's tag in the execution's job.
    pub(in crate::swarm) fn acquire<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        execution: JobId,
    ) -> Option<JobId> {
        let tag = self.open(Some(execution));
        engine.stations.jobs.get_mut(execution).message.tag = tag;
        self.begin_next_phase(engine, tag, engine.message(execution).task)
    }

    /// Starts to acquire the resources that a workflow holds from start to end. Returns whether there are any. If so,
    /// the workflow is passed to the coordination plane once it has them all.
    pub(in crate::swarm) fn acquire_for_workflow<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        task: TaskId,
    ) -> bool {
        if self.configuration.of_workflows.is_empty() {
            return false;
        }
        let tag = self.open(None);
        engine.workflows.set_held(engine.tasks.get(task).workflow, tag);
        self.begin_next_phase(engine, tag, task);
        true
    }

    /// Whether an execution has a phase left.
    pub(in crate::swarm) fn has_next_phase<P: Ports>(
        &self,
        engine: &Engine<P>,
        tag: Tag,
        task: TaskId,
    ) -> bool {
        let needs = self.needs(engine, task);
        self.holders[tag.0 as usize].phase_count <= needs.throughout.len() + needs.for_parts.len()
    }

    /// Whether an execution has done its work, and is in one of the phases after it.
    pub(in crate::swarm) fn has_worked<P: Ports>(&self, engine: &Engine<P>, tag: Tag, task: TaskId) -> bool {
        self.holders[tag.0 as usize].phase_count > self.needs(engine, task).throughout.len() + 1
    }

    /// Requests the next unit of a holder, or lets it work once it has all the units that it holds throughout.
    pub(in crate::swarm) fn begin_next_phase<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        tag: Tag,
        task: TaskId,
    ) -> Option<JobId> {
        let holder = self.holder(tag);
        let (phase, execution) = (holder.phase_count, holder.execution);
        holder.phase_count += 1;
        let resource = if execution.is_some() {
            let Needs { throughout, for_parts, .. } = self.needs(engine, task);
            match phase.checked_sub(throughout.len()) {
                None => throughout[phase],
                Some(0) => return execution,
                Some(after_work) => for_parts[after_work - 1].0,
            }
        } else if let Some(resource) = self.configuration.of_workflows.get(phase) {
            *resource
        } else {
            engine.pending.releases.push_back(task);
            return None;
        };
        let station = engine.stations.resource(resource.into());
        let message = Message { tag, ..Message::new(Party::Client, station, task, 0, Kind(0)) };
        let unit = engine.stations.jobs.insert(message, Stage::Holding);
        let holder = self.holder(tag);
        (holder.asked_at, holder.current) = (engine.now(), Some(unit));
        self.request(engine, unit)
    }

    /// Rewinds the holder of a repeated execution, so that it also repeats the phases after its work.
    pub(in crate::swarm) fn repeat_after_work<P: Ports>(
        &mut self,
        engine: &Engine<P>,
        tag: Tag,
        task: TaskId,
    ) {
        self.holder(tag).phase_count = self.needs(engine, task).throughout.len() + 1;
    }

    /// Takes a unit, queues for it, or schedules the next request.
    fn request<P: Ports>(&mut self, engine: &mut Engine<P>, unit: JobId) -> Option<JobId> {
        let unit = self.try_unit(engine, unit).filter(|unit| !self.begins_start(engine, *unit))?;
        self.grant(engine, unit)
    }

    /// Like [`Resources::request`], but only returns the unit if one is free, or if its session has kept one. The caller must then
    /// grant it.
    pub(in crate::swarm) fn try_unit<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        unit: JobId,
    ) -> Option<JobId> {
        if self.config(engine, engine.message(unit).to).keep_time.is_none() {
            return self.finds_free_unit(engine, unit).then_some(unit);
        }
        let found =
            self.kept.take(engine, unit).or_else(|| self.finds_free_unit(engine, unit).then_some(unit));
        if found.is_none() && engine.stage(unit) == Stage::Holding {
            self.kept.note_queued(engine, unit);
        }
        found
    }

    /// Starts a unit that is made on demand, unless it exists. Returns whether it does so. The caller grants it after its start.
    #[inline]
    pub(in crate::swarm) fn begins_start<P: Ports>(&self, engine: &mut Engine<P>, unit: JobId) -> bool {
        let time = self.config(engine, engine.message(unit).to).start_time;
        let time = time.filter(|_| !engine.stations.jobs.get(unit).visit.is_in_service());
        time.inspect(|time| engine.serve(unit, *time)).is_some()
    }

    /// Whether the units at `station` are made on demand.
    pub(in crate::swarm) fn is_on_demand<P: Ports>(&self, engine: &Engine<P>, station: StationId) -> bool {
        self.config(engine, station).start_time.is_some()
    }

    /// Leaves a released unit with its session, if its resource does that.
    #[inline]
    pub(in crate::swarm) fn keep<P: Ports>(&mut self, engine: &mut Engine<P>, unit: JobId) -> Released {
        let keep_time = self.config(engine, engine.message(unit).to).keep_time;
        match keep_time {
            None => Released::Free,
            Some(time) if self.kept.keep(engine, unit, time) => Released::PassedOn,
            Some(_) => Released::Kept,
        }
    }

    /// Whether `unit` has been kept for its whole time. It then leaves its session.
    pub(in crate::swarm) fn expire(&mut self, now: SimTime, station: StationId, unit: JobId) -> bool {
        self.kept.expire(now, station, unit)
    }

    fn finds_free_unit<P: Ports>(&self, engine: &mut Engine<P>, unit: JobId) -> bool {
        let Message { to: station, task, .. } = engine.message(unit);
        let config = self.config(engine, station);
        let is_exhausted = !engine.stations.has_free_core(station);
        let wait_left = self.wait_left(engine, unit);
        if is_exhausted && (config.kills || wait_left.is_some_and(SimDuration::is_zero)) {
            engine.abandon(task, Setback::Pool(resource_index(engine, station)));
            engine.stations.jobs.get_mut(unit).stage = Stage::AwaitingUnitRetry;
            engine.retry_after(unit, SimDuration::ZERO);
            return false;
        }
        if is_exhausted && let Some(interval) = &config.asks_again {
            let attempt = engine.stations.jobs.get_mut(unit).await_retry(Stage::AwaitingUnitRetry);
            let draw = mixed(Stream::RESOURCE_RETRY.draw(engine.tasks.get(task).work.key), attempt.into());
            let delay = interval.duration(draw);
            engine.retry_after(unit, wait_left.map_or(delay, |left| delay.min(left)));
            return false;
        }
        engine.stations.jobs.get_mut(unit).stage = Stage::Holding;
        let is_free = engine.arrive_in_order(station, unit);
        if let Some(left) = wait_left.filter(|_| !is_free) {
            let timer = Message::call(TaskId::NONE, station, Tag::NONE);
            let timer = engine.stations.jobs.insert(timer, Stage::Timer);
            engine.retry_after(timer, left);
        }
        is_free
    }

    /// How much longer a request may wait, if that has a limit. Its first attempt starts the wait.
    fn wait_left<P: Ports>(&self, engine: &mut Engine<P>, unit: JobId) -> Option<SimDuration> {
        let (now, wait_max) = (engine.now(), self.config(engine, engine.message(unit).to).wait_max?);
        let job = engine.stations.jobs.get_mut(unit);
        if job.attempt == 0 {
            job.visit.arrived_at = now;
        }
        Some(wait_max.saturating_sub(now - job.visit.arrived_at))
    }

    /// Takes the oldest request from the queue at `station` and aborts its work, if it has waited too long.
    pub(in crate::swarm) fn take_overdue<P: Ports>(
        &self,
        engine: &mut Engine<P>,
        station: StationId,
    ) -> Option<JobId> {
        let unit = engine.stations.oldest_waiting(station)?;
        if engine.now() - engine.stations.jobs.get(unit).visit.arrived_at
            < self.config(engine, station).wait_max?
        {
            return None;
        }
        engine.withdraw(station, unit);
        engine.abandon(engine.message(unit).task, Setback::Pool(resource_index(engine, station)));
        Some(engine.stations.jobs.relocate(unit))
    }

    /// Gives a unit to the next waiting holder.
    pub(in crate::swarm) fn grant<P: Ports>(&mut self, engine: &mut Engine<P>, unit: JobId) -> Option<JobId> {
        engine.end_wait(unit, Part::StationWait);
        let Message { tag, task, to: station, .. } = engine.message(unit);
        let use_time = self.use_time(engine, tag, task);
        let is_new = !engine.stations.jobs.get(unit).visit.is_in_service();
        let end = if is_new { engine.occupy(unit, use_time.unwrap_or_default()) } else { None };
        let (now, holder) = (engine.now(), self.holder(tag));
        let resource = resource_index(engine, station);
        engine.recorder.on_unit_taken(now, resource, now - holder.asked_at);
        engine.note_delay(task, Setback::Pool(resource), now - holder.asked_at);
        if let Some((ends_at, end)) = end.filter(|_| use_time.is_some()) {
            engine.calendar.schedule(ends_at, end);
            return None;
        }
        holder.current = None;
        holder.units.push(unit);
        // Clear the task id, because the task may end before the unit is released.
        engine.stations.jobs.get_mut(unit).message.task = TaskId::NONE;
        self.begin_next_phase(engine, tag, task)
    }

    /// Whether a request that has found no free unit ends, because its work is abandoned.
    pub(in crate::swarm) fn abandons_work<P: Ports>(&self, engine: &Engine<P>, unit: JobId) -> bool {
        let Message { task, to: station, .. } = engine.message(unit);
        self.config(engine, station).kills
            || (self.config(engine, station).wait_max.is_some() && engine.is_aborted(task))
    }

    /// The indices of the resources for which work waits only a limited time.
    pub(in crate::swarm) fn timed(&self) -> impl Iterator<Item = usize> {
        self.configuration.resources.iter().enumerate().filter_map(|(index, one)| one.wait_max.map(|_| index))
    }

    /// Removes the unit that an execution has used or has failed to get. Returns that execution.
    pub(in crate::swarm) fn end_current<P: Ports>(&mut self, engine: &mut Engine<P>, unit: JobId) -> JobId {
        let holder = self.holder(engine.stations.jobs.remove(unit).tag);
        holder.current = None;
        holder.execution.expect("a whole workflow only queues for units, and holds them to its end")
    }

    /// Takes the oldest unit of a holder that ends. After the last unit it removes the holder.
    pub(in crate::swarm) fn take_unit(&mut self, tag: Tag) -> Option<JobId> {
        let units = &mut self.holder(tag).units;
        if units.is_empty() {
            self.holders.release(tag.0);
            return None;
        }
        Some(units.remove(0))
    }

    /// Takes a unit that an execution releases as soon as it has done its work.
    pub(in crate::swarm) fn take_early_unit<P: Ports>(
        &mut self,
        engine: &Engine<P>,
        tag: Tag,
        task: TaskId,
    ) -> Option<JobId> {
        let needs = self.needs(engine, task);
        let kept_count = needs.throughout.len() - needs.early_release_count;
        let units = &mut self.holder(tag).units;
        if units.len() > kept_count { units.pop() } else { None }
    }

    pub(in crate::swarm) fn awaited(&self, tag: Tag) -> Awaited {
        let holder = &self.holders[tag.0 as usize];
        Awaited { call: holder.call, unit: holder.current }
    }

    pub(in crate::swarm) fn set_call(&mut self, tag: Tag, call: Option<Tag>) {
        self.holder(tag).call = call;
    }

    /// Updates the holder of an execution that has moved to a new slot in the job table.
    pub(in crate::swarm) fn move_execution(&mut self, tag: Tag, execution: JobId) {
        self.holder(tag).execution = Some(execution);
    }

    /// Whether a step needs a resource that its workflow holds too, which can deadlock.
    pub(in crate::swarm) fn are_nested(&self) -> bool {
        self.configuration.are_nested()
    }

    /// Adds the holders to the wait graph.
    pub(in crate::swarm) fn describe_waits<P: Ports>(&self, engine: &Engine<P>, graph: &mut WaitGraph) {
        let executions =
            self.holders.entries().filter_map(|(_, one)| Some((Waiter::Execution(one.execution?), one)));
        let workflows = engine.workflows.ids().filter(|id| !engine.workflows.is_completed(*id));
        let workflows = workflows.filter_map(|id| {
            Some((Waiter::Workflow(id), self.holders.get(engine.workflows.held(id).0 as usize)?))
        });
        for (waiter, holder) in executions.chain(workflows) {
            holder.units.iter().for_each(|unit| graph.holds_unit(engine, waiter, *unit));
            holder.current.inspect(|unit| graph.requests_unit(engine, waiter, *unit));
        }
    }

    fn open(&mut self, execution: Option<JobId>) -> Tag {
        let tag = Tag(self.holders.reuse_or(Holder::default));
        let holder = self.holder(tag);
        (holder.execution, holder.phase_count, holder.current, holder.call) = (execution, 0, None, None);
        tag
    }

    /// How long a holder uses its current unit; `None` if it holds the unit throughout.
    fn use_time<P: Ports>(&self, engine: &Engine<P>, tag: Tag, task: TaskId) -> Option<SimDuration> {
        let holder = &self.holders[tag.0 as usize];
        holder.execution?;
        let needs = self.needs(engine, task);
        let index = holder.phase_count.checked_sub(needs.throughout.len() + 2)?;
        let (_, time) = needs.for_parts.get(index)?;
        let task = engine.tasks.get(task);
        let speed = engine.agents.speed(task.agent());
        let time = time.duration(mixed(Stream::HOLD_TIME.draw(task.work.key), index as u64));
        Some(if speed == 1.0 { time } else { time.scaled(1.0 / speed) })
    }

    fn holder(&mut self, tag: Tag) -> &mut Holder {
        &mut self.holders[tag.0 as usize]
    }

    fn needs<P: Ports>(&self, engine: &Engine<P>, task: TaskId) -> &Needs {
        let HeldResources { needs, needs_of_kinds, .. } = &self.configuration;
        let task = engine.tasks.get(task);
        &needs_of_kinds.get(usize::from(task.work.kind)).unwrap_or(needs)[task.step().map_or(0, usize::from)]
    }

    fn config<P: Ports>(&self, engine: &Engine<P>, station: StationId) -> &ResourceConfig {
        &self.configuration.resources[resource_index(engine, station)]
    }
}

fn resource_index<P: Ports>(engine: &Engine<P>, station: StationId) -> usize {
    engine.stations.resource_index(station).expect("a unit belongs to a resource")
}
