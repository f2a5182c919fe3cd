//! Determines when each cell's measurement window opens, from the scenario's warm-up or from pilot runs.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::{LatencyBatches, RunStatus, RunSummary, Truncation, truncation_by_mser5};
use ceiling_model::swarm::FaultSchedule;
use ceiling_scenario::Scenario;
use ceiling_sim::{RunError, run_pilot};
use serde::{Deserialize, Serialize};

use super::memory::within_memory;
use super::work::Work;
use super::{Execution, RunResult};

/// The start of a cell's measurement window, and whether the cell reaches a steady state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Start {
    pub(super) opens_at: SimTime,
    pub(super) is_steady: bool,
}

impl Start {
    /// The start that these runs of a cell have had. Only runs with a steady state show it.
    pub fn of_steady(runs: &[RunResult]) -> Option<Start> {
        let is_steady = runs.iter().all(|run| run.judged().status < RunStatus::NoSteadyState);
        let opens_at = SimTime::ZERO + SimDuration::from_s(runs.first()?.summary.warm_up_s);
        is_steady.then_some(Start { opens_at, is_steady })
    }

    /// Applies [`Start::status`] to a summary.
    pub(super) fn with_own_status(self, mut summary: RunSummary) -> RunSummary {
        summary.change_both(|run| run.status = self.status(run.status));
        summary
    }

    /// Returns a run's status, downgraded to `NoSteadyState` if its cell has no steady state.
    pub(super) fn status(self, own: RunStatus) -> RunStatus {
        if self.is_steady { own } else { own.max(RunStatus::NoSteadyState) }
    }

    /// Detects the warm-up from a cell's pilot runs with MSER-5. If it would discard more than half of the run, the
    /// cell has no steady state. A phase or a fault changes the latencies too, but is no part of the warm-up.
    pub(super) fn found(work: &Work<'_>, latencies: Vec<LatencyBatches>) -> Start {
        let closes_at = work.scenario.length().closes_at(work.cell.agent_count);
        let half = SimTime::from_ns(closes_at.as_ns() / 2);
        let start = match truncation_by_mser5(latencies) {
            Truncation::At(opens_at) if opens_at <= half => Start { opens_at, is_steady: true },
            _ => Start { opens_at: half, is_steady: false },
        };
        latest_start(work.scenario, closes_at)
            .map_or(start, |latest| Start { opens_at: start.opens_at.min(latest), is_steady: true })
    }
}

/// The latest start of a window that still has each fault that begins or ends, and a whole peak phase. `None` if the
/// scenario declares no change. An early fault that never ends belongs to the warm-up.
fn latest_start(scenario: &Scenario, closes_at: SimTime) -> Option<SimTime> {
    let faults = scenario.faults.iter().filter_map(|fault| match &fault.schedule {
        FaultSchedule::Once { at, duration } if duration.is_some() || at.as_ns() >= closes_at.as_ns() / 4 => {
            Some(SimTime::ZERO + *at)
        }
        _ => None,
    });
    let phases = &scenario.workload.phases;
    let last_peak = phases.peak().zip(phases.spans_ns().last()).map(|((_, peak), (_, last))| {
        SimTime::from_ns(peak.start + closes_at.as_ns().saturating_sub(peak.end) / last.end * last.end)
    });
    let last_cycle = scenario
        .workload
        .cycle
        .map(|cycle| SimTime::from_ns(closes_at.as_ns().saturating_sub(cycle.as_ns())));
    let bursts = (0..scenario.workload.kinds.0.len())
        .filter_map(|kind| Some(SimTime::ZERO + scenario.workload.only_burst_at(kind)?));
    faults.chain(last_peak).chain(last_cycle).chain(bursts).filter(|at| *at < closes_at).min()
}

/// Executes one pilot run of a cell, and returns its latencies.
pub(super) fn pilot(
    work: &Work<'_>,
    execution: &Execution<'_>,
    replicate: u32,
) -> Result<LatencyBatches, RunError> {
    execution.observer.on_piece_started(work.cell.piece(true));
    let began_ns = (execution.clock)();
    let request = work.request(execution, replicate, SimTime::ZERO);
    let ((latencies, _), _) = within_memory(&request, execution.job_count, run_pilot, |pilot| pilot.1)?;
    let wall_ns = (execution.clock)() - began_ns;
    execution.observer.on_piece_done(work.cell.piece(true), wall_ns, 0);
    Ok(latencies)
}

/// Returns a cell's start if the scenario sets the warm-up, or if the run cache has it.
pub(super) fn known(work: &Work<'_>, execution: &Execution<'_>) -> Option<Start> {
    if let Some(opens_at) = work.scenario.length().opens_at(work.cell.agent_count) {
        return Some(Start { opens_at, is_steady: true });
    }
    let start = work.cached_start(execution)?;
    for _ in 0..work.scenario.replicate_count {
        execution.observer.on_piece_kept(work.cell.piece(true));
    }
    Some(start)
}
