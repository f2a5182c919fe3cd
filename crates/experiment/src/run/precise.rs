//! Adds replicates, in blocks, to cells whose confidence intervals are too wide.
//!
//! The decision is made after each complete block, so it does not depend on timing.

use std::ops::Range;

use ceiling_core::metrics::{MetricKey, RunStatus};
use ceiling_scenario::Scenario;

use super::cell_status::set_statuses;
use super::schedule::{CellRuns, Wanted, execute_work};
use super::start::Start;
use super::work::{Failed, Work};
use super::{CellResult, Execution, Piece};
use crate::analysis::{Estimate, Precision};

/// By default, a cell gets replicates until its half-widths are at most this fraction of their means.
const DEFAULT_PRECISION: Precision = Precision { half_width_ratio_max: 0.05, replicate_count_max: 100 };

/// By default, a cell gets no more replicates after this many events, which take about a second.
const EVENT_COUNT_MAX: u64 = 2_000_000;

/// A wait below this fraction of the latency needs only the half-width of that fraction.
const WAIT_RATIO_MIN: f64 = 0.2;

/// A loss below this fraction of the requests needs only the half-width of that fraction.
const LOSS_RATIO_MIN: f64 = 0.005;

/// When a cell has enough replicates.
#[derive(Clone, Copy)]
pub(super) enum Enough<'a> {
    /// With those of the scenario.
    AsWritten,
    /// When a noisy cell has had more, if the scenario leaves their number open.
    ByDefault,
    /// When it also has this precision.
    At(&'a Precision),
}

/// The replicates that a cell has after its next block, unless a precision is requested. They are its own if it has enough.
pub fn default_replicate_count(scenario: &Scenario, cell: &CellResult) -> u32 {
    let done = cell.runs.len() as u32;
    // Doubling gives an interval fewer chances to be narrow by luck.
    if is_noisy(scenario, cell) { (2 * done).min(DEFAULT_PRECISION.replicate_count_max) } else { done }
}

fn is_noisy(scenario: &Scenario, cell: &CellResult) -> bool {
    scenario.length().chooses_replicates() && is_worth_repeating(cell)
}

/// Whether more replicates are cheap, and would narrow a wide interval of a latency, a wait or a loss. The latencies
/// of an overload depend on the length of the runs instead.
fn is_worth_repeating(cell: &CellResult) -> bool {
    use MetricKey::{GateWaitMean, GivenUp, LateStarts, ProviderWaitMean, ResourceWait, WaitForAgentMean};

    let event_count: u64 = cell.runs.iter().map(|run| run.summary.counts.events).sum();
    let is_wide = |metric: MetricKey, least: f64| {
        Estimate::of(&cell.values_of(metric)).is_some_and(|Estimate { mean, half_width, .. }| {
            half_width > Some(DEFAULT_PRECISION.half_width_ratio_max * mean.max(least))
        })
    };
    let latency_s = cell.estimate_of(MetricKey::TaskLatencyMean).map_or(0.0, |latency| latency.mean);
    let groups: [(&[MetricKey], f64); 3] = [
        (&[MetricKey::TaskLatencyMean, MetricKey::TaskLatencyP95], 0.0),
        (&[WaitForAgentMean, ResourceWait, GateWaitMean, ProviderWaitMean], WAIT_RATIO_MIN * latency_s),
        (&[GivenUp, LateStarts], LOSS_RATIO_MIN),
    ];
    event_count < EVENT_COUNT_MAX
        && cell.status() == RunStatus::Complete
        && groups.iter().any(|(metrics, least)| metrics.iter().any(|metric| is_wide(*metric, *least)))
}

/// Receives the results of the small cells, and `None` for each other cell.
pub(super) type OnSmallResults<'a> = &'a (dyn Fn(Vec<Option<CellResult>>) + Sync);

/// Runs the scenario's replicates, and adds more until each cell has `enough`.
///
/// # Errors
/// If runs fail, returns the first error.
pub(super) fn execute_to_precision(
    work: &[Work<'_>],
    execution: &Execution<'_>,
    enough: Enough<'_>,
    on_small_results: Option<OnSmallResults<'_>>,
) -> Result<Vec<CellResult>, Failed> {
    let on_small_cells = on_small_results.map(|receive| {
        move |cells: Vec<Option<CellRuns>>| {
            let result = |(work, cell): (&Work<'_>, Option<CellRuns>)| {
                cell.map(|(start, runs)| with_statuses(work, start, CellResult { cell: work.cell, runs }))
            };
            receive(work.iter().zip(cells).map(result).collect());
        }
    });
    let initial: Vec<Wanted> = work.iter().map(|work| (0..work.scenario.replicate_count).into()).collect();
    let done = execute_work(work, &initial, execution, on_small_cells.as_ref().map(|receive| receive as _))?;
    let cell = |(work, (start, runs)): (&Work<'_>, CellRuns)| (start, CellResult { cell: work.cell, runs });
    let mut cells: Vec<(Start, CellResult)> = work.iter().zip(done).map(cell).collect();
    add_replicates(work, &mut cells, execution, enough)?;
    Ok(work.iter().zip(cells).map(|(work, (start, cell))| with_statuses(work, start, cell)).collect())
}

fn with_statuses(work: &Work<'_>, start: Start, mut cell: CellResult) -> CellResult {
    set_statuses(work.scenario, work.cell, start, &mut cell.runs);
    cell
}

fn add_replicates(
    work: &[Work<'_>],
    cells: &mut [(Start, CellResult)],
    execution: &Execution<'_>,
    enough: Enough<'_>,
) -> Result<(), Failed> {
    loop {
        let next = |(work, (start, cell)): (&Work<'_>, &(Start, CellResult))| Wanted {
            start: Some(*start),
            replicates: next_replicates(work, *start, cell, enough),
        };
        let wanted: Vec<Wanted> = work.iter().zip(&*cells).map(next).collect();
        let units = work.iter().zip(&wanted);
        let units =
            units.flat_map(|(work, more)| std::iter::repeat_n(work.cell.piece(false), more.replicates.len()));
        let pieces: Vec<Piece> = units.collect();
        if pieces.is_empty() {
            return Ok(());
        }
        execution.observer.on_started(&pieces);
        for ((_, cell), (_, more)) in cells.iter_mut().zip(execute_work(work, &wanted, execution, None)?) {
            cell.runs.extend(more);
        }
    }
}

/// Returns the next replicates to run for a cell, or an empty range if it has enough.
fn next_replicates(work: &Work<'_>, start: Start, cell: &CellResult, enough: Enough<'_>) -> Range<u32> {
    let done = cell.runs.len() as u32;
    let assessed = || with_statuses(work, start, cell.clone());
    let block = work.scenario.replicate_count.max(Precision::BLOCK_MIN);
    let count = match enough {
        Enough::At(precision) if !cell.meets(precision) || is_noisy(work.scenario, &assessed()) => {
            (done + block).min(precision.replicate_count_max)
        }
        Enough::ByDefault => default_replicate_count(work.scenario, &assessed()),
        _ => done,
    };
    done..count.max(done)
}
