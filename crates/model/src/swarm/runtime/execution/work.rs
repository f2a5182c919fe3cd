//! The work phase of an execution: the choice of a reuse, and the model call or the body that carries the work out.

use ceiling_core::kernel::SimDuration;
use ceiling_core::stations::{JobId, VisitTable};

use super::work_time::WorkTime;
use super::{Executor, Link};
use crate::swarm::runtime::bodies::{Opening, Reuse, Services, Yield, frame_of_tag, frame_tag};
use crate::swarm::runtime::calls::{CallRequest, Caller, Ended, Prompt};
use crate::swarm::runtime::engine::Engine;
use crate::swarm::state::job::Stage;
use crate::swarm::task::Tokens;
use crate::swarm::work_event::WorkEvent;
use crate::swarm::{CallTiming, Event, Message, Ports, Tag, TaskId, Workload};

/// What the event loop has to do for a frame that has stopped.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) enum FrameStop {
    Nothing,
    /// Send its post, and run it again.
    SendPost,
    /// Start the work for its model call.
    FollowCall,
    /// Continue the execution whose body has ended.
    Unblock(JobId),
}

impl<P: Ports> Executor<P> {
    /// Reads the record of a step and new outcomes, and lets its agent choose between a reuse and a solution from scratch.
    #[inline(always)]
    pub(super) fn plan_work(&mut self, engine: &mut Engine<P>, task: TaskId) -> WorkTime {
        self.read_record(engine, task);
        let Some(knowledge) = self.knowledge.get_mut() else {
            return WorkTime { reuse: SimDuration::ZERO, solve: engine.tasks.get(task).work.solve };
        };
        let tokens = knowledge.read_outcomes(engine.tasks.get(task).agent());
        if tokens > 0 {
            let work = &mut engine.tasks.get_mut(task).work;
            let before = work.solve;
            engine.workload.add_input(work, tokens);
            let reading = work.solve.saturating_sub(before);
            engine.note_work(task, WorkEvent::Read(reading));
        }
        knowledge.begin(engine, task)
    }

    /// The tokens of the current attempt at `task`, which has no body.
    #[inline]
    pub(in crate::swarm) fn tokens(&self, engine: &Engine<P>, task: TaskId) -> Tokens {
        let state = engine.tasks.get(task);
        self.knowledge.get().map_or(state.work.own_tokens(), |knowledge| knowledge.tokens(state))
    }

    /// Whether the work on `task` is a model call or a body.
    #[inline]
    pub(super) fn is_delegated(&self, engine: &Engine<P>, task: TaskId) -> bool {
        self.calls.is_some() || self.has_body(engine, task)
    }

    /// Whether the step of `task` has a body.
    #[inline]
    pub(in crate::swarm) fn has_body(&self, engine: &Engine<P>, task: TaskId) -> bool {
        self.bodies.get().is_some_and(|bodies| bodies.body_of(engine, task).is_some())
    }

    /// Starts the model call or the body of an execution.
    pub(super) fn delegate(&mut self, engine: &mut Engine<P>, execution: JobId) {
        let Message { task, tag, .. } = engine.message(execution);
        let work = match self.bodies.get().and_then(|bodies| bodies.body_of(engine, task)) {
            Some(body) => frame_tag(self.start_body(engine, execution, body)),
            None => {
                let time = self.plan_work(engine, task);
                let tried =
                    self.knowledge.get().and_then(|knowledge| knowledge.reuse(engine.tasks.get(task)));
                // A stored answer needs no model call.
                if tried == Some((true, None)) {
                    return end_after(engine, execution, time);
                }
                self.start_call(engine, execution, time)
            }
        };
        match Link::of(tag) {
            Link::Holder(holder) => self.resources.present().set_call(holder, Some(work)),
            _ => engine.stations.jobs.get_mut(execution).message.tag = Tag(work.0 | Link::CALL_BIT),
        }
    }

