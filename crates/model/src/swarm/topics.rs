//! Groups similar problems into topics.

use ceiling_core::random::QueryMix;

use super::Problem;

/// The lowest bits of a problem's id are its entry in the catalog.
pub(crate) const ENTRY_BITS: u32 = 24;

/// The width of a topic's stretch, in distances at which two queries have a cosine of 0.85. With it, a search of one
/// topic finds as many matches as it does in real queries that k-means divides into 64 topics.
const RADIUS_COUNT: f64 = 5.0;
const ANGLE: f64 = 31.8;

/// What makes a topic.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub enum Topics {
    /// A stretch of generated queries with this width.
    Stretches(f64),
    /// One of this many families of a catalog.
    Families(u32),
    /// A signature.
    #[default]
    Signatures,
}

impl Topics {
    pub(crate) fn of_queries(mix: QueryMix) -> Topics {
        Topics::Stretches(RADIUS_COUNT * mix.radius(ANGLE))
    }

    /// A number that most problems which are similar to `problem` share with it.
    #[inline]
    pub(crate) fn of(self, problem: Problem) -> u64 {
        match self {
            Topics::Stretches(width) => (problem.position() / width) as u64,
            Topics::Families(count) if !problem.resembles_none() => family(problem, count).into(),
            Topics::Families(_) | Topics::Signatures => problem.signature.bits(),
        }
    }
}

/// The family of a problem of a catalog with `family_count` families.
pub(crate) fn family(problem: Problem, family_count: u32) -> u32 {
    (problem.id as u32 % (1 << ENTRY_BITS)) % family_count
}
