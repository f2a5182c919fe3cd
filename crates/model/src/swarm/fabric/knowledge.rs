//! The fabric's methods for outcomes and the agents' memories.

use ceiling_core::kernel::SimDuration;
use ceiling_outcome::{Ranking, Signature};

use super::Fabric;
use crate::swarm::matcher::{Matcher, Moment};
use crate::swarm::packet_queues::PacketQueues;
use crate::swarm::runtime::engine::Optional;
use crate::swarm::runtime::execution::LookUps;
use crate::swarm::runtime::knowledge::Knowledge;
use crate::swarm::runtime::knowledge::archive::Archive;
use crate::swarm::{
    AgentId, ArchiveShape, KnowledgeConfig, Packet, Ports, Problem, Reach, Recorder, StationId, TaskId,
    Workload,
};

/// Outcomes, for learning planes.
impl<P: Ports> Fabric<P> {
    /// How agents use outcomes; `None` if tasks have no problems.
    pub fn knowledge_law(&self) -> Option<&KnowledgeConfig> {
        self.executor.knowledge.get().map(Knowledge::config)
    }

    /// Whether `agent` remembers enough outcomes of the identical problem to reuse one.
    pub fn is_known(&self, agent: AgentId, problem: Problem) -> bool {
        self.executor.knowledge.get().is_some_and(|knowledge| knowledge.is_known(agent, problem, self.now()))
    }

    /// Offers a packet to the agent of `task` for its next execution. The agent stores the packets that it considers.
    pub fn offer(&mut self, task: TaskId, packet: &Packet) {
        if let Some(knowledge) = self.executor.knowledge.get_mut() {
            knowledge.offer(&mut self.engine, task, packet);
        }
    }

    /// Stores a packet that has reached `agent`. Returns whether the packet or its feedback was new.
    pub fn learn(&mut self, agent: AgentId, packet: &Packet) -> bool {
        self.executor
            .knowledge
            .get_mut()
            .is_some_and(|knowledge| knowledge.learn(&mut self.engine, agent, packet))
    }

    /// Queues `task` at its agent, after the learning plane has made it wait for outcomes.
    ///
    /// # Panics
    /// If the task has no agent.
    #[inline]
    pub fn queue_decision(&mut self, task: TaskId) {
        self.executor.queue(&mut self.engine, task);
    }

    /// Opens a branch of `task` for one of several parallel requests. Messages carry the returned id, not `task`.
    pub fn fork(&mut self, task: TaskId) -> TaskId {
        self.engine.latency.fork(&mut self.engine.tasks, task, self.engine.calendar.now())
    }

    /// The task that has opened a branch.
    pub fn asker(&self, branch: TaskId) -> TaskId {
        self.engine.latency.parent_of(branch)
    }

    /// Closes a branch. Returns whether it was the last of its task, which is then charged with the branch's waits.
    pub fn join(&mut self, branch: TaskId) -> bool {
        self.engine.latency.join(&mut self.engine.tasks, branch)
    }

    /// The center of the current field of interest number `index` of the clients of `agent`; `None` after the last.
    pub fn interest(&self, agent: AgentId, index: u32) -> Option<Signature> {
        let progress = self.engine.counters.counts().completed / u64::from(self.agent_count());
        let center = self.engine.workload.interest(agent, index, progress)?;
        Some(self.executor.knowledge.get().map_or(center, |knowledge| knowledge.field_in_view(agent, center)))
    }

    /// Offers the packets that a search has ranked for the problem of `task`.
    #[inline]
    pub(crate) fn offer_all(&mut self, task: TaskId, found: &Ranking<Packet>) {
        if let Some(knowledge) = self.executor.knowledge.get_mut() {
            knowledge.offer_all(self.engine.tasks.get_mut(task), found, self.engine.calendar.now());
        }
    }

    /// Whether the current instant is in the measurement window.
    pub(crate) fn is_measuring(&self) -> bool {
        self.engine.is_measuring()
    }

    /// Decides which outcomes apply to a problem.
    pub(crate) fn matcher(&self) -> Matcher {
        self.executor.knowledge.get().map(Knowledge::matcher).unwrap_or_default()
    }

    /// The current instant, as the station `holder` knows it.
    #[inline]
    pub(crate) fn moment(&self, holder: StationId) -> Moment {
        let knowledge = self.executor.knowledge.get();
        knowledge
            .map_or(Moment::informed(self.now().as_ns()), |knowledge| knowledge.moment(holder, self.now()))
    }

