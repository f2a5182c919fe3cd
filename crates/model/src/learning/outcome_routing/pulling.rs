//! Pulls: before running a step, an agent queries one holder of each band's bucket.

use ceiling_core::internal::Stream;
use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::Share;

use super::{ANSWER, OutcomeRouting, PULL, agent_at};
use crate::learning::search_cost;
use crate::swarm::{AgentId, Fabric, Message, Party, Ports, Readiness, Tag, TaskId};

impl OutcomeRouting {
    /// Queues the job in which `agent` sends the pulls of all bands for `task`.
    pub(super) fn begin_pull<P: Ports>(
        &mut self,
        agent: AgentId,
        task: TaskId,
        fabric: &mut Fabric<P>,
    ) -> Readiness {
        let address = self.address(fabric.task(task).work.problem, fabric);
        let count = self.remote_band_count(address, |holders| holders.has(agent));
        let mut demand = Self::sending(self.request_bytes, count, fabric);
        let depends_on_size = self.parameters.growth.is_some() || !fabric.scan_demand(1).is_zero();
        if depends_on_size && count < self.directory.band_count as usize {
            for band in 0..self.directory.band_count {
                let bucket = self.directory.bucket(address, band);
                if let Some(queue) = self.directory.queue(bucket, agent) {
                    demand += self.search_demand(queue, task, band, fabric);
                }
            }
        }
        if demand.is_zero() {
            let is_waiting = self.send_pulls(agent, task, fabric);
            return if is_waiting { Readiness::Asking } else { Readiness::Ready };
        }
        let inbox = agent.inbox();
        fabric.serve(Message::new(Party::Station(inbox), inbox, task, self.request_bytes, PULL), demand);
        Readiness::Asking
    }

    /// Sends the pulls when the job from [`Self::begin_pull`] ends.
    pub(super) fn on_pulls_sent<P: Ports>(&mut self, agent: AgentId, task: TaskId, fabric: &mut Fabric<P>) {
        if !self.send_pulls(agent, task, fabric) {
            fabric.queue_decision(task);
        }
    }

    /// Sends the pulls, and searches the buckets that the agent holds itself. Returns whether the agent must wait for
    /// an answer.
    fn send_pulls<P: Ports>(&mut self, agent: AgentId, task: TaskId, fabric: &mut Fabric<P>) -> bool {
        let address = self.address(fabric.task(task).work.problem, fabric);
        let key = fabric.task(task).work.key;
        let mut is_waiting = false;
        for band in 0..self.directory.band_count {
            let Some(next) = self.first_pull_hop(agent, address, band, key) else {
                self.look_up_locally(agent, task, band, fabric);
                continue;
            };
            let branch = fabric.fork(task);
            let (from, to) = (Party::Station(agent.inbox()), next.inbox());
            let pull = Message::new(from, to, branch, self.request_bytes, PULL);
            fabric.reply(Message { tag: Tag(band), ..pull });
            is_waiting = true;
        }
        if !is_waiting {
            self.check_evictions(task, fabric);
        }
        is_waiting
    }

    fn look_up_locally<P: Ports>(&mut self, agent: AgentId, task: TaskId, band: u32, fabric: &mut Fabric<P>) {
        let problem = fabric.task(task).work.problem;
        let bucket = self.directory.bucket(self.address(problem, fabric), band);
        fabric.note_routed(0);
        let answer = self.answer(bucket, agent, task, fabric);
        if let Some(subscription) = self.subscribe_asker(bucket, agent, agent, problem, fabric) {
            fabric.send(subscription, SimDuration::ZERO);
        }
        self.take_answer(answer, task, fabric);
    }

    /// CPU time to search the bucket and send the answer, or to forward the pull.
    pub(super) fn pull_demand<P: Ports>(&mut self, message: &Message, fabric: &mut Fabric<P>) -> SimDuration {
        let bucket = self.pulled_bucket(message, fabric);
        let Some(queue) = self.directory.queue(bucket, agent_at(message)) else {
            self.directory.overlay.prefetch(agent_at(message));
            return Self::sending(message.bytes, 1, fabric);
        };
        self.directory.packets.prefetch_signatures(queue);
        if self.pushes() {
            self.directory.buckets[bucket].subscriptions.prefetch_for_adding();
        }
        let search = self.search_demand(queue, fabric.asker(message.task), message.tag.0, fabric);
        let bytes = match fabric.costs().cpu_per_kib.is_zero() {
            true => 0,
            // The size is based on the bucket's contents when the search starts. Changes before the answer is sent
            // (from churn or splits) do not affect the cost.
            false => self.answer_bytes(bucket, agent_at(message), fabric.asker(message.task), fabric),
        };
        let forwarded_count = usize::from(self.forwards_subscription(bucket, agent_at(message)));
        search + Self::sending(bytes, 1, fabric) + Self::sending(self.request_bytes, forwarded_count, fabric)
    }

