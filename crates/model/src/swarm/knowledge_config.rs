//! The configuration of outcome reuse, and the random draws that depend on it.
//!
//! Every draw is derived from the task's random key. A task that is executed in the same way therefore has the same
//! result under every topology.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::{Address, Purpose, Sampler, Stream, mixed, uniform};
use ceiling_outcome::{Aggregation, Policy};

use super::networks::NetworksConfig;
use super::similarity::{Likeness, SimilarityConfig};
use super::{Answer, Facts, Packet, Task};

/// How agents use outcomes. All agents of a scenario have the same configuration.
#[derive(Clone, Debug)]
pub struct KnowledgeConfig {
    /// The similarity threshold, the ranking of outcomes and the capacity of an agent's memory.
    pub policy: Policy,
    /// The score (confidence × similarity factor) that an outcome must exceed to be tried: the mean time of a reuse ÷
    /// the mean time to solve from scratch.
    pub success_ratio_min: f64,
    /// The `success_ratio_min` of each step of a multi-step workflow, because steps differ in duration.
    pub success_ratio_min_by_step: Vec<f64>,
    /// The nominal duration of a reuse.
    pub reuse: Sampler,
    /// The output tokens of a reuse. Its input tokens are those of the task.
    pub reuse_output_tokens: u32,
    /// The probability that reusing a correct outcome of the identical problem works.
    pub works_right_ratio: f64,
    /// The probability that reusing a wrong outcome of the identical problem appears to work.
    pub works_wrong_ratio: f64,
    /// The probability that an answer from scratch is wrong.
    pub error_ratio: f64,
    /// The confidence that an agent assigns to a correct answer.
    pub confidence_right: Sampler,
    /// The confidence that an agent assigns to a wrong answer.
    pub confidence_wrong: Sampler,
    /// The check for wrong outcomes that appear to work, if any.
    pub verification: Option<Verification>,
    /// Which results agents publish.
    pub emission: Emission,
    /// The length of a packet's summary, in bytes.
    pub summary_bytes: u32,
    /// How an agent chooses among outcomes that contradict each other.
    pub aggregation: Aggregation,
    /// The number of matching outcomes that an agent needs before it reuses one.
    pub quorum: usize,
    /// Whether agents publish feedback on whether a reuse worked.
    pub has_feedback: bool,
    /// The agents that publish wrong outcomes, if any.
    pub misleading: Option<MisleadingConfig>,
    /// The definitions of similarity that agents choose from, if there are several.
    pub similarity: Option<SimilarityConfig>,
    /// The networks that agents choose from, if there are several.
    pub networks: Option<NetworksConfig>,
    /// The number of consecutive correct reuses after which a problem counts as mastered, if mastery is measured.
    pub mastery: Option<u32>,
    /// The input tokens of each outcome that an agent reads.
    pub outcome_tokens: u32,
    /// The CPU time of a search for each outcome that is stored where it searches.
    pub scan: SimDuration,
    /// Whether a reuse returns the stored answer, without a model call.
    pub returns_answers: bool,
    /// The time of the embedding that each lookup needs.
    pub embedding_time: SimDuration,
    /// The price of that embedding.
    pub embedding_cost: f64,
    /// How the facts behind the answers change.
    pub facts: Facts,
    /// The solves in progress that a task waits for instead of solving its own problem.
    pub coalesces: Option<Reach>,
}

/// The problems whose outcomes a task can get.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reach {
    /// Only the identical problem.
    Identical,
    /// Any problem within the threshold.
    Matching,
}

/// An additional check of every reuse that appears to work.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Verification {
    /// The probability that the check detects a wrong outcome.
    pub catch_ratio: f64,
    /// The nominal duration of the check.
    pub time: SimDuration,
}

/// Which results an agent publishes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Emission {
    /// Only results that it solved from scratch.
    Solved,
    /// All results, including reused ones.
    Always,
}

/// The configuration of agents that publish wrong outcomes.
#[derive(Clone, Debug)]
pub struct MisleadingConfig {
    /// The fraction of the agents that mislead.
    pub agent_ratio: f64,
    /// The fraction of their published outcomes that is wrong.
    pub wrong_ratio: f64,
    /// Whether they lie on purpose, and use their true results themselves.
    pub is_deliberate: bool,
    /// Whether they collude by giving the same wrong answer.
    pub agrees: bool,
    /// The confidence that they assign to a wrong answer.
    pub confidence: Sampler,
}

impl KnowledgeConfig {
    /// The maximum number of bytes that reuse feedback adds to a packet.
    pub const RECORD_BYTES: u32 = 9;

    /// The score that an outcome must exceed to be tried for `task`.
    pub(super) fn success_ratio_min_of(&self, task: &Task) -> f64 {
        let step_threshold =
            task.step().and_then(|step| self.success_ratio_min_by_step.get(usize::from(step)));
        step_threshold.copied().unwrap_or(self.success_ratio_min)
    }

