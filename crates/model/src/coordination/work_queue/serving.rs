//! How the queue handles `put` and `done` messages.
//!
//! A *visit* is the queue's handling of one such message. The messages that a visit sends are chosen when it starts,
//! and its demand includes their CPU time.

use ceiling_core::kernel::{Pool, SimDuration};
use ceiling_core::stations::Rank;

use super::{DELIVER, DONE, EMPTY, FETCH, FINAL, PUT, WorkQueue};
use crate::coordination::claims::Finish;
use crate::swarm::waiting_list::WaitingList;
use crate::swarm::{AgentId, Fabric, Message, Party, Ports, StationId, Tag, TaskId};

/// The visits in progress.
#[derive(Clone, Debug, Default)]
pub(super) struct Visits {
    table: Pool<Visit>,
}

#[derive(Clone, Debug, Default)]
struct Visit {
    /// The jobs to enqueue, each with the waiting agent, if any, that receives it immediately.
    offers: Vec<(TaskId, Option<AgentId>)>,
    /// Whether the visit sends the final response to the client.
    notifies_client: bool,
    /// Whether another agent has already finished the same job.
    is_duplicate: bool,
}

impl Visits {
    fn begin(&mut self) -> u32 {
        self.table.reuse_or(Visit::default)
    }
}

impl WorkQueue {
    /// Starts a visit. Returns its tag, and the CPU time for the messages that it will send.
    pub(super) fn begin_visit<P: Ports>(
        &mut self,
        message: &Message,
        fabric: &mut Fabric<P>,
    ) -> (Tag, SimDuration) {
        let number = self.visits.begin();
        let mut visit = std::mem::take(&mut self.visits.table[number as usize]);
        (visit.notifies_client, visit.is_duplicate) =
            (false, message.kind == DONE && self.finish_copy(message.task, fabric));
        let mut followers = std::mem::take(&mut self.followers);
        let has_steps = fabric.has_steps();
        if !visit.is_duplicate && has_steps {
            fabric.follow(message.task, &mut followers);
        } else if message.kind == PUT {
            followers.push(message.task);
        }
        let mut demand = SimDuration::ZERO;
        for task in followers.drain(..) {
            if message.kind == DONE {
                demand += fabric.sample(&self.put, task, PUT);
            }
            let begins = !has_steps || fabric.would_begin(task);
            let agent = if begins { self.taker(task, fabric) } else { None };
            if let Some(agent) = agent {
                fabric.assign(task, agent);
                demand += self.delivery_demand(task, agent, fabric);
            }
            visit.offers.push((task, agent));
        }
        self.followers = followers;
        if !visit.is_duplicate && message.kind == DONE && has_steps {
            visit.notifies_client = fabric.is_end(message.task) && fabric.is_last_end(message.task);
            if visit.notifies_client {
                demand += self.sending(Message::length(self.parameters.final_bytes), fabric);
            }
        }
        self.visits.table[number as usize] = visit;
        (Tag(number), demand)
    }

