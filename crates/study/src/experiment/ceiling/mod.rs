//! Ceiling: searches for the largest size, load or other value at which all criteria hold, and for what breaks first.
//!
//! ```text
//! where theory or the load says ──▶ two values around it ──▶ three around the estimate ──▶ more replicates until
//! it is narrow enough
//! ```
//!
//! Theory is only used for the first guess: the result depends on the runs alone.

mod beside;
mod bracket;
mod check;
mod crossover;
mod evaluations;
mod find;
mod found;
mod glance;
mod length;
mod objective;
mod refine;
#[cfg(test)]
mod samples;
mod search;
mod stability;
mod variable;
mod varied;

pub use beside::{FoundBeside, find_ceiling_beside};
pub use crossover::{FoundCrossover, find_crossover};
pub use evaluations::Evaluation;
pub use find::{find_ceiling, find_ceiling_and_law, find_enough_agents};
pub use found::{Criterion, Ending, FoundCeiling, SizeVerdict};
pub use varied::{VariedScenario, find_load, find_need};
