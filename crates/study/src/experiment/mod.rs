//! Executes sets of runs, searches for ceilings, and decides whether an agent count is supported.

pub(crate) mod ceiling;
mod cell_status;
pub(crate) mod deadlock;
pub(crate) mod encoding;
mod evidence;
mod execute;
mod execute_sweep;
pub(crate) mod extrapolation;
pub(crate) mod failed_work;
pub(crate) mod judgement;
pub(crate) mod long_quotas;
mod memory_cache;
mod plan;
pub(crate) mod pool;
mod portion;
mod precise;
pub(crate) mod results;
mod run_cache;
mod searched;
mod sensitivity;
pub(crate) mod session_start;
mod start;
mod sweep_plan;
pub(crate) mod threads;
mod trial;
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
pub use execute_sweep::{SweepError, TIMELINE_COMBINATIONS_MAX, execute_cell, execute_sweep};
pub(crate) use failed_work::FailedWork;
pub use memory_cache::MemoryCache;
pub use plan::{Cell, Piece, Plan, PlanError};
pub use portion::{Portion, execute_portion, missing_portions};
pub use results::{CellResult, RunResult, fullest_resource, pooled_estimate, pooled_values};
/// An alias of [`RunCache`], for compatibility.
pub use run_cache::RunCache as Keeper;
pub use run_cache::{FileHash, Keeping, Key, RunCache, SOURCES_BLAKE3};
pub use searched::Searched;
pub use sensitivity::{Sensitivity, Tried, sensitivity};
pub use sweep_plan::{SweepCell, SweepPlan};
pub use trial::{Trial, Trials, forecast_ns};
