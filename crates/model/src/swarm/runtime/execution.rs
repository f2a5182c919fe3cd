//! Step execution. An *execution* is the job in which an agent or a human gate works on one step.
//!
//! ```text
//! queue ─▶ acquire resources ─▶ read the record ─▶ work, model call or body ─▶ use resources ─▶ write the record
//! ```
//!
//! This module puts these phases in order. Each phase belongs to a subsystem that only some runs have.

mod look_ups;
mod posting;
mod preemption;
mod repeats;
pub(in crate::swarm) mod step_limit;
mod work;
pub(in crate::swarm) mod work_time;

use ceiling_core::kernel::SimDuration;
use ceiling_core::stations::{JobId, VisitTable};

use self::look_ups::LookUp;
pub(in crate::swarm) use self::look_ups::LookUps;
pub(in crate::swarm) use self::preemption::Preemption;
pub(in crate::swarm) use self::work::FrameStop;
use super::accounting::trace_log::log_wait_for_unit;
use super::bodies::{BodyRunner, frame_of_tag};
use super::calls::CallClient;
use super::engine::{Engine, Optional};
use super::knowledge::Knowledge;
use super::resources::records::Records;
use super::resources::{Released, Resources};
use super::supervision::Supervision;
use crate::swarm::setback::Setback;
use crate::swarm::state::job::Stage;
use crate::swarm::work_event::WorkEvent;
use crate::swarm::{AgentId, CallTiming, Message, Part, Ports, Recorder, StationId, StepLimit, Tag, TaskId};

/// The subsystems that take part in an execution. Each keeps its own fields private.
pub(in crate::swarm) struct Executor<P> {
    pub(in crate::swarm) preemption: Optional<P, Preemption>,
    pub(in crate::swarm) resources: Optional<P, Resources>,
    pub(in crate::swarm) records: Optional<P, Records>,
    pub(in crate::swarm) knowledge: Optional<P, Knowledge>,
    /// Exists if the learning plane makes agents wait for outcomes.
    pub(in crate::swarm) look_ups: Optional<P, LookUps>,
    pub(in crate::swarm) calls: Optional<P, CallClient>,
    pub(in crate::swarm) bodies: Optional<P, BodyRunner>,
    /// Exists once a supervisor has called a model.
    pub(in crate::swarm) supervision: Optional<P, Box<Supervision>>,
    pub(in crate::swarm) step_limit: Optional<P, StepLimit>,
    pub(in crate::swarm) call_timing: CallTiming,
}

/// The meaning of the tag of an execution's job.
#[derive(Clone, Copy, Debug)]
enum Link {
    None,
    /// The execution has a model call or a body, and needs no resources.
    Call(Tag),
    /// The execution needs resources. Its resource holder stores the tag of its call.
    Holder(Tag),
}

impl Link {
    const CALL_BIT: u32 = 1 << 31;

    #[inline]
    fn of(tag: Tag) -> Link {
        match tag {
            Tag::NONE => Link::None,
            Tag(bits) if bits & Link::CALL_BIT != 0 => Link::Call(Tag(bits & !Link::CALL_BIT)),
            _ => Link::Holder(tag),
        }
    }
}

impl<P: Ports> Executor<P> {
    /// Queues `task` at its agent.
    ///
    /// # Panics
    /// If the task has no agent.
    #[inline]
    pub(in crate::swarm) fn queue(&mut self, engine: &mut Engine<P>, task: TaskId) {
        if let Some(knowledge) = self.knowledge.get_mut() {
            knowledge.keep_offered(engine, task);
        }
        let agent = engine.tasks.get(task).agent().expect("a task is assigned before it is executed");
        if self.follows_other_solve(engine, task, agent) {
            return;
        }
        let look_up = self.end_look_up(task);
        if look_up == LookUp::AtHead {
            return self.start_next(engine, agent.mind());
        }
        if engine.is_gate(agent) {
            engine.recorder.on_gate_reached(engine.now());
        }
        if let Some(bodies) = self.bodies.get_mut() {
            bodies.occupy(agent);
        }
        if engine.inboxes.is_some() {
            self.add_to_inbox(engine, task, agent);
        }
        let job = engine.stations.jobs.insert(Message::execution(task, agent.mind()), Stage::Executing);
        if look_up == LookUp::OnArrival {
            match engine.stations.next_execution(agent.mind()) {
                Some(_) => return self.queue_first(engine, agent.mind(), job),
                None => _ = engine.stations.free_core(agent.mind()),
            }
        }
        if engine.arrive_in_order(agent.mind(), job) {
            self.begin(engine, job);
        } else if self.preemption.get_mut().is_some_and(|preemption| preemption.interrupts(engine, job)) {
            self.start_next(engine, agent.mind());
        }
    }

