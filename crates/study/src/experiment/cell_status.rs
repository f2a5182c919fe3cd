//! Decides from all runs of a cell whether it has a steady state.
//!
//! Backlog growth in a single run may be noise. Overload is therefore assessed after all runs of the cell have
//! finished, so that neither their order nor the run cache affects the result.

use ceiling_core::metrics::{RunStatus, RunSummary};
use ceiling_model::coordination::CoordinationPlane;
use ceiling_model::swarm::Source;
use ceiling_scenario::Model;

use super::start::Start;
use super::{Cell, RunResult};
use crate::analysis::is_overloaded;

/// Sets the status of the runs of an open system. If the cell is overloaded, no run has a steady state. Otherwise,
/// backlog growth in an individual run is treated as noise.
pub(super) fn set_statuses(scenario: &Model, cell: Cell, start: Start, runs: &mut [RunResult]) {
    let topology = &scenario.topologies[cell.topology];
    if scenario.workload.arrivals.source(cell.agent_count) != Source::Open {
        return;
    }
    let is_overloaded =
        is_overloaded(scenario, topology, cell.agent_count, runs.iter().map(|run| &run.summary));
    // Polls can pile up even if tasks do not, so a polling topology keeps the status of each run.
    let has_polls = matches!(topology.coordination, CoordinationPlane::PointToPoint(_));
    for RunSummary { status, is_growing, counts, .. } in runs.iter_mut().map(|run| &mut run.summary) {
        if *status == RunStatus::Unstable {
            continue;
        }
        if is_overloaded {
            (*status, *is_growing) = (RunStatus::NoSteadyState, true);
        } else if *is_growing && !has_polls {
            let completion_status =
                if counts.censored > 0 { RunStatus::Censored } else { RunStatus::Complete };
            (*status, *is_growing) = (start.status(completion_status), false);
        }
    }
}