    fn start_call(&mut self, engine: &mut Engine<P>, execution: JobId, time: WorkTime) -> Tag {
        let task = engine.message(execution).task;
        let state = engine.tasks.get(task);
        let tokens = self.tokens(engine, task);
        let is_timed_by_model = self.call_timing == CallTiming::ByModel
            && !time.solve.is_zero()
            && engine.workload.is_timed_by_tokens(&state.work);
        let request = CallRequest {
            caller: Caller::Execution(execution),
            route: self.calls.present().default_route(),
            prompt: Prompt { tokens: tokens.input, ..Prompt::default() },
            output_tokens: tokens.output,
            max_tokens: None,
            reuse_time: time.reuse,
            time: (!is_timed_by_model).then_some(time.solve),
            remaining: None,
        };
        self.calls.present().call(engine, task, request)
    }

    fn start_body(&mut self, engine: &mut Engine<P>, execution: JobId, body: u16) -> u32 {
        let (task, is_measured) = (engine.message(execution).task, engine.is_measuring());
        let opening =
            match engine.inboxes.get_mut().map_or(Some(0), |inboxes| inboxes.open(task, is_measured)) {
                Some(message_tokens) => self.plan_body(engine, task, message_tokens),
                None => Opening::Skips,
            };
        let mut run = Services { engine, calls: &mut self.calls, resources: &mut self.resources };
        self.bodies.present().start(&mut run, execution, body, opening)
    }

    /// Lets the agent of `task` read its messages and new outcomes, and choose an outcome to reuse.
    #[inline]
    fn plan_body(&mut self, engine: &mut Engine<P>, task: TaskId, message_tokens: u32) -> Opening {
        let agent = engine.tasks.get(task).agent();
        let read_tokens = self.knowledge.get_mut().map_or(0, |knowledge| knowledge.read_outcomes(agent));
        let time = self.plan_work(engine, task);
        engine.tasks.get_mut(task).solve_begins_at = engine.now();
        let tried = self.knowledge.get().and_then(|knowledge| knowledge.reuse(engine.tasks.get(task)));
        let reuse = (tried.is_some() || !time.reuse.is_zero()).then(|| Reuse {
            time: time.reuse,
            output_tokens: tried.and_then(|(_, output_tokens)| output_tokens),
            works: tried.is_some_and(|(works, _)| works),
        });
        Opening::Reads { tokens: message_tokens.saturating_add(read_tokens), reuse }
    }

    /// Passes on the end of a call. Returns its execution, if the call was that execution's whole work.
    #[inline(always)]
    pub(in crate::swarm) fn on_call_ended(&mut self, engine: &mut Engine<P>, call: Ended) -> Option<JobId> {
        match call.caller {
            Caller::Execution(execution) => {
                self.unlink_call(engine, execution);
                return Some(execution);
            }
            Caller::Frame(frame) => self.bodies.present().on_call_ended(engine, frame, call.output_tokens),
            Caller::Supervisor(index) => self.supervision.present().on_call_ended(engine, index),
            Caller::Gone => (),
        }
        None
    }

    /// Runs a frame until it waits, or needs a subsystem that the executor does not own.
    #[inline]
    pub(in crate::swarm) fn run_frame(&mut self, engine: &mut Engine<P>, frame: u32) -> FrameStop {
        loop {
            let mut run = Services { engine, calls: &mut self.calls, resources: &mut self.resources };
            match self.bodies.present().run(&mut run, frame) {
                Yield::Waiting => return FrameStop::Nothing,
                Yield::Released(unit) => self.release_unit(engine, unit),
                Yield::Posted => return FrameStop::SendPost,
                Yield::Called => return FrameStop::FollowCall,
                Yield::Finished { execution: job, is_instant } => {
                    self.unlink_call(engine, job);
                    if is_instant {
                        // The event counts against the budget, which ends a run whose time does not advance.
                        let station = engine.message(job).to;
                        engine.calendar.schedule(engine.now(), Event::Served { station, job });
                    }
                    return if is_instant { FrameStop::Nothing } else { FrameStop::Unblock(job) };
                }
            }
        }
    }

