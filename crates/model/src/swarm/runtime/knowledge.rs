//! The outcomes that agents remember, and how they reuse them.
//!
//! When an agent starts a step, it *consults* its memory for outcomes of similar problems. If one scores high enough,
//! the agent *reuses* it. If there is none, or the reuse fails, the agent *solves* the problem from scratch. Whether a
//! reuse works depends on whether the outcome is correct and on how similar its problem is, never on its stated
//! confidence.

pub(in crate::swarm) mod archive;
mod memory;
mod sharing;
pub(in crate::swarm) mod views;

use ceiling_core::internal::Pool;
use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_outcome::{ContextHash, Outcome, PacketParts, Ranking};

use self::archive::Archive;
use self::memory::Memories;
use self::views::Views;
use super::execution::work_time::WorkTime;
use crate::swarm::knowledge_config::Belief;
use crate::swarm::task::Tokens;
use crate::swarm::{AgentId, Answer, Emission, KnowledgeLaw, Packet, Problem, Task};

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

/// The knowledge of all agents.
pub(in crate::swarm) struct Knowledge {
    config: KnowledgeLaw,
    memories: Memories,
    archive: Option<Archive>,
    /// By agent: whether it misleads others. Empty if no agent does.
    misleaders: Vec<bool>,
    /// The agents' views of problems; `None` if all agents have the same view.
    views: Option<Box<Views>>,
    /// A reusable buffer for the answers of the outcomes that an agent considers.
    candidate_answers: Vec<Answer>,
    /// The outcomes that were offered for each task that has not started.
    offers: Pool<Ranking<Packet>>,
    /// The outcome that each running task is trying to reuse.
    trials: Pool<Trial>,
    /// Reusable buffers for encoding a packet.
    scratch: Scratch,
}

/// An attempt to reuse an outcome.
#[derive(Clone, Copy, Debug)]
struct Trial {
    packet: Packet,
    /// The mean confidence of all outcomes that the agent considered.
    confidence: f32,
    works: bool,
}

#[derive(Default)]
struct Scratch {
    agent: String,
    summary: String,
    encoding: Vec<u8>,
}

impl Knowledge {
    pub(in crate::swarm) fn new(config: KnowledgeLaw, agent_count: usize, seed: u64) -> Self {
        let misleading = config.misleading.as_ref().filter(|config| config.agent_ratio > 0.0);
        let summary = "x".repeat(config.summary_bytes as usize);
        Knowledge {
            memories: Memories::new(agent_count, &config.policy, config.aggregation),
            archive: None,
            misleaders: misleading.map_or_else(Vec::new, |config| config.misleaders(agent_count, seed)),
            views: Views::of(&config, agent_count, seed).map(Box::new),
            candidate_answers: Vec::with_capacity(config.policy.top_k.min(64)),
            offers: Pool::default(),
            trials: Pool::default(),
            scratch: Scratch { summary, ..Scratch::default() },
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
        }
        &mut self.offers[task.offers as usize]
    }

    /// The packets that have been offered for `task`.
    fn offered(&self, task: &Task) -> impl Iterator<Item = Packet> {
        let offers = self.offers.get(task.offers as usize);
        offers.into_iter().flat_map(|ranking| ranking.iter().map(|(_, packet)| *packet))
    }

    /// Whether the agent's memory has a quorum of outcomes for the identical problem, under the agent's current view.
    /// Outcomes that feedback has shown to be useless do not count.
    pub(in crate::swarm) fn is_known(&self, agent: AgentId, problem: Problem, now: SimTime) -> bool {
        let KnowledgeLaw { policy, quorum, success_ratio_min, .. } = &self.config;
        let is_useful = |packet: &Packet| packet.record().is_empty() || packet.merit() > *success_ratio_min;
        let is_known = |packet: &Packet| {
            packet.problem().id == problem.id
                && policy.score(packet, problem.signature, now.as_ns()).is_some()
                && is_useful(packet)
        };
        let mut count = 0;
        self.memories.queues().prefetch_signatures(agent.index());
        self.memories
            .queues()
            .for_each_near(agent.index(), problem.signature, |packet| count += usize::from(is_known(packet)));
        count >= *quorum
    }

    /// Starts the work on `task`. Returns the nominal times for the reuse and for solving from scratch.
    pub(in crate::swarm) fn begin(&mut self, task: &mut Task, now: SimTime) -> WorkTime {
        if task.trial != Task::NO_SLOT {
            // The task is being repeated, so discard its earlier reuse attempt.
            self.trials.release(std::mem::replace(&mut task.trial, Task::NO_SLOT));
        }
        let best = if task.work.problem.is_some() { self.choose(task, now) } else { None };
        let overhead = self.views.as_mut().map_or(SimDuration::ZERO, |views| views.begin(task, now));
        let Some((packet, confidence)) = best else {
            return WorkTime { reuse: overhead, solve: task.work.solve };
        };
        let likeness = Views::likeness(self.views.as_deref(), &packet, task);
        let verification = match &self.views {
            Some(views) => views.verification(task, self.config.verification),
            None => self.config.verification,
        };
        let (works, time) = self.config.trial(&packet, task, likeness, verification);
        self.trials.reserve_sparingly();
        task.trial = self.trials.insert(Trial { packet, confidence: confidence as f32, works });
        WorkTime { reuse: overhead + time, solve: if works { SimDuration::ZERO } else { task.work.solve } }
    }

