//! A work queue: clients enqueue jobs, and agents fetch them.
//!
//! ```text
//! client ──put──▶ queue                agent ──fetch──▶ queue
//!                                      agent ◀─deliver── queue        if a job is queued
//!                                      agent ◀──empty─── queue        otherwise
//!                                      agent ──done───▶ queue ──final──▶ client
//! ```
//!
//! An agent fetches more work as soon as it finishes. If the queue is empty, `fetch` determines what happens:
//!
//! - `poll`: the queue replies immediately, and the agent polls again after a delay.
//! - `long_poll`: the queue holds the request until a job arrives or the request times out.
//! - `notified`: the queue holds the request until a job arrives.
//!
//! A held request is answered by the visit that enqueues the job. Agents take jobs of their own role, highest priority
//! first. The visit that handles a finished step also enqueues its successors. Jobs for a human gate are delivered
//! immediately.
//!
//! If workers come as needed, one fetches each job at once, at the agent of its user.
//!
//! With a `claim_gap`, a fetch can also return jobs whose claims are not yet written, so they run more than once. With
//! a `lease`, a job is requeued when its lease expires, even if its agent is still working on it, unless its last attempt has started. The first agent to
//! finish a job completes it.
//!
//! With `takeover`, the jobs of a dropped agent go to the front of the queue, unless an expired lease has requeued them.
//! An agent that has crashed gets no further job, but the held request of one that has stalled is still answered.
//!
//! A single task is complete when the queue has handled its `done` message, and a multi-step workflow when its client
//! is notified.
//!
//! *Modeled costs*: sending and handling every message, including empty replies; the network; the queue's `put`, `take`
//! and `done` times; the size of carried context.
//! *Not modeled*: persisting jobs, and writing claims and leases.

mod description;
mod duties;
mod fetching;
mod job_queue;
mod parameters;
mod serving;
mod workers;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::random::{Sampler, Samplers};

use self::job_queue::Waiting;
pub use self::parameters::{Fetch, LongPollParameters, PollParameters, WorkQueueParameters};
use self::serving::Visits;
use self::workers::Workers;
use super::bottleneck::JobDemand;
use super::claims::Claims;
use super::{Bottleneck, PlaneParameters, receiver, sender};
use crate::coordination::registry::ParameterError;
use crate::swarm::duties::Failover;
use crate::swarm::{
    AgentId, Assignment, ContextFlow, Coordination, Costs, Discipline, Fabric, Kind, Message, Owner, Part,
    Party, Ports, Source, StationId, StationShape, Tag, TaskId, Timer,
};

/// The runtime state of the work queue.
#[derive(Clone, Debug)]
pub struct WorkQueue {
    parameters: WorkQueueParameters,
    put: Sampler,
    take: Sampler,
    done: Sampler,
    station: StationId,
    /// One queue per role.
    queues: Vec<Waiting>,
    workers: Workers,
    visits: Visits,
    claims: Claims,
    /// Reusable buffer for the successors of a finished step.
    followers: Vec<TaskId>,
}

const PUT: Kind = Kind(0);
const FETCH: Kind = Kind(1);
const EMPTY: Kind = Kind(2);
const DELIVER: Kind = Kind(3);
const DONE: Kind = Kind(4);
const FINAL: Kind = Kind(5);

/// Timer purposes: an agent polls again, a long poll times out, and a lease expires.
const POLL_TIMER: u8 = 0;
const LONG_POLL_TIMER: u8 = 1;
const LEASE_TIMER: u8 = 2;

impl PlaneParameters for WorkQueueParameters {
    type Plane = WorkQueue;
    const SUMMARY: &'static str = "clients put jobs into a queue, and agents fetch them";
    const EXAMPLE: &'static str =
        "[topology.coordination.work_queue]\nfetch = { long_poll = { wait = \"20 s\" } }\n";
    const ASSIGNMENTS: &'static [Assignment] = &[Assignment::AnyIdle];
    const CONTEXT_FLOWS: &'static [ContextFlow] = &[ContextFlow::LookBack, ContextFlow::Carried];

    fn mistake(&self) -> Option<ParameterError> {
        self.validation_error()
    }

    fn prepare(&self, samplers: &mut Samplers<'_>) -> WorkQueue {
        WorkQueue {
            put: samplers.make("put", &self.put),
            take: samplers.make("take", &self.take),
            done: samplers.make("done", &self.done),
            parameters: self.clone(),
            station: StationId(0),
            queues: Vec::new(),
            workers: Workers::default(),
            visits: Visits::default(),
            claims: Claims::default(),
            followers: Vec::new(),
        }
    }