    /// Passes a model slot that is taken but not in use to the next queued task.
    fn start_next(&mut self, engine: &mut Engine<P>, model_slot: StationId) {
        if !self.begins_look_up(engine, model_slot)
            && let Some(next) = engine.stations.free_core(model_slot)
        {
            self.begin(engine, next);
        }
    }

    /// Starts an execution that has reached the head of its agent's queue.
    #[inline]
    pub(in crate::swarm) fn begin(&mut self, engine: &mut Engine<P>, execution: JobId) {
        let Message { task, to: model_slot, .. } = engine.message(execution);
        let is_human = engine.is_at_gate(model_slot);
        engine.charge(task, if is_human { Part::Human } else { Part::WaitForAgent });
        let wait = engine.now() - engine.stations.jobs.visit(execution).arrived_at;
        engine.note_delay(task, Setback::Agent, wait);
        if let Some(meter) = engine.meter.get_mut() {
            meter.note_started(AgentId(model_slot.0 / 2), wait);
        }
        let demand =
            match self.preemption.get_mut().and_then(|preemption| preemption.begin(engine, execution)) {
                Some(remaining) => remaining,
                None if is_human => self.human_demand(engine, task),
                None => self.agent_demand(engine, task, model_slot),
            };
        if self.blocks_agent(engine, execution) {
            engine.occupy(execution, demand);
            self.begin_blocked(engine, execution);
        } else {
            engine.serve(execution, demand);
        }
    }

    /// Whether an execution blocks its agent for a model call or a resource, so that its end is not known in advance.
    #[inline]
    pub(in crate::swarm) fn blocks_agent(&self, engine: &Engine<P>, execution: JobId) -> bool {
        if !self.may_block() {
            return false;
        }
        let Message { task, to: model_slot, .. } = engine.message(execution);
        let blocks = self.is_delegated(engine, task) || self.needs_resources(engine, task);
        blocks && !engine.is_at_gate(model_slot) && !engine.is_aborted(task)
    }

    /// Whether any execution of the run may block its agent.
    #[inline]
    pub(in crate::swarm) fn may_block(&self) -> bool {
        self.calls.is_some() || self.resources.is_some() || self.bodies.is_some()
    }

    /// Starts the first phase of an execution that blocks its agent.
    pub(in crate::swarm) fn begin_blocked(&mut self, engine: &mut Engine<P>, execution: JobId) {
        let task = engine.message(execution).task;
        if let Some(records) = self.records.get_mut() {
            records.end_backoff(task);
        }
        if self.needs_resources(engine, task) {
            let ready = self.resources.present().acquire(engine, execution);
            if let Some(knowledge) = self.knowledge.get_mut().filter(|_| ready.is_none()) {
                knowledge.note_blocked(engine, task);
            }
            self.work_if_ready(engine, ready);
        } else {
            self.delegate(engine, execution);
        }
    }

    /// Starts the next phase of a job whose work has ended. Returns `false` if the job is complete.
    #[inline]
    pub(in crate::swarm) fn continue_after_work(&mut self, engine: &mut Engine<P>, job: JobId) -> bool {
        let has_phases = self.resources.is_some() || self.records.is_some();
        has_phases && engine.stage(job) == Stage::Executing && self.begin_next_phase(engine, job)
    }

    fn begin_next_phase(&mut self, engine: &mut Engine<P>, execution: JobId) -> bool {
        let Message { tag, task, to: model_slot, .. } = engine.message(execution);
        if self.records.get_mut().is_some_and(|records| records.end_backoff(task)) {
            return self.end_backoff(engine, execution);
        }
        if engine.is_aborted(task) {
            return false;
        }
        if let Link::Holder(holder) = Link::of(tag) {
            engine.charge(task, Part::Decide);
            if self.resources.present().has_next_phase(engine, holder, task) {
                while let Some(unit) = self.resources.present().take_early_unit(engine, holder, task) {
                    self.release_unit(engine, unit);
                }
                let ready = self.resources.present().begin_next_phase(engine, holder, task);
                self.work_if_ready(engine, ready);
                return true;
            }
        }
        if self.records.get_mut().is_none_or(|records| records.write(engine, task)) {
            return false;
        }
        engine.charge(task, processing_component(engine, model_slot));
        self.on_conflict(engine, execution)
    }

