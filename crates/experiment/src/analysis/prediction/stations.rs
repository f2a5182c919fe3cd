//! Lists the stations of a plane in each run, for the scenarios that the closed forms cover.

use ceiling_model::coordination::Bottleneck;
use ceiling_model::swarm::Coordination;
use ceiling_scenario::{Scenario, Topology};
use ceiling_sim::replicate_seed;

/// The stations of a plane in one run.
pub(super) type RunStations = Vec<Bottleneck>;

/// Returns `true` if tasks only queue at the plane's stations, and no message is lost or rejected.
pub(super) fn queues_only_at_stations(scenario: &Scenario, topology: &Topology, agent_count: u32) -> bool {
    let can_reject =
        topology.coordination.coordinators(agent_count).iter().any(|shape| shape.places.is_some());
    has_only_simple_tasks(scenario) && topology.transport.loss_ratio <= 0.0 && !can_reject
}

/// Returns `true` if every workflow is a single step that is solved from scratch, in an undisturbed scenario. The
/// closed forms do not cover multi-step workflows, or problems, whose duration depends on what agents know.
pub(super) fn has_only_simple_tasks(scenario: &Scenario) -> bool {
    scenario.knowledge.is_none() && scenario.workload.graph.is_a_task_alone() && is_undisturbed(scenario)
}

/// Returns `true` if the load is constant and all work runs exactly once.
pub(super) fn is_undisturbed(scenario: &Scenario) -> bool {
    scenario.is_undisturbed() && !scenario.agents.are_as_needed()
}

/// Returns the bottleneck station of each run, or a single entry if all runs have the same one.
pub(super) fn bottlenecks(
    scenario: &Scenario,
    topology: &Topology,
    agent_count: u32,
) -> Option<Vec<Bottleneck>> {
    let source = scenario.workload.arrivals.source(agent_count);
    let for_seed =
        |seed| topology.coordination.bottleneck(&scenario.costs_of(topology), source, agent_count, seed);
    per_run(scenario, for_seed)
}

/// Returns the candidate bottleneck stations of each run.
pub(super) fn stations(
    scenario: &Scenario,
    topology: &Topology,
    agent_count: u32,
) -> Option<Vec<RunStations>> {
    let source = scenario.workload.arrivals.source(agent_count);
    let for_seed = |seed| {
        let stations =
            topology.coordination.stations(&scenario.costs_of(topology), source, agent_count, seed);
        (!stations.is_empty()).then_some(stations)
    };
    per_run(scenario, for_seed)
}

fn per_run<T: PartialEq>(scenario: &Scenario, for_seed: impl Fn(u64) -> Option<T>) -> Option<Vec<T>> {
    if !has_only_simple_tasks(scenario) {
        return None;
    }
    let seeds = (0..scenario.replicate_count).map(|replicate| replicate_seed(scenario.seed, replicate));
    let mut all = seeds.map(for_seed).collect::<Option<Vec<T>>>()?;
    if all.iter().all(|run| *run == all[0]) {
        all.truncate(1);
    }
    Some(all)
}
