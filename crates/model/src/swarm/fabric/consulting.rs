//! Consulting: the verbs of a fabric that deal with what agents know.

use ceiling_core::internal::Stream;
use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_outcome::{Absorbed, Outcome, Policy, Signature};

use super::Fabric;
use crate::swarm::{
    AgentId, Archive, ArchiveShape, Decision, Filed, KnowledgeLaw, Message, Packet, Part, Ports, Problem,
    Recorder, TaskId, Told, Workload,
};

impl<P: Ports> Fabric<P> {
    /// How agents deal with outcomes; `None` where tasks have no problems.
    pub fn knowledge_law(&self) -> Option<&KnowledgeLaw> {
        self.knowledge.as_ref().map(|knowledge| &knowledge.law)
    }

    /// Whether `agent` remembers an outcome of the identical problem.
    pub fn is_known(&self, agent: AgentId, problem: Problem) -> bool {
        let now = self.now();
        self.knowledge.as_ref().is_some_and(|knowledge| knowledge.is_known(agent, problem, now))
    }

    /// Lays a packet before the agent of `task`, for the decision that it is about to make. It keeps in
    /// its memory what it takes into account.
    pub fn offer(&mut self, task: TaskId, packet: &Packet) {
        let now_ns = self.now().as_ns();
        let Some(knowledge) = &mut self.knowledge else { return };
        let task = self.tasks.get_mut(task);
        let policy = knowledge.law.policy;
        if let Some(score) = policy.score(packet, task.work.problem.signature, now_ns) {
            knowledge.offers_mut(task).offer(score, packet, policy.top_k);
        }
    }

    /// `agent` looks at the problem of `task`: what it finds of others depends on how it sees that.
    #[inline]
    pub(crate) fn look(&mut self, agent: AgentId, task: TaskId) {
        if !self.has_knowledge() {
            return;
        }
        let views = self.knowledge.as_mut().and_then(|knowledge| knowledge.views.as_mut());
        let state = self.tasks.get_mut(task);
        if let Some(views) = views.filter(|_| state.work.problem.is_some()) {
            views.look(agent, task.index(), state);
        }
    }

    /// A packet has reached `agent`, which keeps it. Returns whether it, or what became of its reuses, was new to it.
    pub fn learn(&mut self, agent: AgentId, packet: &Packet) -> bool {
        let knowledge = self.knowledge.as_ref();
        let is_lie =
            packet.originator() == agent && knowledge.is_some_and(|knowledge| knowledge.deceives(agent));
        // Whoever has made it up knows better.
        !is_lie && self.keep(agent, packet)
    }

    fn keep(&mut self, agent: AgentId, packet: &Packet) -> bool {
        let Some(knowledge) = &mut self.knowledge else { return false };
        if !packet.record().is_empty() && knowledge.memories.update(agent, packet) {
            return true;
        }
        let absorbed = knowledge.memories.absorb(agent, *packet, &knowledge.law.policy);
        let now = self.now();
        if let Absorbed::Copy = absorbed {
            self.recorder.on_copy(now);
            return false;
        }
        match absorbed {
            Absorbed::Displaced(oldest) => {
                self.discard(oldest.bytes());
                self.retain(packet.bytes());
            }
            Absorbed::Kept => self.retain(packet.bytes()),
            Absorbed::Copy | Absorbed::Refused => return false,
        }
        self.note_usable(agent, packet);
        true
    }

    /// `agent` can use a packet: another agent's is measured.
    fn note_usable(&mut self, agent: AgentId, packet: &Packet) {
        if packet.originator() != agent {
            let is_interested = self.workload.is_interested(agent, packet.problem());
            self.recorder.on_usable(self.calendar.now(), agent, packet, is_interested);
        }
    }

    /// Puts `task` into the queue of its agent's mind: it has consulted what it could.
    ///
    /// # Panics
    /// If it has no agent.
    #[inline]
    pub fn queue_decision(&mut self, task: TaskId) {
        if self.has_knowledge() && self.tasks.get(task).work.problem.is_some() {
            self.keep_offered(task);
        }
        self.queue_at_mind(task);
    }

    /// The agent keeps what it was offered.
    fn keep_offered(&mut self, task: TaskId) {
        let agent =
            self.tasks.get(task).agent().expect("a task is decided by the agent that it was given to");
        for place in 0.. {
            let knowledge = self.knowledge.as_ref().expect("it was found to be there");
            let Some(packet) = knowledge.offered(self.tasks.get(task)).nth(place) else { break };
            // Without a memory it can use it this once.
            if !self.learn(agent, &packet) {
                self.note_usable(agent, &packet);
            }
        }
    }

