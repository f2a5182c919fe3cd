//! Stations: the stations of a plane in each run, as far as theory covers them.

use ceiling_model::coordination::{Bottleneck, CoordinationVisitor};
use ceiling_model::swarm::Coordination;
use ceiling_scenario::{Scenario, Topology};
use ceiling_sim::replicate_seed;

/// The stations of a plane in one run, or in all if they are the same.
pub(super) type OfRun = Vec<Bottleneck>;

/// Whether tasks wait only at the stations of the plane: no message is lost or refused and sent again.
pub(super) fn has_stations_alone(scenario: &Scenario, topology: &Topology, agent_count: u32) -> bool {
    let refuses = topology.coordination.accept(Refuses { agent_count });
    is_of_tasks_alone(scenario) && topology.transport.loss_ratio <= 0.0 && !refuses
}

/// Whether every workflow is a single decision from scratch. The time of decisions about problems depends on what
/// agents know, and workflows of several steps have no closed form here; nor has what is disturbed.
pub(super) fn is_of_tasks_alone(scenario: &Scenario) -> bool {
    scenario.knowledge.is_none() && scenario.workload.blueprint.is_a_task_alone() && scenario.is_undisturbed()
}

/// The station that saturates first in each of the runs, or once if it is the same in all.
pub(super) fn bottlenecks(
    scenario: &Scenario,
    topology: &Topology,
    agent_count: u32,
) -> Option<Vec<Bottleneck>> {
    let source = scenario.workload.arrivals.source(agent_count);
    let of_seed = |seed| topology.coordination.bottleneck(&scenario.costs, source, agent_count, seed);
    of_runs(scenario, of_seed)
}

/// The stations that could saturate first, in each of the runs.
pub(super) fn stations(scenario: &Scenario, topology: &Topology, agent_count: u32) -> Option<Vec<OfRun>> {
    let source = scenario.workload.arrivals.source(agent_count);
    let of_seed = |seed| {
        let stations = topology.coordination.stations(&scenario.costs, source, agent_count, seed);
        (!stations.is_empty()).then_some(stations)
    };
    of_runs(scenario, of_seed)
}

fn of_runs<T: PartialEq>(scenario: &Scenario, of_seed: impl Fn(u64) -> Option<T>) -> Option<Vec<T>> {
    if !is_of_tasks_alone(scenario) {
        return None;
    }
    let seeds = (0..scenario.replicate_count).map(|replicate| replicate_seed(scenario.seed, replicate));
    let mut all = seeds.map(of_seed).collect::<Option<Vec<T>>>()?;
    if all.iter().all(|run| *run == all[0]) {
        all.truncate(1);
    }
    Some(all)
}

/// Whether any coordinator has a limited queue.
struct Refuses {
    agent_count: u32,
}

impl CoordinationVisitor for Refuses {
    type Outcome = bool;

    fn visit<C: Coordination + Clone>(self, plane: &C) -> bool {
        plane.coordinators(self.agent_count).iter().any(|shape| shape.places.is_some())
    }
}