    /// Marks `task` as finished, and returns whether it is void, or another copy of its job finished earlier. If not, all
    /// other copies become redundant.
    fn finish_copy<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) -> bool {
        if !fabric.accept_result(task) {
            return true;
        }
        let finish = self.claims.finish(task);
        let others = if let Finish::First(others) = &finish { others.as_slice() } else { &[] };
        for queue in &mut self.queues {
            queue.read.retain(|(read, _)| *read != task && !others.contains(read));
        }
        let Finish::First(others) = finish else { return true };
        fabric.take_over(task);
        for other in others {
            self.claims.end_lease(other);
            fabric.step_aside(other);

            let role = usize::from(fabric.role(other));
            let queue = &mut self.queues[role];
            if queue.waiting.remove(other) {
                fabric.discard(queue.bytes[other.index()]);
                self.claims.finish(other);
                fabric.retire(other);
                self.report_queue(role, fabric);
            }
        }
        false
    }

    /// Ends a visit, and delivers or enqueues the jobs that result from it.
    pub(super) fn end_visit<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        let number = message.tag.get().expect("a visit's message is tagged with its index");
        let mut visit = std::mem::take(&mut self.visits.table[number as usize]);
        let has_steps = fabric.has_steps();
        if message.kind == DONE {
            fabric.keep_for_workflow(message.task, fabric.context_of(message.task));
            fabric.let_go(message.task);
        }
        for (task, agent) in visit.offers.drain(..) {
            if has_steps && !fabric.gather(task) {
                // Another visit has started the step in the meantime.
                let waiting = agent.filter(|_| !fabric.has_workers_as_needed());
                waiting.into_iter().for_each(|agent| self.wait_for_work(agent, fabric));
                continue;
            }
            if has_steps {
                fabric.end_visit(task);
            }
            match agent {
                Some(agent) => self.hand_over(agent, task, fabric),
                None => self.offer(task, fabric),
            }
        }
        if visit.is_duplicate {
            fabric.retire(message.task);
        } else if has_steps {
            self.finish(message.task, visit.notifies_client, fabric);
        } else if message.kind == DONE {
            fabric.complete(message.task);
        }
        self.visits.table[number as usize] = visit;
        self.visits.table.release(number);
    }

    /// Retires `task` if other tasks continue its workflow. Otherwise notifies the client.
    fn finish<P: Ports>(&self, task: TaskId, notifies_client: bool, fabric: &mut Fabric<P>) {
        if !fabric.is_end(task) || !fabric.close_end(task) {
            return fabric.retire(task);
        }
        let demand = self.sending(Message::length(self.parameters.final_bytes), fabric);
        if notifies_client || demand.is_zero() {
            return self.notify_client(task, fabric);
        }
        fabric.serve(self.own_job(task, FINAL), demand);
    }

    /// Sends a job to a waiting agent, or enqueues it if no agent is waiting.
    pub(super) fn offer<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) {
        self.offer_by(WaitingList::push, task, fabric);
    }

    /// Like [`WorkQueue::offer`]. `enqueue` adds the job with its rank to the queue.
    #[inline]
    pub(super) fn offer_by<P: Ports>(
        &mut self,
        enqueue: fn(&mut WaitingList, TaskId, Rank),
        task: TaskId,
        fabric: &mut Fabric<P>,
    ) {
        let role = fabric.role(task);
        let Some(agent) = self.taker(task, fabric) else {
            if fabric.has_workers_as_needed() {
                return fabric.restart_when_any_returns(task, fabric.home(task));
            }
            let bytes = self.job_length(task, fabric);
            fabric.retain(bytes);
            let queue = &mut self.queues[usize::from(role)];
            queue.note_put(task, bytes, fabric.now());
            enqueue(&mut queue.waiting, task, fabric.rank(task));
            return self.report_queue(role.into(), fabric);
        };
        fabric.assign(task, agent);
        let demand = self.delivery_demand(task, agent, fabric);
        if demand.is_zero() {
            return self.hand_over(agent, task, fabric);
        }
        fabric.serve(self.own_job(task, DELIVER), demand);
    }

    /// The member that takes `task` at once, if any.
    fn taker<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) -> Option<AgentId> {
        match fabric.has_workers_as_needed() {
            true => fabric.worker_of(task),
            false => self.workers.take_waiting(fabric.role(task), fabric),
        }
    }

    /// The CPU time to send `task` to `agent`. A worker that has started for it must first fetch it.
    fn delivery_demand<P: Ports>(&self, task: TaskId, agent: AgentId, fabric: &mut Fabric<P>) -> SimDuration {
        let sending = self.sending(self.job_length(task, fabric), fabric);
        if !fabric.has_workers_as_needed() || fabric.is_gate(agent) {
            return sending;
        }
        let handling = self.handle(fabric.costs(), Message::length(self.parameters.fetch_bytes));
        handling + fabric.sample(&self.take, task, FETCH) + sending
    }

    /// Sends one job to an agent whose request the queue was holding.
    pub(super) fn hand_over<P: Ports>(&mut self, agent: AgentId, task: TaskId, fabric: &mut Fabric<P>) {
        if !fabric.is_gate(agent) {
            fabric.note_fetched(SimDuration::ZERO);
            self.begin_lease(task, fabric);
        }
        if fabric.accepts_all_steps(agent) {
            if !fabric.is_gate(agent) {
                fabric.entrust(task);
            }
            let bytes = self.job_length(task, fabric);
            return fabric.reply(Message::new(self.party(), agent.inbox(), task, bytes, DELIVER));
        }
        self.workers.get_mut(agent).batch.push(task);
        self.deliver(agent, fabric);
    }

    /// Sends `agent` its batch. The job that just ended included the CPU time for sending.
    pub(super) fn deliver<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        self.workers.get(agent).batch.iter().for_each(|task| fabric.entrust(*task));
        let (first, bytes) = (self.workers.get(agent).batch[0], self.batch_length(agent, fabric));
        fabric.reply(Message::new(self.party(), agent.inbox(), first, bytes, DELIVER));
    }

    /// Replies to `agent` that the queue is empty.
    pub(super) fn reply_empty<P: Ports>(&self, agent: AgentId, fabric: &mut Fabric<P>) {
        fabric.note_empty_fetch();
        let bytes = Message::length(self.parameters.fetch_bytes);
        fabric.reply(Message::new(self.party(), agent.inbox(), TaskId::NONE, bytes, EMPTY));
    }

    pub(super) fn notify_client<P: Ports>(&self, task: TaskId, fabric: &mut Fabric<P>) {
        let bytes = Message::length(self.parameters.final_bytes);
        fabric.reply(Message::new(self.party(), StationId::CLIENT, task, bytes, FINAL));
    }

    /// Builds a job that the queue server runs without an incoming message.
    pub(super) fn own_job(&self, task: TaskId, kind: crate::swarm::Kind) -> Message {
        Message::new(self.party(), self.station, task, 0, kind)
    }

    fn party(&self) -> Party {
        Party::Station(self.station)
    }
}
