//! The outcomes that agents remember, and how they reuse them.
//!
//! When an agent starts a step, it *consults* its memory for outcomes of similar problems. If one scores high enough,
//! the agent *reuses* it. If there is none, or the reuse fails, the agent *solves* the problem from scratch. Whether a
//! reuse works depends on whether the outcome is correct and on how similar its problem is, never on its stated
//! confidence.

pub(in crate::swarm) mod archive;
mod found_answers;
pub(crate) mod invalidations;
mod memory;
mod packets;
mod sharing;
mod trials;
pub(in crate::swarm) mod views;
mod waiting;

use ceiling_core::kernel::{Pool, SimDuration, SimTime};
use ceiling_core::random::QueryMix;
use ceiling_outcome::{Outcome, Ranking};

use self::archive::Archive;
use self::found_answers::FoundAnswers;
use self::invalidations::Invalidations;
use self::memory::Memories;
use self::packets::PacketLengths;
use self::trials::Trial;
use self::views::Views;
use self::waiting::Waiting;
use super::engine::Engine;
use super::execution::work_time::WorkTime;
use crate::swarm::knowledge_config::Belief;
use crate::swarm::matcher::Matcher;
use crate::swarm::{
    AgentId, Answer, Emission, FirstExpiries, KnowledgeConfig, Packet, Ports, Problem, Task, TaskId, Workload,
};

/// How an agent arrived at the answer to a task: by reuse, from scratch, or both.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Decision {
    /// The outcome that was tried first, if any.
    pub reused: Option<Packet>,
    /// Whether the reuse failed or was rejected by verification, so that the task was then solved from scratch.
    pub has_failed: bool,
    /// The time at which the agent started to solve from scratch, if it did.
    pub solve_began_at: Option<SimTime>,
    /// The agent's answer.
    pub answer: Answer,
    /// The agent's confidence in the answer. For a reused answer, this is the mean confidence of all outcomes
    /// considered.
    pub confidence: f64,
    /// The confidence that an answer from scratch has, or would have had.
    pub confidence_from_scratch: f64,
    /// The answer and the confidence that the agent publishes, if any.
    pub told: Option<(Answer, f64)>,
    /// Whether the agent misleads others unintentionally, and so believes its own wrong answers.
    pub is_mistaken: bool,
}

impl Decision {
    /// Whether the answer is correct.
    pub fn is_right(&self) -> bool {
        self.answer.is_right()
    }
}

/// What only an observer knows about the answer to a task. An abandoned task has the default.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Answered {
    /// Whether the agent solved the problem from scratch, although an agent had found its answer or was finding it.
    pub is_avoidable: bool,
    /// Whether a reuse gave a wrong answer, and solving from scratch would have given the correct one.
    pub is_wrong_by_reuse: bool,
    /// Whether that is only because the facts have changed.
    pub is_stale: bool,
}

/// The knowledge of all agents.
pub(in crate::swarm) struct Knowledge {
    config: KnowledgeConfig,
    matcher: Matcher,
    memories: Memories,
    found_answers: FoundAnswers,
    outcome_tokens: u32,
    /// The output of the model call that adapts an outcome; `None` if a reuse returns the stored answer.
    reuse_output_tokens: Option<u32>,
    embedding_time: SimDuration,
    invalidations: Invalidations,
    waiting: Waiting,
    /// By agent: the outcomes of other agents that it has received since it last started a step. Empty if they are free.
    unread_counts: Vec<u32>,
    archive: Option<Archive>,
    /// The CPU time of a search for each stored outcome.
    pub(in crate::swarm) scan: SimDuration,
    /// The outcome that was published last, if agents have no memory.
    latest: Option<Packet>,
    /// By agent: whether it misleads others. Empty if no agent does.
    misleaders: Vec<bool>,
    /// The agents' views of problems; `None` if all agents have the same view.
    views: Option<Box<Views>>,
    /// A reusable buffer for the answers of the outcomes that an agent considers.
    candidate_answers: Vec<Answer>,
    /// The outcomes that were offered for each task that has not started.
    offers: Pool<Ranking<Packet>>,
    /// By the slot of those offers: when a search last added to them. Empty without invalidations.
    searched_at: Vec<SimTime>,
    /// The outcome that each running task is trying to reuse.
    trials: Pool<Trial>,
    lengths: PacketLengths,
}

