//! How the subagents of each topology get their agents.

use ceiling_model::swarm::Assignment;

use crate::Scenario;
use crate::file::TopologyFile;

/// Whether the subagents of `topology` take free agents. The agents of a replay are no limit.
pub(crate) fn takes_free_agents(topology: &TopologyFile, scenario: &Scenario) -> bool {
    scenario.recording.is_some() || scenario.holds_resources_across_spawns() || is_plain_baseline(topology)
}

/// Whether a topology has no coordination, and names no assignment.
pub(crate) fn is_plain_baseline(topology: &TopologyFile) -> bool {
    topology.coordination.description().is_baseline && topology.assignment.is_none()
}

impl Scenario {
    /// Whether subagents can queue behind waiting parents in the topology at `index`, while other agents are idle.
    pub fn queues_subagents_behind_parents(&self, index: usize) -> bool {
        let topology = &self.topologies[index];
        matches!(topology.assignment, Assignment::Fixed | Assignment::RoundRobin)
            && !topology.takes_free_agents
            && self.bodies.as_ref().is_some_and(|all| all.mix_parents_and_subagents(&self.workload.graph))
    }

    /// Whether a parent may hold a resource for which a busy agent waits. A replay decides that for itself.
    pub(crate) fn holds_resources_across_spawns(&self) -> bool {
        let bodies = self.bodies.as_ref().filter(|_| self.recording.is_none());
        bodies.is_some_and(|all| all.hold_resources_across_spawns(&self.workload.graph, &self.workload.held))
    }
}
