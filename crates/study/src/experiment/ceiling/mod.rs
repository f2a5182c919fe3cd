//! Searches for the largest agent count, load or other value at which all criteria hold, and identifies the criterion
//! that is violated first.
//!
//! ```text
//! first guess ──▶ bracket the crossing ──▶ fit three values around it ──▶ add replicates until precise
//! ```
//!
//! Queueing theory only provides the first guess. A crossing is always simulated, though a large one perhaps
//! only once. Only the absence of a distant one may be projected.

mod arrivals;
mod bracket;
mod capacity;
pub(crate) mod check;
pub(crate) mod collapse;
mod crossed;
mod crossover;
mod evaluation;
mod evaluations;
mod failure_limit;
mod find;
#[cfg(test)]
mod fixtures;
mod found;
mod from_known;
mod law_counts;
mod length;
mod look_ahead;
mod objective;
mod observed;
mod outlook;
mod paired;
pub(crate) mod peak;
mod predicted;
mod probe;
mod projection;
pub(crate) mod recorded;
mod refine;
pub(crate) mod remedy;
mod search;
mod stability;
mod variable;
mod varied;

pub use crossover::{FoundCrossover, find_crossover};
pub use evaluation::Evaluation;
pub use find::{find_ceiling, find_ceiling_and_law, find_enough_agents};
pub use found::{Criterion, Ending, FoundCeiling, SizeVerdict};
pub use from_known::{FoundBeside, find_ceiling_beside};
pub use varied::{VariedScenario, find_load, find_need};
