//! Searches for the largest agent count, load or other value at which all criteria hold, and identifies the criterion
//! that is violated first.
//!
//! ```text
//! first guess ──▶ bracket the crossing ──▶ fit three values around it ──▶ add replicates until precise
//! ```
//!
//! The judge decides whether a value holds, and `stages` continues a search until it accepts the result. Queueing
//! theory only provides the first guess. A crossing is always simulated, though a large one perhaps
//! only once. Only the absence of a distant one may be projected.
//!
//! A shortcut has to save a fifth of the events of some search. `benches/README.md` lists what each one saves.

mod abrupt;
mod arrivals;
mod both_ways;
mod bracket;
mod capacity;
pub mod check;
pub(crate) mod collapse;
mod criteria;
mod crossed;
mod crossover;
mod early_run;
mod ending;
mod evaluation;
mod evaluations;
mod find;
#[cfg(test)]
mod fixtures;
mod flood;
mod found;
mod from_known;
mod further_counts;
mod goal;
mod larger_teams;
mod length;
mod look_ahead;
mod need;
mod objective;
mod observed;
mod outlook;
mod paired;
mod peak;
mod predicted;
mod probe;
mod projection;
mod recorded;
mod refine;
pub(crate) mod remedy;
mod replicates;
mod ruling;
mod search;
mod sparse;
mod stages;
pub(crate) mod steadiness;
mod unfinished;
mod variable;
mod varied;
mod window;

pub use crossover::{FoundCrossover, find_crossover};
pub use ending::Ending;
pub use evaluation::Evaluation;
pub(crate) use find::find;
pub use find::{Purpose, find_ceiling, find_enough_agents};
pub use found::{Criterion, FoundCeiling, SizeVerdict};
pub(crate) use from_known::has_same_runs;
pub use from_known::{FoundBeside, find_ceiling_beside};
pub use goal::is_floor;
pub use need::is_overloaded_by_any_more;
pub use paired::ANY_PRECISION;
pub use replicates::SPARSE_REPLICATES_MAX;
pub use varied::{VariedScenario, find_load, find_need};
