//! Run: the loop. Everything under it is the hot path.
//!
//! The loop takes one event after the other and tells the planes what it means; they answer with
//! verbs on the fabric. It knows the life of a message (sent, on the wire, handled) and of a decision
//! (consulted, decided), and nothing of what any plane makes of them.

use ceiling_core::kernel::{Digest, SimTime};
use ceiling_core::stations::JobId;

use super::stall::StallDetector;
use crate::swarm::{
    Coordination, Crash, Event, Fabric, Learning, Message, Owner, Ports, Readiness, RunSettings, Stage,
    StationId, TaskId, Told,
};

/// A run under way.
pub struct Run<'a, C, L, P: Ports> {
    pub coordination: C,
    pub learning: L,
    pub fabric: Fabric<P>,
    pub digest: Digest,
    settings: &'a RunSettings,
    /// The end of the window, or until when the run goes on behind it though all that was released in it is done.
    lasts_until: SimTime,
    /// Steps that agents have finished.
    decided_count: u64,
}

/// Why the loop has come to its end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// All that was to be measured has been.
    Finished,
    /// More events or messages than the budget allows.
    OverBudget,
    /// Work is left that can never finish.
    Stuck,
}

impl<'a, C: Coordination, L: Learning, P: Ports> Run<'a, C, L, P> {
    /// A run at its beginning.
    pub fn new(coordination: C, learning: L, fabric: Fabric<P>, settings: &'a RunSettings) -> Self {
        assert!(!P::IS_PLAIN || fabric.is_plain(), "the plain loop would leave out a part of this run");
        let lasts_until = settings.window.closes_at();
        let digest = Digest::default();
        let mut run = Run { coordination, learning, fabric, digest, settings, lasts_until, decided_count: 0 };
        run.fabric.open();
        // A coordinator has to know whether it keeps an archive.
        run.learning.start(&mut run.fabric);
        run.coordination.start(&mut run.fabric);
        run
    }

    /// Has the run go on until an instant behind the window, whatever is done by then.
    pub fn go_on_until(&mut self, instant: SimTime) {
        self.lasts_until = instant;
    }

    /// Runs to the end.
    pub fn finish(&mut self) -> End {
        loop {
            let Some((at, event)) = self.advance(self.lasts_until) else { return End::Finished };
            if self.is_over(at, event) {
                return End::Finished;
            }
            if self.is_over_budget() {
                return End::OverBudget;
            }
        }
    }

    /// Runs until all that was released has ended, if nothing more comes.
    pub fn finish_all(&mut self) -> End {
        let mut stall = StallDetector::default();
        while self.fabric.has_work_left() {
            let has_run_dry = self.step().is_none_or(|(_, event)| event == Event::WindowClosed);
            if self.is_over_budget() {
                return End::OverBudget;
            }
            if has_run_dry || stall.is_stuck(self.decided_count + self.fabric.ended_count(), &self.fabric) {
                return End::Stuck;
            }
        }
        End::Finished
    }

    /// Handles one event and returns it.
    pub fn step(&mut self) -> Option<(SimTime, Event)> {
        self.advance(SimTime::ZERO)
    }

    /// Handles events up to the first at or after `until`, or until the budget is spent. Returns the last one.
    #[inline(never)]
    fn advance(&mut self, until: SimTime) -> Option<(SimTime, Event)> {
        loop {
            let (at, event) = self.handle_next()?;
            if at >= until || self.is_over_budget() {
                return Some((at, event));
            }
        }
    }

    #[inline(always)]
    fn handle_next(&mut self) -> Option<(SimTime, Event)> {
        let (at, event) = self.fabric.next_event()?;
        if at > self.settings.drain_until {
            return None;
        }
        self.digest.absorb_pair(at.as_ns(), self.fabric.word_of(&event));
        self.fabric.note_event(at, &event);
        if !self.fabric.is_void(&event) {
            self.handle(event);
        }
        if !self.fabric.is_settled() {
            self.settle();
        }
        Some((at, event))
    }

    /// What an event has set off at the same instant.
    fn settle(&mut self) {
        self.consult_all();
        while let Some(message) = self.fabric.take_lost() {
            if message.kind.is_learning() {
                self.learning.on_lost(message, &mut self.fabric);
            } else {
                self.coordination.on_lost(message, &mut self.fabric);
            }
        }
        while let Some(task) = self.fabric.take_releasing() {
            self.release(task);
            self.consult_all();
        }
    }