impl Knowledge {
    pub(in crate::swarm) fn new(
        config: KnowledgeConfig,
        queries: Option<QueryMix>,
        first_expiries: FirstExpiries,
        agent_count: usize,
        seed: u64,
    ) -> Self {
        let misleading = config.misleading.as_ref().filter(|config| config.agent_ratio > 0.0);
        let matcher = Matcher::new(config.policy, queries).with_expiries(first_expiries, config.facts);
        Knowledge {
            matcher,
            memories: Memories::new(agent_count, &matcher, config.aggregation),
            found_answers: FoundAnswers::new(config.policy.time_to_live_ns.map(SimDuration::from_ns)),
            outcome_tokens: config.outcome_tokens,
            reuse_output_tokens: (!config.returns_answers).then_some(config.reuse_output_tokens),
            embedding_time: config.embedding_time,
            invalidations: Invalidations::default(),
            waiting: Waiting::new(config.coalesces),
            scan: config.scan,
            unread_counts: vec![0; if config.outcome_tokens > 0 { agent_count } else { 0 }],
            archive: None,
            latest: None,
            misleaders: misleading.map_or_else(Vec::new, |config| config.misleaders(agent_count, seed)),
            views: Views::of(&config, agent_count, seed).map(Box::new),
            candidate_answers: Vec::with_capacity(config.policy.top_k.min(64)),
            offers: Pool::default(),
            searched_at: Vec::new(),
            trials: Pool::default(),
            lengths: PacketLengths::new(config.summary_bytes, config.policy.time_to_live_ns),
            config,
        }
    }

    fn misleads(&self, agent: AgentId) -> bool {
        self.misleaders.get(agent.index()).copied().unwrap_or(false)
    }

    /// Whether `agent` lies on purpose. Such an agent ignores the packets that it has published.
    fn deceives(&self, agent: AgentId) -> bool {
        self.config.misleading.as_ref().is_some_and(|config| config.is_deliberate) && self.misleads(agent)
    }

    /// The ranking of the outcomes offered for `task`, which is created on first use.
    fn offers_mut(&mut self, task: &mut Task) -> &mut Ranking<Packet> {
        if task.offers == Task::NO_SLOT {
            let top_k = self.config.policy.top_k;
            self.offers.reserve_sparingly();
            task.offers = self.offers.reuse_or(|| Ranking::with_room(top_k));
            self.note_search(task, SimTime::ZERO);
        }
        &mut self.offers[task.offers as usize]
    }

    /// Records that the offers for `task` were valid for their holder at this instant.
    #[inline]
    fn note_search(&mut self, task: &Task, at: SimTime) {
        if self.matcher.facts.has_invalidation() && task.offers != Task::NO_SLOT {
            self.searched_at.resize(self.offers.len(), SimTime::ZERO);
            self.searched_at[task.offers as usize] = at;
        }
    }

    /// Whether the agent's memory has a quorum of outcomes for the identical problem, under the agent's current view.
    /// Outcomes that feedback has shown to be useless do not count.
    pub(in crate::swarm) fn is_known(&self, agent: AgentId, problem: Problem, now: SimTime) -> bool {
        let KnowledgeConfig { quorum, success_ratio_min, .. } = &self.config;
        let is_useful = |packet: &Packet| packet.record().is_empty() || packet.merit() > *success_ratio_min;
        let moment = self.moment(agent.inbox(), now);
        let is_known = |packet: &Packet| {
            packet.problem().id == problem.id
                && self.matcher.score(packet, problem, moment).is_some()
                && is_useful(packet)
        };
        let mut count = 0;
        let queues = self.memories.queues();
        queues.prefetch_signatures(agent.index());
        // The outcomes that a lookup finds will be stored.
        queues.prefetch_hashes(agent.index());
        queues.for_each_identical(agent.index(), problem, |packet| count += usize::from(is_known(packet)));
        count >= *quorum
    }

    /// Whether the agent of `task` has been offered an outcome for it, or remembers one.
    pub(in crate::swarm) fn has_match(&self, task: &Task, now: SimTime) -> bool {
        let problem = task.work.problem;
        let mut has_match = self.offers.get(task.offers as usize).is_some_and(|offers| !offers.is_empty());
        if let Some(agent) = task.agent().filter(|_| !has_match) {
            let moment = self.moment(agent.inbox(), now);
            self.memories.queues().for_each_near(agent.index(), problem, |packet| {
                has_match |= self.matcher.score(packet, problem, moment).is_some();
            });
        }
        has_match
    }

