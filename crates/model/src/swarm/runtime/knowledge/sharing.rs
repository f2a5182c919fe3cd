//! How outcomes enter an agent's memory, and which outcomes an agent publishes after a step.

use ceiling_core::kernel::SimTime;
use ceiling_outcome::{Ranking, Signature};

use super::archive::{Archive, Emitted};
use super::{Decision, Knowledge};
use crate::swarm::matcher::{Matcher, Moment};
use crate::swarm::packet_queues::{PacketQueues, Stored};
use crate::swarm::runtime::engine::Engine;
use crate::swarm::{AgentId, ArchiveShape, KnowledgeConfig, Packet, Ports, Recorder, Task, TaskId, Workload};

impl Knowledge {
    pub(in crate::swarm) fn config(&self) -> &KnowledgeConfig {
        &self.config
    }

    pub(in crate::swarm) fn matcher(&self) -> Matcher {
        self.matcher
    }

    /// Offers a packet for the next execution of `task`.
    pub(in crate::swarm) fn offer<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        task: TaskId,
        packet: &Packet,
    ) {
        let now = engine.now();
        let task = engine.tasks.get_mut(task);
        let moment =
            task.agent().map_or(Moment::informed(now.as_ns()), |agent| self.moment(agent.inbox(), now));
        if let Some(score) = self.matcher.score(packet, task.work.problem, moment) {
            let top_k = self.config.policy.top_k;
            self.offers_mut(task).offer(score, packet, top_k);
        }
    }

    /// Offers the packets that a search has ranked for the problem of `task`, unless they have expired since.
    pub(in crate::swarm) fn offer_all(&mut self, task: &mut Task, found: &Ranking<Packet>, now: SimTime) {
        let top_k = self.config.policy.top_k;
        for (score, packet) in found.iter() {
            if self.matcher.is_alive(packet, Moment::uninformed(now.as_ns())) {
                self.offers_mut(task).offer(score, packet, top_k);
            }
        }
        self.note_search(task, now);
    }

    /// Offers the outcome that `agent` is publishing at this instant for its next `task`, if that has the same problem. The
    /// task's lookup could overtake the outcome.
    pub(in crate::swarm) fn offer_latest<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        agent: AgentId,
        task: TaskId,
    ) {
        let (id, now) = (engine.tasks.get(task).work.problem.id, engine.now());
        let is_fresh = |packet: &Packet| {
            packet.originator() == agent && packet.emitted_at() == now && packet.problem().id == id
        };
        if let Some(packet) = self.latest.filter(is_fresh) {
            self.offer(engine, task, &packet);
        }
    }

    /// Applies the agent's definition of similarity and its network to the problem of `task`.
    #[inline]
    pub(in crate::swarm) fn apply_view<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        agent: AgentId,
        task: TaskId,
    ) {
        let state = engine.tasks.get_mut(task);
        if let Some(views) = self.views.as_mut().filter(|_| state.work.problem.is_some()) {
            views.apply(agent, task.index(), state);
        }
    }

    /// The center of a field of interest under the agent's current view.
    pub(in crate::swarm) fn field_in_view(&self, agent: AgentId, center: Signature) -> Signature {
        self.views.as_ref().map_or(center, |views| views.field(agent, center))
    }

    /// Stores a packet that has reached `agent`. Returns whether the packet or its feedback was new.
    pub(in crate::swarm) fn learn<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        agent: AgentId,
        packet: &Packet,
    ) -> bool {
        let is_own_lie = packet.originator() == agent && self.deceives(agent);
        let is_new = !is_own_lie && self.store(engine, agent, packet);
        if is_new {
            self.count_unread(agent, packet);
        }
        is_new
    }

    #[inline]
    fn count_unread(&mut self, agent: AgentId, packet: &Packet) {
        if let Some(count) = self.unread_counts.get_mut(agent.index()) {
            *count = count.saturating_add(u32::from(packet.originator() != agent));
        }
    }

    /// Stores the packets that were offered for `task` in the memory of its agent.
    #[inline]
    pub(in crate::swarm) fn keep_offered<P: Ports>(&mut self, engine: &mut Engine<P>, task: TaskId) {
        let state = engine.tasks.get(task);
        let Some(agent) = state.agent().filter(|_| state.work.problem.is_some()) else { return };
        let slot = state.offers as usize;
        let Some(offers) = self.offers.get_mut(slot).map(std::mem::take) else { return };
        self.memories().prefetch_hashes(agent.index());
        for (_, packet) in offers.iter() {
            // An agent that does not store the packet can still use it for this task.
            if !self.learn(engine, agent, packet) {
                self.count_unread(agent, packet);
                report_usable(engine, agent, packet);
            }
        }
        self.offers[slot] = offers;
    }

    /// Records the result of a step, and stores it in the agent's memory. Returns the packets that the agent publishes.
    #[inline]
    pub(in crate::swarm) fn conclude<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        agent: AgentId,
        task: TaskId,
    ) -> Emitted {
        let (now, is_aborted) = (engine.now(), engine.is_aborted(task));
        let state = engine.tasks.get_mut(task);
        if !state.work.problem.is_some() {
            return Emitted::default();
        }
        self.stop_waiting(task);
        if is_aborted {
            self.forget(task, state);
            engine.recorder.on_answered(now, super::Answered::default());
            return Emitted::default();
        }
        let (decision, answered) = self.finish(task, state, now);
        state.spend_tokens(&decision, self.reuse_output_tokens);
        engine.recorder.on_decided(now, agent, state, &decision);
        engine.recorder.on_answered(now, answered);
        if let Some(log) = engine.latency.trace() {
            log.note_decided(now, agent, state, &decision);
        }
        let feedback = self.feedback(engine, agent, &decision);
        let emitted = Emitted { feedback, own_result: self.own_result(engine, agent, task, &decision) };
        emitted.own_result.inspect(|packet| self.offer_to_waiting(engine, packet));
        self.update_view(engine, agent, task, &decision);
        if let Some(archive) = self.archive.as_mut().filter(|_| emitted.packets().next().is_some()) {
            archive.attach(task, emitted);
        }
        emitted
    }

    pub(in crate::swarm) fn open_archive(&mut self, config: ArchiveShape) {
        self.archive = Some(Archive::new(config, self.matcher));
    }

    #[inline]
    pub(in crate::swarm) fn archive(&self) -> Option<&Archive> {
        self.archive.as_ref()
    }

    /// Stores the packets that came with the result of `task` in the archive.
    pub(in crate::swarm) fn file<P: Ports>(&mut self, engine: &mut Engine<P>, task: TaskId) {
        let Some(archive) = &mut self.archive else { return };
        let (mut retained, mut discarded) = (0, 0);
        let emitted = archive.detach(task);
        for packet in emitted.packets() {
            let filed = archive.outcomes.insert(*packet);
            retained += filed.retained;
            discarded += filed.discarded;
        }
        engine.retain(retained);
        engine.discard(discarded);
        emitted.own_result.inspect(|packet| self.note_copy(engine, engine.stations.coordinator(0), packet));
    }

    /// Offers the archive's best outcomes for the problem of `task`. Returns their size in bytes.
    pub(in crate::swarm) fn brief<P: Ports>(&mut self, engine: &mut Engine<P>, task: TaskId) -> u32 {
        if let Some(agent) = engine.tasks.get(task).agent() {
            self.apply_view(engine, agent, task);
        }
        let now = engine.now();
        let state = engine.tasks.get_mut(task);
        let problem = state.work.problem;
        let Some(mut archive) = self.archive.take_if(|_| problem.is_some()) else { return 0 };
        let moment = self.moment(engine.stations.coordinator(0), now);
        let ranking = self.offers_mut(state);
        archive.outcomes.rank(problem, moment, ranking);
        let bytes = ranking.iter().map(|(_, packet)| packet.bytes()).sum();
        self.note_search(state, now);
        self.archive = Some(archive);
        bytes
    }

    /// The packets that the agents store, by the index of their agent.
    #[inline]
    pub(in crate::swarm) fn memories(&self) -> &PacketQueues {
        self.memories.queues()
    }

    #[inline]
    fn store<P: Ports>(&mut self, engine: &mut Engine<P>, agent: AgentId, packet: &Packet) -> bool {
        match self.memories.store(agent, packet) {
            Stored::New { evicted_bytes } => engine.discard(evicted_bytes),
            Stored::Feedback(_) => return true,
            Stored::Copy => {
                engine.recorder.on_copy(engine.now());
                return false;
            }
            Stored::Refused => return false,
        }
        engine.retain(packet.bytes());
        self.note_copy(engine, agent.inbox(), packet);
        report_usable(engine, agent, packet);
        true
    }

    /// The packet that `agent` has tried, with the result of the reuse, if agents give feedback.
    fn feedback<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        agent: AgentId,
        decision: &Decision,
    ) -> Option<Packet> {
        let tried = decision.reused.as_ref().filter(|_| self.config.has_feedback)?;
        let packet = self.with_reuse_result(agent, tried, !decision.has_failed);
        self.store(engine, agent, &packet);
        // A lying agent has published a different answer under this packet's number, so it publishes no feedback on it.
        (packet.originator() != agent || !self.deceives(agent)).then_some(packet)
    }

    /// The packet with the agent's own result, if the agent publishes one.
    fn own_result<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        agent: AgentId,
        task: TaskId,
        decision: &Decision,
    ) -> Option<Packet> {
        let (now, state) = (engine.now(), engine.tasks.get(task));
        let (answer, confidence) = decision.told?;
        let packet = self.packet(state, answer, confidence, now);
        // A lying agent stores its true result, not the published one.
        let is_honest = (answer, confidence) == (decision.answer, decision.confidence);
        let believed =
            if is_honest { packet } else { self.packet(state, decision.answer, decision.confidence, now) };
        let interested_count = engine.workload.interested_count(agent, packet.problem());
        engine.recorder.on_emitted(now, interested_count);
        self.store(engine, agent, &believed);
        if self.config.policy.capacity == 0 {
            self.latest = Some(believed);
        }
        Some(packet)
    }

    /// Lets `agent` reconsider its definition of similarity and its network after a step.
    fn update_view<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        agent: AgentId,
        task: TaskId,
        decision: &Decision,
    ) {
        let now = engine.now();
        let Some(views) = &mut self.views else { return };
        if let Some(similarity) = &mut views.similarity {
            let by_reuse = decision.reused.is_some() && !decision.has_failed;
            similarity.note(agent, engine.tasks.get(task).view().definition - 1, by_reuse);
            engine.recorder.on_similarity_judged(now, similarity.preferring_first_count());
        }
        if let Some(networks) = &mut views.networks {
            let has_moved = networks.end(agent, now);
            engine.recorder.on_networks_compared(now, networks.first_count(), has_moved);
        }
    }
}

/// Reports that `agent` can use a packet, unless the packet is its own.
fn report_usable<P: Ports>(engine: &mut Engine<P>, agent: AgentId, packet: &Packet) {
    if packet.originator() != agent {
        let is_interested = engine.workload.is_interested(agent, packet.problem());
        engine.recorder.on_usable(engine.now(), agent, packet, is_interested);
    }
}
