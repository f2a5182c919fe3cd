//! Passes each event to its subsystem, and calls the planes.

use ceiling_core::kernel::SimDuration;
use ceiling_core::stations::JobId;

use super::Run;
use crate::swarm::duties::Pooling;
use crate::swarm::runtime::engine::locks;
use crate::swarm::runtime::execution::FrameStop;
use crate::swarm::runtime::faults::FaultId;
use crate::swarm::runtime::messaging;
use crate::swarm::runtime::takeover::Alarm;
use crate::swarm::runtime::workflows;
use crate::swarm::state::job::Stage;
use crate::swarm::{
    AgentId, Coordination, Event, Fabric, Kind, Learning, Message, Owner, Part, Ports, StationId, Tag, TaskId,
};

/// The number of frames that can run after one event without counting as events themselves.
const FREE_FRAME_COUNT: u64 = 10_000;

impl<C: Coordination, L: Learning, P: Ports> Run<C, L, P> {
    /// The tests of `IS_PLAIN` keep the compiler from generating code that it would only remove again.
    pub(super) fn handle(&mut self, event: Event) {
        let Fabric { engine, executor, arrivals, .. } = &mut self.fabric;
        match event {
            Event::Served { station, job } if !P::IS_PLAIN && executor.is_model_server(station) => {
                self.end_call(station, job);
            }
            Event::Served { station, job }
                if !P::IS_PLAIN && executor.bodies.get().is_some_and(|bodies| bodies.is_tool(station)) =>
            {
                engine.depart(station, job);
                engine.free_core(station);
                executor.bodies.present().on_tool_ended(engine, job);
            }
            Event::Served { station, job }
                if !P::IS_PLAIN
                    && executor.resources.is_some()
                    && engine.stations.resource_index(station).is_some() =>
            {
                self.end_time_of_unit(station, job);
            }
            Event::Served { station, job } => {
                if !self.continues(job) {
                    self.fabric.engine.depart(station, job);
                    self.conclude(job);
                    self.free_core(station);
                }
            }
            Event::Arrived { job } => self.receive(job),
            Event::Released { task } => self.release(task),
            Event::ShareServed { station, epoch } if !P::IS_PLAIN && executor.is_model_server(station) => {
                if let Some(call) = executor.calls.present().end_in_batch(engine, station, epoch) {
                    self.end_call(station, call);
                }
            }
            Event::ShareServed { station, epoch } => {
                if let Some(job) = engine.depart_shared(station, epoch) {
                    self.conclude(job);
                }
            }
            Event::OpenReleased if !self.has_arrivals => (),
            Event::OpenReleased => {
                if let Some(task) = arrivals.take(engine) {
                    self.release(task);
                }
            }
            Event::Resent { job } => self.retry(job),
            Event::CallTimedOut { .. } | Event::FaultTurned { .. } if P::IS_PLAIN => {
                unreachable!("the plain loop has no model calls or faults")
            }
            Event::PoolChecked { .. } | Event::MachinesStarted { .. } | Event::UnitExpired { .. } => {
                self.change_pool(event);
            }
            Event::CallTimedOut { call, try_number } => {
                let redraw = |frame, draw| executor.bodies.get()?.redraw_call_time(frame, draw);
                executor.calls.present().on_timeout(engine, Tag(call), try_number, redraw);
            }
            Event::TimerFired(timer) => match timer.owner {
                Owner::Coordination
                    if !P::IS_PLAIN
                        && let Some(alarm) = self.fabric.takeover.get().and_then(|_| Alarm::of(timer)) =>
                {
                    self.on_alarm(alarm, timer.entity);
                }
                Owner::Coordination => self.coordination.on_timer_fired(timer, &mut self.fabric),
                Owner::Learning => self.learning.on_timer_fired(timer, &mut self.fabric),
            },
            Event::FaultTurned { config_index, entity } => {
                self.toggle_fault(FaultId { config_index, entity });
            }
            Event::WindowOpened | Event::WindowClosed => self.mark_window(event),
        }
    }

    fn change_pool(&mut self, event: Event) {
        let Fabric { engine, executor, .. } = &mut self.fabric;
        match event {
            _ if P::IS_PLAIN => unreachable!("the plain loop has no pools"),
            Event::PoolChecked { pool } => {
                engine.check_pool(pool);
                self.use_machines(pool);
            }
            Event::MachinesStarted { pool } => self.use_machines(pool),
            Event::UnitExpired { station, unit } => executor.expire_unit(engine, station, unit),
            _ => unreachable!("the event is not that of a pool"),
        }
    }

    fn mark_window(&mut self, event: Event) {
        let Fabric { engine, executor, .. } = &mut self.fabric;
        let edge = usize::from(event == Event::WindowClosed);
        engine.counters.mark_backlog(edge);
        engine.latency.polls_mut().mark(edge);
        if let Some(bodies) = executor.bodies.get_mut() {
            bodies.mark_background(edge);
        }
    }

