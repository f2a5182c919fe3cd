//! Pulls: before running a step, an agent queries one holder of each band's bucket.
//!
//! The tag of a pull is its bucket, and the tag of an answer is its index among the answers in flight.

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::Share;
use ceiling_core::random::Stream;

use super::{ANSWER, OutcomeRouting, PULL, agent_at};
use crate::learning::search_cost;
use crate::swarm::{AgentId, Fabric, Message, Party, Ports, Problem, Readiness, Tag, TaskId};

impl OutcomeRouting {
    /// Queues the job in which `agent` sends the pulls of all bands for `task`.
    pub(super) fn begin_pull<P: Ports>(
        &mut self,
        agent: AgentId,
        task: TaskId,
        fabric: &mut Fabric<P>,
    ) -> Readiness {
        let address = self.address(fabric.task(task).work.problem, fabric);
        let count =
            self.remote_band_count(address, |directory, bucket| directory.queue(bucket, agent).is_some());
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
            let bucket = self.directory.bucket(address, band);
            let Some(next) = self.first_pull_hop(agent, bucket, address, key) else {
                self.look_up_locally(agent, task, bucket, fabric);
                continue;
            };
            let branch = fabric.fork(task);
            let (from, to) = (Party::Station(agent.inbox()), next.inbox());
            let pull = Message::new(from, to, branch, self.request_bytes, PULL);
            fabric.reply(Message { tag: Tag(bucket as u32), ..pull });
            is_waiting = true;
        }
        if !is_waiting {
            self.check_evictions(task, fabric);
        }
        is_waiting
    }

    #[inline(never)]
    fn look_up_locally<P: Ports>(
        &mut self,
        agent: AgentId,
        task: TaskId,
        bucket: usize,
        fabric: &mut Fabric<P>,
    ) {
        let problem = fabric.task(task).work.problem;
        let queue = self.directory.queue(bucket, agent).expect("only a holder searches a bucket");
        fabric.note_routed(0);
        self.directory.loads[bucket] += 1;
        let answer = self.rank(agent, queue, problem, fabric);
        if let Some(subscription) = self.subscribe_asker(bucket, agent, agent, problem, fabric) {
            fabric.send(subscription, SimDuration::ZERO);
        }
        self.answers.offer(answer, task, fabric);
    }

    /// CPU time to search the bucket and send the answer, or to forward the pull.
    #[inline(never)]
    pub(super) fn pull_demand<P: Ports>(&mut self, message: &Message, fabric: &mut Fabric<P>) -> SimDuration {
        let bucket = self.pulled_bucket(message, fabric);
        let Some(queue) = self.directory.queue(bucket, agent_at(message)) else {
            self.directory.overlay.prefetch(agent_at(message));
            return Self::sending(message.bytes, 1, fabric);
        };
        self.directory.packets.prefetch_signatures(queue);
        let mut demand = Self::sending(0, 1, fabric);
        if !fabric.costs().cpu_per_kib.is_zero() {
            demand = Self::sending(self.answer_bytes(message, queue, fabric), 1, fabric);
        }
        if !self.is_search_free {
            let band = self.directory.buckets[bucket].band;
            demand += self.search_demand(queue, fabric.asker(message.task), band, fabric);
        }
        if self.pushes() {
            self.directory.subscriptions[bucket].prefetch_for_adding();
            demand +=
                Self::sending(self.request_bytes, usize::from(!self.is_at_owner(message, bucket)), fabric);
        }
        demand
    }

    /// CPU time to search the packets in `queue` for `task`.
    #[inline(never)]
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
        if !self.directory.has_splits {
            return pull.tag.0 as usize;
        }
        let address = self.address(fabric.task(fabric.asker(pull.task)).work.problem, fabric);
        self.directory.bucket(address, self.directory.buckets[pull.tag.0 as usize].band)
    }

    /// The size of the answer to `pull`, by the bucket's contents when the search starts. Changes before the answer is
    /// sent (from churn or splits) do not affect its cost.
    #[inline(never)]
    fn answer_bytes<P: Ports>(&mut self, pull: &Message, queue: usize, fabric: &Fabric<P>) -> u32 {
        let problem = fabric.task(fabric.asker(pull.task)).work.problem;
        let found = self.rank(agent_at(pull), queue, problem, fabric).map_or(0, |answer| {
            let bytes = self.answers.bytes(answer);
            self.answers.remove(answer);
            bytes
        });
        self.request_bytes.saturating_add(found)
    }

    #[inline(never)]
    pub(super) fn on_pull_handled<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        let (bucket, holder) = (self.pulled_bucket(&message, fabric), agent_at(&message));
        let task = |fabric: &Fabric<P>| fabric.asker(message.task);
        let Some(queue) = self.directory.queue(bucket, holder) else {
            let next = self.pull_hop(holder, bucket, || fabric.task(task(fabric)).work.key);
            return self.forward(message, next, fabric);
        };
        fabric.note_routed(message.hop_count + 1);
        let state = fabric.task(task(fabric));
        let (agent, problem) = (state.agent().expect("a task that pulls has an agent"), state.work.problem);
        self.directory.loads[bucket] += 1;
        let answer = self.rank(holder, queue, problem, fabric);
        if self.pushes()
            && let Some(subscription) = self.subscribe_asker(bucket, holder, agent, problem, fabric)
        {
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

    #[inline(never)]
    pub(super) fn on_answer_handled<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        let task = fabric.asker(message.task);
        debug_assert!(
            fabric.task(task).agent() == Some(agent_at(&message)),
            "an answer is sent to the agent that pulled"
        );
        self.answers.offer(message.tag.get(), task, fabric);
        if fabric.join(message.task) {
            self.check_evictions(task, fabric);
            fabric.queue_decision(task);
        }
    }

    /// Ranks the outcomes in `queue` of `holder` for `problem`. Returns the index of the answer, or `None` if nothing matches.
    #[inline(always)]
    fn rank<P: Ports>(
        &mut self,
        holder: AgentId,
        queue: usize,
        problem: Problem,
        fabric: &Fabric<P>,
    ) -> Option<u32> {
        self.answers.insert(self.matcher.policy.top_k, |ranking| {
            self.directory.packets.rank(queue, problem, fabric.moment(holder.inbox()), ranking);
        })
    }
}
