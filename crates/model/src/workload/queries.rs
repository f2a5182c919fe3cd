//! The generated queries of a run, with their topics and their answers.

use ceiling_core::internal::{QueryGenerator, QueryMix};

use crate::swarm::Problem;

/// The generated queries of a run.
pub(super) struct Queries {
    generator: QueryGenerator,
    /// The width of a stretch of queries with the same topic.
    topic_width: f64,
}

/// The width of a topic's stretch, in distances at which two queries have a cosine of 0.85. With it, a search of one
/// topic finds as many matches as it does in real queries that k-means divides into 64 topics.
const TOPIC_RADIUS_COUNT: f64 = 5.0;
const TOPIC_ANGLE: f64 = 31.8;

impl Queries {
    pub(super) fn new(mix: QueryMix, seed: u64) -> Self {
        Queries {
            generator: QueryGenerator::new(mix, seed),
            topic_width: TOPIC_RADIUS_COUNT * mix.radius(TOPIC_ANGLE),
        }
    }

    /// The query that a random `draw` selects.
    pub(super) fn problem(&self, draw: u64) -> Problem {
        let position = self.generator.position(draw >> 11);
        Problem::of_query(position, self.generator.signature(position))
    }

    pub(super) fn topic(&self, query: Problem) -> u64 {
        (query.position() / self.topic_width) as u64
    }

    pub(super) fn answer_number(&self, query: Problem) -> Option<u64> {
        self.generator.answer(query.position())
    }

    pub(super) fn other_answer(&self, solved: Problem, asked: Problem) -> Option<u64> {
        let answer = (solved.id != asked.id).then(|| self.answer_number(solved)).flatten()?;
        (self.answer_number(asked) != Some(answer)).then_some(answer)
    }
}