    /// The service time of an execution at an agent; zero if a model call or a resource determines its end.
    #[inline]
    fn agent_demand(&mut self, engine: &mut Engine<P>, task: TaskId, model_slot: StationId) -> SimDuration {
        let now = engine.now();
        engine.note_busy(model_slot, 1);
        engine.note_work(task, WorkEvent::Begun);
        if let Some(roster) = engine.roster.get_mut().filter(|_| engine.attempts.is_some()) {
            roster.duties.note_begun(task);
        }
        if engine.is_aborted(task) {
            engine.tasks.get_mut(task).skip_work();
            return SimDuration::ZERO;
        }
        let state = engine.tasks.get(task);
        let is_first = state.before().is_none() && state.parts_ns()[Part::Decide as usize] == 0;
        if is_first && state.is_released && !engine.is_subagent(task) {
            engine.recorder.on_begun(now, state);
        }
        if self.is_delegated(engine, task) || self.needs_resources(engine, task) {
            return SimDuration::ZERO;
        }
        self.plan_work(engine, task).begin(engine, task)
    }

    fn human_demand(&mut self, engine: &Engine<P>, task: TaskId) -> SimDuration {
        if engine.is_aborted(task) {
            return SimDuration::ZERO;
        }
        self.read_record(engine, task);
        engine.tasks.get(task).work.solve
    }

    #[inline]
    pub(in crate::swarm) fn read_record(&mut self, engine: &Engine<P>, task: TaskId) {
        if let Some(records) = self.records.get_mut() {
            records.read(engine, task);
        }
    }

    #[inline]
    fn needs_resources(&self, engine: &Engine<P>, task: TaskId) -> bool {
        self.resources.get().is_some_and(|resources| resources.are_needed(engine, task))
    }

    /// Starts the work of an execution that has acquired its resources.
    fn work_if_ready(&mut self, engine: &mut Engine<P>, ready: Option<JobId>) {
        let Some(execution) = ready else { return };
        let task = engine.message(execution).task;
        if self.is_delegated(engine, task) {
            return self.delegate(engine, execution);
        }
        let time = self.plan_work(engine, task);
        work::end_after(engine, execution, time);
    }

    /// Whether `station` is a model server.
    #[inline]
    pub(in crate::swarm) fn is_model_server(&self, station: StationId) -> bool {
        self.calls.get().is_some_and(|calls| calls.is_server(station))
    }

    /// Unlinks an execution from its call or body, which has ended.
    fn unlink_call(&mut self, engine: &mut Engine<P>, execution: JobId) {
        let tag = &mut engine.stations.jobs.get_mut(execution).message.tag;
        match Link::of(*tag) {
            Link::Holder(holder) => self.resources.present().set_call(holder, None),
            _ => *tag = Tag::NONE,
        }
    }

    /// Gives a unit of a resource to the next waiting holder.
    pub(in crate::swarm) fn grant_unit(&mut self, engine: &mut Engine<P>, unit: JobId) {
        if engine.latency.trace().is_some() && !engine.stations.jobs.get(unit).visit.is_in_service() {
            log_wait_for_unit(engine, unit);
        }
        if self.resources.present().begins_start(engine, unit) {
            return;
        }
        if frame_of_tag(engine.message(unit).tag).is_some() {
            return self.bodies.present().on_unit_granted(engine, unit);
        }
        let ready = self.resources.present().grant(engine, unit);
        self.work_if_ready(engine, ready);
    }

    /// Grants a unit whose start has ended, or frees it if its holder has left meanwhile.
    pub(in crate::swarm) fn on_unit_started(&mut self, engine: &mut Engine<P>, unit: JobId) {
        if engine.message(unit).task.is_task() {
            self.grant_unit(engine, unit);
        } else {
            self.free_unit(engine, unit);
        }
    }

    /// Frees a unit that its session has not used for as long as it may keep it.
    pub(in crate::swarm) fn expire_unit(&mut self, engine: &mut Engine<P>, station: StationId, unit: JobId) {
        if self.resources.present().expire(engine.now(), station, unit) {
            self.free_unit(engine, unit);
        }
    }