    /// Handles the follow-up work that an event has queued for the same instant.
    pub(super) fn handle_pending(&mut self) {
        self.notify_planes();
        let mut run_count = 0_u64;
        while !P::IS_PLAIN
            && let Some(frame) = self.fabric.engine.pending.frames.pop_front()
        {
            // Subagents that take no time could go on without an event, so a long series of them counts against the budget.
            run_count += 1;
            if run_count > FREE_FRAME_COUNT {
                self.fabric.engine.counters.count_event();
                if self.is_over_budget() {
                    return;
                }
            }
            self.run_frame(frame);
            self.notify_planes();
        }
    }

    /// Runs a frame until it waits or ends.
    #[inline]
    fn run_frame(&mut self, frame: u32) {
        loop {
            match self.fabric.executor.run_frame(&mut self.fabric.engine, frame) {
                FrameStop::SendPost => self.send_post(frame),
                FrameStop::FollowCall if !self.follow_call(frame) => (),
                FrameStop::FollowCall | FrameStop::Nothing => return,
                FrameStop::Unblock(execution) => return self.unblock(execution, None),
            }
        }
    }

    #[inline(always)]
    fn notify_planes(&mut self) {
        self.start_tasks();
        while let Some(message) = self.fabric.engine.pending.lost.pop_front() {
            if message.kind.is_learning() {
                self.learning.on_lost(message, &mut self.fabric);
            } else if let Some(takeover) =
                self.fabric.takeover.get_mut().filter(|_| message.kind == Kind::CONNECT)
            {
                takeover.on_connect_lost(&mut self.fabric.engine, &mut self.fabric.messaging, &message);
            } else {
                self.coordination.on_lost(message, &mut self.fabric);
            }
        }
        while let Some(task) = self.fabric.engine.pending.releases.pop_front() {
            self.release(task);
            self.start_tasks();
        }
    }

    /// Passes a new workflow to the coordination plane, once it has the resources that it holds for its whole duration.
    fn release(&mut self, task: TaskId) {
        let Fabric { engine, executor, .. } = &mut self.fabric;
        if engine.tasks.get(task).is_released
            || (self.has_arrivals && workflows::release(engine, executor, task))
        {
            if engine.pools.is_some() && !engine.has_steps() {
                engine.note_queued(task);
            }
            self.coordination.on_released(task, &mut self.fabric);
        }
    }

    /// Delivers a message that has crossed the network.
    #[inline]
    fn receive(&mut self, job: JobId) {
        let Fabric { engine, messaging, executor, faults, .. } = &mut self.fabric;
        let entry = engine.stations.jobs.get_mut(job);
        entry.stage = Stage::Handling;
        let message = entry.message;
        engine.charge(message.task, Part::Wire);
        // A parent that has crashed waits for no result, so its subagent must not wait for the repair.
        let is_orphan = || {
            executor.bodies.is_some() && message.kind == Kind::SUBAGENT_RESULT && engine.is_down(message.to)
        };
        if message.to == StationId::CLIENT || is_orphan() {
            messaging.pass(engine, job, message);
            messaging::remove(engine, job);
            workflows::notify_client(engine, executor, message.task);
        } else if engine.is_down(message.to) {
            messaging.reject(engine, job);
        } else if !faults.get().is_some_and(|faults| faults.delays(engine, &message))
            && self.is_free(&message)
        {
            self.pass(job, message);
        } else if self.fabric.messaging.admit(&mut self.fabric.engine, job) {
            self.begin_handling(job);
        }
    }

    /// Handles a message that costs no CPU, without queueing.
    #[inline]
    pub(super) fn pass(&mut self, job: JobId, mut message: Message) {
        self.demand(&mut message);
        self.fabric.messaging.pass(&mut self.fabric.engine, job, message);
        self.conclude(job);
    }

    /// Makes the next attempt of a message, a model call or a request for a resource.
    #[inline(never)]
    fn retry(&mut self, job: JobId) {
        let Fabric { engine, messaging, executor, .. } = &mut self.fabric;
        let abandoned = match engine.stage(job) {
            Stage::AwaitingCallRetry => {
                let call = executor.calls.present().on_retry_due(engine, job);
                call.and_then(|call| executor.on_call_ended(engine, call))
            }
            Stage::Timer => match engine.stations.jobs.remove(job) {
                Message { kind: Kind::INVALIDATE, .. } => {
                    return executor.knowledge.present().invalidate(engine, messaging);
                }
                post @ Message { kind: Kind::POST, .. } => {
                    engine.charge(post.task, Part::Replication);
                    return self.forward_post(&post);
                }
                Message { to: StationId::CLIENT, .. } => {
                    return workflows::expire_admission(engine, executor);
                }
                Message { to: resource, .. } => executor.expire_wait(engine, resource),
            },
            Stage::Deadline | Stage::AwaitingQuota if !P::IS_PLAIN => {
                return executor.on_due_in_body(engine, job);
            }
            Stage::AwaitingUnitRetry => executor.retry_unit(engine, job),
            _ => return messaging.resend(engine, job),
        };
        if let Some(execution) = abandoned {
            self.unblock(execution, None);
        }
    }