    fn handle(&mut self, event: Event) {
        match event {
            Event::Served { station, job } if self.fabric.is_provider(station) => {
                self.end_call(station, job);
            }
            Event::Served { station, job } if self.fabric.is_resource(station) => {
                let decision = self.fabric.end_part(station, job);
                self.end_decision(decision, Some(station));
            }
            Event::Served { job, .. } if self.fabric.goes_on(job) => (),
            Event::Served { station, job } => {
                self.fabric.depart(station, job);
                self.conclude(job);
                self.take_turn(station);
            }
            Event::Arrived { job } => {
                self.fabric.land(job);
                self.receive(job);
            }
            Event::Released { task } => self.release(task),
            Event::ShareServed { station, epoch: incarnation } if self.fabric.is_provider(station) => {
                if let Some(call) = self.fabric.end_of_batch(incarnation) {
                    self.end_call(station, call);
                }
            }
            Event::ShareServed { station, epoch: incarnation } => {
                if let Some(job) = self.fabric.depart_shared(station, incarnation) {
                    self.conclude(job);
                }
            }
            Event::OpenReleased => {
                if let Some(task) = self.fabric.release_arrival() {
                    self.release(task);
                }
            }
            Event::Resent { job } => {
                if let Some(decision) = self.fabric.resend(job) {
                    self.end_decision(decision, None);
                }
            }
            Event::CallTimedOut { call, try_number } => {
                if let Some(provider) = self.fabric.time_out(call, try_number) {
                    self.take_turn(provider);
                }
            }
            Event::TimerFired(timer) => match timer.owner {
                Owner::Coordination => self.coordination.on_timer_fired(timer, &mut self.fabric),
                Owner::Learning => self.learning.on_timer_fired(timer, &mut self.fabric),
            },
            Event::FaultTurned { law, entity } => self.turn_fault(law, entity),
            Event::WindowOpened | Event::WindowClosed => self.fabric.note_backlog(event),
        }
    }

    /// A fault begins or ends.
    #[inline(never)]
    fn turn_fault(&mut self, law: u16, entity: u32) {
        match self.fabric.turn_fault(law, entity) {
            Some(Crash::OfCoordinator(station)) => {
                for task in self.fabric.tasks_in_memory() {
                    if self.coordination.memory_of(task, &self.fabric) == Some(station) {
                        self.fabric.lose_workflow(task);
                    }
                }
            }
            Some(Crash::OfAgent(agent)) if !C::WATCHES_AGENTS => self.fabric.lose_work_of(agent),
            _ => (),
        }
        while let Some(station) = self.fabric.take_freed() {
            self.take_turn(station);
        }
    }

    /// A workflow is released: at once, or when it holds what workflows hold as a whole.
    fn release(&mut self, task: TaskId) {
        if !self.fabric.task(task).is_released {
            self.fabric.note_release(task);
            if self.fabric.waits_for_slots(task) {
                return;
            }
        }
        self.coordination.on_released(task, &mut self.fabric);
    }

    /// Agents look back, consult what they know, and begin to decide.
    #[inline]
    fn consult_all(&mut self) {
        while let Some(task) = self.fabric.take_consulting() {
            if !self.fabric.look_back(task) {
                self.consult(task);
            }
        }
        while let Some(task) = self.fabric.take_informed() {
            self.consult(task);
        }
    }

    /// The agent of a task consults what it knows, and begins to decide.
    fn consult(&mut self, task: TaskId) {
        let agent =
            self.fabric.task(task).agent().expect("a task is decided by the agent that it was given to");
        // People have no part in what agents learn, and nobody learns for what is passed on.
        let learns = !self.fabric.is_gate(agent) && !self.fabric.is_doomed(task);
        if learns {
            self.fabric.look(agent, task);
        }
        if !learns || self.learning.on_consult(agent, task, &mut self.fabric) == Readiness::Ready {
            self.fabric.queue_decision(task);
        }
    }

    /// A message stands before its receiver's station.
    fn receive(&mut self, job: JobId) {
        let mut message = self.fabric.message(job);
        if message.to == StationId::CLIENT {
            self.fabric.pass(job, message);
            let task = self.fabric.remove(job).task;
            self.fabric.tell_client(task);
        } else if self.fabric.is_down(message.to) {
            self.fabric.drop_for_now(job);
        } else if self.fabric.takes_no_time(&message) && self.is_free(&message) {
            self.demand(&mut message);
            self.fabric.pass(job, message);
            self.conclude(job);
        } else if self.fabric.admit(job) {
            self.begin(job);
        }
    }

    /// The provider has served a call: its mind has decided, if that was an answer.
    #[inline(never)]
    fn end_call(&mut self, provider: StationId, call: JobId) {
        self.fabric.depart(provider, call);
        match self.fabric.end_call(call) {
            Some(decision) => self.end_decision(decision, Some(provider)),
            None => self.take_turn(provider),
        }
    }

