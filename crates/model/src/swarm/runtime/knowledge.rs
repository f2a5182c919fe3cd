//! Knowledge: what agents know of problems, and what they make of it.
//!
//! An agent *consults* what it knows about its task's problem as it begins to decide. If an outcome promises
//! enough it *reuses* that, and if that fails, or if there is none, it *solves* the problem from scratch.
//! Whether a reuse works depends on whether the outcome is right and on how similar its problem is, never on
//! the confidence that somebody put into it.

pub(in crate::swarm) mod archive;
mod fingerprints;
mod memory;
mod sharing;
pub(in crate::swarm) mod views;

use ceiling_core::internal::Pool;
use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_outcome::{ContextHash, Outcome, PacketParts, Ranking};

use self::archive::Archive;
use self::memory::Memories;
use self::views::Views;
use super::decisions::work_time::WorkTime;
use crate::swarm::knowledge_law::Belief;
use crate::swarm::task::Tokens;
use crate::swarm::{AgentId, Answer, Emission, KnowledgeLaw, Packet, Problem, Task};

/// How a task was decided.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Decision {
    /// The outcome that was tried first, if any.
    pub reused: Option<Packet>,
    /// Whether the trial failed, or was caught by verification: then it was solved after all.
    pub has_failed: bool,
    /// When it began to be solved from scratch, if it was.
    pub solve_began_at: Option<SimTime>,
    /// The answer.
    pub answer: Answer,
    /// The confidence that is put into the answer: into one that was reused, the mean of all outcomes that
    /// were taken into account.
    pub confidence: f64,
    /// The confidence that is or would have been put into an answer from scratch.
    pub confidence_from_scratch: f64,
    /// The answer that others are told, and with which confidence, if they are told any.
    pub told: Option<(Answer, f64)>,
    /// Whether its agent misleads others by mistake, and so itself.
    pub is_mistaken: bool,
}

impl Decision {
    /// Whether the answer is right.
    pub fn is_right(&self) -> bool {
        self.answer.is_right()
    }
}

/// What all agents know.
pub(in crate::swarm) struct Knowledge {
    law: KnowledgeLaw,
    /// Each agent's own.
    memories: Memories,
    archive: Option<Archive>,
    /// By agent, whether it misleads others; empty if nobody does.
    misleaders: Vec<bool>,
    /// How agents see problems, if not all see them alike.
    views: Option<Box<Views>>,
    /// The answers of the outcomes that an agent takes into account.
    said: Vec<Answer>,
    /// What has been offered for tasks that are about to be decided.
    offers: Pool<Ranking<Packet>>,
    /// What is tried for tasks that are being decided.
    trials: Pool<Trial>,
    /// The name, the summary and the encoding of the packet that was emitted last.
    scratch: Scratch,
}

/// An outcome that is tried.
#[derive(Clone, Copy, Debug)]
struct Trial {
    packet: Packet,
    /// The mean confidence of all outcomes that were taken into account.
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
    pub(in crate::swarm) fn new(law: KnowledgeLaw, agent_count: usize, seed: u64) -> Self {
        let misleading = law.misleading.as_ref().filter(|law| law.agent_ratio > 0.0);
        let summary = "x".repeat(law.summary_bytes as usize);
        Knowledge {
            memories: Memories::new(agent_count, &law.policy, law.aggregation),
            archive: None,
            misleaders: misleading.map_or_else(Vec::new, |law| law.misleaders(agent_count, seed)),
            views: Views::of(&law, agent_count, seed).map(Box::new),
            said: Vec::with_capacity(law.policy.top_k.min(64)),
            offers: Pool::default(),
            trials: Pool::default(),
            scratch: Scratch { summary, ..Scratch::default() },
            law,
        }
    }

    fn misleads(&self, agent: AgentId) -> bool {
        self.misleaders.get(agent.index()).copied().unwrap_or(false)
    }

    /// Whether `agent` tells others what it knows to be wrong: it does not believe what it has told itself.
    fn deceives(&self, agent: AgentId) -> bool {
        self.law.misleading.as_ref().is_some_and(|law| law.is_deliberate) && self.misleads(agent)
    }