    /// Handles the timeout of an action, or the end of a wait for a tool's quota.
    pub(in crate::swarm) fn on_due_in_body(&mut self, engine: &mut Engine<P>, job: JobId) {
        let is_timeout = engine.stage(job) == Stage::Deadline;
        let mut run = Services { engine, calls: &mut self.calls, resources: &mut self.resources };
        match is_timeout {
            true => self.bodies.present().on_timed_out(&mut run, job),
            false => self.bodies.present().on_quota_refilled(&mut run, job),
        }
    }

    /// Ends a subagent whose reply has reached its parent.
    pub(in crate::swarm) fn end_subagent(&mut self, engine: &mut Engine<P>, task: TaskId) {
        let mut run = Services { engine, calls: &mut self.calls, resources: &mut self.resources };
        self.bodies.present().end_subagent(&mut run, task);
    }

    /// Whether an execution is in its body.
    pub(in crate::swarm) fn runs_body(&self, engine: &Engine<P>, execution: JobId) -> bool {
        self.delegated(engine, execution).and_then(frame_of_tag).is_some()
    }

    /// The call of an execution without a body, while it waits for that call.
    pub(in crate::swarm) fn call_of(&self, engine: &Engine<P>, execution: JobId) -> Option<Tag> {
        self.delegated(engine, execution).filter(|work| frame_of_tag(*work).is_none())
    }

    /// The request that would continue the call of an execution after a pause. An execution with resources releases
    /// them, and starts again.
    pub(in crate::swarm) fn rest_of_call(
        &mut self,
        engine: &Engine<P>,
        execution: JobId,
    ) -> Option<CallRequest> {
        let Message { tag, to: model_slot, .. } = engine.message(execution);
        let call = self.call_of(engine, execution).filter(|_| matches!(Link::of(tag), Link::Call(_)))?;
        let speed = engine.outages.get()?.speed(model_slot).unwrap_or(1.0);
        self.calls.present().rest_of(engine, call, speed)
    }

    /// Continues the call of an execution after a pause.
    pub(in crate::swarm) fn resume_call(
        &mut self,
        engine: &mut Engine<P>,
        execution: JobId,
        rest: CallRequest,
    ) {
        let call = self.calls.present().call(engine, engine.message(execution).task, rest);
        engine.stations.jobs.get_mut(execution).message.tag = Tag(call.0 | Link::CALL_BIT);
    }

    /// The call or the frame that does the work of an execution.
    fn delegated(&self, engine: &Engine<P>, execution: JobId) -> Option<Tag> {
        match Link::of(engine.message(execution).tag) {
            Link::None => None,
            Link::Call(work) => Some(work),
            Link::Holder(holder) => self.resources.get().and_then(|all| all.awaited(holder).call),
        }
    }

    pub(super) fn cancel_delegated(&mut self, engine: &mut Engine<P>, work: Tag) {
        match frame_of_tag(work) {
            Some(frame) => self.bodies.present().detach(engine, frame),
            None => self.calls.present().cancel(engine, work),
        }
    }
}

/// Lets an execution that has blocked its agent end after `time`.
pub(super) fn end_after<P: Ports>(engine: &mut Engine<P>, execution: JobId, time: WorkTime) {
    let Message { task, to: model_slot, .. } = engine.message(execution);
    let demand = time.begin(engine, task);
    let ends_at = engine.now() + engine.at_current_speed(model_slot, execution, demand);
    let visit = engine.stations.jobs.visit_mut(execution);
    visit.demand = ends_at - visit.began_at;
    engine.calendar.schedule(ends_at, Event::Served { station: model_slot, job: execution });
}
