//! Solved problems: which problems have been solved, when first, and by which agents.
//!
//! This decides whether a solve was redundant, and whether its agent had solved the problem before.

use crate::kernel::{NumberTable, SimTime};

/// Whether a problem had been solved when an agent began to solve it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Novelty {
    /// No agent had solved it correctly by the end of this solve.
    New,
    /// Another agent solved it correctly during this solve.
    Concurrent,
    /// The same agent had solved it correctly before.
    KnownToItself,
    /// Only other agents had solved it correctly before.
    KnownToOthers,
}

/// All problems that have been solved correctly from scratch.
#[derive(Clone, Debug)]
pub struct SolvedProblems {
    /// The index of each problem in `solved_at`.
    indices: NumberTable,
    /// When each problem was first solved.
    solved_at: Vec<SimTime>,
    /// The first few problems that each agent has solved, filled from the front: in a large swarm, these are nearly all.
    first_problems: Vec<[u32; 8]>,
    /// All further pairs of an agent and a problem.
    further: NumberTable,
}

/// The largest initial capacity of `further`.
const RESERVED_COUNT_MAX: usize = 1 << 13;

const NONE: u32 = u32::MAX;

impl SolvedProblems {
    /// No solved problems yet, for `agent_count` agents.
    pub fn new(agent_count: u32) -> Self {
        SolvedProblems {
            indices: NumberTable::with_room(16),
            solved_at: Vec::new(),
            first_problems: vec![[NONE; 8]; agent_count as usize],
            further: NumberTable::with_room((32 * agent_count as usize).min(RESERVED_COUNT_MAX)),
        }
    }

    /// Whether `problem` had been solved when `agent` began to solve it at `began_at`. Must be called at the end of the
    /// solve.
    pub fn novelty(&self, agent: u32, problem: u64, began_at: SimTime) -> Novelty {
        let Some(index) = self.indices.get(problem) else { return Novelty::New };
        if self.solved_at[index as usize] > began_at {
            return Novelty::Concurrent;
        }
        match self.has_solved(agent, index) {
            true => Novelty::KnownToItself,
            false => Novelty::KnownToOthers,
        }
    }

    /// Records that `agent` has solved `problem` correctly.
    pub fn note(&mut self, agent: u32, problem: u64, now: SimTime) {
        let solved_at = &mut self.solved_at;
        let index = self.indices.get_or_insert_with(problem, || {
            solved_at.push(now);
            solved_at.len() as u32 - 1
        });
        match self.first_problems[agent as usize].iter_mut().find(|known| [index, NONE].contains(known)) {
            Some(slot) => *slot = index,
            None => self.further.insert(pair(agent, index), 0),
        }
    }

    fn has_solved(&self, agent: u32, index: u32) -> bool {
        self.first_problems[agent as usize].contains(&index) || self.further.get(pair(agent, index)).is_some()
    }
}

fn pair(agent: u32, index: u32) -> u64 {
    u64::from(agent) << 32 | u64::from(index)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(ns: u64) -> SimTime {
        SimTime::from_ns(ns)
    }

    #[test]
    fn a_solve_is_judged_by_what_was_known_when_it_began() {
        let mut solved_problems = SolvedProblems::new(3);
        assert_eq!(solved_problems.novelty(0, 9, at(5)), Novelty::New);
        solved_problems.note(0, 9, at(10));
        assert_eq!(solved_problems.novelty(1, 9, at(5)), Novelty::Concurrent);
        assert_eq!(solved_problems.novelty(1, 9, at(10)), Novelty::KnownToOthers);
        assert_eq!(solved_problems.novelty(0, 9, at(10)), Novelty::KnownToItself);
    }

    #[test]
    fn problems_beyond_the_first_eight_are_remembered() {
        let mut solved_problems = SolvedProblems::new(2);
        (0..100).for_each(|problem| solved_problems.note(1, problem, at(1)));
        for problem in 0..100 {
            assert_eq!(solved_problems.novelty(1, problem, at(2)), Novelty::KnownToItself);
            assert_eq!(solved_problems.novelty(0, problem, at(2)), Novelty::KnownToOthers);
        }
    }
}