    /// Returns the input tokens of the outcomes that `agent` has not read yet, and reads now. It reads no more than it
    /// can hold.
    #[inline]
    pub(in crate::swarm) fn read_outcomes(&mut self, agent: Option<AgentId>) -> u32 {
        let Some(unread_count) = agent.and_then(|agent| self.unread_counts.get_mut(agent.index())) else {
            return 0;
        };
        let count_max = self.config.policy.capacity.max(self.config.policy.top_k) as u32;
        std::mem::take(unread_count).min(count_max).saturating_mul(self.outcome_tokens)
    }

    /// Starts the work on `task`. Returns the nominal times for the reuse and for solving from scratch.
    pub(in crate::swarm) fn begin<P: Ports>(&mut self, engine: &mut Engine<P>, id: TaskId) -> WorkTime {
        let now = engine.now();
        let task = engine.tasks.get_mut(id);
        // The task may be repeated, so discard its earlier attempt.
        self.found_answers.end(id, None);
        if task.trial != Task::NO_SLOT {
            self.trials.release(std::mem::replace(&mut task.trial, Task::NO_SLOT));
        }
        let time = self.try_reuse(task, &engine.workload, now);
        let is_solved = self.trials.get(task.trial as usize).is_none_or(|trial| !trial.works);
        let problem = task.work.problem;
        if is_solved
            && problem.is_some()
            && let Some(answer) = engine.workload.answer_number(task, self.config.policy.similarity_min)
        {
            let misleads = task.agent().is_some_and(|agent| self.misleads(agent));
            self.found_answers.begin(id, answer, self.config.solves_correctly(task, misleads), now);
        }
        self.note_begun(engine, id, is_solved && problem.is_some());
        time
    }

    /// Ends the work on `task`, and returns how the agent arrived at its answer.
    fn finish(&mut self, id: TaskId, task: &mut Task, now: SimTime) -> (Decision, Answered) {
        let trial = self.trials.get(task.trial as usize).copied();
        if trial.is_some() {
            self.trials.release(std::mem::replace(&mut task.trial, Task::NO_SLOT));
        }
        let misleads = task.agent().is_some_and(|agent| self.misleads(agent));
        let has_failed = trial.is_some_and(|trial| !trial.works);
        let is_solved = trial.is_none() || has_failed;
        let solution = self.config.solution(task, misleads);
        let belief = match trial {
            Some(Trial { works: true, answer, confidence, .. }) => {
                Belief { answer, confidence: confidence.into() }
            }
            _ => solution,
        };
        let is_published = is_solved || self.config.emission == Emission::Always;
        let changes_at = self.matcher.facts.next_change(task.work.problem, now).unwrap_or(SimTime::MAX);
        let is_wrong_by_reuse = solution.answer.is_right() && !belief.answer.is_right();
        let answered = Answered {
            is_avoidable: self.found_answers.end(id, Some(&(now..changes_at))),
            is_wrong_by_reuse,
            is_stale: is_wrong_by_reuse && trial.is_some_and(|trial| trial.is_stale),
        };
        let decision = Decision {
            reused: trial.map(|trial| trial.packet),
            has_failed,
            solve_began_at: is_solved.then_some(task.solve_begins_at),
            answer: belief.answer,
            confidence: belief.confidence,
            confidence_from_scratch: solution.confidence,
            told: is_published
                .then(|| self.config.published_belief(task, misleads, belief))
                .map(|published| (published.answer, published.confidence)),
            is_mistaken: misleads
                && self.config.misleading.as_ref().is_some_and(|config| !config.is_deliberate),
        };
        (decision, answered)
    }

    /// Discards the offered outcomes and the reuse attempt of an aborted task.
    fn forget(&mut self, id: TaskId, task: &mut Task) {
        self.found_answers.end(id, None);
        if task.offers != Task::NO_SLOT {
            let index = std::mem::replace(&mut task.offers, Task::NO_SLOT);
            self.offers[index as usize].clear();
            self.offers.release(index);
        }
        if task.trial != Task::NO_SLOT {
            self.trials.release(std::mem::replace(&mut task.trial, Task::NO_SLOT));
        }
    }
}
