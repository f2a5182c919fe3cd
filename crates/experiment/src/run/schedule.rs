//! Decides the order of the pilot runs and the runs of a work list, and executes them from one queue.
//!
//! The small cells come first, because they give a preliminary answer. Otherwise large swarms start first, so that one
//! long run does not leave the other threads idle at the end. No thread waits for the pilot runs of another cell.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap};
use std::ops::Range;
use std::sync::{Mutex, MutexGuard, PoisonError};

use ceiling_core::metrics::LatencyBatches;
use ceiling_sim::RunError;
use rayon::Scope;
use rayon::prelude::*;

use super::start::Start;
use super::work::{Failed, Work};
use super::{Execution, RunResult, start};

/// The small cells together have at most this fraction of the agents of all cells. The cells with the smallest agent count
/// are always small.
const SMALL_AGENTS_RATIO: f64 = 0.1;

/// The replicates to run of a cell.
#[derive(Clone, Debug)]
pub(super) struct Wanted {
    /// The start of the cell, if earlier runs have it.
    pub(super) start: Option<Start>,
    pub(super) replicates: Range<u32>,
}

impl From<Range<u32>> for Wanted {
    fn from(replicates: Range<u32>) -> Self {
        Wanted { start: None, replicates }
    }
}

/// The start of a cell, and its runs in the order of their replicates.
pub(super) type CellRuns = (Start, Vec<RunResult>);

/// Receives the runs of the small cells, and `None` for each other cell.
pub(super) type OnSmallCells<'a> = &'a (dyn Fn(Vec<Option<CellRuns>>) + Sync);

/// Runs the `wanted` replicates of each cell, after its pilot runs if it needs any. The caller must announce them to the
/// observer. `on_small_cells` is called at most once, and only while runs of other cells are left.
///
/// # Errors
/// If runs fail, returns the first error of a pilot run, or else the first of a run.
pub(super) fn execute_work(
    work: &[Work<'_>],
    wanted: &[Wanted],
    execution: &Execution<'_>,
    on_small_cells: Option<OnSmallCells<'_>>,
) -> Result<Vec<CellRuns>, Failed> {
    let state = State {
        queue: BinaryHeap::new(),
        cells: work.iter().map(|_| CellState::default()).collect(),
        open: OpenUnits::default(),
        failures: BTreeMap::new(),
    };
    let small_count_max = small_count_max(work);
    let schedule =
        Schedule { work, wanted, execution, on_small_cells, small_count_max, state: Mutex::new(state) };
    let unit_count = (0..work.len()).into_par_iter().map(|index| schedule.begin_cell(index)).sum();
    rayon::scope(|scope| {
        let small_cells = schedule.small_cells(&schedule.lock());
        schedule.spawn(scope, unit_count);
        schedule.report(small_cells);
    });
    let state = schedule.state.into_inner().unwrap_or_else(PoisonError::into_inner);
    if let Some(((_, index, replicate), error)) = state.failures.into_iter().next() {
        return Err(work[index].failed(replicate, error));
    }
    Ok(state.cells.into_iter().map(|cell| cell.into_runs().expect("every cell has started")).collect())
}

/// The largest agent count of a small cell, which is 0 if all cells have the same.
fn small_count_max(work: &[Work<'_>]) -> u32 {
    let mut agents_by_count: BTreeMap<u32, f64> = BTreeMap::new();
    for Work { cell, .. } in work {
        *agents_by_count.entry(cell.agent_count).or_default() += f64::from(cell.agent_count);
    }
    let agents_max = SMALL_AGENTS_RATIO * agents_by_count.values().sum::<f64>();
    agents_by_count.pop_last();
    let (mut count_max, mut agents) = (0, 0.0);
    for (count, of_count) in agents_by_count {
        agents += of_count;
        if count_max == 0 || agents <= agents_max {
            count_max = count;
        }
    }
    count_max
}

/// A work list that is being executed.
struct Schedule<'a> {
    work: &'a [Work<'a>],
    wanted: &'a [Wanted],
    execution: &'a Execution<'a>,
    on_small_cells: Option<OnSmallCells<'a>>,
    small_count_max: u32,
    state: Mutex<State>,
}

struct State {
    /// The work units that can start, each after its rank. The highest rank starts first.
    queue: BinaryHeap<(Rank, Unit)>,
    cells: Vec<CellState>,
    open: OpenUnits,
    /// The errors by kind, cell and replicate.
    failures: BTreeMap<(Kind, usize, u32), RunError>,
}

/// The numbers of queued and running units.
#[derive(Default)]
struct OpenUnits {
    small_count: usize,
    large_count: usize,
}

#[derive(Default)]
struct CellState {
    start: Option<Start>,
    /// The latencies of the finished pilot runs, by replicate.
    pilots: BTreeMap<u32, LatencyBatches>,
    runs: Vec<RunResult>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Kind {
    Pilot,
    Run,
}

/// One pilot run or one run.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Unit {
    kind: Kind,
    index: usize,
    replicate: u32,
}

/// The priority of a unit.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    Usual(UsualRank),
    Reversed(Reverse<UsualRank>),
}

/// Small cells come first, then larger agent counts, pilot runs, and lower replicates. So the time of each topology is
/// known early.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct UsualRank {
    is_small: bool,
    agent_count: u32,
    position: Reverse<(Kind, u32, usize)>,
}