    /// `task` has been decided by `agent`: what came of it is noted, and kept by the agent. Returns what it tells others.
    #[inline]
    pub(crate) fn conclude_decision(&mut self, agent: AgentId, task: TaskId) -> Told {
        if !self.has_knowledge() {
            return Told::default();
        }
        let (now, is_doomed) = (self.now(), self.is_doomed(task));
        let Some(knowledge) = &mut self.knowledge else { return Told::default() };
        let state = self.tasks.get_mut(task);
        if !state.work.problem.is_some() {
            return Told::default();
        }
        if is_doomed {
            knowledge.forget(state);
            return Told::default();
        }
        let decision = knowledge.decided(state);
        state.spend_tokens(&decision, knowledge.law.reuse_output_tokens);
        self.recorder.on_decided(now, agent, state, &decision);
        if let Some(log) = &mut self.trace {
            log.note_decided(now, agent, state, &decision);
        }
        let experience = self.experience(agent, &decision);
        let told = Told { experience, finding: self.finding(agent, task, &decision) };
        self.elect(agent, task, &decision);
        let archive = self.knowledge.as_mut().and_then(|knowledge| knowledge.archive.as_mut());
        if let Some(archive) = archive.filter(|_| told.packets().next().is_some()) {
            archive.attach(task, told);
        }
        told
    }

    /// What became of the outcome that `agent` tried, if it tried one and tells that.
    fn experience(&mut self, agent: AgentId, decision: &Decision) -> Option<Packet> {
        let knowledge = self.knowledge.as_ref().filter(|knowledge| knowledge.law.has_feedback)?;
        let packet = knowledge.experience(agent, &decision.reused?, !decision.has_failed);
        let is_secret = packet.originator() == agent && knowledge.deceives(agent);
        self.keep(agent, &packet);
        // Others have been told something else under its number.
        (!is_secret).then_some(packet)
    }

    /// The packet that tells of a decision, if one is emitted.
    fn finding(&mut self, agent: AgentId, task: TaskId, decision: &Decision) -> Option<Packet> {
        let (now, state) = (self.now(), self.tasks.get(task));
        let (knowledge, told) = (self.knowledge.as_mut()?, decision.told?);
        let packet = knowledge.packet(state, told, now);
        // Whoever deceives others does not deceive itself.
        let believed = (decision.answer, decision.confidence);
        let believed = if told == believed { packet } else { knowledge.packet(state, believed, now) };
        let interested_count = self.workload.interested_count(agent, packet.problem());
        self.recorder.on_emitted(now, interested_count);
        self.keep(agent, &believed);
        Some(packet)
    }

    /// `agent` draws conclusions from a decision: which definition of similarity serves it, and which network.
    fn elect(&mut self, agent: AgentId, task: TaskId, decision: &Decision) {
        let now = self.now();
        let views = self.knowledge.as_mut().and_then(|knowledge| knowledge.views.as_mut());
        let Some(views) = views else { return };
        if let Some(similarity) = &mut views.similarity {
            let by_reuse = decision.reused.is_some() && !decision.has_failed;
            similarity.note(agent, self.tasks.get(task).view().definition - 1, by_reuse);
            self.recorder.on_similarity_judged(now, similarity.preferring_first_count());
        }
        if let Some(networks) = &mut views.networks {
            let has_moved = networks.end(agent, now);
            self.recorder.on_networks_compared(now, networks.first_count(), has_moved);
        }
    }

    /// The centre of the `index`-th field that the clients at `agent` are interested in, as things stand
    /// now; `None` beyond the last.
    pub fn interest(&self, agent: AgentId, index: u32) -> Option<Signature> {
        let progress = self.counts.completed / u64::from(self.agent_count());
        let centre = self.workload.interest(agent, index, progress)?;
        let views = self.knowledge.as_ref().and_then(|knowledge| knowledge.views.as_ref());
        Some(views.map_or(centre, |views| views.field(agent, centre)))
    }

    /// Has coordinators remember what results tell.
    pub fn keep_archive(&mut self, shape: ArchiveShape) {
        if let Some(knowledge) = &mut self.knowledge {
            knowledge.archive = Some(Archive::new(shape));
        }
    }

    /// Whether filing and looking up cost nothing, ever.
    pub fn is_archive_free(&self) -> bool {
        self.archive().is_none_or(|archive| archive.shape.filing.is_zero() && archive.shape.look_up.is_zero())
    }

    /// Bytes that go with the result of `task` into the archive.
    #[inline]
    pub fn carried_bytes(&self, task: TaskId) -> u32 {
        self.archive().map_or(0, |archive| archive.carried(task).map(Packet::bytes).sum())
    }

