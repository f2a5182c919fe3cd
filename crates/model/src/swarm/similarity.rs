//! Similarity: several definitions of what is alike, between which agents choose by how reuse turned out.
//!
//! For each task an agent takes the definition with which it has decided the largest share of its tasks by reuse (a new
//! one counts as one half; of equal ones any), or, with a small probability, any of them. It looks for outcomes by that
//! definition, and tells its own by it.

use ceiling_core::internal::Stream;
use ceiling_core::random::{below, flips, mixed, uniform};
use ceiling_outcome::Record;

use super::{AgentId, Task};

/// Definitions of similarity, and how agents choose among them.
#[derive(Clone, Debug, PartialEq)]
pub struct SimilarityLaw {
    /// Two or more.
    pub definitions: Vec<Definition>,
    /// Probability that an agent takes any of them.
    pub exploration_ratio: f64,
}

/// A definition of similarity: a signature function with faults of its own.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Definition {
    /// Probability that a bit of a signature is another for each agent that reads the problem.
    pub noise_ratio: f64,
    /// Share of what it takes for alike that is alike: by so much a reuse works less often.
    pub works_ratio: f64,
}

/// How much an outcome has to do with a task.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Likeness {
    /// How similar their problems are in truth.
    pub(super) similarity: f64,
    /// By which factor a reuse works less often than that says.
    pub(super) works_ratio: f64,
}

/// What agents have found out about definitions.
#[derive(Debug)]
pub(super) struct Similarity {
    pub(super) law: SimilarityLaw,
    /// By agent and definition: tasks decided by reuse, and others.
    records: Vec<Record>,
    /// By agent, whether the first definition is the best to it.
    prefers_first: Vec<bool>,
    preferring_first_count: u32,
}

/// The key under which an agent reads a problem by a definition.
const READING: u64 = 0x7265_6164_696e_6773;

impl Similarity {
    pub(super) fn new(law: SimilarityLaw, agent_count: usize) -> Self {
        let records = vec![Record::default(); agent_count * law.definitions.len()];
        Similarity { law, records, prefers_first: vec![false; agent_count], preferring_first_count: 0 }
    }

    /// The definition that `agent` takes for a task with this key.
    pub(super) fn choose(&self, agent: AgentId, key: u64) -> u8 {
        let count = self.law.definitions.len() as u64;
        if uniform(Stream::EXPLORES.draw(key)) < self.law.exploration_ratio {
            return below(Stream::DEFINITION.draw(key), count) as u8;
        }
        let best = self.shares(agent).fold(0.0, f64::max);
        let is_best = |(_, share): &(usize, f64)| *share == best;
        let best_count = self.shares(agent).enumerate().filter(is_best).count();
        let place = below(Stream::DEFINITION_TIE.draw(key), best_count as u64);
        let chosen = self.shares(agent).enumerate().filter(is_best).nth(place as usize);
        chosen.map_or(0, |(definition, _)| definition as u8)
    }

    /// The definition that has served `agent` best, the first of equal ones.
    pub(super) fn best(&self, agent: AgentId) -> u8 {
        let best = self.shares(agent).fold(0.0, f64::max);
        self.shares(agent).position(|share| share == best).map_or(0, |definition| definition as u8)
    }

    /// `agent` has decided a task with this definition: by reuse?
    pub(super) fn note(&mut self, agent: AgentId, definition: u8, by_reuse: bool) {
        let place = agent.index() * self.law.definitions.len() + usize::from(definition);
        self.records[place].note(by_reuse);
        let first = self.shares(agent).next().unwrap_or_default();
        let prefers_first = self.shares(agent).skip(1).all(|share| share < first);
        let before = std::mem::replace(&mut self.prefers_first[agent.index()], prefers_first);
        self.preferring_first_count += u32::from(prefers_first);
        self.preferring_first_count -= u32::from(before);
    }

    /// How many agents hold the first definition for the best.
    pub(super) fn preferring_first_count(&self) -> u32 {
        self.preferring_first_count
    }

    /// By definition, what an agent expects of it.
    fn shares(&self, agent: AgentId) -> impl Iterator<Item = f64> {
        let count = self.law.definitions.len();
        let records = &self.records[agent.index() * count..(agent.index() + 1) * count];
        records.iter().map(|record| record.mean(0.5))
    }

    /// The bits in which `agent` reads a problem otherwise than it is.
    pub(super) fn noise(&self, definition: u8, agent: AgentId, problem: u64) -> u64 {
        let Some(Definition { noise_ratio, .. }) = self.law.definitions.get(usize::from(definition)) else {
            return 0;
        };
        let reading = mixed(READING ^ u64::from(definition), agent.0.into());
        if *noise_ratio > 0.0 { flips(mixed(reading, problem), *noise_ratio) } else { 0 }
    }

    /// By which factor a reuse works less often that was found by the definition of `task`.
    pub(super) fn works_ratio(&self, task: &Task) -> f64 {
        let definition = self.law.definitions.get(usize::from(task.view().definition - 1));
        definition.map_or(1.0, |definition| definition.works_ratio)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn similarity(exploration_ratio: f64) -> Similarity {
        let definition = |noise_ratio| Definition { noise_ratio, works_ratio: 1.0 };
        let definitions = vec![definition(0.0), definition(0.1), definition(0.25)];
        Similarity::new(SimilarityLaw { definitions, exploration_ratio }, 2)
    }

    #[test]
    fn an_agent_takes_what_worked_best_and_any_of_equal_ones() {
        let mut similarity = similarity(0.0);
        let shares = |similarity: &Similarity, agent: u32| {
            let mut counts = [0; 3];
            for task in 0..3_000 {
                counts[usize::from(similarity.choose(AgentId(agent), mixed(task, 3)))] += 1;
            }
            counts
        };
        assert!(shares(&similarity, 0).iter().all(|count| (900..1_100).contains(count)));
        similarity.note(AgentId(0), 1, true);
        assert_eq!(shares(&similarity, 0), [0, 3_000, 0]);
        similarity.note(AgentId(0), 1, false);
        similarity.note(AgentId(0), 1, false);
        assert_eq!(shares(&similarity, 0)[1], 0);
        assert!(shares(&similarity, 1)[1] > 900, "nobody knows what another has found out");
    }

    #[test]
    fn who_prefers_the_first_definition_is_counted_once() {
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
    fn two_agents_read_a_problem_differently_and_one_always_alike() {
        let similarity = similarity(0.1);
        let read = |agent, problem| similarity.noise(2, AgentId(agent), problem);
        assert_eq!(read(0, 5), read(0, 5));
        assert_ne!(read(0, 5), read(1, 5));
        let flipped: u32 = (0..1_000).map(|problem| read(0, problem).count_ones()).sum();
        assert!((15_000..17_000).contains(&flipped), "a quarter of 64,000 bits: {flipped}");
        assert_eq!(similarity.noise(0, AgentId(0), 5), 0);
    }
}
