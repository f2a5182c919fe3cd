//! Fetching: how agents ask for work, what they are given, and when they ask again.

use ceiling_core::kernel::{SimDuration, SimTime};

use super::{ASKS, FETCH, Fetch, GIVES_UP, RUNS_OUT, WorkQueue, sender, timer};
use crate::swarm::{AgentId, Fabric, Message, Owner, Part, Party, Ports, TaskId, Timer};

impl WorkQueue {
    /// An agent asks for work, unless it is one too many.
    pub(super) fn ask<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        if self.is_up(agent) && !self.stops(agent, fabric) {
            self.fetch(agent, fabric);
        }
    }

    /// An agent asks after a while.
    pub(super) fn ask_after<P: Ports>(&mut self, wait: SimDuration, agent: AgentId, fabric: &mut Fabric<P>) {
        self.workers.get_mut(agent).asks_later = true;
        fabric.set_timer(wait, timer(ASKS, agent));
    }

    fn fetch<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        self.workers.get_mut(agent).fetch_count += 1;
        let bytes = Message::length(self.parameters.fetch_bytes);
        let fetch = Message::new(Party::Station(agent.inbox()), self.station, TaskId::NONE, bytes, FETCH);
        fabric.send(fetch, SimDuration::ZERO);
    }

    /// The queue begins to look for work for an agent. Returns the CPU for that and for the answer.
    pub(super) fn begin_fetch<P: Ports>(&mut self, fetch: &Message, fabric: &mut Fabric<P>) -> SimDuration {
        let agent = sender(fetch);
        fabric.note_idle(agent, Part::PollGap);
        self.take_batch(agent, fabric);
        let worker = self.workers.get(agent);
        let looking = fabric.sample_beat(&self.take, agent.inbox().0, worker.fetch_count.into());
        let bytes = match (worker.batch.is_empty(), self.parameters.fetch) {
            (true, Fetch::Poll(_)) => Some(Message::length(self.parameters.fetch_bytes)),
            (true, _) => None,
            (false, _) => Some(self.batch_length(agent, fabric)),
        };
        let answer = bytes.map_or(SimDuration::ZERO, |bytes| self.sending(bytes, fabric));
        self.handle(fabric.costs(), fetch.bytes) + looking + answer
    }

    /// The length of all jobs that are on their way to an agent.
    pub(super) fn batch_length<P: Ports>(&self, agent: AgentId, fabric: &Fabric<P>) -> u32 {
        let batch = self.workers.get(agent).batch.iter();
        batch.fold(0, |sum: u32, task| sum.saturating_add(self.job_length(*task, fabric)))
    }

    /// An agent takes the oldest jobs of its role.
    fn take_batch<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        let now = fabric.now();
        let role = usize::from(self.workers.get(agent).role);
        while self.queues[role].read.front().is_some_and(|(_, until)| *until <= now) {
            self.queues[role].read.pop_front();
        }
        // Jobs that others have read and not kept are read again first.
        let read: Vec<TaskId> = self.queues[role].read.iter().map(|(task, _)| *task).collect();
        for place in 0..self.parameters.batch.get() as usize {
            let task = match read.get(place) {
                Some(read) => self.claims.copy(*read, fabric),
                None => {
                    let Some(task) = self.queues[role].waiting.pop() else { break };
                    fabric.discard(self.queues[role].bytes[task.index()]);
                    fabric.note_fetched(now - self.queues[role].since[task.index()]);
                    if !self.parameters.claim_gap.is_zero() {
                        self.queues[role].read.push_back((task, now + self.parameters.claim_gap));
                    }
                    task
                }
            };
            fabric.assign_waiting(task, agent);
            self.begin_lease(task, fabric);
            self.workers.get_mut(agent).batch.push(task);
        }
    }

    /// The job of `task` is its agent's for a while.
    pub(super) fn begin_lease<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) {
        if let Some(lease) = self.parameters.lease {
            let entity = self.claims.begin_lease(task);
            fabric.set_timer(lease, Timer { owner: Owner::Coordination, purpose: RUNS_OUT, entity });
        }
    }

    /// The queue has looked for work for an agent.
    pub(super) fn on_fetched<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        if !self.workers.get(agent).batch.is_empty() {
            for place in 0..self.workers.get(agent).batch.len() {
                fabric.end_visit(self.workers.get(agent).batch[place]);
            }
            return self.deliver(agent, fabric);
        }
        if matches!(self.parameters.fetch, Fetch::Poll(_)) {
            return self.tell_nothing(agent, fabric);
        }
        self.wait_for_work(agent, fabric);
        // Some may have come while the queue looked.
        let role = self.workers.get(agent).role;
        if let Some(task) = self.queues[usize::from(role)].waiting.pop() {
            fabric.discard(self.queues[usize::from(role)].bytes[task.index()]);
            self.offer(task, fabric);
        }
    }

    /// The answer to an agent waits for work.
    pub(super) fn wait_for_work<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        if fabric.is_gate(agent) {
            return;
        }
        let until = match self.parameters.fetch {
            Fetch::LongPoll(poll) => {
                fabric.set_timer(poll.wait, timer(GIVES_UP, agent));
                fabric.now() + poll.wait
            }
            _ => SimTime::MAX,
        };
        self.workers.wait(agent, until);
    }

    /// An agent has got work: it does one job after the other.
    pub(super) fn on_delivered<P: Ports>(&mut self, delivery: &Message, fabric: &mut Fabric<P>) {
        let agent = AgentId(delivery.to.0 / 2);
        if fabric.is_gate(agent) {
            return fabric.decide(delivery.task);
        }
        let worker = self.workers.get_mut(agent);
        worker.note_work(self.parameters.fetch);
        let batch = std::mem::take(&mut worker.batch);
        worker.left_count += batch.len() as u32;
        let now = fabric.now();
        let (came_at, began_at) = match fabric.inbox_handling(delivery.bytes).is_zero() {
            true => (now, now),
            false => fabric.last_service(),
        };
        for task in &batch {
            // Of the first one the message itself was charged.
            if *task != delivery.task {
                let stops =
                    [(Part::Wire, came_at), (Part::StationWait, began_at), (Part::StationService, now)];
                fabric.charge_stops(*task, &stops);
            }
            fabric.decide(*task);
        }
    }

    /// There was nothing: an agent asks again at once, or after a while.
    pub(super) fn on_empty<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        let Fetch::Poll(poll) = self.parameters.fetch else { return self.ask(agent, fabric) };
        let worker = self.workers.get_mut(agent);
        let index = worker.fetch_count.into();
        let wait = worker.next_wait(&poll, |longest| fabric.phase_of_beat(longest, agent.inbox().0, index));
        self.ask_after(wait, agent, fabric);
    }
}