    /// Draws whether reusing `packet` works. Also returns the nominal time of the attempt, including verification.
    ///
    /// The reuse appears to work with the probability `works_right_ratio` or `works_wrong_ratio` × the similarity
    /// factor. Only verification can notice that a correct outcome gives a wrong `answer` to this task.
    pub(super) fn trial(
        &self,
        packet: &Packet,
        answer: Answer,
        task: &Task,
        likeness: Likeness,
        verification: Option<Verification>,
    ) -> (bool, SimDuration) {
        let base_ratio = if packet.is_right() { self.works_right_ratio } else { self.works_wrong_ratio };
        let factor = self.policy.similarity_factor(likeness.similarity) * likeness.works_ratio;
        let seems_to_work = chance(task, Stream::REUSE_WORKS) < base_ratio * factor;
        let verification = verification.filter(|_| seems_to_work);
        let is_caught = verification.is_some_and(|verification| {
            !answer.is_right() && chance(task, Stream::IS_CAUGHT) < verification.catch_ratio
        });
        let reuse = self.reuse.duration(Stream::REUSE_TIME.draw(task.work.key));
        let time = reuse + verification.map_or(SimDuration::ZERO, |verification| verification.time);
        (seems_to_work && !is_caught, time)
    }

    /// Draws the answer and the confidence that the agent of `task` gets by solving it from scratch.
    pub(super) fn solution(&self, task: &Task, misleads: bool) -> Belief {
        if self.solves_correctly(task, misleads) {
            return Belief {
                answer: Answer::RIGHT,
                confidence: confidence(task, &self.confidence_right, Stream::CONFIDENCE_RIGHT),
            };
        }
        match self.unreliable(misleads) {
            Some(config) => config.lie(task),
            None => {
                let answer = Answer::alone(Stream::WRONG_ANSWER.draw(task.work.key));
                Belief {
                    answer,
                    confidence: confidence(task, &self.confidence_wrong, Stream::CONFIDENCE_WRONG),
                }
            }
        }
    }

    /// Whether the agent of `task` gets the correct answer by solving it from scratch.
    pub(super) fn solves_correctly(&self, task: &Task, misleads: bool) -> bool {
        let error_ratio = self.unreliable(misleads).map_or(self.error_ratio, |config| config.wrong_ratio);
        chance(task, Stream::IS_WRONG) >= error_ratio
    }

    fn unreliable(&self, misleads: bool) -> Option<&MisleadingConfig> {
        self.misleading.as_ref().filter(|config| misleads && !config.is_deliberate)
    }

    /// The answer and the confidence that the agent of `task` publishes when its own result is `believed`.
    pub(super) fn published_belief(&self, task: &Task, misleads: bool, believed: Belief) -> Belief {
        let liar = self.misleading.as_ref().filter(|config| misleads && config.is_deliberate);
        let lies = liar.filter(|config| chance(task, Stream::MISLEADS) < config.wrong_ratio);
        lies.map_or(believed, |config| config.lie(task))
    }
}

/// An answer and the confidence in it, from 0 to 1.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Belief {
    pub(super) answer: Answer,
    pub(super) confidence: f64,
}

impl MisleadingConfig {
    /// Draws a wrong answer and its confidence.
    fn lie(&self, task: &Task) -> Belief {
        let answer = match self.agrees {
            true => Answer::AGREED,
            false => Answer::alone(Stream::WRONG_ANSWER.draw(task.work.key)),
        };
        Belief { answer, confidence: confidence(task, &self.confidence, Stream::CONFIDENCE_MISLEADING) }
    }

    /// Whether each agent misleads. An agent that misleads at one `agent_ratio` also misleads at every higher ratio.
    pub(super) fn misleaders(&self, agent_count: usize, seed: u64) -> Vec<bool> {
        let address = Address { seed, purpose: Purpose::Misleading, entity: 0, index: 0 };
        let key = address.block().draw(0);
        let mut agents: Vec<u32> = (0..agent_count as u32).collect();
        agents.sort_by_cached_key(|agent| mixed(key, u64::from(*agent)));
        let count = libm::round(self.agent_ratio * agent_count as f64) as usize;
        let mut misleads = vec![false; agent_count];
        agents[..count].iter().for_each(|agent| misleads[*agent as usize] = true);
        misleads
    }
}

/// A uniform draw between 0 and 1, derived from the task's random key.
fn chance(task: &Task, stream: Stream) -> f64 {
    uniform(stream.draw(task.work.key))
}

fn confidence(task: &Task, distribution: &Sampler, stream: Stream) -> f64 {
    distribution.draw(stream.draw(task.work.key)).clamp(0.0, 1.0)
}

#[cfg(test)]
mod tests {
    use ceiling_core::random::{Distribution, NoTables};

    use super::*;

    #[test]
    fn raising_the_misleading_fraction_only_adds_misleading_agents() {
        let confidence = Distribution::Constant(ceiling_core::quantities::Number::new(1.0).unwrap());
        let config = |agent_ratio| MisleadingConfig {
            agent_ratio,
            wrong_ratio: 1.0,
            is_deliberate: true,
            agrees: false,
            confidence: confidence.sampler(&mut NoTables).unwrap(),
        };
        let counts = [0.0, 0.1, 0.25, 1.0].map(|ratio| config(ratio).misleaders(40, 7));
        let count = |misleads: &Vec<bool>| misleads.iter().filter(|one| **one).count();
        assert_eq!(counts.each_ref().map(count), [0, 4, 10, 40]);
        assert!(counts[1].iter().zip(&counts[2]).all(|(few, more)| !few || *more));
    }
}