impl Schedule<'_> {
    /// Queues the pilot runs of a cell, or its runs if its start is known. Returns the number of queued units.
    fn begin_cell(&self, index: usize) -> usize {
        let work = &self.work[index];
        match self.wanted[index].start.or_else(|| start::known(work, self.execution)) {
            Some(start) => self.begin_runs(index, start),
            None => self.queue(Kind::Pilot, index, 0..work.scenario.replicate_count),
        }
    }

    /// Takes the runs of a cell from the cache, and queues the others. Returns their number.
    fn begin_runs(&self, index: usize, start: Start) -> usize {
        let (mut cached, mut missing) = (Vec::new(), Vec::new());
        for replicate in self.wanted[index].replicates.clone() {
            match self.work[index].cached_run(self.execution, replicate, start) {
                Some(run) => cached.push(run),
                None => missing.push(replicate),
            }
        }
        cached.reserve_exact(missing.len());
        self.lock().cells[index] = CellState { start: Some(start), pilots: BTreeMap::new(), runs: cached };
        self.queue(Kind::Run, index, missing.into_iter())
    }

    fn queue(&self, kind: Kind, index: usize, replicates: impl ExactSizeIterator<Item = u32>) -> usize {
        let (is_small, count) = (self.is_small(index), replicates.len());
        let agent_count = self.work[index].cell.agent_count;
        let mut state = self.lock();
        *state.open.count_mut(is_small) += count;
        for replicate in replicates {
            let usual = UsualRank { is_small, agent_count, position: Reverse((kind, replicate, index)) };
            let rank =
                if self.execution.is_reversed { Rank::Reversed(Reverse(usual)) } else { Rank::Usual(usual) };
            state.queue.push((rank, Unit { kind, index, replicate }));
        }
        count
    }

    /// Lets the pool execute `count` more units. A thread picks its unit only when it is free.
    fn spawn<'s>(&'s self, scope: &Scope<'s>, count: usize) {
        for _ in 0..count {
            scope.spawn(|scope| self.execute_next(scope));
        }
    }

    fn execute_next<'s>(&'s self, scope: &Scope<'s>) {
        let (_, unit) = self.lock().queue.pop().expect("each job of the pool has a unit");
        let outcome = match unit.kind {
            Kind::Pilot => self.execute_pilot(unit).map(|count| self.spawn(scope, count)),
            Kind::Run => self.execute_run(unit),
        };
        let mut state = self.lock();
        state.failures.extend(outcome.err().map(|error| ((unit.kind, unit.index, unit.replicate), error)));
        let is_small = self.is_small(unit.index);
        *state.open.count_mut(is_small) -= 1;
        let small_cells = if is_small { self.small_cells(&state) } else { None };
        drop(state);
        self.report(small_cells);
    }

    /// Executes a pilot run. The last one of a cell queues the cell's runs, and returns their number.
    fn execute_pilot(&self, Unit { index, replicate, .. }: Unit) -> Result<usize, RunError> {
        let work = &self.work[index];
        let latencies = start::pilot(work, self.execution, replicate)?;
        let mut state = self.lock();
        let pilots = &mut state.cells[index].pilots;
        pilots.insert(replicate, latencies);
        if pilots.len() < work.scenario.replicate_count as usize {
            return Ok(0);
        }
        let latencies = std::mem::take(pilots).into_values().collect();
        drop(state);
        let start = Start::found(work, latencies);
        work.cache_start(self.execution, start);
        Ok(self.begin_runs(index, start))
    }

    fn execute_run(&self, Unit { index, replicate, .. }: Unit) -> Result<(), RunError> {
        let state = self.lock();
        // No run can change the error of a pilot run.
        if state.failures.keys().next().is_some_and(|(kind, ..)| *kind == Kind::Pilot) {
            return Ok(());
        }
        let start = state.cells[index].start.expect("a run is queued once its start is known");
        drop(state);
        let run = self.work[index].run(self.execution, replicate, start)?;
        self.lock().cells[index].runs.push(run);
        Ok(())
    }

    /// Copies the runs of the small cells, if they are wanted and done, and others are not.
    fn small_cells(&self, state: &State) -> Option<Vec<Option<CellRuns>>> {
        let OpenUnits { small_count, large_count } = state.open;
        let is_due = self.small_count_max > 0 && small_count == 0 && large_count > 0;
        if self.on_small_cells.is_none() || !is_due || !state.failures.is_empty() {
            return None;
        }
        let copy = |(index, cell): (usize, &CellState)| {
            let runs = self.is_small(index).then(|| cell.runs.clone())?;
            CellState { start: cell.start, pilots: BTreeMap::new(), runs }.into_runs()
        };
        Some(state.cells.iter().enumerate().map(copy).collect())
    }

    fn report(&self, small_cells: Option<Vec<Option<CellRuns>>>) {
        if let (Some(on_small_cells), Some(cells)) = (self.on_small_cells, small_cells) {
            on_small_cells(cells);
        }
    }

    fn is_small(&self, index: usize) -> bool {
        self.work[index].cell.agent_count <= self.small_count_max
    }

    /// An observer cancels by unwinding, but never while this lock is held.
    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl OpenUnits {
    fn count_mut(&mut self, is_small: bool) -> &mut usize {
        if is_small { &mut self.small_count } else { &mut self.large_count }
    }
}

impl CellState {
    fn into_runs(mut self) -> Option<CellRuns> {
        self.runs.sort_unstable_by_key(|run| run.replicate);
        Some((self.start?, self.runs))
    }
}
