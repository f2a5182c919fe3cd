//! Counts the hubs of a topology.

use ceiling_model::swarm::Source;
use ceiling_scenario::Scenario;

/// The hubs that get the results of agents. The upper levels of a tree get none, and neither does a shard without agents.
pub fn working_hub_count(scenario: &Scenario, topology: usize, agent_count: u32) -> Option<u32> {
    let topology = &scenario.topologies[topology];
    let source = Source::Closed { client_count: agent_count };
    let stations =
        topology.coordination.stations(&scenario.costs_of(topology), source, agent_count, scenario.seed);
    if let Some(nearest_to_agents) = stations.first() {
        return Some(nearest_to_agents.agent_counts.iter().filter(|count| **count > 0).count() as u32);
    }
    let count = topology.coordination.coordinator_count(agent_count) as u32;
    (count == 1 || topology.coordination.description().has_shards).then(|| count.min(agent_count))
}
