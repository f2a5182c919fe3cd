//! Execute: runs the cells of a plan on several threads. One run is never divided.
//!
//! Results are in the order of the plan, and do not depend on the schedule of the threads: a run is a pure function of
//! its request.

use std::ops::Range;

use ceiling_core::kernel::{SimTime, TieOrder};
use ceiling_sim::RunError;
use rayon::prelude::*;

use super::cell_status::set_statuses;
use super::pool::in_pool;
use super::run_cache::CacheKeys;
use super::start::{Start, starts};
use super::work::{Failed, Work, in_parallel};
use super::{Cell, CellResult, Keeping, Piece, Plan, RunResult};

/// Reads the wall clock, in nanoseconds since any instant. It is injected, since only the command line may read it.
pub type Clock = fn() -> u64;

/// Nobody looks on.
#[derive(Clone, Copy, Debug)]
pub struct Unobserved;

impl Observer for Unobserved {}

/// Observes the progress of an execution. Called from any thread, in any order.
pub trait Observer: Sync {
    /// These pieces of work are to be done.
    fn on_started(&self, _pieces: &[Piece]) {}

    /// One of them begins. To end the execution, unwind from here.
    fn on_piece_started(&self, _piece: Piece) {}

    /// One of them is done: its wall-clock time, and the number of events that a run has handled.
    fn on_piece_done(&self, _piece: Piece, _wall_ns: u64, _event_count: u64) {}

    /// A search has found a value at which all criteria hold, and one at which some break.
    fn on_bracketed(&self, _holds_at: Option<f64>, _breaks_at: Option<f64>) {}

    /// One of them is not needed: its result is in the run cache.
    fn on_piece_kept(&self, _piece: Piece) {}
}

/// How a plan is executed. Results do not depend on it.
#[derive(Clone, Copy)]
pub struct Execution<'a> {
    /// Threads.
    pub job_count: usize,
    /// Whether cells are begun in the opposite order.
    pub is_reversed: bool,
    /// The order among events of the same instant: no conclusion may depend on it.
    pub tie_order: TieOrder,
    /// Whether every decision about a problem is recorded.
    pub logs_decisions: bool,
    /// The wall clock.
    pub clock: Clock,
    /// Observes the progress.
    pub observer: &'a dyn Observer,
    /// The cache from which finished runs are taken instead of being done again, if there is one.
    pub keeping: Option<Keeping<'a>>,
}

/// A plan that could not be executed.
#[derive(Debug, thiserror::Error)]
pub enum ExperimentError {
    /// One of its runs has no result.
    #[error("topology `{topology}` with {agent_count} agents, replicate {replicate}: {error}")]
    Run {
        /// The topology's name.
        topology: String,
        /// The swarm's size.
        agent_count: u32,
        /// Which replicate.
        replicate: u32,
        /// Why.
        error: RunError,
    },
    /// The threads could not be started.
    #[error("the worker threads could not be started: {0}")]
    Threads(#[from] rayon::ThreadPoolBuildError),
}

/// Which runs record a timeline.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Timelines {
    /// Those of the largest swarm of each topology.
    OfLargest,
    /// None.
    OfNone,
}

/// Runs every cell of `plan`.
///
/// # Errors
/// If a run fails; the first in the order of the plan is returned.
pub fn execute(plan: &Plan<'_>, execution: &Execution<'_>) -> Result<Vec<CellResult>, ExperimentError> {
    execute_replicates(plan, 0..plan.scenario.replicate_count, execution)
}

/// Runs some replicates of every cell of `plan`, numbered from zero. Where a warm-up has to be found, it is that of
/// the replicates that the scenario asks for: so a run does not depend on how many others there are.
///
/// # Errors
/// If a run fails; the first in the order of the plan is returned.
pub fn execute_replicates(
    plan: &Plan<'_>,
    replicates: Range<u32>,
    execution: &Execution<'_>,
) -> Result<Vec<CellResult>, ExperimentError> {
    execution.observer.on_started(&plan.pieces(replicates.clone()));
    let cache_keys = execution.keeping.map(|keeping| CacheKeys::of_resolved(plan.scenario, keeping.files));
    let plans = [(plan.clone(), cache_keys)];
    let work = Work::of(&plans, Timelines::OfLargest);
    let wanted = vec![replicates; work.len()];
    let done = in_pool(execution.job_count, || {
        let starts = starts(&work, execution)?;
        let runs = execute_work(&work, &starts, &wanted, execution)?;
        Ok(starts.into_iter().zip(runs).collect::<Vec<_>>())
    })?;
    let done = done.map_err(|(_, error): Failed| error)?;
    let result = |(cell, (start, mut runs)): (&Cell, (Start, Vec<RunResult>))| {
        set_statuses(plan.scenario, *cell, start, &mut runs);
        CellResult { cell: *cell, runs }
    };
    Ok(plan.cells.iter().zip(done).map(result).collect())
}

/// When the measuring of each cell of `plan` begins: after the warm-up that the scenario sets, or that pilot runs find.
///
/// # Errors
/// If a pilot run fails.
pub fn measuring_starts(plan: &Plan<'_>, execution: &Execution<'_>) -> Result<Vec<SimTime>, ExperimentError> {
    let plans = [(plan.clone(), None)];
    let work = Work::of(&plans, Timelines::OfNone);
    let starts = in_pool(execution.job_count, || starts(&work, execution))?.map_err(|(_, error)| error)?;
    Ok(starts.into_iter().map(|start| start.opens_at).collect())
}

/// Runs the wanted replicates of each cell. The caller announces them to the observer.
///
/// # Errors
/// If a run fails; the first is returned.
pub(super) fn execute_work(
    work: &[Work<'_>],
    starts: &[Start],
    wanted: &[Range<u32>],
    execution: &Execution<'_>,
) -> Result<Vec<Vec<RunResult>>, Failed> {
    let of_cell = |(index, replicates): (usize, &Range<u32>)| replicates.clone().map(move |one| (index, one));
    let pieces: Vec<(usize, u32)> = wanted.iter().enumerate().flat_map(of_cell).collect();
    let kept =
        |(index, replicate): &(usize, u32)| work[*index].kept_run(execution, *replicate, starts[*index]);
    let kept: Vec<Option<RunResult>> = pieces.par_iter().map(kept).collect();
    let missing = pieces.iter().zip(&kept).filter_map(|(piece, run)| run.is_none().then_some(*piece));
    let execute = |index: usize, replicate| -> Result<RunResult, RunError> {
        work[index].run(execution, replicate, starts[index])
    };
    let mut done = in_parallel(work, missing.collect(), execution, execute)?.into_iter();
    let mut runs = kept.into_iter().filter_map(|kept| kept.or_else(|| done.next()));
    Ok(wanted.iter().map(|replicates| runs.by_ref().take(replicates.len()).collect()).collect())
}