    /// Ends an attempt that a model server has served.
    #[inline(never)]
    fn end_call(&mut self, server: StationId, call: JobId) {
        let Fabric { engine, executor, .. } = &mut self.fabric;
        engine.depart(server, call);
        let redraw = |frame, draw| executor.bodies.get()?.redraw_call_time(frame, draw);
        let call = executor.calls.present().on_served(engine, call, redraw);
        match call.and_then(|call| executor.on_call_ended(engine, call)) {
            Some(execution) => self.unblock(execution, Some(server)),
            None => self.free_core(server),
        }
    }

    /// Ends the start of a unit, or its use for a limited time.
    fn end_time_of_unit(&mut self, station: StationId, unit: JobId) {
        let Fabric { engine, executor, .. } = &mut self.fabric;
        if executor.resources.present().is_on_demand(engine, station) {
            return executor.on_unit_started(engine, unit);
        }
        engine.depart(station, unit);
        let execution = executor.resources.present().end_current(engine, unit);
        self.unblock(execution, Some(station));
    }

    /// Continues or ends an execution that was blocked at the station `used`. That station serves its queue first, so
    /// that the agent's next task cannot overtake the jobs waiting there.
    #[inline(never)]
    fn unblock(&mut self, execution: JobId, used: Option<StationId>) {
        let model_slot = self.fabric.engine.message(execution).to;
        let is_done = !self.continues(execution);
        if is_done {
            self.fabric.engine.depart(model_slot, execution);
            self.conclude(execution);
        }
        if let Some(station) = used {
            self.free_core(station);
        }
        if is_done {
            self.free_core(model_slot);
        }
    }

    /// Returns an agent to the plane that has set it aside, unless it is unavailable. The plane checks the rest.
    #[inline(never)]
    pub(super) fn take_back(&mut self, agent: AgentId) {
        if !self.fabric.is_unavailable(agent) && self.fabric.engine.agents.set_aside.remove(&agent) {
            self.coordination.duties_mut().on_available(agent, &mut self.fabric);
        }
    }

    /// Starts the next phase of a job whose service has ended. Returns `false` if the job is complete.
    #[inline(always)]
    fn continues(&mut self, job: JobId) -> bool {
        let Fabric { engine, executor, .. } = &mut self.fabric;
        executor.supervision.get_mut().is_some_and(|supervision| supervision.blocks(engine, job))
            || (engine.locks.is_some() && locks::continue_under_lock(engine, job))
            || executor.continue_after_work(engine, job)
    }

    /// Frees a core, and starts the next job in the station's queue.
    #[inline(always)]
    pub(super) fn free_core(&mut self, station: StationId) {
        let Fabric { engine, executor, .. } = &mut self.fabric;
        if !executor.begins_look_up(engine, station)
            && let Some(next) = engine.free_core(station)
        {
            self.begin(next);
        }
    }

    pub(super) fn begin(&mut self, job: JobId) {
        let Fabric { engine, executor, .. } = &mut self.fabric;
        match engine.stage(job) {
            Stage::Handling => self.begin_handling(job),
            Stage::Executing => executor.begin(engine, job),
            Stage::Calling if !P::IS_PLAIN => executor.calls.present().begin(engine, job),
            Stage::Holding if !P::IS_PLAIN => executor.grant_unit(engine, job),
            _ => {
                engine.end_wait(job, Part::StationWait);
                engine.serve(job, engine.stations.jobs.get(job).visit.demand);
            }
        }
    }

    /// Starts the handling of a message. Its demand may depend on the plane's state at this instant.
    fn begin_handling(&mut self, job: JobId) {
        self.fabric.engine.end_wait(job, Part::StationWait);
        let mut message = self.fabric.engine.message(job);
        let demand = self.demand(&mut message);
        let Fabric { engine, faults, .. } = &mut self.fabric;
        let adaptation = faults.get_mut().map_or(SimDuration::ZERO, |faults| faults.adapt(engine, &message));
        engine.stations.jobs.get_mut(job).message.tag = message.tag;
        engine.serve(job, demand + adaptation);
    }

    /// Starts the next action for a job whose service is complete.
    pub(super) fn conclude(&mut self, job: JobId) {
        let Fabric { engine, messaging, .. } = &mut self.fabric;
        match engine.stage(job) {
            Stage::Sending => messaging.transmit(engine, job),
            Stage::Handling => self.end_handling(job),
            Stage::Serving => {
                let work = messaging::remove(engine, job);
                if self.fabric.results.is_some() && matches!(work.kind, Kind::WRITE | Kind::CALL) {
                    self.end_work_for_result(work);
                } else if work.kind.is_learning() {
                    self.learning.on_served(work, &mut self.fabric);
                } else if self.fabric.is_void(work.task) {
                    self.discard(AgentId(work.to.0 / 2), work.task, true);
                } else {
                    self.coordination.on_served(work, &mut self.fabric);
                }
            }
            Stage::Executing => self.finish_execution(job),
            stage => unreachable!("a job in the stage {stage:?} is ended by its own subsystem"),
        }
    }
}
