//! A control variate for the random placement of agents on stations.
//!
//! Consistent hashing gives some shards more agents than others, differently in each replicate. This causes most of the
//! variance in the peak shard load. The load of any placement is known analytically, so the effect of a replicate's
//! placement can be replaced by the mean over many placements. A few replicates are then as precise as many.

use ceiling_scenario::{Scenario, Topology};
use ceiling_sim::replicate_seed;

use super::open::station_load;
use super::saturation::load_of_clients_on;
use super::stations::has_only_simple_tasks;
use crate::analysis::utilization::SATURATED_RATIO;

/// The maximum and minimum number of placements to average. With fewer than the minimum, the correction would add
/// variance.
const PLACEMENT_COUNT_MAX: u64 = 64;
const PLACEMENT_COUNT_MIN: u64 = 8;

/// The maximum number of random draws to spend on placements. Beyond that, adding runs is faster.
const DRAW_COUNT_MAX: u64 = 200_000;

/// Returns the peak coordinator load of a replicate minus its mean over all placements. Returns `None` if the load has
/// no closed form, or if the placement is not random.
pub fn excess_of_placement(
    scenario: &Scenario,
    topology: &Topology,
    agent_count: u32,
    replicate: u32,
) -> Option<f64> {
    let load = |seed| load_of_placement(scenario, topology, agent_count, seed);
    own_and_mean(scenario, topology, agent_count, replicate, load).map(|(own, mean)| own - mean)
}

/// The extra load that a replicate's placement puts on its most loaded coordinator.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Excess {
    /// The extra utilization, computed analytically.
    Load(f64),
    /// The coordinator's agent count relative to the mean over placements. Used for workloads without a closed form.
    Agents(f64),
}

impl Excess {
    /// Returns the excess of a replicate, or `None` if the placement is not random.
    pub fn of_placement(
        scenario: &Scenario,
        topology: &Topology,
        agent_count: u32,
        replicate: u32,
    ) -> Option<Excess> {
        let by_agents = || {
            let source = scenario.workload.arrivals.source(agent_count);
            let largest = |seed| {
                let station = topology.coordination.bottleneck(
                    &scenario.costs_of(topology),
                    source,
                    agent_count,
                    seed,
                )?;
                station.agent_counts.into_iter().max().map(f64::from)
            };
            let (own, mean) = own_and_mean(scenario, topology, agent_count, replicate, largest)?;
            Some(Excess::Agents(own / mean))
        };
        match has_only_simple_tasks(scenario) {
            true => excess_of_placement(scenario, topology, agent_count, replicate).map(Excess::Load),
            // Agents of a small role send more work to their hub than others, so agent counts do not predict the load.
            false if scenario.roles.len() > 1 => None,
            false => by_agents(),
        }
    }

    /// Converts the excess to a utilization, given the mean utilization over all replicates. The result averages zero
    /// over all placements.
    pub fn load(self, utilization_mean: f64) -> f64 {
        match self {
            Excess::Load(load) => load,
            Excess::Agents(_) if utilization_mean >= SATURATED_RATIO => 0.0,
            Excess::Agents(factor) => utilization_mean * (factor - 1.0),
        }
    }
}

/// Evaluates `value_for_seed` for the replicate's own placement, and averages it over other random placements.
fn own_and_mean(
    scenario: &Scenario,
    topology: &Topology,
    agent_count: u32,
    replicate: u32,
    value_for_seed: impl Fn(u64) -> Option<f64>,
) -> Option<(f64, f64)> {
    let draw_count = topology.coordination.draws_of_placement(agent_count);
    let placement_count = DRAW_COUNT_MAX.checked_div(draw_count)?.min(PLACEMENT_COUNT_MAX);
    if placement_count < PLACEMENT_COUNT_MIN {
        return None;
    }
    let own_seed = replicate_seed(scenario.seed, replicate);
    let own = value_for_seed(own_seed)?;
    // Each replicate draws its own reference placements, so that replicates stay independent.
    let others = (0..placement_count as u32).map(|other| value_for_seed(replicate_seed(own_seed, other)));
    let others = others.collect::<Option<Vec<f64>>>()?;
    Some((own, others.iter().sum::<f64>() / placement_count as f64))
}

/// Returns the peak coordinator load in a run with `seed`, capped at 1.
fn load_of_placement(scenario: &Scenario, topology: &Topology, agent_count: u32, seed: u64) -> Option<f64> {
    if !has_only_simple_tasks(scenario) {
        return None;
    }
    let (plane, costs) = (&topology.coordination, &scenario.costs_of(topology));
    let source = scenario.workload.arrivals.source(agent_count);
    let load = match scenario.workload.arrivals.rate_hz(agent_count) {
        Some(rate_hz) => {
            station_load(&[plane.stations(costs, source, agent_count, seed)], agent_count, rate_hz)
        }
        None => {
            let station = plane.bottleneck(costs, source, agent_count, seed)?;
            load_of_clients_on(scenario, topology, agent_count, &station)?
        }
    };
    Some(load.min(1.0))
}
