//! The closed form for an open system, in which a station's utilization equals its offered load.

use ceiling_model::coordination::Bottleneck;
use ceiling_model::swarm::Assignment;
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::{Scenario, Topology};

use super::client::{Cycle, Mix};
use super::stations::{RunStations, has_only_simple_tasks, queues_only_at_stations, stations};
use super::{Approximation, Prediction, mean};
use crate::analysis::OpenQueue;

/// The safety factor on the predicted wait at a station when deciding that a steady state is certain.
const WAIT_MARGIN: f64 = 2.0;
/// The safety factor on the message handling time of an inbox when deciding that a steady state is certain.
const INBOX_MARGIN: f64 = 4.0;

/// Returns the prediction for open arrivals, marked as inaccurate if a station is overloaded. Returns `None` if the
/// agents are overloaded, because less work then reaches the stations.
pub(super) fn approximation(
    scenario: &Scenario,
    topology: &Topology,
    agent_count: u32,
) -> Option<Approximation> {
    let rate_hz = scenario.workload.arrivals.rate_hz(agent_count)?;
    let runs = stations(scenario, topology, agent_count)?;
    let keeps_up = |run: &RunStations| agents_keep_up(scenario, topology, agent_count, rate_hz, run, 0.0);
    if !runs.iter().all(keeps_up) {
        return None;
    }
    let load = station_load(&runs, agent_count, rate_hz);
    let prediction = Prediction { utilisation: load.min(1.0), throughput_hz: rate_hz, task_latency_s: None };
    Some(Approximation { prediction, is_accurate: load < 1.0 })
}

/// Returns the offered load of the most loaded station, averaged over the runs. Below 1, it equals the utilization.
pub(super) fn station_load(runs: &[RunStations], agent_count: u32, rate_hz: f64) -> f64 {
    let per_agent_hz = rate_hz / f64::from(agent_count);
    let load_of = |station: &Bottleneck| {
        let offered = |demand_s: f64| {
            let each = per_agent_hz * demand_s + station.background_cores_per_agent;
            f64::from(station.agent_count_max()) * each / f64::from(station.cores)
        };
        // Batching grows with the load. The unbatched demand applies at light load, but only the batched demand can
        // overload the station.
        let (batched, unbatched) = (offered(station.demand_s), offered(station.demand_s_alone));
        if batched < 1.0 { unbatched.min(1.0 - f64::EPSILON) } else { batched }
    };
    mean(runs.iter().map(|run| (run.iter().map(load_of).fold(0.0, f64::max), 1.0)))
}

/// Returns `true` if the agents can keep up with the arrivals. An agent is reserved from its instruction until its
/// result has been handled, including waits.
fn agents_keep_up(
    scenario: &Scenario,
    topology: &Topology,
    agent_count: u32,
    rate_hz: f64,
    run: &RunStations,
    wait_s: f64,
) -> bool {
    let cycle =
        run.iter().find_map(|station| Cycle::of(scenario, topology, station, Mix::Dealt(agent_count)));
    cycle.is_some_and(|cycle| {
        let on_path = run.iter().filter(|station| station.is_on_path);
        let visit_s = on_path.map(|station| station.demand_s).sum::<f64>() + wait_s;
        let max_hz = match topology.assignment {
            Assignment::AnyIdle => f64::from(agent_count) * cycle.rate(1.0, visit_s, |_| 1.0),
            // Each agent has its own tasks, so the slowest one saturates first.
            _ => {
                let slowest_s = cycle.outside(1.0).iter().map(|(_, at_s)| *at_s).fold(0.0, f64::max);
                f64::from(agent_count) / (slowest_s + visit_s)
            }
        };
        rate_hz < max_hz
    })
}

/// Returns `true` if an open system certainly has a steady state, because every load is known and below 1. Returns
/// `false` near a capacity that is only known approximately.
pub(in crate::analysis) fn is_surely_steady(
    scenario: &Scenario,
    topology: &Topology,
    agent_count: u32,
) -> bool {
    let ArrivalPlan::Open { gap, .. } = &scenario.workload.arrivals else { return false };
    let is_known =
        queues_only_at_stations(scenario, topology, agent_count) && has_only_simple_tasks(scenario);
    if !is_known || !scenario.models.is_empty() || scenario.workload.epoch.is_some() {
        return false;
    }
    let Some(rate_hz) = scenario.workload.arrivals.rate_hz(agent_count) else { return false };
    let Some(runs) = stations(scenario, topology, agent_count) else {
        return independent_agents_keep_up(scenario, topology, agent_count, rate_hz);
    };
    // The Allen–Cunneen approximation of the wait for non-exponential interarrival times.
    let wait_s = |station: &Bottleneck| {
        let fraction = f64::from(station.agent_count_max()) / f64::from(agent_count);
        let queue =
            OpenQueue { cores: station.cores, demand_s: station.demand_s, rate_hz: fraction * rate_hz };
        let time_s = queue.solve().time_s.unwrap_or(f64::INFINITY);
        let factor = (station.wait_factor + (gap.cv() * gap.cv() - 1.0) / 2.0).max(1.0);
        factor * (time_s - station.demand_s)
    };
    // In a tree, agents also wait for grants, so only single-station planes qualify.
    station_load(&runs, agent_count, rate_hz) < 1.0
        && runs.iter().all(|run| {
            let wait_s = WAIT_MARGIN * run.iter().map(wait_s).sum::<f64>();
            run.len() == 1 && agents_keep_up(scenario, topology, agent_count, rate_hz, run, wait_s)
        })
}

/// Returns `true` if, without a coordinator, the slowest agent and its inbox can keep up with their tasks.
fn independent_agents_keep_up(
    scenario: &Scenario,
    topology: &Topology,
    agent_count: u32,
    rate_hz: f64,
) -> bool {
    let slowest = scenario.classes.iter().map(|class| class.speed).fold(f64::INFINITY, f64::min);
    let decide_s = scenario.workload.solve_s_mean() / if slowest.is_finite() { slowest } else { 1.0 };
    let costs = &scenario.costs_of(topology);
    let message_s = (costs.send + costs.handle + costs.cpu_per_kib).as_s();
    let each_hz = rate_hz / f64::from(agent_count);
    each_hz * decide_s < 1.0 && each_hz * (costs.step_cpu.as_s() + INBOX_MARGIN * message_s) < 1.0
}
