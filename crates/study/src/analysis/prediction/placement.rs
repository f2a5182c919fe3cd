//! Placement: a control variate for the random division of agents among stations.
//!
//! Consistent hashing gives some shards more agents than others, differently in each replicate. That causes most of the
//! variance of the busiest shard's load. Since theory knows the load for any placement, the placement of a replicate
//! can be replaced by the mean over many. So few replicates are as precise as many.

use ceiling_scenario::{Scenario, Topology};
use ceiling_sim::replicate_seed;

use super::open::station_load;
use super::saturation::load_of_clients_on;
use super::stations::is_of_tasks_alone;

/// How many placements are averaged at most, and at least: with fewer the variance would grow.
const PLACEMENT_COUNT_MAX: u64 = 64;
const PLACEMENT_COUNT_MIN: u64 = 8;

/// From this busy share on, more agents make a station no busier.
const SATURATED_RATIO: f64 = 0.98;

/// The largest number of random draws for them: beyond that more runs are faster.
const DRAW_COUNT_MAX: u64 = 200_000;

/// The load of the busiest coordinator of a replicate, less the mean over all placements; `None` if theory does not
/// know it, or if the placement is not random.
pub fn excess_of_placement(
    scenario: &Scenario,
    topology: &Topology,
    agent_count: u32,
    replicate: u32,
) -> Option<f64> {
    let load = |seed| load_of_placement(scenario, topology, agent_count, seed);
    own_and_mean(scenario, topology, agent_count, replicate, load).map(|(own, mean)| own - mean)
}

/// How much busier the busiest coordinator of a replicate is for its placement.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Excess {
    /// By this busy share, as theory has it.
    Load(f64),
    /// By this factor, since it has so many times the usual number of agents: for work without a closed form.
    Agents(f64),
}

impl Excess {
    /// That of a replicate; `None` if the placement is not random.
    pub fn of_placement(
        scenario: &Scenario,
        topology: &Topology,
        agent_count: u32,
        replicate: u32,
    ) -> Option<Excess> {
        let by_agents = || {
            let source = scenario.workload.arrivals.source(agent_count);
            let largest = |seed| {
                let station = topology.coordination.bottleneck(&scenario.costs, source, agent_count, seed)?;
                station.agent_counts.into_iter().max().map(f64::from)
            };
            let (own, mean) = own_and_mean(scenario, topology, agent_count, replicate, largest)?;
            Some(Excess::Agents(own / mean))
        };
        match is_of_tasks_alone(scenario) {
            true => excess_of_placement(scenario, topology, agent_count, replicate).map(Excess::Load),
            // The agents of a small role bring more work to their hub than others.
            false if scenario.roles.len() > 1 => None,
            false => by_agents(),
        }
    }

    /// As a busy share, where that of all replicates is `busy_ratio_mean`. Its mean over all placements is zero.
    pub fn load(self, busy_ratio_mean: f64) -> f64 {
        match self {
            Excess::Load(load) => load,
            Excess::Agents(_) if busy_ratio_mean >= SATURATED_RATIO => 0.0,
            Excess::Agents(factor) => busy_ratio_mean * (factor - 1.0),
        }
    }
}

/// A figure of the placement of a replicate, by its seed, and its mean over other placements.
fn own_and_mean(
    scenario: &Scenario,
    topology: &Topology,
    agent_count: u32,
    replicate: u32,
    figure: impl Fn(u64) -> Option<f64>,
) -> Option<(f64, f64)> {
    let draw_count = topology.coordination.draws_of_placement(agent_count);
    let placement_count = DRAW_COUNT_MAX.checked_div(draw_count)?.min(PLACEMENT_COUNT_MAX);
    if placement_count < PLACEMENT_COUNT_MIN {
        return None;
    }
    let own_seed = replicate_seed(scenario.seed, replicate);
    let own = figure(own_seed)?;
    // Each replicate has placements of its own, so that replicates stay independent.
    let others = (0..placement_count as u32).map(|other| figure(replicate_seed(own_seed, other)));
    let others = others.collect::<Option<Vec<f64>>>()?;
    Some((own, others.iter().sum::<f64>() / placement_count as f64))
}

/// The load of the busiest coordinator in a run of `seed`, at most 1.
fn load_of_placement(scenario: &Scenario, topology: &Topology, agent_count: u32, seed: u64) -> Option<f64> {
    if !is_of_tasks_alone(scenario) {
        return None;
    }
    let (plane, costs) = (&topology.coordination, &scenario.costs);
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
