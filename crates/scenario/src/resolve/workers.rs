//! Decides in which topologies a worker starts for each step and subagent, so that none waits for an agent.

use std::num::NonZeroU32;

use ceiling_model::swarm::{Assignment, Bodies};

use crate::Scenario;
use crate::file::ScenarioFile;
use crate::file::workload::{ArrivalsFile, ClosedFile};

/// Sets that for each topology. The partitions of a log and an autoscaler always state a pool.
pub(super) fn resolve(file: &ScenarioFile, scenario: &mut Scenario) {
    let has_no_pool = matches!(
        file.workload.arrivals,
        ArrivalsFile::Closed(ClosedFile { clients_per_agent: None, agents_per_client: None, .. })
    );
    // Posts go to agents, and a replay has its own rule.
    let has_users =
        has_no_pool && file.role.is_empty() && scenario.recording.is_none() && scenario.inbox().is_none();
    let has_forks = has_forks(scenario) || file.workload.has_streams();
    for (topology, written) in scenario.topologies.iter_mut().zip(&file.topology) {
        // Otherwise a user's task stays with that user's agent.
        let is_assigned = file.workload.workflow.is_some() || written.assignment.is_some();
        let users_may_wait = has_users && (has_forks || is_assigned && topology.binds_early());
        // Under late binding, a run gets enough agents instead, each with a core of its own.
        let is_needed = users_may_wait || scenario.agents.are_as_needed() && topology.binds_early();
        topology.has_workers_as_needed = is_needed
            && !topology.has_consumer_groups()
            && topology.scaling.is_none()
            && file.agent.scaling.is_none();
        if topology.has_workers_as_needed && topology.assignment != Assignment::Fixed {
            topology.assignment = Assignment::AnyIdle;
        }
    }
}

/// Writes into `file` that each user has one agent, if no request of its `scenario` could then wait for one.
pub(crate) fn state_single_agents(file: &mut ScenarioFile, scenario: &Scenario) {
    let mut swept = file.sweep.iter().flat_map(|sweep| &sweep.axis).flat_map(|axis| axis.key.standard());
    let may_need_workers = has_forks(scenario)
        || scenario.topologies.iter().any(|topology| topology.has_workers_as_needed)
        || swept.any(|key| {
            ["body", "workload.workflow"].iter().any(|start| key.starts_with(start))
                || ["assignment", "coordination"].iter().any(|end| key.ends_with(end))
        });
    if let ArrivalsFile::Closed(ClosedFile { clients_per_agent, agents_per_client: None, .. }) =
        &mut file.workload.arrivals
        && !may_need_workers
    {
        clients_per_agent.get_or_insert(NonZeroU32::MIN);
    }
}

/// Whether one request can occupy several agents at once.
fn has_forks(scenario: &Scenario) -> bool {
    scenario.has_branches() || scenario.bodies.as_ref().is_some_and(Bodies::has_subagents)
}
