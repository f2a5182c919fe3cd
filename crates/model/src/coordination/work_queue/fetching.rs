//! How agents fetch jobs, and when they poll again.

use ceiling_core::kernel::{SimDuration, SimTime};

use super::{FETCH, Fetch, LEASE_TIMER, LONG_POLL_TIMER, POLL_TIMER, WorkQueue, receiver, sender, timer};
use crate::swarm::{AgentId, Fabric, Message, Owner, Part, Party, Ports, TaskId, Timer};

impl WorkQueue {
    /// Counts a job of `agent` as ended. After the last of its batch, the agent fetches more.
    pub(super) fn end_job<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        let worker = self.workers.get_mut(agent);
        worker.unfinished_count -= 1;
        if worker.unfinished_count == 0 {
            self.request_work(agent, fabric);
        }
    }

    /// Sends a fetch request, unless the agent is unavailable.
    pub(super) fn request_work<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        if !fabric.set_aside_if_unavailable(agent) {
            self.fetch(agent, fabric);
        }
    }

    /// Schedules the agent's next fetch after `wait`.
    pub(super) fn request_work_after<P: Ports>(
        &mut self,
        wait: SimDuration,
        agent: AgentId,
        fabric: &mut Fabric<P>,
    ) {
        fabric.set_timer(wait, timer(POLL_TIMER, agent));
    }

    fn fetch<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        self.workers.get_mut(agent).fetch_count += 1;
        let bytes = Message::length(self.parameters.fetch_bytes);
        let fetch = Message::new(Party::Station(agent.inbox()), self.station, TaskId::NONE, bytes, FETCH);
        fabric.send(fetch, SimDuration::ZERO);
    }

    /// Starts handling a fetch request. Returns the CPU time for the lookup and the reply.
    pub(super) fn begin_fetch<P: Ports>(&mut self, fetch: &Message, fabric: &mut Fabric<P>) -> SimDuration {
        let agent = sender(fetch);
        fabric.note_idle(agent, Part::PollGap);
        if !fabric.is_disconnected(agent) {
            self.take_batch(agent, fabric);
        }
        let worker = self.workers.get(agent);
        let lookup = fabric.sample_beat(&self.take, agent.inbox().0, worker.fetch_count.into());
        let bytes = match (worker.batch.is_empty(), self.parameters.fetch) {
            (true, Fetch::Poll(_)) => Some(Message::length(self.parameters.fetch_bytes)),
            (true, _) => None,
            (false, _) => Some(self.batch_length(agent, fabric)),
        };
        let reply = bytes.map_or(SimDuration::ZERO, |bytes| self.sending(bytes, fabric));
        self.handle(fabric.costs(), fetch.bytes) + lookup + reply
    }

    /// The total size of the jobs in transit to `agent`.
    pub(super) fn batch_length<P: Ports>(&self, agent: AgentId, fabric: &Fabric<P>) -> u32 {
        let batch = self.workers.get(agent).batch.iter();
        batch.fold(0, |sum: u32, task| sum.saturating_add(self.job_length(*task, fabric)))
    }

    /// Claims up to `batch` jobs of the agent's role, highest priority first.
    fn take_batch<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        let now = fabric.now();
        let role = usize::from(self.workers.get(agent).role);
        while self.queues[role].read.front().is_some_and(|(_, until)| *until <= now) {
            self.queues[role].read.pop_front();
        }
        // Jobs whose claims are not yet written still look available, and are taken first.
        let read: Vec<TaskId> = self.queues[role].read.iter().map(|(task, _)| *task).collect();
        for index in 0..self.parameters.batch.get() as usize {
            let task = match read.get(index) {
                Some(read) => self.claims.copy_for_rival(*read, fabric),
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
        self.report_queue(role, fabric);
    }

    /// Tells the fabric whether jobs wait for the agents of `role`. A job may also wait while agents are idle, if they
    /// sleep between polls.
    pub(super) fn report_queue<P: Ports>(&mut self, role: usize, fabric: &mut Fabric<P>) {
        let may_be_idle = matches!(self.parameters.fetch, Fetch::Poll(_));
        let queue = &mut self.queues[role];
        let is_awaited = !may_be_idle && !queue.waiting.is_empty();
        if std::mem::replace(&mut queue.is_reported, is_awaited) != is_awaited {
            fabric.set_awaited(role, fabric.teams()[role].count, is_awaited);
        }
    }

    /// Starts the lease on `task`, if `lease` is set.
    pub(super) fn begin_lease<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) {
        if let Some(lease) = self.parameters.lease {
            let entity = self.claims.begin_lease(task);
            fabric.set_timer(lease, Timer { owner: Owner::Coordination, purpose: LEASE_TIMER, entity });
        }
    }

    /// Finishes a fetch request: delivers the batch, sends an empty reply, or holds the request.
    pub(super) fn on_fetched<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        if !self.workers.get(agent).batch.is_empty() {
            for index in 0..self.workers.get(agent).batch.len() {
                fabric.end_visit(self.workers.get(agent).batch[index]);
            }
            return self.deliver(agent, fabric);
        }
        if fabric.set_aside_if(fabric.is_disconnected(agent), agent) {
            return;
        }
        if matches!(self.parameters.fetch, Fetch::Poll(_)) {
            return self.reply_empty(agent, fabric);
        }
        self.wait_for_work(agent, fabric);
        // A job may have arrived during the lookup.
        let role = self.workers.get(agent).role;
        if let Some(task) = self.queues[usize::from(role)].waiting.pop() {
            fabric.discard(self.queues[usize::from(role)].bytes[task.index()]);
            self.offer(task, fabric);
            self.report_queue(role.into(), fabric);
        }
    }

    /// Holds the agent's fetch request until a job arrives or the long poll times out.
    pub(super) fn wait_for_work<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        if fabric.is_gate(agent) {
            return;
        }
        let until = match self.parameters.fetch {
            Fetch::LongPoll(poll) => {
                fabric.set_timer(poll.wait, timer(LONG_POLL_TIMER, agent));
                fabric.now() + poll.wait
            }
            _ => SimTime::MAX,
        };
        self.workers.wait(agent, until);
    }

    /// Handles a delivered batch, whose jobs the agent runs sequentially.
    pub(super) fn on_delivered<P: Ports>(&mut self, delivery: &Message, fabric: &mut Fabric<P>) {
        let agent = receiver(delivery);
        if fabric.accepts_all_steps(agent) {
            return fabric.decide(delivery.task);
        }
        let worker = self.workers.get_mut(agent);
        worker.reset_backoff(self.parameters.fetch);
        let batch = std::mem::take(&mut worker.batch);
        worker.unfinished_count += batch.len() as u32;
        let now = fabric.now();
        let (came_at, began_at) = match fabric.inbox_handling(delivery.bytes).is_zero() {
            true => (now, now),
            false => fabric.last_service(),
        };
        for task in &batch {
            // The message's latency was already charged to the first task.
            if *task != delivery.task {
                let stops =
                    [(Part::Wire, came_at), (Part::StationWait, began_at), (Part::StationService, now)];
                fabric.charge_stops(*task, &stops);
            }
            fabric.decide(*task);
        }
    }

    /// Handles an empty reply. The agent fetches again immediately or, with `poll`, after a delay.
    pub(super) fn on_empty<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        let Fetch::Poll(poll) = self.parameters.fetch else { return self.request_work(agent, fabric) };
        let worker = self.workers.get_mut(agent);
        let index = worker.fetch_count.into();
        let wait = worker.next_wait(&poll, |range| fabric.phase_of_beat(range, agent.inbox().0, index));
        self.request_work_after(wait, agent, fabric);
    }
}
