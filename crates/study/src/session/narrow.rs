//! Narrows the ceilings that the agent counts of a run only bracket, with a bounded number of further events.
//!
//! The search adds no rows to the run's files. If all counts are supported, it looks up to ten times beyond the
//! largest. Sweeps are not narrowed, and single long runs may not be.

use ceiling_core::metrics::MetricKey;

use crate::judge::{Caveat, Support, Violation};
use crate::run::{CellResult, Execution, ExperimentError, Study, is_of_speedup, search_each};
use crate::search::ceiling::check::needs_check;
use crate::search::what_if::{Budget, Part, SearchEffort, Searched};
use crate::search::{FoundCeiling, Purpose, SizeJudgement, SupportedSizes};

/// If all agent counts are supported, the search goes at most this multiple beyond the largest.
const BEYOND_FACTOR: u64 = 10;

/// Below this utilization, no resource saturates within that multiple.
const IDLE_UTILIZATION: f64 = 0.05;

/// A search that stays below this utilization finds no ceiling.
const BUSY_UTILIZATION: f64 = 0.5;
/// Such a search is only of use if it reaches this multiple of the largest count.
const USEFUL_FACTOR: f64 = 1.25;

/// A search also needs the events for this many runs at the count that it reaches.
const RUN_COUNT_MIN: u64 = 8;

impl Study {
    /// Searches for the ceiling of each topology in `results`. A scenario whose load is not searched by its agents
    /// gets no searches.
    pub(super) fn narrow(
        &self,
        results: &[Vec<CellResult>],
        execution: &Execution<'_>,
    ) -> Result<Vec<(usize, FoundCeiling)>, ExperimentError> {
        let base = self.base();
        let only_finishes =
            base.scenario.workload.backlog.is_some() && base.scenario.ceiling.is_of_busy_shares();
        if Searched::load_of(base) != Searched::Agents
            || only_finishes
            || base.scenario.ceiling.limits.iter().any(is_of_speedup)
        {
            return Ok(Vec::new());
        }
        let mut searches = Vec::new();
        for cells in results[0].chunk_by(|one, other| one.cell.topology == other.cell.topology) {
            let sizes = SupportedSizes::of(&base.scenario, cells);
            let Some((start, agent_count_max, event_count_max)) = range(&sizes, cells) else { continue };
            // Such a ceiling counts only if a run of the scenario's full length confirms it, and the events must cover both.
            if needs_check(&base.scenario, start)
                && cells
                    .iter()
                    .any(|cell| cell.cell.agent_count == start && 2 * run_events(cell) > event_count_max)
            {
                continue;
            }
            let effort = SearchEffort {
                event_count_max,
                agent_count_max,
                start: Some(start.into()),
                purpose: Purpose::Part,
                ..SearchEffort::FULL
            };
            searches.push((cells, effort));
        }
        search_each(execution, searches.len(), |index| {
            let (cells, effort) = searches[index];
            let topology = cells[0].cell.topology;
            Ok((
                topology,
                self.variant(base, topology, execution).search_after(cells, &Searched::Agents, effort)?,
            ))
        })
    }
}

/// The agent count at which a search starts, the largest that it may try, and its events. Returns `None` if a search
/// cannot add to the runs, or would cost too much.
fn range(sizes: &SupportedSizes<'_>, cells: &[CellResult]) -> Option<(u32, u32, u64)> {
    let whole = Budget::after(cells.iter().map(cell_events).sum());
    let budget = whole.of(Part::Narrowing).max(whole.of(Part::SmallNarrowing)) as u64;
    let reported = sizes.reported()?;
    let largest = cells.last()?;
    // More runs of the same kind would not remove a doubt, end posts, or make failing work succeed.
    let is_settled = |size: &&SizeJudgement<'_>| {
        size.judgement.doubt.is_some()
            || size.judgement.caveats.iter().any(|one| matches!(one, Caveat::SustainedPosts(_)))
            || size
                .judgement
                .violations
                .iter()
                .any(|one| !one.is_overload() && !matches!(one, Violation::BeyondPeak(_)))
    };
    if Some(reported).iter().chain(&sizes.beyond()).any(is_settled) {
        return None;
    }
    let count = u64::from(largest.cell.agent_count);
    let is_within =
        if sizes.grows { sizes.last().is_none() || sizes.beyond().is_some() } else { sizes.last().is_some() };
    let peak = largest.runs.first().and_then(|run| run.summary.figures.value(MetricKey::BusiestResource));
    if !is_within && sizes.grows && peak.is_some_and(|peak| peak < IDLE_UTILIZATION) {
        return None;
    }
    let affordable = count * budget / (RUN_COUNT_MIN * run_events(largest)).max(1);
    // The ceiling may lie just beyond a largest count that is within the margin of error.
    let is_close = sizes.all.last().is_some_and(|size| size.judgement.support() == Support::Unknown);
    let max = if is_within {
        count + if is_close { count / 2 } else { 0 }
    } else {
        affordable.min(BEYOND_FACTOR * count)
    };
    let may_find = peak.is_none_or(|peak| peak * max as f64 >= BUSY_UTILIZATION * count as f64);
    (is_within || (max > count && (may_find || max as f64 >= USEFUL_FACTOR * count as f64)))
        .then(|| (reported.agent_count(), u32::try_from(max).unwrap_or(u32::MAX), budget))
}

fn cell_events(cell: &CellResult) -> u64 {
    cell.runs.iter().map(|run| run.summary.counts.events).sum()
}

/// The mean events of a run in a cell.
fn run_events(cell: &CellResult) -> u64 {
    cell_events(cell) / cell.runs.len().max(1) as u64
}
