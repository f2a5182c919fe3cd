//! Knowledge law: how agents deal with outcomes, as a scenario says it, and what chance makes of it.
//!
//! All that chance decides is addressed by the task's own key, so the same task turns out the same in every topology, as
//! far as it is decided in the same way.

use ceiling_core::internal::Stream;
use ceiling_core::kernel::SimDuration;
use ceiling_core::random::{Address, Purpose, Sampler, mixed, uniform};
use ceiling_outcome::{Aggregation, Policy};

use super::networks::NetworksLaw;
use super::similarity::{Likeness, SimilarityLaw};
use super::{Answer, Packet, Task};

/// How agents deal with outcomes: a scenario's, the same for all of them.
#[derive(Clone, Debug)]
pub struct KnowledgeLaw {
    /// What is similar enough, how outcomes are ranked, and how many an agent's memory holds.
    pub policy: Policy,
    /// What an outcome has to promise (confidence × similarity factor) to be tried: mean time of a reuse
    /// ÷ mean time of a solve.
    pub success_ratio_min: f64,
    /// The same for each step of a workflow, where it has several: they differ in how long they take to solve.
    pub success_ratio_min_by_step: Vec<f64>,
    /// Nominal time of a reuse.
    pub reuse: Sampler,
    /// Tokens that the model writes for a reuse; it reads those of the task.
    pub reuse_output_tokens: u32,
    /// Probability that the reuse of a right outcome of the identical problem works.
    pub works_right_ratio: f64,
    /// The same of a wrong outcome.
    pub works_wrong_ratio: f64,
    /// Probability that an answer from scratch is wrong.
    pub error_ratio: f64,
    /// Confidence that is put into a right answer.
    pub confidence_right: Sampler,
    /// Confidence that is put into a wrong answer.
    pub confidence_wrong: Sampler,
    /// What is done about wrong outcomes that seem to work.
    pub verification: Option<Verification>,
    /// Which decisions are told.
    pub emission: Emission,
    /// Length of a packet's summary, in bytes.
    pub summary_bytes: u32,
    /// Whom agents believe where outcomes contradict each other.
    pub aggregation: Aggregation,
    /// Outcomes that an agent has to have before it reuses one.
    pub quorum: usize,
    /// Whether agents tell what became of a reuse.
    pub has_feedback: bool,
    /// Who tells wrong outcomes, if that is simulated.
    pub misleading: Option<MisleadingLaw>,
    /// Definitions of similarity between which agents choose, if there are several.
    pub similarity: Option<SimilarityLaw>,
    /// Networks between which agents choose, if there are several.
    pub networks: Option<NetworksLaw>,
    /// So many right reuses in a row make a problem a mastered one, if that is measured.
    pub mastery: Option<u32>,
}

/// Every reuse that seems to work is looked at once more.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Verification {
    /// Probability that a wrong one is caught.
    pub catch_ratio: f64,
    /// Nominal time that it takes.
    pub time: SimDuration,
}

/// Which decisions are told.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Emission {
    /// Those from scratch.
    Solved,
    /// All.
    Always,
}

/// Agents that tell wrong outcomes.
#[derive(Clone, Debug)]
pub struct MisleadingLaw {
    /// Share of the agents.
    pub agent_ratio: f64,
    /// Share of what they tell that is wrong.
    pub wrong_ratio: f64,
    /// Whether they know better, and decide rightly themselves.
    pub is_deliberate: bool,
    /// Whether they all give the same wrong answer.
    pub agrees: bool,
    /// Confidence that they put into it.
    pub confidence: Sampler,
}

impl KnowledgeLaw {
    /// What the record of its reuses adds to a packet at most.
    pub const RECORD_BYTES: u32 = 9;

    /// What an outcome has to promise to be tried for `task`.
    pub(super) fn success_ratio_min_of(&self, task: &Task) -> f64 {
        let of_step = task.step().and_then(|step| self.success_ratio_min_by_step.get(usize::from(step)));
        of_step.copied().unwrap_or(self.success_ratio_min)
    }

