//! Finds the load or the value at which the judgement changes, for a scenario or for a variant of it.
//!
//! # Design
//!
//! - **A search** finds a ceiling, a load, a required value or a crossover. With only utilization limits it may use
//!   the steady load (`steady.rs` in `scenario`), and chooses its run length (`ceiling/length.rs`). Sensitivity searches
//!   start from the known ceiling, and are skipped if the events are identical.
//! - **An estimate from the demands** (`demands.rs`) takes the place of a search that the budget does not allow. It is part of the
//!   answer's basis and never of its bounds, so that no requirement and no comparison can read it.
//! - **A scan for a peak of the throughput** (`ceiling/peak.rs`) precedes that search if a KV cache can fill, and
//!   narrows its range.
//! - **The searches of several topologies share one pool.** A search executes runs early if it can foresee them, and
//!   uses only those that it then requests.
//! - **[`what_if`] varies the scenario** for every question that needs other settings or another load.

mod answer;
pub mod ceiling;
pub mod demands;
mod sizes;
pub mod what_if;

pub use answer::{Answer, Bounds};
pub use ceiling::collapse::{Level, Peak};
pub use ceiling::is_overloaded_by_any_more;
pub use ceiling::remedy::{Remedy, Slots};
pub use ceiling::steadiness::follows_demands;
pub use ceiling::steadiness::is_steady_replay;
pub use ceiling::{
    Criterion, Ending, Evaluation, FoundBeside, FoundCeiling, FoundCrossover, Purpose, SPARSE_REPLICATES_MAX,
    SizeVerdict, VariedScenario, find_ceiling, find_ceiling_beside, find_crossover, find_enough_agents,
    find_load, find_need, is_floor,
};
pub use sizes::{SizeJudgement, SupportedSizes};