    /// CPU time to search the packets in `queue` for `task`.
    #[inline]
    fn search_demand<P: Ports>(
        &self,
        queue: usize,
        task: TaskId,
        band: u32,
        fabric: &Fabric<P>,
    ) -> SimDuration {
        let demand = self.look_up.duration(Stream::BUCKET_LOOK_UP.draw_at(fabric.task(task).work.key, band));
        let count = self.directory.packets.len(queue);
        let at_size = |growth: Share| search_cost::at_size(demand, growth.get(), count);
        self.parameters.growth.map_or(demand, at_size) + fabric.scan_demand(count)
    }

    /// The bucket that a pull is for.
    #[inline(always)]
    fn pulled_bucket<P: Ports>(&mut self, pull: &Message, fabric: &Fabric<P>) -> usize {
        let address = self.address(fabric.task(fabric.asker(pull.task)).work.problem, fabric);
        self.directory.bucket(address, pull.tag.0)
    }

    fn answer_bytes<P: Ports>(
        &mut self,
        bucket: usize,
        holder: AgentId,
        task: TaskId,
        fabric: &Fabric<P>,
    ) -> u32 {
        let answer = self.rank(bucket, holder, task, fabric);
        let found = answer.map_or(0, |answer| {
            let bytes = self.answers.bytes(answer);
            self.answers.remove(answer);
            bytes
        });
        self.request_bytes.saturating_add(found)
    }

    pub(super) fn on_pull_handled<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        let (bucket, task) = (self.pulled_bucket(&message, fabric), fabric.asker(message.task));
        if !self.directory.buckets[bucket].holders.has(agent_at(&message)) {
            let next = self.pull_hop(agent_at(&message), bucket, message.tag.0, fabric.task(task).work.key);
            return self.forward(message, next, fabric);
        }
        fabric.note_routed(message.hop_count + 1);
        let agent = fabric.task(task).agent().expect("a task that pulls has an agent");
        let holder = agent_at(&message);
        let answer = self.answer(bucket, holder, task, fabric);
        let problem = fabric.task(task).work.problem;
        if let Some(subscription) = self.subscribe_asker(bucket, holder, agent, problem, fabric) {
            fabric.reply(subscription);
        }
        let found = answer.map_or(0, |answer| self.answers.bytes(answer));
        fabric.reply(Message {
            from: Party::Station(message.to),
            to: agent.inbox(),
            bytes: self.request_bytes.saturating_add(found),
            tag: answer.map_or(Tag::NONE, Tag),
            kind: ANSWER,
            hop_count: 0,
            ..message
        });
    }

    pub(super) fn on_answer_handled<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        let task = fabric.asker(message.task);
        debug_assert_eq!(
            fabric.task(task).agent(),
            Some(agent_at(&message)),
            "an answer is sent to the agent that pulled"
        );
        self.take_answer(message.tag.get(), task, fabric);
        if fabric.join(message.task) {
            self.check_evictions(task, fabric);
            fabric.queue_decision(task);
        }
    }

    /// Answers a pull at `holder`, and adds it to the bucket's load.
    fn answer<P: Ports>(
        &mut self,
        bucket: usize,
        holder: AgentId,
        task: TaskId,
        fabric: &Fabric<P>,
    ) -> Option<u32> {
        self.directory.buckets[bucket].load += 1;
        self.rank(bucket, holder, task, fabric)
    }

    /// Ranks the outcomes at `holder` for `task`. Returns the index of the answer, or `None` if nothing matches.
    fn rank<P: Ports>(
        &mut self,
        bucket: usize,
        holder: AgentId,
        task: TaskId,
        fabric: &Fabric<P>,
    ) -> Option<u32> {
        let problem = fabric.task(task).work.problem;
        let (index, ranking) = self.answers.insert(self.matcher.policy.top_k);
        let queue = self.directory.queue(bucket, holder).expect("only a holder searches a bucket");
        self.directory.packets.for_each_near(queue, problem, |packet| {
            self.matcher.consider(ranking, packet, problem, fabric.now().as_ns());
        });
        if ranking.is_empty() {
            self.answers.remove(index);
            return None;
        }
        Some(index)
    }

    fn take_answer<P: Ports>(&mut self, answer: Option<u32>, task: TaskId, fabric: &mut Fabric<P>) {
        let Some(answer) = answer else { return };
        for (_, packet) in self.answers.get(answer).iter() {
            fabric.offer(task, packet);
        }
        self.answers.remove(answer);
    }
}