    /// CPU of the coordinator to file what comes with the result of `task`.
    #[inline]
    pub fn filing_demand(&self, task: TaskId) -> SimDuration {
        let Some(archive) = self.archive() else { return SimDuration::ZERO };
        let key = self.tasks.get(task).work.key;
        let streams = [Stream::FILING, Stream::SECOND_FILING].into_iter().take(archive.carried(task).count());
        streams.fold(SimDuration::ZERO, |sum, stream| sum + archive.shape.filing.duration(stream.draw(key)))
    }

    /// CPU of the coordinator to look up what may help with `task`.
    #[inline]
    pub fn look_up_demand(&self, task: TaskId) -> SimDuration {
        let Some(archive) = self.archive().filter(|_| self.tasks.get(task).work.problem.is_some()) else {
            return SimDuration::ZERO;
        };
        archive.shape.look_up.duration(Stream::ARCHIVE_LOOK_UP.draw(self.tasks.get(task).work.key))
    }

    /// The result of `task` has been handled: what came with it is filed.
    #[inline]
    pub fn file_outcome(&mut self, task: TaskId) {
        if !self.has_knowledge() {
            return;
        }
        let Some(knowledge) = &mut self.knowledge else { return };
        let Some(archive) = &mut knowledge.archive else { return };
        let capacity = archive.shape.capacity;
        let policy = Policy { capacity, ..knowledge.law.policy };
        let told = archive.detach(task);
        let filed = told.packets().map(|packet| Filed::into_index(&mut archive.index, *packet, &policy));
        let (retained, discarded) = filed.fold((0, 0), |(retained, discarded), filed| {
            (retained + filed.retained, discarded + filed.discarded)
        });
        self.retain(retained);
        self.discard(discarded);
    }

    /// What the archive knows about the problem of `task` goes with its instruction. Returns the bytes
    /// that it adds.
    #[inline]
    pub fn brief(&mut self, task: TaskId) -> u32 {
        if !self.has_knowledge() {
            return 0;
        }
        let now_ns = self.now().as_ns();
        if let Some(agent) = self.tasks.get(task).agent() {
            self.look(agent, task);
        }
        let Some(knowledge) = &mut self.knowledge else { return 0 };
        let Some(archive) = knowledge.archive.take() else { return 0 };
        let state = self.tasks.get_mut(task);
        let problem = state.work.problem;
        let mut bytes = 0;
        if problem.is_some() {
            let policy = knowledge.law.policy;
            let ranking = knowledge.offers_mut(state);
            archive.index.rank(problem.signature, now_ns, &policy, ranking);
            bytes = ranking.iter().map(|(_, packet)| packet.bytes()).sum();
        }
        knowledge.archive = Some(archive);
        bytes
    }

    /// Opens a question of `task`, beside others that it asks at the same time: messages about it are
    /// charged to an account of its own. Returns the name to be used for it in messages.
    pub fn fork(&mut self, task: TaskId) -> TaskId {
        self.tasks.get_mut(task).branch_count += 1;
        let now = self.now();
        self.branches.insert(task, now)
    }

    /// The task that asked a question.
    pub fn asker(&self, branch: TaskId) -> TaskId {
        self.branches.get(branch).parent()
    }

    /// A question is answered. Returns whether it was the last of its task: its account is the task's.
    pub fn join(&mut self, branch: TaskId) -> bool {
        let ended = self.branches.remove(branch);
        let task = self.tasks.get_mut(ended.parent());
        task.branch_count -= 1;
        let is_last = task.branch_count == 0;
        if is_last {
            self.adopt(ended.parent(), ended.parts());
        }
        is_last
    }

    /// Charges a task with the parts of its longest branch, one behind the other.
    pub(super) fn adopt(&mut self, task: TaskId, parts: impl Iterator<Item = (Part, u64)>) {
        let mut until: SimTime = self.tasks.get(task).accounted_until();
        for (part, ns) in parts {
            until += SimDuration::from_ns(ns);
            self.charge(task, until, part);
        }
    }

    /// A packet has reached its rendezvous after so many route jobs.
    pub fn note_routed(&mut self, hop_count: u8) {
        let now = self.now();
        self.recorder.on_routed(now, hop_count);
    }

    /// The oldest message that was lost for good.
    #[inline]
    pub(crate) fn take_lost(&mut self) -> Option<Message> {
        self.lost.pop_front()
    }

    #[inline]
    fn archive(&self) -> Option<&Archive> {
        self.knowledge.as_ref().filter(|_| !P::IS_PLAIN)?.archive.as_ref()
    }
}
