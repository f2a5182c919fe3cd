//! Executes sets of runs, searches for ceilings, and decides whether an agent count is supported.
//!
//! # Design
//!
//! - **A run's cache key hashes its inputs**: the sources that determine results (`source_hash`), the relevant scenario
//!   values, the files read, the agent count, the replicate and the start of the window. Editing a help text keeps the
//!   cache valid. Merging cells is a run with a full cache.
//! - **A search** finds a ceiling, a load, a required value or a crossover. With only utilization limits it may use
//!   the steady load (`steady.rs` in `scenario`), and chooses its run length (`ceiling/length.rs`). Sensitivity searches
//!   start from the known ceiling, and are skipped if the events are identical.
//! - **A scan for a peak of the throughput** (`ceiling/peak.rs`) precedes that search if a KV cache can fill, and
//!   narrows its range.
//! - **Precision is checked after whole blocks of replicates**, so thread timing cannot affect it.
//! - **The searches of several topologies share one pool.** A search executes runs early if it can foresee them, and
//!   uses only those that it then requests.

pub(crate) mod answer;
pub(crate) mod basis;
pub(crate) mod ceiling;
mod cell_status;
pub(crate) mod deadlock;
pub(crate) mod demand;
pub(crate) mod encoding;
mod evidence;
pub(crate) mod execute;
mod execute_sweep;
pub(crate) mod extrapolation;
pub(crate) mod failed_work;
pub(crate) mod judgement;
pub(crate) mod long_quotas;
pub(crate) mod machine;
mod memory;
mod memory_cache;
pub(crate) mod note;
pub(crate) mod outlook;
pub(crate) mod plan;
pub(crate) mod plateau;
pub(crate) mod pool;
mod portion;
mod precise;
pub(crate) mod queues;
pub(crate) mod recovery;
pub(crate) mod results;
pub(crate) mod ruling;
mod run_cache;
mod schedule;
mod searched;
mod sensitivity;
pub(crate) mod session_start;
pub(crate) mod speedup;
mod start;
mod sweep_plan;
pub(crate) mod threads;
mod trial;
#[doc(hidden)]
pub mod what_if;
mod work;

pub use ceiling::{
    Criterion, Ending, Evaluation, FoundBeside, FoundCeiling, FoundCrossover, SizeVerdict, VariedScenario,
    find_ceiling, find_ceiling_and_law, find_ceiling_beside, find_crossover, find_enough_agents, find_load,
    find_need,
};
#[doc(hidden)]
pub use encoding::decoded_run;
pub use evidence::Evidence;
pub use execute::{
    Clock, Execution, ExperimentError, Observer, Unobserved, execute, execute_replicates, measuring_starts,
};
pub(crate) use execute_sweep::{OnPreliminary, execute_sweep_with};
pub use execute_sweep::{SweepError, TIMELINE_COMBINATIONS_MAX, execute_cell, execute_sweep};
pub(crate) use failed_work::FailedWork;
pub use memory_cache::MemoryCache;
pub use plan::{Cell, Piece, Plan, PlanError};
pub use portion::{Portion, execute_portion, missing_portions};
pub use queues::fullest_resource;
pub use results::{CellResult, RunResult, pooled_estimate, pooled_values};
/// An alias of [`RunCache`], for compatibility.
pub use run_cache::RunCache as Keeper;
pub use run_cache::{FileHash, Keeping, Key, RunCache, SOURCES_BLAKE3};
pub use searched::{FollowUp, FollowUps};
pub use sensitivity::{Sensitivity, Tried, sensitivity};
pub use sweep_plan::{SweepCell, SweepPlan};
pub use trial::{Timing, Timings, forecast_ns};
