//! Stops a run whose work in flight would exceed the memory of the process.
//!
//! Runs first share the memory equally. One that outgrows its part is repeated while no other runs, with all of it, so
//! the results do not depend on the number of threads.

use std::sync::{LazyLock, PoisonError, RwLock};

use ceiling_scenario::Scenario;
use ceiling_sim::{RunError, RunRequest};

use super::{address_space_bytes_max, physical_memory_bytes};

/// The memory for all runs, in bytes.
static BYTES: LazyLock<u64> = LazyLock::new(|| {
    let bytes = physical_memory_bytes().into_iter().chain(address_space_bytes_max()).min();
    bytes.map_or(u64::MAX, |bytes| bytes - (bytes / 4).min(OTHER_BYTES_MAX))
});
/// The program itself, its threads and the results get a quarter of the memory, but at most this.
const OTHER_BYTES_MAX: u64 = 1 << 30;
/// Shared by the runs that have a part of the memory.
static USERS: RwLock<()> = RwLock::new(());

/// The address space of an agent, and of a task, a workflow, a step and a body in flight. Tables double when they grow,
/// so these are twice the sizes.
const AGENT_BYTES: u64 = 300;
const TASK_BYTES: u64 = 1_000;
const WORKFLOW_BYTES: u64 = 600;
const STEP_BYTES: u64 = 100;
const BODY_BYTES: u64 = 1_500;

/// Calls `simulate` with a budget of work in flight that fits into memory. Also returns whether the memory, and not the
/// scenario's budget, has stopped the run. `is_stopped` says whether a run has exceeded its work in flight.
pub(super) fn within_memory<T>(
    request: &RunRequest<'_>,
    job_count: usize,
    simulate: impl Fn(&RunRequest<'_>) -> Result<T, RunError>,
    is_stopped: impl Fn(&T) -> bool,
) -> Result<(T, bool), RunError> {
    let attempt = |bytes: u64| {
        let in_flight = in_flight_max(request.scenario, request.agent_count, bytes);
        if in_flight >= request.scenario.budget.in_flight {
            return Ok((simulate(request)?, false));
        }
        let scenario = &request.scenario.changed(|copy| copy.budget.in_flight = in_flight);
        let outcome = simulate(&RunRequest { scenario, ..*request })?;
        let is_stopped = is_stopped(&outcome);
        Ok((outcome, is_stopped))
    };
    let bytes = *BYTES;
    let shared = USERS.read().unwrap_or_else(PoisonError::into_inner);
    let first = attempt(bytes / job_count.max(1) as u64)?;
    drop(shared);
    if !first.1 || job_count <= 1 {
        return Ok(first);
    }
    let _alone = USERS.write().unwrap_or_else(PoisonError::into_inner);
    attempt(bytes)
}

/// The work in flight that each of two runs at once can have.
pub fn in_flight_of_pair(scenario: &Scenario, agent_count: u32) -> usize {
    in_flight_max(scenario, agent_count, *BYTES / 2).min(scenario.budget.in_flight)
}

/// The tasks or jobs that fit into `bytes`. It is at least what the run has without any queue, because the command has
/// checked that with a finer estimate.
fn in_flight_max(scenario: &Scenario, agent_count: u32, bytes: u64) -> usize {
    let workload = &scenario.workload;
    let step_count = workload.graph.steps.len() as u64;
    let of_workflow =
        if workload.graph.is_a_task_alone() { 0 } else { WORKFLOW_BYTES + step_count * STEP_BYTES };
    let of_body = if scenario.bodies.is_some() { BODY_BYTES } else { 0 };
    let fitting =
        bytes.saturating_sub(u64::from(agent_count) * AGENT_BYTES) / (TASK_BYTES + of_workflow + of_body);
    let at_once = workload.burst_job_count() + workload.backlog.map_or(0, |backlog| backlog.job_count.into());
    let expected = workload.arrivals.client_count(agent_count).max(agent_count.into()) + at_once;
    usize::try_from(fitting.max(expected + expected / 8 + 1_000)).unwrap_or(usize::MAX)
}