    /// What has been offered for `task`, to be added to.
    fn offers_mut(&mut self, task: &mut Task) -> &mut Ranking<Packet> {
        if task.offers == Task::NOTHING {
            let top_k = self.law.policy.top_k;
            self.offers.reserve_sparingly();
            task.offers = self.offers.reuse_or(|| Ranking::with_room(top_k));
        }
        &mut self.offers[task.offers as usize]
    }

    /// Packets that have been offered for `task`.
    fn offered(&self, task: &Task) -> impl Iterator<Item = Packet> {
        let offers = self.offers.get(task.offers as usize);
        offers.into_iter().flat_map(|ranking| ranking.iter().map(|(_, packet)| *packet))
    }

    /// Whether the agent's own memory has as many outcomes of the identical problem, as the agent sees it now, as it takes to
    /// reuse one. Those that have turned out to be of no use do not count.
    pub(in crate::swarm) fn is_known(&self, agent: AgentId, problem: Problem, now: SimTime) -> bool {
        let KnowledgeLaw { policy, quorum, success_ratio_min, .. } = &self.law;
        let is_of_use = |packet: &Packet| packet.record().is_empty() || packet.merit() > *success_ratio_min;
        let is_known = |packet: &Packet| {
            packet.problem().id == problem.id
                && policy.score(packet, problem.signature, now.as_ns()).is_some()
                && is_of_use(packet)
        };
        let mut count = 0;
        self.memories
            .for_each_near(agent, problem.signature, |packet| count += usize::from(is_known(packet)));
        count >= *quorum
    }

    /// The agent of `task` begins to decide it. Returns the nominal time before it is solved from scratch,
    /// and for that.
    pub(in crate::swarm) fn begin(&mut self, task: &mut Task, now: SimTime) -> WorkTime {
        if task.trial != Task::NOTHING {
            // It was begun before, and is made anew.
            self.trials.release(std::mem::replace(&mut task.trial, Task::NOTHING));
        }
        let best = if task.work.problem.is_some() { self.choose(task, now) } else { None };
        let toll = self.views.as_mut().map_or(SimDuration::ZERO, |views| views.begin(task, now));
        let Some((packet, confidence)) = best else {
            return WorkTime { reuse: toll, solve: task.work.solve };
        };
        let likeness = Views::likeness(self.views.as_deref(), &packet, task);
        let verification = match &self.views {
            Some(views) => views.verification(task, self.law.verification),
            None => self.law.verification,
        };
        let (works, time) = self.law.trial(&packet, task, likeness, verification);
        self.trials.reserve_sparingly();
        task.trial = self.trials.insert(Trial { packet, confidence: confidence as f32, works });
        WorkTime { reuse: toll + time, solve: if works { SimDuration::ZERO } else { task.work.solve } }
    }

    /// The agent of `task` makes up its mind whether to try an outcome, and which. Returns it with the mean
    /// confidence of all that it took into account.
    fn choose(&mut self, task: &mut Task, now: SimTime) -> Option<(Packet, f64)> {
        let agent = task.agent().expect("a task is decided by the agent that it was given to");
        let memory = self.memories.of(agent);
        if task.offers == Task::NOTHING && memory.is_empty() {
            return None;
        }
        self.offers_mut(task);
        let deceives = self.deceives(agent);
        let (law, signature) = (&self.law, task.work.problem.signature);
        let success_ratio_min = law.success_ratio_min_of(task);
        let ranking = &mut self.offers[task.offers as usize];
        // What was offered may have waited with its task.
        let is_believed = |packet: &Packet| !(deceives && packet.originator() == agent);
        ranking.retain(|packet| law.policy.is_alive(packet, now.as_ns()) && is_believed(packet));
        self.memories.for_each_near(agent, signature, |packet| {
            ranking.consider(packet, signature, now.as_ns(), &law.policy);
        });
        self.said.clear();
        self.said.extend(ranking.iter().map(|(_, packet)| packet.answer()));
        let worth = |place: usize| {
            let reputation = |(score, packet): (f64, &Packet)| {
                self.memories.reputation(agent, packet.originator()).mean(score)
            };
            ranking.iter().nth(place).map_or(0.0, reputation)
        };
        let place = law.aggregation.elect(&self.said, worth).filter(|_| self.said.len() >= law.quorum);
        let best = place.and_then(|place| ranking.iter().nth(place));
        let best = best.filter(|(score, _)| *score > success_ratio_min);
        let best = best.map(|(_, packet)| (*packet, ranking.confidence_mean().unwrap_or_default()));
        ranking.clear();
        self.offers.release(std::mem::replace(&mut task.offers, Task::NOTHING));
        best
    }

