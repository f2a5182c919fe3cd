//! Open: arrivals that do not wait for answers. The busy share of a station is its offered load.

use ceiling_model::coordination::Bottleneck;
use ceiling_model::swarm::Assignment;
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::{Scenario, Topology};

use super::client::{Cycle, Mix};
use super::stations::{OfRun, has_stations_alone, is_of_tasks_alone, stations};
use super::{Approximation, Prediction, mean};
use crate::analysis::OpenQueue;

/// Safety factor on the theoretical wait of agents at their station, for a steady state to be certain.
const WAIT_MARGIN: f64 = 2.0;
/// The same for the wait of messages at an inbox.
const INBOX_MARGIN: f64 = 4.0;

/// The closed form for an open process, not accurate if it is overloaded. `None` if the agents are overloaded, since
/// less work reaches the stations then.
pub(super) fn approximation(
    scenario: &Scenario,
    topology: &Topology,
    agent_count: u32,
) -> Option<Approximation> {
    let rate_hz = scenario.workload.arrivals.rate_hz(agent_count)?;
    let runs = stations(scenario, topology, agent_count)?;
    let keeps_up = |run: &OfRun| agents_keep_up(scenario, topology, agent_count, rate_hz, run, 0.0);
    if !runs.iter().all(keeps_up) {
        return None;
    }
    let load = station_load(&runs, agent_count, rate_hz);
    let prediction = Prediction { utilisation: load.min(1.0), throughput_hz: rate_hz, task_latency_s: None };
    Some(Approximation { prediction, is_accurate: load < 1.0 })
}

/// The offered load of the busiest station, averaged over the runs. Below 1 it is the busy share.
pub(super) fn station_load(runs: &[OfRun], agent_count: u32, rate_hz: f64) -> f64 {
    let per_agent_hz = rate_hz / f64::from(agent_count);
    let of_station = |station: &Bottleneck| {
        let asked = |demand_s: f64| {
            let each = per_agent_hz * demand_s + station.background_cores_per_agent;
            f64::from(station.agent_count_max()) * each / f64::from(station.cores)
        };
        // What is done for several steps at a time is so before it is too much.
        let (together, alone) = (asked(station.demand_s), asked(station.demand_s_alone));
        if together < 1.0 { alone.min(1.0 - f64::EPSILON) } else { together }
    };
    mean(runs.iter().map(|run| (run.iter().map(of_station).fold(0.0, f64::max), 1.0)))
}

/// Whether the agents have time for all tasks. An agent is reserved from its instruction until its result has been
/// handled, waits included.
fn agents_keep_up(
    scenario: &Scenario,
    topology: &Topology,
    agent_count: u32,
    rate_hz: f64,
    run: &OfRun,
    wait_s: f64,
) -> bool {
    let cycle =
        run.iter().find_map(|station| Cycle::of(scenario, topology, station, Mix::Dealt(agent_count)));
    cycle.is_some_and(|cycle| {
        let on_path = run.iter().filter(|station| station.is_on_path);
        let visit_s = on_path.map(|station| station.demand_s).sum::<f64>() + wait_s;
        let most_hz = match topology.assignment {
            Assignment::AnyIdle => f64::from(agent_count) * cycle.rate(1.0, visit_s, |_| 1.0),
            // Each has tasks of its own, so the slowest saturates first.
            _ => {
                let slowest_s = cycle.outside(1.0).iter().map(|(_, at_s)| *at_s).fold(0.0, f64::max);
                f64::from(agent_count) / (slowest_s + visit_s)
            }
        };
        rate_hz < most_hz
    })
}

/// Whether an open process certainly has a steady state: every load is known, and below 1. It is `false` close to a
/// capacity that is only known approximately.
pub(in crate::analysis) fn is_surely_steady(
    scenario: &Scenario,
    topology: &Topology,
    agent_count: u32,
) -> bool {
    let ArrivalPlan::Open { gap, .. } = &scenario.workload.arrivals else { return false };
    let is_known = has_stations_alone(scenario, topology, agent_count) && is_of_tasks_alone(scenario);
    if !is_known || scenario.provider.is_some() || scenario.workload.epoch.is_some() {
        return false;
    }
    let Some(rate_hz) = scenario.workload.arrivals.rate_hz(agent_count) else { return false };
    let Some(runs) = stations(scenario, topology, agent_count) else {
        return agents_alone_keep_up(scenario, agent_count, rate_hz);
    };
    // Allen and Cunneen's approximation of a wait with gaps that are not exponential.
    let wait_s = |station: &Bottleneck| {
        let share = f64::from(station.agent_count_max()) / f64::from(agent_count);
        let queue = OpenQueue { cores: station.cores, demand_s: station.demand_s, rate_hz: share * rate_hz };
        let time_s = queue.solve().time_s.unwrap_or(f64::INFINITY);
        let factor = (station.wait_factor + (gap.cv() * gap.cv() - 1.0) / 2.0).max(1.0);
        factor * (time_s - station.demand_s)
    };
    // Of a tree, agents wait for grants as well.
    station_load(&runs, agent_count, rate_hz) < 1.0
        && runs.iter().all(|run| {
            let wait_s = WAIT_MARGIN * run.iter().map(wait_s).sum::<f64>();
            run.len() == 1 && agents_keep_up(scenario, topology, agent_count, rate_hz, run, wait_s)
        })
}

/// Whether agents without a coordinator have time for their tasks, even the slowest, and their inboxes, too.
fn agents_alone_keep_up(scenario: &Scenario, agent_count: u32, rate_hz: f64) -> bool {
    let slowest = scenario.classes.iter().map(|class| class.speed).fold(f64::INFINITY, f64::min);
    let decide_s = scenario.workload.solve_s_mean() / if slowest.is_finite() { slowest } else { 1.0 };
    let costs = &scenario.costs;
    let message_s = (costs.send + costs.handle + costs.cpu_per_kib).as_s();
    let each_hz = rate_hz / f64::from(agent_count);
    each_hz * decide_s < 1.0 && each_hz * (costs.step_cpu.as_s() + INBOX_MARGIN * message_s) < 1.0
}
