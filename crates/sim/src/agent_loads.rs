//! Computes the utilization of the agents of each role.

use ceiling_core::metrics::{ResourceId, ResourceKind, ResourceLoad};
use ceiling_model::swarm::{Assignment, Headcount, Role, Source};

use super::measurements::Measurements;

/// The time during which steps wait for agents replaces their working time if it is longer by this utilization.
const HAND_OFF_RATIO_MIN: f64 = 0.01;

impl Measurements<'_, '_> {
    /// Returns the utilization of the agents of each role for which work can wait.
    pub(super) fn agents(&self) -> Vec<ResourceLoad> {
        let roles = self.request.scenario.roles.iter().enumerate();
        roles.filter_map(|(index, role)| self.consumers(index).or_else(|| self.role(index, role))).collect()
    }

    /// The utilization of the agents that a log's partitions feed, if the role has more agents than that.
    fn consumers(&self, index: usize) -> Option<ResourceLoad> {
        let (busy_ns, agent_count) = self.role_totals(index);
        let partition_count = self.remains.partition_count.filter(|count| *count < agent_count)?;
        let id = ResourceId::Consumers(self.request.scenario.role_owner(index));
        // Subagents also run on the other agents.
        let utilization = (busy_ns / self.available_ns(partition_count)).min(1.0);
        Some(ResourceLoad::new(ResourceKind::Held, id, utilization))
    }

    /// Returns `None` if each client has a dedicated agent, and so never queues.
    ///
    /// With early binding, work waits for its assigned agent, so the slowest agents of a role saturate first and their
    /// utilization is reported. The same holds for the agents with the most partitions.
    fn role(&self, index: usize, role: &Role) -> Option<ResourceLoad> {
        let scenario = self.request.scenario;
        let (is_closed, has_dedicated_agents) =
            match scenario.workload.arrivals.source(self.request.agent_count) {
                Source::Closed { client_count } => (true, client_count <= self.request.agent_count),
                Source::Open => (false, false),
            };
        if (has_dedicated_agents && scenario.workload.graph.is_a_task_alone())
            || self.request.has_spare_agents()
        {
            return None;
        }
        let (busy_ns, agent_count) = self.role_totals(index);
        let mut utilization = busy_ns / self.available_ns(agent_count.max(1));
        if self.request.topology.assignment != Assignment::AnyIdle {
            let groups = self.remains.stations.agent_groups.iter().filter(|group| group.role == index);
            utilization = groups
                .map(|group| group.busy_ns as f64 / self.available_ns(group.agent_count))
                .fold(0.0, f64::max);
        }
        if let Some(partition_count) = self.remains.partition_count.filter(|_| !is_closed && agent_count > 0)
        {
            let fullest_ratio = f64::from(partition_count.div_ceil(agent_count)) / f64::from(partition_count);
            utilization = (utilization * fullest_ratio * f64::from(agent_count)).min(1.0);
        }
        utilization = self.with_hand_offs(index, agent_count, utilization);
        let kind = match role.headcount {
            Headcount::Share(_) if is_closed => ResourceKind::AgentsBroughtAlong,
            _ => ResourceKind::Agents,
        };
        Some(ResourceLoad::new(kind, ResourceId::Agents(scenario.role_owner(index)), utilization))
    }

    /// An agent is reserved, but does not work, while its instruction and its result are on their way. A step waits only
    /// for reserved agents, so the time during which steps wait is a lower bound of the utilization. Steps also wait for
    /// agents that are down or stopped.
    fn with_hand_offs(&self, index: usize, agent_count: u32, working_ratio: f64) -> f64 {
        let scenario = self.request.scenario;
        let are_all_up = scenario.faults.is_empty() && !scenario.scales_agents(self.request.topology);
        let awaited_count = self.remains.awaited_counts.get(index).filter(|_| are_all_up);
        let awaited_ratio = awaited_count.map_or(0.0, |count| count / f64::from(agent_count.max(1)));
        if awaited_ratio > working_ratio + HAND_OFF_RATIO_MIN { awaited_ratio } else { working_ratio }
    }

    /// The busy nanoseconds of the agents of the role at `index`, and their number.
    pub(super) fn role_totals(&self, index: usize) -> (f64, u32) {
        let groups = || self.remains.stations.agent_groups.iter().filter(|group| group.role == index);
        (
            groups().map(|group| group.busy_ns).sum::<u128>() as f64,
            groups().map(|group| group.agent_count).sum(),
        )
    }

    fn available_ns(&self, agent_count: u32) -> f64 {
        f64::from(agent_count) * self.window.length().as_ns() as f64
    }
}