    /// A task costs three jobs at the queue: put, fetch and done. There is no closed form with polling, because the
    /// rate of empty polls depends on the number of idle agents. There is also none with batches or duplicate execution.
    fn bottleneck(
        queue: &WorkQueue,
        costs: &Costs,
        _: Source,
        agent_count: u32,
        _: u64,
    ) -> Option<Bottleneck> {
        let WorkQueueParameters {
            fetch, batch, claim_gap, lease, job_bytes, fetch_bytes, done_bytes, ..
        } = &queue.parameters;
        let is_simple = batch.get() == 1 && claim_gap.is_zero() && lease.is_none();
        if matches!(fetch, Fetch::Poll(_)) || !is_simple {
            return None;
        }
        let [job_bytes, fetch_bytes, done_bytes] =
            [*job_bytes, *fetch_bytes, *done_bytes].map(Message::length);
        let handle = |bytes| JobDemand::of(queue.handle(costs, bytes));
        let send_s = queue.send(costs, job_bytes).as_s();
        let jobs = [
            handle(job_bytes).and_drawn(&queue.put).and(send_s, 0.0),
            handle(fetch_bytes).and_drawn(&queue.take),
            handle(done_bytes).and_drawn(&queue.done),
        ];
        let demand_s = jobs.iter().map(JobDemand::mean_s).sum();
        Some(Bottleneck {
            cores: queue.parameters.cores.get(),
            agent_counts: vec![agent_count],
            demand_s,
            demand_s_alone: demand_s,
            wait_factor: JobDemand::wait_factor(&jobs),
            background_cores_per_agent: 0.0,
            is_on_path: true,
            // The message from the client.
            further_bytes: vec![job_bytes],
            further_s: 0.0,
            result_bytes: done_bytes,
            instruction_bytes: job_bytes,
            is_instructed_ahead: false,
        })
    }
}

impl WorkQueue {
    /// The queue's CPU time to handle a message.
    fn handle(&self, costs: &Costs, bytes: u32) -> SimDuration {
        costs.handling(self.parameters.handle.unwrap_or(costs.handle), bytes)
    }

    /// The queue's CPU time to send a message.
    fn send(&self, costs: &Costs, bytes: u32) -> SimDuration {
        costs.sending(self.parameters.send.unwrap_or(costs.send), bytes)
    }

    fn sending<P: Ports>(&self, bytes: u32, fabric: &Fabric<P>) -> SimDuration {
        self.send(fabric.costs(), bytes)
    }

    /// The size of the job for `task`, including any carried context.
    fn job_length<P: Ports>(&self, task: TaskId, fabric: &Fabric<P>) -> u32 {
        Message::length(self.parameters.job_bytes).saturating_add(fabric.context_before(task))
    }
}