    /// Delays `on_consult` for a task that has to queue, until its agent starts it. A lookup has this `reach`.
    pub(crate) fn look_up_at_start(&mut self, reach: Reach) {
        self.executor.look_ups = Optional::new(Some(LookUps::default()));
        if let Some(knowledge) = self.executor.knowledge.get_mut() {
            knowledge.set_reach(reach);
        }
    }

    /// Records that the station `holder` has stored `packet`, so that a change of its facts can invalidate it.
    #[inline]
    pub(crate) fn note_copy(&mut self, holder: StationId, packet: &Packet) {
        if let Some(knowledge) = self.executor.knowledge.get_mut() {
            knowledge.note_copy(&mut self.engine, holder, packet);
        }
    }

    /// Whether the agent of `task` has been offered an outcome for it, or remembers one.
    pub(crate) fn has_match(&self, task: TaskId) -> bool {
        self.executor
            .knowledge
            .get()
            .is_some_and(|knowledge| knowledge.has_match(self.task(task), self.now()))
    }

    /// Reports that a task finds no outcome, because a full bucket has evicted one that matches.
    pub(crate) fn note_match_evicted(&mut self) {
        self.engine.recorder.on_match_evicted(self.now());
    }

    /// A number that most similar problems share.
    #[inline]
    pub(crate) fn topic(&self, problem: Problem) -> u64 {
        self.engine.workload.topic(problem)
    }

    /// The topic of the field of interest number `index` of the clients of `agent`.
    pub(crate) fn interest_topic(&self, agent: AgentId, index: u32) -> u64 {
        self.engine.workload.interest_topic(agent, index)
    }

    /// Hints that `agent` will use its memory soon.
    #[inline]
    pub(crate) fn prefetch_memory(&self, agent: AgentId) {
        self.memories().inspect(|memories| memories.prefetch(agent.index()));
    }

    /// The packets that the agents store, by the index of their agent; `None` if tasks have no problems.
    #[inline]
    pub(crate) fn memories(&self) -> Option<&PacketQueues> {
        self.executor.knowledge.get().map(Knowledge::memories)
    }

    /// Gives the coordinators an archive.
    pub(crate) fn keep_archive(&mut self, config: ArchiveShape) {
        if let Some(knowledge) = self.executor.knowledge.get_mut() {
            knowledge.open_archive(config);
        }
    }

    /// Whether storing and looking up outcomes never cost CPU time.
    pub(crate) fn is_archive_free(&self) -> bool {
        self.archive().is_none_or(|archive| archive.is_free() && self.scan_demand(1).is_zero())
    }

    /// The CPU time to compare a problem with each of `outcome_count` stored outcomes.
    #[inline]
    pub(crate) fn scan_demand(&self, outcome_count: usize) -> SimDuration {
        let scan = self.executor.knowledge.get().map_or(SimDuration::ZERO, |knowledge| knowledge.scan);
        if scan.is_zero() { scan } else { scan.scaled(outcome_count as f64) }
    }

    /// The bytes of the outcomes that travel with the result of `task`.
    #[inline]
    pub(crate) fn carried_bytes(&self, task: TaskId) -> u32 {
        self.archive().map_or(0, |archive| archive.carried(task).map(Packet::bytes).sum())
    }

    /// The coordinator's CPU time to store the outcomes that come with the result of `task`.
    #[inline]
    pub(crate) fn filing_demand(&self, task: TaskId) -> SimDuration {
        self.archive().map_or(SimDuration::ZERO, |archive| archive.filing_demand(task, &self.task(task).work))
    }

    /// The coordinator's CPU time to look up outcomes for `task`.
    #[inline]
    pub(crate) fn look_up_demand(&self, task: TaskId) -> SimDuration {
        self.archive().map_or(SimDuration::ZERO, |archive| {
            archive.look_up_demand(&self.task(task).work) + self.scan_demand(archive.outcome_count())
        })
    }

    /// Stores the outcomes that came with the result of `task` in the archive.
    #[inline]
    pub(crate) fn file_outcome(&mut self, task: TaskId) {
        if let Some(knowledge) = self.executor.knowledge.get_mut() {
            knowledge.file(&mut self.engine, task);
        }
    }

    /// Adds the archive's outcomes for the problem of `task` to its instruction. Returns their size in bytes.
    #[inline]
    pub(crate) fn brief(&mut self, task: TaskId) -> u32 {
        self.executor.knowledge.get_mut().map_or(0, |knowledge| knowledge.brief(&mut self.engine, task))
    }

    #[inline]
    fn archive(&self) -> Option<&Archive> {
        self.executor.knowledge.get()?.archive()
    }
}
