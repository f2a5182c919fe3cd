//! The settings of a vector router.

/// The settings of a [`VectorRouter`](super::VectorRouter).
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct VectorPolicy {
    /// The minimum cosine, from 0 to 1, at which an outcome matches a problem. It depends on the embedding model and
    /// on the queries: choose it with [`pick_threshold`](super::pick_threshold).
    pub cosine_min: f64,
    /// The maximum number of outcomes in all scopes together. A full router evicts the least recently used outcome of
    /// its largest scope, so a busy tenant cannot push out a smaller one.
    pub capacity: usize,
    /// The age in nanoseconds at which an outcome expires. With `None`, the policy sets no age limit.
    pub time_to_live_ns: Option<u64>,
    /// The name of the embedding model. The router rejects files and messages with another name, because the cosine
    /// between the vectors of two models is meaningless.
    pub model: String,
}

impl VectorPolicy {
    /// Matches at a cosine of at least `cosine_min`, stores 100,000 outcomes, and sets no age limit or model name.
    pub fn new(cosine_min: f64) -> Self {
        VectorPolicy { cosine_min, capacity: 100_000, time_to_live_ns: None, model: String::new() }
    }
}
