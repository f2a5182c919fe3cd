//! The generated queries of a run, with their answers.
//!
//! A query is a point on a line, with a lognormal position. The angle between two embeddings grows with the logarithm
//! of their distance, and a stretch of the line has one answer, except for stray texts. An agent reuses the nearest
//! outcome within the threshold, and is wrong if that has another answer.
//!
//! - All agents draw from one unchanging population, which is why reuse grows with agents × lifetime. If `texts` grows
//!   with the agents, reuse stays flat.
//! - Reuse is a forecast once a lifetime spans more queries than the fit has seen. Other distributions fit equally
//!   well, and move reuse at 400,000 queries by up to 7 points.
//! - The wrong fraction of the hits barely changes with size, by construction. On all of CLINC150, it rose from 1.2 to
//!   1.6 %.
//! - The load of the most popular bucket is right within a factor of two. Cosines outside 0.75 to 0.95 are unchecked.
//! - The presets are short queries of people, embedded by all-MiniLM-L6-v2. Intent labels overstate what is reusable.
//!
//! Two queries at a distance d have an angle of min(`far`, `step` × ln(1 + d ÷ `near`)) degrees. If their answers are
//! unknown, a requirement on wrong answers or avoidable work is an error.

use ceiling_core::random::{QueryGenerator, QueryMix};

use crate::swarm::Problem;

/// A population of queries, and what is known about it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct QueriesConfig {
    /// The parameters of the generator.
    pub mix: QueryMix,
    /// Whether the number of distinct answers is known. Judged pairs show only how often similar queries differ.
    pub knows_answer_count: bool,
    /// The number of real queries to which the parameters were fitted, if known.
    pub sample_count: Option<u32>,
}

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