    /// Chooses the outcome that the agent of `task` tries to reuse, if any. Returns it with the mean confidence of all
    /// outcomes considered.
    fn choose(&mut self, task: &mut Task, now: SimTime) -> Option<(Packet, f64)> {
        let agent = task.agent().expect("a task is assigned before it is executed");
        if task.offers == Task::NO_SLOT && self.memories.queues().is_empty(agent.index()) {
            return None;
        }
        self.offers_mut(task);
        let deceives = self.deceives(agent);
        let (config, signature) = (&self.config, task.work.problem.signature);
        let success_ratio_min = config.success_ratio_min_of(task);
        let ranking = &mut self.offers[task.offers as usize];
        // Offered outcomes may have expired while the task was queued.
        let is_believed = |packet: &Packet| !(deceives && packet.originator() == agent);
        ranking.retain(|packet| config.policy.is_alive(packet, now.as_ns()) && is_believed(packet));
        self.memories.queues().for_each_near(agent.index(), signature, |packet| {
            ranking.consider(packet, signature, now.as_ns(), &config.policy);
        });
        self.candidate_answers.clear();
        self.candidate_answers.extend(ranking.iter().map(|(_, packet)| packet.answer()));
        let worth = |index: usize| {
            let reputation = |(score, packet): (f64, &Packet)| {
                self.memories.reputation(agent, packet.originator()).mean(score)
            };
            ranking.iter().nth(index).map_or(0.0, reputation)
        };
        let index = config
            .aggregation
            .elect(&self.candidate_answers, worth)
            .filter(|_| self.candidate_answers.len() >= config.quorum);
        let best = index.and_then(|index| ranking.iter().nth(index));
        let best = best.filter(|(score, _)| *score > success_ratio_min);
        let best = best.map(|(_, packet)| (*packet, ranking.confidence_mean().unwrap_or_default()));
        ranking.clear();
        self.offers.release(std::mem::replace(&mut task.offers, Task::NO_SLOT));
        best
    }

    /// The input and output tokens of `task`. Call this after [`Knowledge::begin`].
    pub(in crate::swarm) fn tokens(&self, task: &Task) -> Tokens {
        let trial = self.trials.get(task.trial as usize);
        let is_solved = trial.is_none_or(|trial| !trial.works);
        task.work.tokens(trial.is_some(), is_solved, self.config.reuse_output_tokens)
    }

    /// Whether the reuse that `task` tries works, and its output tokens. `None` if the task tries none. Call this after
    /// [`Knowledge::begin`].
    pub(in crate::swarm) fn reuse(&self, task: &Task) -> Option<(bool, u32)> {
        self.trials.get(task.trial as usize).map(|trial| (trial.works, self.config.reuse_output_tokens))
    }

    /// Ends the work on `task`, and returns how the agent arrived at its answer.
    fn finish(&mut self, task: &mut Task) -> Decision {
        let trial = self.trials.get(task.trial as usize).copied();
        if trial.is_some() {
            self.trials.release(std::mem::replace(&mut task.trial, Task::NO_SLOT));
        }
        let misleads = task.agent().is_some_and(|agent| self.misleads(agent));
        let has_failed = trial.is_some_and(|trial| !trial.works);
        let is_solved = trial.is_none() || has_failed;
        let solution = self.config.solution(task, misleads);
        let belief = match trial {
            Some(Trial { works: true, packet, confidence }) => {
                Belief { answer: packet.answer(), confidence: confidence.into() }
            }
            _ => solution,
        };
        let is_published = is_solved || self.config.emission == Emission::Always;
        Decision {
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
        }
    }

    /// Discards the offered outcomes and the reuse attempt of an aborted task.
    fn forget(&mut self, task: &mut Task) {
        if task.offers != Task::NO_SLOT {
            let index = std::mem::replace(&mut task.offers, Task::NO_SLOT);
            self.offers[index as usize].clear();
            self.offers.release(index);
        }
        if task.trial != Task::NO_SLOT {
            self.trials.release(std::mem::replace(&mut task.trial, Task::NO_SLOT));
        }
    }

    /// Builds the packet that publishes `answer` for the problem of `task`.
    fn packet(&mut self, task: &Task, answer: Answer, confidence: f64, now: SimTime) -> Packet {
        use std::fmt::Write;
        let agent = task.agent().expect("an executed task has an agent");
        let problem = task.work.problem;
        let Scratch { agent: name, summary, encoding } = &mut self.scratch;
        name.clear();
        write!(name, "agent-{}", agent.0).expect("writing to a String cannot fail");
        let parts = PacketParts {
            agent: name,
            context: ContextHash::from_bits(problem.id),
            signature: problem.signature,
            summary,
            confidence,
            emitted_at_ns: now.as_ns(),
            time_to_live_ns: self.config.policy.time_to_live_ns,
            adjustments: &[],
        };
        let bytes = parts
            .encode_into(encoding)
            .expect("scenario validation ensures that the summary fits into a packet");
        // If agents give feedback, each packet reserves bytes for it.
        let bytes = bytes as u32 + if self.config.has_feedback { KnowledgeLaw::RECORD_BYTES } else { 0 };
        let packet = Packet::new(agent, problem, now, confidence, answer.is_right(), bytes);
        packet.saying(answer).seen_as(task.view())
    }

    /// Returns the packet `tried` with the result of this reuse added to the feedback that `agent` has for it.
    fn with_reuse_result(&self, agent: AgentId, tried: &Packet, has_worked: bool) -> Packet {
        let known = self.memories.queues().find(agent.index(), tried);
        let packet = *known.unwrap_or(tried);
        let mut record = packet.record();
        record.note(has_worked);
        packet.recording(record)
    }
}