    /// A mind has decided that was held, unless a further part of its work is left. Who waits at the station that was
    /// needed for it comes before what waits at the mind, and would need it next.
    #[inline(never)]
    fn end_decision(&mut self, decision: JobId, needed: Option<StationId>) {
        let mind = self.fabric.message(decision).to;
        let is_done = !self.fabric.goes_on(decision);
        if is_done {
            self.fabric.depart(mind, decision);
            self.conclude(decision);
        }
        if let Some(station) = needed {
            self.take_turn(station);
        }
        if is_done {
            self.take_turn(mind);
        }
    }

    /// A station is free for the job whose turn it is.
    #[inline(always)]
    fn take_turn(&mut self, station: StationId) {
        if let Some(turn) = self.fabric.take_turn(station) {
            self.begin(turn);
        }
    }

    /// A job's service begins.
    fn begin(&mut self, job: JobId) {
        self.fabric.end_wait(job);
        let mut message = self.fabric.message(job);
        let demand = match self.fabric.stage(job) {
            Stage::Handling => self.demand(&mut message) + self.fabric.adaptation(&message),
            _ => self.fabric.known_demand(job),
        };
        self.fabric.begin(job, message.tag, demand);
    }

    /// A job's service has ended: what was it for?
    fn conclude(&mut self, job: JobId) {
        match self.fabric.stage(job) {
            Stage::Sending => self.fabric.transmit(job),
            Stage::Handling => {
                let message = self.fabric.remove(job);
                if !P::IS_PLAIN && message.kind.is_of_context() {
                    self.fabric.on_context_handled(message);
                } else if message.kind.is_learning() {
                    self.learning.on_handled(message, &mut self.fabric);
                } else {
                    self.coordination.on_handled(message, &mut self.fabric);
                }
            }
            Stage::Serving => {
                let job = self.fabric.remove(job);
                if job.kind.is_learning() {
                    self.learning.on_served(job, &mut self.fabric);
                } else {
                    self.coordination.on_served(job, &mut self.fabric);
                }
            }
            Stage::Deciding => {
                let Message { task, tag: held, .. } = self.fabric.remove(job);
                let agent = self.fabric.task(task).agent().expect("a decision was made by an agent");
                // The coordination plane may end the task.
                let problem = self.fabric.task(task).work.problem;
                let is_decided = !P::IS_PLAIN && problem.is_some() && !self.fabric.is_doomed(task);
                let Told { experience, finding } = self.fabric.conclude_decision(agent, task);
                self.decided_count += 1;
                self.fabric.note_step_ended(task);
                self.coordination.on_decided(agent, task, &mut self.fabric);
                if is_decided {
                    if experience.is_some() {
                        self.learning.on_concluded(agent, problem, experience, &mut self.fabric);
                    }
                    self.learning.on_concluded(agent, problem, finding, &mut self.fabric);
                }
                self.fabric.give_back(held);
            }
            Stage::Free | Stage::OnWire | Stage::Resting | Stage::Calling | Stage::Refused => {
                unreachable!("a job ends its service at a station, and a call with its decision")
            }
            Stage::Holding | Stage::Asking | Stage::Void => {
                unreachable!("a unit of a resource is given back with the work that held it")
            }
        }
    }

    #[inline(always)]
    fn is_free(&self, message: &Message) -> bool {
        if self.fabric.is_at_gate(message.to) {
            return true;
        }
        if !P::IS_PLAIN && message.kind.is_of_context() {
            return self.fabric.context_demand(message).is_zero();
        }
        if message.kind.is_learning() {
            return self.learning.is_free(message, &self.fabric);
        }
        self.coordination.is_free(message, &self.fabric)
    }

    #[inline(always)]
    fn demand(&mut self, message: &mut Message) -> ceiling_core::kernel::SimDuration {
        if !P::IS_PLAIN && message.kind.is_of_context() {
            return self.fabric.context_demand(message);
        }
        if message.kind.is_learning() {
            return self.learning.demand(message, &mut self.fabric);
        }
        self.coordination.demand(message, &mut self.fabric)
    }

    /// Whether the window has closed, every workflow released in it is done, and nothing else is awaited.
    fn is_over(&self, at: SimTime, event: Event) -> bool {
        let closes_at = self.settings.window.closes_at();
        let is_closed = at > closes_at || (at == closes_at && event == Event::WindowClosed);
        is_closed && at >= self.lasts_until && self.fabric.is_measured_done()
    }

    pub fn is_over_budget(&self) -> bool {
        let budget = &self.settings.budget;
        self.fabric.event_count() > budget.events || self.fabric.in_flight() > budget.in_flight
    }
}
