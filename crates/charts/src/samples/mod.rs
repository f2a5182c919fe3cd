//! Sample charts for tests and for visual review.

mod checks;
pub(crate) mod edge_cases;
pub(crate) mod intervals;
pub(crate) mod maps;
pub(crate) mod realistic;
