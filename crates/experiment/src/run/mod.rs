//! Opens a scenario file as a [`Study`], executes its cells on a pool of threads, and estimates over their replicates.
//!
//! # Design
//!
//! - **A run's cache key hashes its inputs**: the sources that determine results (`source_hash`), the relevant scenario
//!   values, the files read, the agent count, the replicate and the ends of the window. Editing a help text keeps the
//!   cache valid. Merging cells is a run with a full cache.
//! - **Lengths and replicates are chosen after whole [rounds](Rounds)**, so thread timing cannot affect them.

pub mod cell_status;
mod encoding;
pub mod execute;
mod execute_sweep;
mod failed_work;
mod machine;
pub mod memory;
mod memory_cache;
pub mod original;
mod parts;
mod plan;
pub mod pool;
mod portion;
pub mod queues;
pub mod results;
mod rounds;
mod run_cache;
mod schedule;
mod settled_cells;
mod settling;
mod speedup;
pub mod start;
mod study;
mod sweep_plan;
mod threads;
mod timing;
mod work;

pub use encoding::{decoded, decoded_run, encoded};
pub use execute::{
    Clock, Execution, ExperimentError, Observer, Unobserved, execute, execute_replicates, execution,
    measuring_starts,
};
pub use execute_sweep::{OnPreliminary, SweepError, TIMELINE_COMBINATIONS_MAX, execute_cell, execute_sweep};
pub use failed_work::FailedWork;
pub use machine::{address_space_bytes_max, peak_memory_bytes, physical_memory_bytes};
pub use memory_cache::MemoryCache;
pub use original::Text;
pub use parts::{Part, PartRuns, is_of_failures, request_worth, thin_parts, worst_part, worst_period};
pub use plan::{Cell, Piece, Plan, PlanError, whole_names};
pub use pool::search_each;
pub use portion::{Portion, execute_portion, missing_portions};
pub use queues::{QueueLoad, covers, fullest_resource, queue_loads, utilizations};
pub use results::{
    CellResult, RunResult, closes_at, horizon_of, judged_estimate, pooled_estimate, pooled_values,
};
pub use rounds::{Aim, Assessment, LONGEST_RUN_EVENT_COUNT, Round, RoundBudget, Rounds};
pub use run_cache::{FileHash, Keeping, Key, RunCache, RunCache as Keeper, SOURCES_BLAKE3};
pub use settled_cells::{Assess, Enough};
pub use settling::{Settling, Trend, has_falling_value, may_tolerate_shedding};
pub use speedup::{CostBasis, has_unequal_agents, is_of_speedup};
pub use study::{Study, StudyError, TraceRecord, topologies_named};
pub use sweep_plan::{SweepCell, SweepPlan};
pub use threads::each_on_threads;
pub use timing::{Timing, Timings, forecast_ns};
