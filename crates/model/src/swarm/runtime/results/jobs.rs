//! Runs the CPU jobs that a result or a model call causes at a database, a hub or an inbox. When such a job ends, the
//! work that waits for it continues.

use ceiling_core::kernel::SimDuration;
use ceiling_core::stations::JobId;

use super::Results;
use super::unsaved::Ticket;
use crate::swarm::runtime::bodies::EndedCall;
use crate::swarm::runtime::engine::Engine;
use crate::swarm::runtime::messaging;
use crate::swarm::{AgentId, Kind, Message, Part, Party, Ports, StationId, Tag, TaskId};

/// A job for a database, a hub or an inbox.
#[derive(Clone, Copy)]
pub(super) struct Work {
    pub(super) agent: AgentId,
    pub(super) ticket: Ticket,
    pub(super) waiter: Waiter,
    pub(super) station: StationId,
    pub(super) kind: Kind,
    pub(super) demand: SimDuration,
}

/// What waits for a job.
#[derive(Clone, Copy)]
pub(super) enum Waiter {
    /// Only the end of the request.
    Request,
    /// A step that has ended. If it `is_last`, it also waits for the other writes of its request.
    Step { task: TaskId, is_last: bool },
    /// A frame, whose call this station processes.
    Call(EndedCall, StationId),
    /// A frame that has ended, because its agent has crashed.
    Gone,
}

/// A step or a frame that can go on.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) enum Ready {
    Step(AgentId, TaskId),
    Frame(u32),
}

impl Waiter {
    /// The task to which the wait is charged.
    fn account(self) -> TaskId {
        match self {
            Waiter::Request | Waiter::Gone => TaskId::NONE,
            Waiter::Step { task, .. } => task,
            Waiter::Call(call, _) => call.account,
        }
    }
}

impl Results {
    pub(super) fn start<P: Ports>(&mut self, engine: &mut Engine<P>, work: Work) {
        if matches!(work.waiter, Waiter::Request) {
            self.unsaved.add(work.ticket);
        }
        let index = self.table.insert(work);
        self.queue_or_hold(engine, index);
    }

    fn queue_or_hold<P: Ports>(&mut self, engine: &mut Engine<P>, index: u32) {
        let Work { agent, waiter, station, kind, demand, .. } = self.table[index as usize];
        let is_remote = match kind {
            Kind::WRITE => self.config.database.as_ref().is_some_and(|database| database.count.is_some()),
            _ => station != agent.inbox(),
        };
        if is_remote && engine.is_partitioned(agent) {
            return self.held.push(index);
        }
        let job = Message::new(Party::Station(station), station, waiter.account(), 0, kind);
        messaging::serve(engine, Message { tag: Tag(index), ..job }, demand);
    }

    /// Starts the work whose agents can reach its station again.
    pub(in crate::swarm) fn resume_held<P: Ports>(&mut self, engine: &mut Engine<P>) {
        for index in std::mem::take(&mut self.held) {
            engine.charge(self.table[index as usize].waiter.account(), Part::Retry);
            self.queue_or_hold(engine, index);
        }
    }

    /// Ends a job. What can go on is then [ready](Results::take_ready).
    #[inline(never)]
    pub(in crate::swarm) fn on_served<P: Ports>(&mut self, engine: &mut Engine<P>, job: Message) {
        let Work { agent, ticket, waiter, kind, .. } = self.table[job.tag.0 as usize];
        self.table.release(job.tag.0);
        match waiter {
            Waiter::Request => {
                self.unsaved.remove(ticket);
                while let Some((agent, task)) = self.unsaved.take_ready(ticket) {
                    engine.charge(task, Part::StationWait);
                    self.ready.push_back(Ready::Step(agent, task));
                }
            }
            Waiter::Step { task, is_last } => {
                if !(is_last && self.unsaved.wait(ticket, agent, task)) {
                    self.ready.push_back(Ready::Step(agent, task));
                }
            }
            Waiter::Call(call, station) => {
                if !(kind == Kind::WRITE && self.process(engine, call, station)) {
                    self.ready.push_back(Ready::Frame(call.frame));
                }
            }
            Waiter::Gone => (),
        }
    }

    /// Lets the frames of a crashed agent end at once, if they wait for one of the `jobs` at its inbox or for held work.
    pub(in crate::swarm) fn on_crashed<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        agent: AgentId,
        jobs: &[JobId],
    ) {
        for job in jobs {
            let message = &mut engine.stations.jobs.get_mut(*job).message;
            if message.kind == Kind::CALL {
                message.task = TaskId::NONE;
                let index = message.tag.0;
                self.end_wait_of_frame(engine, index, Part::StationWait);
            }
        }
        for position in 0..self.held.len() {
            if self.table[self.held[position] as usize].agent == agent {
                self.end_wait_of_frame(engine, self.held[position], Part::Retry);
            }
        }
    }

    fn end_wait_of_frame<P: Ports>(&mut self, engine: &mut Engine<P>, index: u32, part: Part) {
        let work = &mut self.table[index as usize];
        if let Waiter::Call(call, _) = work.waiter {
            work.waiter = Waiter::Gone;
            engine.charge(call.account, part);
            self.ready.push_back(Ready::Frame(call.frame));
        }
    }

    /// The next step or frame whose wait has ended.
    pub(in crate::swarm) fn take_ready(&mut self) -> Option<Ready> {
        self.ready.pop_front()
    }
}
