//! Competing definitions of similarity, which agents choose between by their success with reuse.
//!
//! The choice is epsilon-greedy. For each task, an agent picks the definition under which it has finished the largest
//! fraction of its tasks by reuse. An untried definition counts as 0.5, and ties are broken at random. With a small
//! probability the agent picks a random definition instead. It looks up and publishes outcomes under the chosen
//! definition.

use ceiling_core::random::{Stream, below, flips, mixed, uniform};
use ceiling_outcome::Record;

use super::{AgentId, Task};

/// Definitions of similarity, and how agents choose among them.
#[derive(Clone, Debug, PartialEq)]
pub struct SimilarityConfig {
    /// The definitions; at least two.
    pub definitions: Vec<Definition>,
    /// The probability that an agent picks a random definition instead of its best one.
    pub exploration_ratio: f64,
}

/// A definition of similarity: a signature function with its own error rates.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Definition {
    /// The probability that a signature bit is flipped, independently for each agent that reads the problem.
    pub noise_ratio: f64,
    /// The precision: the fraction of its matches that are truly similar. It multiplies the probability that a reuse
    /// works.
    pub works_ratio: f64,
}

/// How well an outcome applies to a task.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Likeness {
    /// The true similarity of the two problems.
    pub(super) similarity: f64,
    /// An additional factor on the probability that the reuse works, from the definition's precision.
    pub(super) works_ratio: f64,
}

/// The agents' experience with each definition.
#[derive(Debug)]
pub(super) struct Similarity {
    pub(super) config: SimilarityConfig,
    /// By agent and definition: the numbers of tasks finished with and without a successful reuse.
    records: Vec<Record>,
    /// By agent: whether it rates the first definition higher than all others.
    prefers_first: Vec<bool>,
    preferring_first_count: u32,
}

/// The hash key from which the reading noise is derived.
const NOISE_KEY: u64 = 0x7265_6164_696e_6773;

impl Similarity {
    pub(super) fn new(config: SimilarityConfig, agent_count: usize) -> Self {
        let records = vec![Record::default(); agent_count * config.definitions.len()];
        Similarity { config, records, prefers_first: vec![false; agent_count], preferring_first_count: 0 }
    }

    /// The definition that `agent` picks for the task with the random key `key`.
    pub(super) fn choose(&self, agent: AgentId, key: u64) -> u8 {
        let count = self.config.definitions.len() as u64;
        if uniform(Stream::EXPLORES.draw(key)) < self.config.exploration_ratio {
            return below(Stream::DEFINITION.draw(key), count) as u8;
        }
        let best = self.reuse_rates(agent).fold(0.0, f64::max);
        let is_best = |(_, rate): &(usize, f64)| *rate == best;
        let best_count = self.reuse_rates(agent).enumerate().filter(is_best).count();
        let index = below(Stream::DEFINITION_TIE.draw(key), best_count as u64);
        let chosen = self.reuse_rates(agent).enumerate().filter(is_best).nth(index as usize);
        chosen.map_or(0, |(definition, _)| definition as u8)
    }

    /// The definition with the highest reuse rate for `agent`, or the first such definition on a tie.
    pub(super) fn best(&self, agent: AgentId) -> u8 {
        let best = self.reuse_rates(agent).fold(0.0, f64::max);
        self.reuse_rates(agent).position(|rate| rate == best).map_or(0, |definition| definition as u8)
    }

    /// Records that `agent` has finished a task under `definition`, and whether it did so by reuse.
    pub(super) fn note(&mut self, agent: AgentId, definition: u8, by_reuse: bool) {
        let index = agent.index() * self.config.definitions.len() + usize::from(definition);
        self.records[index].note(by_reuse);
        let first = self.reuse_rates(agent).next().unwrap_or_default();
        let prefers_first = self.reuse_rates(agent).skip(1).all(|rate| rate < first);
        let before = std::mem::replace(&mut self.prefers_first[agent.index()], prefers_first);
        self.preferring_first_count += u32::from(prefers_first);
        self.preferring_first_count -= u32::from(before);
    }

    /// The number of agents that rate the first definition highest.
    pub(super) fn preferring_first_count(&self) -> u32 {
        self.preferring_first_count
    }

    /// The estimated reuse rate of each definition for `agent`.
    fn reuse_rates(&self, agent: AgentId) -> impl Iterator<Item = f64> {
        let count = self.config.definitions.len();
        let records = &self.records[agent.index() * count..(agent.index() + 1) * count];
        records.iter().map(|record| record.mean(0.5))
    }

    /// The signature bits that `agent` misreads for `problem` under `definition`.
    pub(super) fn noise(&self, definition: u8, agent: AgentId, problem: u64) -> u64 {
        let Some(Definition { noise_ratio, .. }) = self.config.definitions.get(usize::from(definition))
        else {
            return 0;
        };
        let reading = mixed(NOISE_KEY ^ u64::from(definition), agent.0.into());
        if *noise_ratio > 0.0 { flips(mixed(reading, problem), *noise_ratio) } else { 0 }
    }

    /// The precision of the definition that was chosen for `task`.
    pub(super) fn works_ratio(&self, task: &Task) -> f64 {
        let definition = self.config.definitions.get(usize::from(task.view().definition - 1));
        definition.map_or(1.0, |definition| definition.works_ratio)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn similarity(exploration_ratio: f64) -> Similarity {
        let definition = |noise_ratio| Definition { noise_ratio, works_ratio: 1.0 };
        let definitions = vec![definition(0.0), definition(0.1), definition(0.25)];
        Similarity::new(SimilarityConfig { definitions, exploration_ratio }, 2)
    }

    #[test]
    fn an_agent_picks_its_best_definition_and_breaks_ties_at_random() {
        let mut similarity = similarity(0.0);
        let choices = |similarity: &Similarity, agent: u32| {
            let mut counts = [0; 3];
            for task in 0..3_000 {
                counts[usize::from(similarity.choose(AgentId(agent), mixed(task, 3)))] += 1;
            }
            counts
        };
        assert!(choices(&similarity, 0).iter().all(|count| (900..1_100).contains(count)));
        similarity.note(AgentId(0), 1, true);
        assert_eq!(choices(&similarity, 0), [0, 3_000, 0]);
        similarity.note(AgentId(0), 1, false);
        similarity.note(AgentId(0), 1, false);
        assert_eq!(choices(&similarity, 0)[1], 0);
        assert!(choices(&similarity, 1)[1] > 900, "agents do not share their experience");
    }

    #[test]
    fn an_agent_that_prefers_the_first_definition_is_counted_once() {
        let mut similarity = similarity(0.1);
        for _ in 0..3 {
            similarity.note(AgentId(1), 0, true);
        }
        assert_eq!(similarity.preferring_first_count(), 1);
        for _ in 0..9 {
            similarity.note(AgentId(1), 0, false);
        }
        assert_eq!(similarity.preferring_first_count(), 0);
    }

    #[test]
    fn reading_noise_is_repeatable_for_one_agent_and_differs_between_agents() {
        let similarity = similarity(0.1);
        let read = |agent, problem| similarity.noise(2, AgentId(agent), problem);
        assert_eq!(read(0, 5), read(0, 5));
        assert_ne!(read(0, 5), read(1, 5));
        let flipped: u32 = (0..1_000).map(|problem| read(0, problem).count_ones()).sum();
        assert!((15_000..17_000).contains(&flipped), "a quarter of 64,000 bits: {flipped}");
        assert_eq!(similarity.noise(0, AgentId(0), 5), 0);
    }
}