impl Coordination for WorkQueue {
    const KINDS: &'static [&'static str] = &["put", "fetch", "empty", "deliver", "done", "final"];
    const WATCHES_AGENTS: bool = true;

    #[inline]
    fn duties(&self) -> &Self {
        self
    }

    #[inline]
    fn duties_mut(&mut self) -> &mut Self {
        self
    }

    fn coordinators(&self, _agent_count: u32) -> Vec<StationShape> {
        let WorkQueueParameters { cores, send, .. } = self.parameters;
        let (name, discipline) = ("queue", Discipline::Fifo);
        vec![StationShape { name, cores: cores.get(), discipline, places: None, send }]
    }

    fn start<P: Ports>(&mut self, fabric: &mut Fabric<P>) {
        self.station = fabric.coordinator(0);
        self.queues = vec![Waiting::default(); fabric.teams().len()];
        self.workers = Workers::of(fabric, self.parameters.fetch);
        fabric.keep_activities();
        for agent in (0..fabric.agent_count()).map(AgentId) {
            if fabric.set_aside_if(fabric.is_off(agent), agent) {
                continue;
            }
            match self.parameters.fetch {
                Fetch::Poll(poll) => {
                    let phase = fabric.phase(poll.interval, agent.inbox().0);
                    self.request_work_after(phase, agent, fabric);
                }
                Fetch::LongPoll(poll) => {
                    let phase = fabric.phase(poll.wait, agent.inbox().0);
                    fabric.set_timer(phase, timer(LONG_POLL_TIMER, agent));
                    self.workers.wait(agent, fabric.now() + phase);
                }
                Fetch::Notified => self.workers.wait(agent, SimTime::MAX),
            }
        }
    }

    fn on_released<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) {
        let bytes = Message::length(self.parameters.job_bytes);
        fabric.submit(Message::new(Party::Client, self.station, task, bytes, PUT));
    }

    fn is_free<P: Ports>(&self, message: &Message, fabric: &Fabric<P>) -> bool {
        if message.to != self.station {
            return fabric.inbox_handling(message.bytes).is_zero();
        }
        let costs = fabric.costs();
        let own = match message.kind {
            PUT => &self.put,
            FETCH => &self.take,
            _ => &self.done,
        };
        let puts = message.kind != DONE || self.put.is_zero();
        let is_sending_free = self.send(costs, message.bytes).is_zero();
        own.is_zero() && puts && self.handle(costs, message.bytes).is_zero() && is_sending_free
    }

    fn demand<P: Ports>(&mut self, message: &mut Message, fabric: &mut Fabric<P>) -> SimDuration {
        if message.to != self.station {
            return fabric.inbox_handling(message.bytes);
        }
        if message.kind == FETCH {
            return self.begin_fetch(message, fabric);
        }
        let own = if message.kind == PUT { &self.put } else { &self.done };
        let own = fabric.sample(own, message.task, message.kind);
        let (tag, send_demand) = self.begin_visit(message, fabric);
        message.tag = tag;
        self.handle(fabric.costs(), message.bytes) + own + send_demand
    }

    fn on_handled<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        match message.kind {
            PUT | DONE => self.end_visit(message, fabric),
            FETCH => self.on_fetched(sender(&message), fabric),
            EMPTY => self.on_empty(receiver(&message), fabric),
            _ => self.on_delivered(&message, fabric),
        }
    }

    fn on_served<P: Ports>(&mut self, job: Message, fabric: &mut Fabric<P>) {
        match job.kind {
            FINAL => self.notify_client(job.task, fabric),
            EMPTY => self.reply_empty(AgentId(job.tag.0), fabric),
            _ => {
                let agent =
                    fabric.task(job.task).agent().expect("a job is assigned to an agent before it is sent");
                self.hand_over(agent, job.task, fabric);
            }
        }
    }

    fn on_decided<P: Ports>(&mut self, agent: AgentId, task: TaskId, fabric: &mut Fabric<P>) {
        if self.claims.remove_if_spent(task, fabric) {
            self.queues[usize::from(fabric.role(task))].read.retain(|(read, _)| *read != task);
            fabric.retire(task);
            return self.on_discarded(agent, false, fabric);
        }
        self.claims.note_executed(task, fabric);
        let bytes = Message::length(self.parameters.done_bytes).saturating_add(fabric.context_of(task));
        let done = Message::new(Party::Station(agent.inbox()), self.station, task, bytes, DONE);
        fabric.send(done, fabric.step_cpu(task));
        if !fabric.accepts_all_steps(agent) {
            self.end_job(agent, fabric);
        }
    }

    fn on_timer_fired<P: Ports>(&mut self, timer: Timer, fabric: &mut Fabric<P>) {
        match timer.purpose {
            POLL_TIMER => self.request_work(AgentId(timer.entity), fabric),
            LONG_POLL_TIMER => {
                let agent = AgentId(timer.entity);
                if !self.workers.expire_long_poll(agent, fabric.now()) {
                    return;
                }
                let demand = self.sending(Message::length(self.parameters.fetch_bytes), fabric);
                if demand.is_zero() {
                    return self.reply_empty(agent, fabric);
                }
                let job = Message { tag: Tag(agent.0), ..self.own_job(TaskId::NONE, EMPTY) };
                fabric.serve(job, demand);
            }
            _ => {
                if let Some(task) =
                    self.claims.expire_lease(timer.entity).filter(|task| fabric.next_attempt(*task))
                {
                    let copy = self.claims.copy(task, fabric);
                    fabric.prepare_attempt(copy);
                    fabric.charge_stops(copy, &[(Part::Retry, fabric.now())]);
                    self.offer(copy, fabric);
                }
            }
        }
    }
}

fn timer(purpose: u8, agent: AgentId) -> Timer {
    Timer { owner: Owner::Coordination, purpose, entity: agent.0 }
}
