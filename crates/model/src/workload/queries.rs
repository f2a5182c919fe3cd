//! The generated queries of a run, with their answers.

use ceiling_core::internal::{QueryGenerator, QueryMix};

use crate::swarm::Problem;

/// The generated queries of a run.
pub(super) struct Queries {
    generator: QueryGenerator,
    /// Whether anything reads the signatures, which take longer to compute than the rest of a task.
    has_signatures: bool,
}

impl Queries {
    pub(super) fn new(mix: QueryMix, seed: u64, has_signatures: bool) -> Self {
        Queries { generator: QueryGenerator::new(mix, seed), has_signatures }
    }

    /// The query that a random `draw` selects.
    pub(super) fn problem(&self, draw: u64) -> Problem {
        let position = self.generator.position(draw >> 11);
        Problem::of_query(position, if self.has_signatures { self.generator.signature(position) } else { 0 })
    }

    pub(super) fn answer_number(&self, query: Problem) -> Option<u64> {
        self.generator.answer(query.position())
    }

    pub(super) fn other_answer(&self, solved: Problem, asked: Problem) -> Option<u64> {
        if solved.id == asked.id || self.generator.has_same_stretch(solved.position(), asked.position()) {
            return None;
        }
        let answer = self.answer_number(solved)?;
        (self.answer_number(asked) != Some(answer)).then_some(answer)
    }
}
