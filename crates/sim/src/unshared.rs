//! Finds the resources that only one party uses. No work waits for them, so their utilization is no limit.

use ceiling_core::metrics::{ResourceId, ServerLimit};
use ceiling_model::swarm::{Needs, Role, Source};

use super::request::RunRequest;

/// Returns the locks, pools, records and model servers that at most one step uses at a time.
pub(super) fn unshared_resources(request: &RunRequest<'_>) -> Vec<ResourceId> {
    let RunRequest { scenario, topology, agent_count, .. } = *request;
    let (workload, steps) = (&scenario.workload, &scenario.workload.graph.steps);
    // A body can have parallel branches, and a step that is preempted keeps what it holds.
    if scenario.bodies.is_some() || workload.kinds.0.iter().any(|kind| kind.preempts) {
        return Vec::new();
    }
    let is_chain = !scenario.has_branches();
    let has_one_client =
        workload.is_closed() && workload.arrivals.source(agent_count) == Source::Closed { client_count: 1 };
    let teams = Role::divide(&scenario.roles, agent_count);
    let has_one_user = |is_user: &dyn Fn(usize) -> bool| {
        let mut roles = (0..steps.len().max(1))
            .filter(|step| is_user(*step))
            .map(|step| steps.get(step).map_or(0, |step| step.role));
        let first = roles.next().unwrap_or(0);
        (has_one_client && is_chain)
            || (!topology.has_workers_as_needed
                && roles.all(|role| role == first)
                && teams.get(usize::from(first)).is_some_and(|team| team.count == 1))
    };
    let is_needed = |is_wanted: &dyn Fn(&Needs) -> bool| {
        has_one_user(&|step| workload.held.needs.get(step).is_some_and(is_wanted))
    };
    let held = (0..).zip(&workload.held.resources).filter(|(index, _)| {
        (!workload.held.of_workflows.contains(index) || has_one_client)
            && is_needed(&|needs| {
                needs.throughout.contains(index) || needs.for_parts.iter().any(|(part, _)| part == index)
            })
    });
    let records =
        (0..).zip(&workload.records).filter(|(index, _)| is_needed(&|needs| needs.updates == Some(*index)));
    let calls = |step: usize| steps.get(step).is_none_or(|step| !step.is_human);
    let servers = scenario.models.servers.iter().filter(|_| has_one_user(&calls));
    held.map(|(index, _)| scenario.pool_id(usize::from(index)))
        .chain(records.map(|(_, config)| ResourceId::Record(config.name.clone())))
        .chain(servers.map(|server| ResourceId::Server(server.id.clone(), ServerLimit::Calls)))
        .collect()
}
