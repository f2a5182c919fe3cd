//! Runs the cells of a plan on a thread pool. Each run is single-threaded.
//!
//! Results are in plan order and do not depend on thread scheduling, because a run is a pure function of its request.

use std::ops::Range;

use ceiling_core::kernel::{SimTime, TieOrder};
use ceiling_scenario::Scenario;
use ceiling_sim::RunError;

use super::cell_status::set_statuses;
use super::pool::in_pool;
use super::run_cache::CacheKeys;
use super::schedule::{Wanted, execute_work};
use super::start::Start;
use super::work::{Failed, Work};
use super::{Cell, CellResult, Keeping, Piece, Plan, RunResult};

/// Reads the wall clock, in nanoseconds since an arbitrary origin. The caller supplies it, because only the CLI may
/// read the clock.
pub type Clock = fn() -> u64;

/// An observer that ignores all progress events.
#[derive(Clone, Copy, Debug)]
pub struct Unobserved;

impl Observer for Unobserved {}

/// Observes the progress of an execution. Called from any thread, in any order.
pub trait Observer: Sync {
    /// Called when work units are scheduled.
    fn on_started(&self, _pieces: &[Piece]) {}

    /// Called when a work unit starts. To cancel the execution, unwind from here.
    fn on_piece_started(&self, _piece: Piece) {}

    /// Called when a work unit finishes, with its wall-clock time and the number of events that it simulated.
    fn on_piece_done(&self, _piece: Piece, _wall_ns: u64, _event_count: u64) {}

    /// Called when a search updates its bracket: the latest values at which the criteria held and were violated.
    fn on_bracketed(&self, _holds_at: Option<f64>, _breaks_at: Option<f64>) {}

    /// Called when a work unit is skipped because its result is in the run cache.
    fn on_piece_kept(&self, _piece: Piece) {}
}

/// The settings for executing a plan.
#[derive(Clone, Copy)]
pub struct Execution<'a> {
    /// The number of worker threads.
    pub job_count: usize,
    /// Whether to start the runs in reverse order.
    pub is_reversed: bool,
    /// The order in which simultaneous events run. No conclusion may depend on it.
    pub tie_order: TieOrder,
    /// Whether to log every decision about a problem.
    pub logs_decisions: bool,
    /// The wall clock.
    pub clock: Clock,
    /// The receiver of progress events.
    pub observer: &'a dyn Observer,
    /// The cache of finished runs, if any.
    pub keeping: Option<Keeping<'a>>,
}

/// The reason why a plan could not be executed.
#[derive(Debug, thiserror::Error)]
pub enum ExperimentError {
    /// A run failed.
    #[error("topology `{topology}` with {agent_count} agents, replicate {replicate}: {error}")]
    Run {
        /// The topology's name.
        topology: String,
        /// The number of agents.
        agent_count: u32,
        /// The replicate number.
        replicate: u32,
        /// The cause of the failure.
        error: RunError,
    },
    /// The threads could not be started.
    #[error("the worker threads could not be started: {0}")]
    Threads(#[from] rayon::ThreadPoolBuildError),
}

/// Which runs record a timeline.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Timelines {
    /// Only the runs with the largest agent count of each topology.
    LargestOnly,
    /// No runs.
    Disabled,
}

/// Runs every cell of `plan`.
///
/// # Errors
/// If runs fail, returns the first error in plan order.
pub fn execute(plan: &Plan<'_>, execution: &Execution<'_>) -> Result<Vec<CellResult>, ExperimentError> {
    execute_replicates(plan, 0..plan.scenario.replicate_count, execution)
}

/// Runs the given zero-based replicates of every cell of `plan`.
///
/// Warm-up detection always uses the scenario's own number of replicates, so a run does not depend on which others are
/// requested.
///
/// # Errors
/// If runs fail, returns the first error in plan order.
pub fn execute_replicates(
    plan: &Plan<'_>,
    replicates: Range<u32>,
    execution: &Execution<'_>,
) -> Result<Vec<CellResult>, ExperimentError> {
    let result = |(cell, (start, mut runs)): (&Cell, (Start, Vec<RunResult>))| {
        set_statuses(plan.scenario, *cell, start, &mut runs);
        CellResult::new(*cell, runs)
    };
    Ok(plan.cells.iter().zip(execute_unassessed(plan, None, replicates, execution)?).map(result).collect())
}

/// Executes a range of replicates of one cell.
pub fn runs_of_cell(
    scenario: &Scenario,
    cell: Cell,
    replicates: Range<u32>,
    execution: &Execution<'_>,
) -> Result<Vec<RunResult>, ExperimentError> {
    Ok(execute_replicates(&Plan { scenario, cells: vec![cell] }, replicates, execution)?.swap_remove(0).runs)
}

/// Runs the given replicates of every cell, without deciding from all of a cell's runs whether it is overloaded. Returns
/// the start and the runs of each cell. A known `start` saves the pilot runs.
pub fn execute_unassessed(
    plan: &Plan<'_>,
    start: Option<Start>,
    replicates: Range<u32>,
    execution: &Execution<'_>,
) -> Result<Vec<(Start, Vec<RunResult>)>, ExperimentError> {
    let mut pieces = plan.pieces(replicates.clone());
    pieces.retain(|piece| start.is_none() || !piece.is_pilot);
    execution.observer.on_started(&pieces);
    let cache_keys = execution.keeping.map(|keeping| CacheKeys::of_resolved(plan, keeping.files));
    let plans = [(plan.clone(), cache_keys)];
    let work = Work::of(&plans, Timelines::LargestOnly);
    let wanted = vec![Wanted { start, replicates }; work.len()];
    let done = in_pool(execution.job_count, || execute_work(&work, &wanted, execution, None))?;
    done.map_err(|(_, error): Failed| error)
}

/// Returns the start of the measurement window of each cell: the end of the scenario's warm-up, or of the one that
/// pilot runs detect.
///
/// # Errors
/// Returns an error if a pilot run fails.
pub fn measuring_starts(plan: &Plan<'_>, execution: &Execution<'_>) -> Result<Vec<SimTime>, ExperimentError> {
    let plans = [(plan.clone(), None)];
    let work = Work::of(&plans, Timelines::Disabled);
    let no_runs = vec![Wanted::from(0..0); work.len()];
    let cells = in_pool(execution.job_count, || execute_work(&work, &no_runs, execution, None))?;
    Ok(cells.map_err(|(_, error)| error)?.into_iter().map(|(start, _)| start.opens_at).collect())
}

/// The default execution settings: all cores, no timing and no run cache.
pub fn execution() -> Execution<'static> {
    Execution {
        job_count: std::thread::available_parallelism().map_or(1, std::num::NonZeroUsize::get),
        is_reversed: false,
        tie_order: TieOrder::Schedule,
        logs_decisions: false,
        clock: || 0,
        observer: &Unobserved,
        keeping: None,
    }
}