    /// Asks again for a unit that was not free. If the work is abandoned instead, returns its execution, which ends.
    pub(in crate::swarm) fn retry_unit(&mut self, engine: &mut Engine<P>, unit: JobId) -> Option<JobId> {
        let task = engine.message(unit).task;
        engine.charge(task, Part::StationWait);
        let resources = self.resources.present();
        if !resources.abandons_work(engine, unit) {
            if let Some(unit) = resources.try_unit(engine, unit) {
                self.grant_unit(engine, unit);
            }
        } else if frame_of_tag(engine.message(unit).tag).is_some() {
            self.bodies.present().on_unit_denied(engine, unit);
        } else {
            let has_worked = resources.has_worked(engine, engine.message(unit).tag, task);
            let execution = resources.end_current(engine, unit);
            self.discard_work(engine, task, has_worked.then_some(1.0));
            engine.tasks.get_mut(task).skip_work();
            return Some(execution);
        }
        None
    }

    /// Abandons the work that has waited too long at `resource`, if any. Returns its execution if that ends.
    pub(in crate::swarm) fn expire_wait(
        &mut self,
        engine: &mut Engine<P>,
        resource: StationId,
    ) -> Option<JobId> {
        let unit = self.resources.present().take_overdue(engine, resource)?;
        self.retry_unit(engine, unit)
    }

    /// Releases all units of the execution or workflow with this tag. Waiting work takes them at once.
    #[inline]
    pub(in crate::swarm) fn release_units(&mut self, engine: &mut Engine<P>, tag: Tag) {
        if self.resources.is_some()
            && let Link::Holder(holder) = Link::of(tag)
        {
            while let Some(unit) = self.resources.present().take_unit(holder) {
                self.release_unit(engine, unit);
            }
        }
    }

    fn release_unit(&mut self, engine: &mut Engine<P>, unit: JobId) {
        match self.resources.present().keep(engine, unit) {
            Released::Free => self.free_unit(engine, unit),
            Released::Kept => (),
            Released::PassedOn => self.grant_unit(engine, unit),
        }
    }

    fn free_unit(&mut self, engine: &mut Engine<P>, unit: JobId) {
        let station = engine.message(unit).to;
        engine.depart(station, unit);
        engine.stations.jobs.remove(unit);
        self.grant_next_unit(engine, station);
    }

    fn grant_next_unit(&mut self, engine: &mut Engine<P>, station: StationId) {
        if let Some(next) = engine.free_core(station) {
            self.grant_unit(engine, next);
        }
    }

    /// Whether an execution waits for its call or a unit, so that no event refers to its own job.
    pub(in crate::swarm) fn is_blocked(&self, engine: &Engine<P>, execution: JobId) -> bool {
        match Link::of(engine.message(execution).tag) {
            Link::None => false,
            Link::Call(_) => true,
            Link::Holder(holder) => self.resources.get().is_some_and(|all| all.awaited(holder).is_any()),
        }
    }

    /// Cancels the call or body of an execution whose agent has crashed, and releases its units.
    pub(in crate::swarm) fn cancel(&mut self, engine: &mut Engine<P>, execution: JobId) {
        let tag = std::mem::replace(&mut engine.stations.jobs.get_mut(execution).message.tag, Tag::NONE);
        let holder = match Link::of(tag) {
            Link::None => return,
            Link::Call(call) => return self.cancel_delegated(engine, call),
            Link::Holder(holder) => holder,
        };
        let awaited = self.resources.present().awaited(holder);
        if let Some(call) = awaited.call {
            self.cancel_delegated(engine, call);
        }
        if let Some(unit) = awaited.unit {
            let station = engine.message(unit).to;
            let was_in_use = engine.stage(unit) == Stage::Holding && engine.withdraw(station, unit);
            engine.stations.jobs.bury(unit);
            if was_in_use {
                self.grant_next_unit(engine, station);
            }
        }
        self.release_units(engine, holder);
    }

    /// Updates the resource holder of an execution that has moved to a new slot in the job table.
    pub(in crate::swarm) fn move_execution(&mut self, engine: &Engine<P>, execution: JobId) {
        if let Link::Holder(holder) = Link::of(engine.message(execution).tag) {
            self.resources.present().move_execution(holder, execution);
        }
    }
}

/// The latency component for the processing time of an execution at `model_slot`.
pub(in crate::swarm) fn processing_component<P: Ports>(engine: &Engine<P>, model_slot: StationId) -> Part {
    if engine.is_at_gate(model_slot) { Part::Human } else { Part::Decide }
}
