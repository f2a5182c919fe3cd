//! The choice of an outcome for a task, and the attempt to reuse it.
//!
//! An outcome of similarity s scores its confidence × w, where w = max(0, 1 − κ (1 − s)) and κ is `similarity_weight`.
//! The agent reuses the best one if that score exceeds the mean reuse time ÷ the mean time to solve from scratch. The
//! reuse appears to succeed with probability w × `works_right` or w × `works_wrong`. A failed reuse still takes its
//! time.
//!
//! With a body, a reuse is one call to the body's first model, or none with `hit = "return"`. Its success skips the
//! body. A subagent that takes an agent draws its own problem.
//!
//! With `feedback`, agents republish packets with counts of successes and failures. The author's confidence weighs as
//! two trials, and simultaneous trials may count as one. Misleading agents do not forge feedback. Each outcome is one
//! vote, and an agent tracks the reputation of up to 32 authors.
//!
//! With competing similarity functions, an agent finds only outcomes published under the same function.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::random::mixed;
use ceiling_outcome::Aggregation;

use super::Knowledge;
use super::views::Views;
use crate::swarm::facts::Facts;
use crate::swarm::matcher::Moment;
use crate::swarm::runtime::execution::work_time::WorkTime;
use crate::swarm::similarity::Likeness;
use crate::swarm::task::Tokens;
use crate::swarm::{Answer, Packet, Problem, Task, Workload};

/// An attempt to reuse an outcome.
#[derive(Clone, Copy, Debug)]
pub(super) struct Trial {
    pub(super) packet: Packet,
    /// The mean confidence of all outcomes that the agent considered.
    pub(super) confidence: f32,
    /// The answer that the outcome gives to the task's problem.
    pub(super) answer: Answer,
    pub(super) works: bool,
    /// Whether the answer would be right if the facts had not changed.
    pub(super) is_stale: bool,
}

impl Knowledge {
    /// Chooses an outcome for `task`, and draws whether it works. Returns the times of the reuse and of the solve.
    pub(super) fn try_reuse(&mut self, task: &mut Task, workload: &impl Workload, now: SimTime) -> WorkTime {
        let best = if task.work.problem.is_some() { self.choose(task, workload, now) } else { None };
        let overhead = self.views.as_mut().map_or(SimDuration::ZERO, |views| views.begin(task, now));
        let overhead = if task.work.problem.is_some() { overhead + self.embedding_time } else { overhead };
        let Some((packet, confidence)) = best else {
            return WorkTime { reuse: overhead, solve: task.work.solve };
        };
        let likeness = match self.matcher.cosine(packet.problem(), task.work.problem) {
            Some(similarity) => Likeness { similarity, works_ratio: 1.0 },
            None => Views::likeness(self.views.as_deref(), &packet, task),
        };
        let (answer, is_stale) = answer_to(task.work.problem, &packet, workload, &self.matcher.facts, now);
        let verification = match &self.views {
            Some(views) => views.verification(task, self.config.verification),
            None => self.config.verification,
        };
        let (works, time) = self.config.trial(&packet, answer, task, likeness, verification);
        self.trials.reserve_sparingly();
        task.trial =
            self.trials.insert(Trial { packet, confidence: confidence as f32, answer, works, is_stale });
        WorkTime { reuse: overhead + time, solve: if works { SimDuration::ZERO } else { task.work.solve } }
    }

    /// Chooses the outcome that the agent of `task` tries to reuse, if any. Returns it with the mean confidence of all
    /// outcomes considered.
    fn choose(&mut self, task: &mut Task, workload: &impl Workload, now: SimTime) -> Option<(Packet, f64)> {
        let agent = task.agent().expect("a task is assigned before it is executed");
        if task.offers == Task::NO_SLOT && self.memories.queues().is_empty(agent.index()) {
            return None;
        }
        self.offers_mut(task);
        let deceives = self.deceives(agent);
        let moment = self.moment(agent.inbox(), now);
        let (config, problem) = (&self.config, task.work.problem);
        let success_ratio_min = config.success_ratio_min_of(task);
        let ranking = &mut self.offers[task.offers as usize];
        // Offered outcomes may have expired while the task was queued. The agent cannot know of an invalidation that their
        // holder had missed.
        let searched_ns = self.searched_at.get(task.offers as usize).map_or(0, |at| at.as_ns());
        let is_alive = |packet: &Packet| {
            let was_missed =
                self.matcher.facts.invalidation_ns(packet).is_some_and(|at_ns| at_ns <= searched_ns);
            self.matcher.is_alive(packet, if was_missed { Moment::uninformed(moment.now_ns) } else { moment })
        };
        let is_believed = |packet: &Packet| !(deceives && packet.originator() == agent);
        ranking.retain(|packet| is_alive(packet) && is_believed(packet));
        self.memories.queues().rank(agent.index(), problem, moment, ranking);
        self.candidate_answers.clear();
        // Without a vote, the answers are not compared.
        let answer = |packet: &Packet| match config.aggregation {
            Aggregation::Confidence => packet.answer(),
            _ => answer_to(problem, packet, workload, &self.matcher.facts, now).0,
        };
        self.candidate_answers.extend(ranking.iter().map(|(_, packet)| answer(packet)));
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
        task.work.tokens(trial.and(self.reuse_output_tokens), is_solved)
    }

    /// Whether the reuse that `task` tries works, and the output tokens of its model call, if it makes one. Call this
    /// after [`Knowledge::begin`].
    pub(in crate::swarm) fn reuse(&self, task: &Task) -> Option<(bool, Option<u32>)> {
        self.trials.get(task.trial as usize).map(|trial| (trial.works, self.reuse_output_tokens))
    }
}

/// The answer that reusing `packet` gives to `problem`, and whether it is stale. The correct answer to another question is
/// wrong, and so is one from before a change.
fn answer_to(
    problem: Problem,
    packet: &Packet,
    workload: &impl Workload,
    facts: &Facts,
    now: SimTime,
) -> (Answer, bool) {
    if !packet.is_right() {
        return (packet.answer(), false);
    }
    match (workload.other_answer(packet.problem(), problem), facts.outdating(packet, now)) {
        (Some(number), _) => (Answer::alone(mixed(number, 0)), false),
        (None, Some(changed_at)) => (Answer::alone(mixed(changed_at.as_ns(), 0)), true),
        (None, None) => (packet.answer(), false),
    }
}
