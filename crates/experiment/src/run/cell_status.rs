//! Decides from all runs of a cell whether it has a steady state.
//!
//! Backlog growth in a single run may be noise. Overload is therefore assessed after all runs of the cell have
//! finished, so that neither their order nor the run cache affects the result.

use ceiling_core::metrics::{RunStatus, RunSummary};
use ceiling_model::swarm::Bodies;
use ceiling_scenario::Scenario;

use super::start::Start;
use super::{Cell, RunResult};
use crate::analysis::{is_observed_overloaded, is_overloaded};

/// Sets the status of the runs of an open system. If the cell is overloaded, no run has a steady state. Otherwise,
/// backlog growth in an individual run is treated as noise.
pub fn set_statuses(scenario: &Scenario, cell: Cell, start: Start, runs: &mut [RunResult]) {
    set_each(scenario, cell, start, runs.iter_mut().map(|run| &mut run.summary).collect());
    let of_loads: Vec<_> =
        runs.iter_mut().filter_map(|run| run.summary.without_events.as_deref_mut()).collect();
    if !of_loads.is_empty() {
        set_each(
            &scenario.changed(|copy| copy.faults.retain(|fault| !fault.is_event)),
            cell,
            start,
            of_loads,
        );
    }
}

fn set_each(scenario: &Scenario, cell: Cell, start: Start, runs: Vec<&mut RunSummary>) {
    let scenario = &*scenario.service_limits().without_distant(cell.agent_count);
    let topology = &scenario.topologies[cell.topology];
    if scenario.workload.is_closed() {
        return;
    }
    let summaries = runs.iter().map(|run| &**run);
    // The closed forms know nothing of named models, bodies, sessions and admission control.
    let is_overloaded = match scenario.has_behavior() {
        true => is_observed_overloaded(scenario, cell.agent_count, summaries),
        false => is_overloaded(scenario, topology, cell.agent_count, summaries),
    };
    // Polls and background work can pile up even if tasks do not, so with either each run keeps its status.
    let has_polls = topology.coordination.description().can_pile_up_messages;
    let has_background = scenario.bodies.as_ref().is_some_and(Bodies::have_background);
    let is_runaway = scenario.cascades().is_runaway(cell.agent_count);
    for RunSummary { status, is_growing, counts, .. } in runs {
        if *status == RunStatus::Unstable {
            continue;
        }
        if is_overloaded || is_runaway {
            (*status, *is_growing) = (RunStatus::NoSteadyState, true);
        } else if *is_growing && !has_polls && !has_background {
            let completion_status =
                if counts.censored > 0 { RunStatus::Censored } else { RunStatus::Complete };
            (*status, *is_growing) = (start.status(completion_status), false);
        }
    }
}