    /// Whether trying an outcome works, and the nominal time until it has worked, failed or been caught.
    /// P(it seems to work) = a × the similarity factor, a being that of right or wrong outcomes.
    pub(super) fn trial(
        &self,
        packet: &Packet,
        task: &Task,
        likeness: Likeness,
        verification: Option<Verification>,
    ) -> (bool, SimDuration) {
        let at_best = if packet.is_right() { self.works_right_ratio } else { self.works_wrong_ratio };
        let factor = self.policy.similarity_factor(likeness.similarity) * likeness.works_ratio;
        let seems_to_work = chance(task, Stream::REUSE_WORKS) < at_best * factor;
        let verification = verification.filter(|_| seems_to_work);
        let is_caught = verification.is_some_and(|verification| {
            !packet.is_right() && chance(task, Stream::IS_CAUGHT) < verification.catch_ratio
        });
        let reuse = self.reuse.duration(Stream::REUSE_TIME.draw(task.work.key));
        let time = reuse + verification.map_or(SimDuration::ZERO, |verification| verification.time);
        (seems_to_work && !is_caught, time)
    }

    /// What the agent of `task` finds out if it solves it, and how sure it is.
    pub(super) fn solution(&self, task: &Task, misleads: bool) -> Belief {
        let mistaken = self.misleading.as_ref().filter(|law| misleads && !law.is_deliberate);
        let error_ratio = mistaken.map_or(self.error_ratio, |law| law.wrong_ratio);
        if chance(task, Stream::IS_WRONG) >= error_ratio {
            return Belief {
                answer: Answer::RIGHT,
                confidence: confidence(task, &self.confidence_right, Stream::CONFIDENCE_RIGHT),
            };
        }
        match mistaken {
            Some(law) => law.lie(task),
            None => {
                let answer = Answer::alone(Stream::WRONG_ANSWER.draw(task.work.key));
                Belief {
                    answer,
                    confidence: confidence(task, &self.confidence_wrong, Stream::CONFIDENCE_WRONG),
                }
            }
        }
    }

    /// What the agent of `task` tells others if it believes `believed`.
    pub(super) fn statement(&self, task: &Task, misleads: bool, believed: Belief) -> Belief {
        let liar = self.misleading.as_ref().filter(|law| misleads && law.is_deliberate);
        let lies = liar.filter(|law| chance(task, Stream::MISLEADS) < law.wrong_ratio);
        lies.map_or(believed, |law| law.lie(task))
    }
}

/// An answer and the confidence in it, from 0 to 1.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Belief {
    pub(super) answer: Answer,
    pub(super) confidence: f64,
}

impl MisleadingLaw {
    /// A wrong answer, and the confidence that is put into it.
    fn lie(&self, task: &Task) -> Belief {
        let answer = match self.agrees {
            true => Answer::AGREED,
            false => Answer::alone(Stream::WRONG_ANSWER.draw(task.work.key)),
        };
        Belief { answer, confidence: confidence(task, &self.confidence, Stream::CONFIDENCE_MISLEADING) }
    }

    /// By agent, whether it misleads others. Who does at one share does at each larger one, too.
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

/// A number between 0 and 1 of the task's own.
fn chance(task: &Task, stream: Stream) -> f64 {
    uniform(stream.draw(task.work.key))
}

fn confidence(task: &Task, law: &Sampler, stream: Stream) -> f64 {
    law.draw(stream.draw(task.work.key)).clamp(0.0, 1.0)
}

#[cfg(test)]
mod tests {
    use ceiling_core::random::{Distribution, NoTables};

    use super::*;

    #[test]
    fn who_misleads_at_one_share_does_at_each_larger_one() {
        let confidence = Distribution::Constant(ceiling_core::quantities::Number::new(1.0).unwrap());
        let law = |agent_ratio| MisleadingLaw {
            agent_ratio,
            wrong_ratio: 1.0,
            is_deliberate: true,
            agrees: false,
            confidence: confidence.sampler(&mut NoTables).unwrap(),
        };
        let counts = [0.0, 0.1, 0.25, 1.0].map(|ratio| law(ratio).misleaders(40, 7));
        let count = |misleads: &Vec<bool>| misleads.iter().filter(|one| **one).count();
        assert_eq!(counts.each_ref().map(count), [0, 4, 10, 40]);
        assert!(counts[1].iter().zip(&counts[2]).all(|(few, more)| !few || *more));
    }
}
