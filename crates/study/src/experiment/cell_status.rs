//! Cell status: whether the runs of a cell have a steady state, by all of them together.
//!
//! In a single run a growing backlog may be chance. So whether there is too much work is decided when all runs of the
//! cell are finished: neither their order nor the run cache can change it.

use ceiling_core::metrics::{RunStatus, RunSummary};
use ceiling_model::coordination::CoordinationPlane;
use ceiling_model::swarm::Source;
use ceiling_scenario::Model;

use super::start::Start;
use super::{Cell, RunResult};
use crate::analysis::is_overloaded;

/// Sets the status of the runs of an open system: if the cell is overloaded, no run has a steady state; if it is not, a
/// growing backlog alone does not deny it.
pub(super) fn set_statuses(scenario: &Model, cell: Cell, start: Start, runs: &mut [RunResult]) {
    let topology = &scenario.topologies[cell.topology];
    if scenario.workload.arrivals.source(cell.agent_count) != Source::Open {
        return;
    }
    let is_overloaded =
        is_overloaded(scenario, topology, cell.agent_count, runs.iter().map(|run| &run.summary));
    // Polls may pile up although tasks do not: then the status of each run stays.
    let has_polls = matches!(topology.coordination, CoordinationPlane::PointToPoint(_));
    for RunSummary { status, is_growing, counts, .. } in runs.iter_mut().map(|run| &mut run.summary) {
        if *status == RunStatus::Unstable {
            continue;
        }
        if is_overloaded {
            (*status, *is_growing) = (RunStatus::NoSteadyState, true);
        } else if *is_growing && !has_polls {
            let followed = if counts.censored > 0 { RunStatus::Censored } else { RunStatus::Complete };
            (*status, *is_growing) = (start.status(followed), false);
        }
    }
}