    /// Tokens that the decision of `task` reads and writes, now that it has begun.
    pub(in crate::swarm) fn tokens(&self, task: &Task) -> Tokens {
        let trial = self.trials.get(task.trial as usize);
        let is_solved = trial.is_none_or(|trial| !trial.works);
        task.work.tokens(trial.is_some(), is_solved, self.law.reuse_output_tokens)
    }

    /// `task` has been decided: how?
    fn decided(&mut self, task: &mut Task) -> Decision {
        let trial = self.trials.get(task.trial as usize).copied();
        if trial.is_some() {
            self.trials.release(std::mem::replace(&mut task.trial, Task::NOTHING));
        }
        let misleads = task.agent().is_some_and(|agent| self.misleads(agent));
        let has_failed = trial.is_some_and(|trial| !trial.works);
        let is_solved = trial.is_none() || has_failed;
        let solution = self.law.solution(task, misleads);
        let belief = match trial {
            Some(Trial { works: true, packet, confidence }) => {
                Belief { answer: packet.answer(), confidence: confidence.into() }
            }
            _ => solution,
        };
        let is_told = is_solved || self.law.emission == Emission::Always;
        Decision {
            reused: trial.map(|trial| trial.packet),
            has_failed,
            solve_began_at: is_solved.then_some(task.solve_begins_at),
            answer: belief.answer,
            confidence: belief.confidence,
            confidence_from_scratch: solution.confidence,
            told: is_told
                .then(|| self.law.statement(task, misleads, belief))
                .map(|told| (told.answer, told.confidence)),
            is_mistaken: misleads && self.law.misleading.as_ref().is_some_and(|law| !law.is_deliberate),
        }
    }

    /// `task` will not be decided: what was offered for it, or tried, is nothing to it.
    fn forget(&mut self, task: &mut Task) {
        if task.offers != Task::NOTHING {
            let place = std::mem::replace(&mut task.offers, Task::NOTHING);
            self.offers[place as usize].clear();
            self.offers.release(place);
        }
        if task.trial != Task::NOTHING {
            self.trials.release(std::mem::replace(&mut task.trial, Task::NOTHING));
        }
    }

    /// The packet that tells of a decision that `answer` is right.
    fn packet(&mut self, task: &Task, answer: Answer, confidence: f64, now: SimTime) -> Packet {
        use std::fmt::Write;
        let agent = task.agent().expect("a decision was made by an agent");
        let problem = task.work.problem;
        let Scratch { agent: name, summary, encoding } = &mut self.scratch;
        name.clear();
        write!(name, "agent-{}", agent.0).expect("memory does not fail");
        let parts = PacketParts {
            agent: name,
            context: ContextHash::from_bits(problem.id),
            signature: problem.signature,
            summary,
            confidence,
            emitted_at_ns: now.as_ns(),
            time_to_live_ns: self.law.policy.time_to_live_ns,
            adjustments: &[],
        };
        let bytes = parts.encode_into(encoding).expect("the scenario was checked for summaries that fit");
        // Where agents tell what became of reuses, a packet has room for it.
        let bytes = bytes as u32 + if self.law.has_feedback { KnowledgeLaw::RECORD_BYTES } else { 0 };
        let packet = Packet::new(agent, problem, now, confidence, answer.is_right(), bytes);
        packet.saying(answer).seen_as(task.view())
    }

    /// What `agent` has learned by trying an outcome: the packet with what became of it.
    fn experience(&self, agent: AgentId, tried: &Packet, has_worked: bool) -> Packet {
        let known = self.memories.find(agent, tried.number());
        let packet = *known.unwrap_or(tried);
        let mut record = packet.record();
        record.note(has_worked);
        packet.recording(record)
    }
}
