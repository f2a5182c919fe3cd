//! The router that selects candidates by bits, and decides by the cosine of their embeddings.
//!
//! The simulator uses nothing in this directory.

mod error;
mod format;
mod outcome;
mod policy;
mod router;
mod scope;
mod sketches;
mod statistics;
mod store;
mod threshold;
mod unit;

pub use error::RouterError;
pub use outcome::{Match, Solution, VectorOutcome};
pub use policy::VectorPolicy;
pub use router::VectorRouter;
pub use statistics::Statistics;
pub use threshold::{Threshold, ThresholdError, pick_threshold};
pub use unit::cosine;
