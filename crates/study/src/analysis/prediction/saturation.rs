//! Saturation: the size at which the asymptotes meet: a station would be busy all the time if nothing ever waited.

use ceiling_model::coordination::{Bottleneck, CoordinationPlane};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::{Scenario, Topology};

use super::super::{saturation_agents, saturation_agents_growing};
use super::client::{Cycle, Mix};
use super::mean;
use super::open::{approximation, station_load};
use super::slowdown::Slowdowns;
use super::stations::{bottlenecks, has_stations_alone, is_of_tasks_alone, stations};

/// The largest size at which saturation is searched for.
const AGENT_COUNT_MAX: u32 = 1 << 20;

/// The number of agents at which `topology` saturates first, its bottleneck or the provider that all call.
pub fn saturation(scenario: &Scenario, topology: &Topology) -> Option<f64> {
    if !scenario.is_undisturbed() {
        return None;
    }
    let bounds = [saturation_of_plane(scenario, topology), saturation_of_provider(scenario, topology)];
    bounds.into_iter().flatten().reduce(f64::min)
}

/// Where the bottleneck of a plane saturates, if the load grows with the size.
fn saturation_of_plane(scenario: &Scenario, topology: &Topology) -> Option<f64> {
    if !has_stations_alone(scenario, topology, 1) {
        return None;
    }
    match scenario.workload.arrivals {
        ArrivalPlan::Closed { .. } => saturation_by_clients(scenario, topology),
        _ => saturation_by_rate(scenario, topology),
    }
}

/// N* = c(Z+S)/S for closed clients. If clients differ, their loads are added. If stations divide the swarm or have
/// background load, or if a demand grows with the size, it is the smallest swarm with which the busiest station
/// saturates, averaged over the runs.
fn saturation_by_clients(scenario: &Scenario, topology: &Topology) -> Option<f64> {
    let of_size = |agent_count| Some(bottlenecks(scenario, topology, agent_count)?.swap_remove(0));
    let (small, large) = (of_size(1)?, of_size(2)?);
    if small.demand_s <= 0.0 {
        return None;
    }
    let is_divided = small.agent_counts.len() > 1
        || large.agent_counts.len() > 1
        || small.background_cores_per_agent != large.background_cores_per_agent;
    let cycle = Cycle::of(scenario, topology, &small, Mix::InProportion)?;
    let is_plain = cycle.is_alike() && scenario.workload.epoch.is_none();
    let Bottleneck { cores, demand_s, background_cores_per_agent: background, .. } = small;
    let growth_s = large.demand_s - demand_s;
    if is_divided || (growth_s != 0.0 && !(is_plain && background <= 0.0)) {
        return smallest_saturated(|agent_count| load_of_clients(scenario, topology, agent_count));
    }
    let outside_s = cycle.outside(1.0)[0].1;
    if growth_s != 0.0 {
        return Some(saturation_agents_growing(cores, demand_s - growth_s, growth_s, outside_s));
    }
    if is_plain && small.is_on_path {
        return Some(saturation_agents(cores, demand_s, outside_s, background));
    }
    Some(f64::from(cores) / demanded_cores(scenario, &cycle, &small)?)
}

/// The smallest swarm whose arrivals overload the busiest station, if the rate grows with the size.
fn saturation_by_rate(scenario: &Scenario, topology: &Topology) -> Option<f64> {
    let rate_of = |agent_count| scenario.workload.arrivals.rate_hz(agent_count);
    let (small, large) = (stations(scenario, topology, 1)?, stations(scenario, topology, 2)?);
    if rate_of(2)? <= rate_of(1)? || small[0].iter().all(|station| station.demand_s <= 0.0) {
        return None;
    }
    let first = &small[0][0];
    let is_one = |runs: &[Vec<Bottleneck>]| {
        runs.len() == 1 && runs[0].len() == 1 && runs[0][0].agent_counts.len() == 1
    };
    let is_same = is_one(&small)
        && is_one(&large)
        && large[0][0].demand_s == first.demand_s
        && large[0][0].background_cores_per_agent == first.background_cores_per_agent;
    let found = if is_same {
        let each = rate_of(1)? * first.demand_s + first.background_cores_per_agent;
        Some(f64::from(first.cores) / each)
    } else {
        smallest_saturated(|agent_count| {
            Some(station_load(
                &stations(scenario, topology, agent_count)?,
                agent_count,
                rate_of(agent_count)?,
            ))
        })
    };
    // Overloaded agents keep tasks from the stations.
    found.filter(|size| approximation(scenario, topology, size.max(1.0) as u32).is_some())
}

/// The smallest swarm with which a load that grows with it is 1 or more.
fn smallest_saturated(load: impl Fn(u32) -> Option<f64>) -> Option<f64> {
    let mut above = 1;
    while load(above)? < 1.0 {
        above = Some(above * 2).filter(|above| *above <= AGENT_COUNT_MAX)?;
    }
    let mut below = above / 2;
    while above - below > 1 {
        let middle = below.midpoint(above);
        *(if load(middle)? < 1.0 { &mut below } else { &mut above }) = middle;
    }
    Some(f64::from(above))
}

/// The load of closed clients on the busiest station if nothing waits, averaged over the runs: 1 is its capacity.
pub(super) fn load_of_clients(scenario: &Scenario, topology: &Topology, agent_count: u32) -> Option<f64> {
    let of_run = |bottleneck: &Bottleneck| {
        load_of_clients_on(scenario, topology, agent_count, bottleneck).map(|load| (load, 1.0))
    };
    let loads = bottlenecks(scenario, topology, agent_count)?;
    let loads = loads.iter().map(of_run).collect::<Option<Vec<(f64, f64)>>>()?;
    Some(mean(loads.into_iter()))
}

/// The same of the stations of one run.
pub(super) fn load_of_clients_on(
    scenario: &Scenario,
    topology: &Topology,
    agent_count: u32,
    bottleneck: &Bottleneck,
) -> Option<f64> {
    let cycle = Cycle::of(scenario, topology, bottleneck, Mix::Dealt(agent_count))?;
    if bottleneck.agent_counts.len() > 1 && !cycle.is_alike() {
        return None;
    }
    let agents = f64::from(bottleneck.agent_count_max());
    Some(agents * demanded_cores(scenario, &cycle, bottleneck)? / f64::from(bottleneck.cores))
}

/// Cores of a station that a client and its agent keep busy if nobody waits.
fn demanded_cores(scenario: &Scenario, cycle: &Cycle, bottleneck: &Bottleneck) -> Option<f64> {
    let Bottleneck { demand_s, background_cores_per_agent, is_on_path, .. } = *bottleneck;
    let visit_s = if is_on_path { demand_s } else { 0.0 };
    let slowdowns = Slowdowns::of(scenario, cycle.decide_s())?;
    let busy = slowdowns.mean(|slowdown| cycle.rate(slowdown, visit_s, |_| demand_s));
    Some(busy + background_cores_per_agent)
}

/// The size at which the provider saturates, by its concurrency or by its tokens, if agents wait for nothing else.
fn saturation_of_provider(scenario: &Scenario, topology: &Topology) -> Option<f64> {
    let law = scenario.provider.as_ref()?;
    let workload = &scenario.workload;
    if !is_of_tasks_alone(scenario) || topology.transport.loss_ratio > 0.0 {
        return None;
    }
    let tokens = law.tokens.zip(workload.tokens_mean());
    let tokens_of_task = tokens.map(|(limit, tokens)| tokens * 60.0 / f64::from(limit.per_minute));
    let share_of_request = law.requests.map(|limit| 60.0 / f64::from(limit.per_minute));
    let concurrency = law.concurrency_at_full_speed();
    let shares = match &workload.arrivals {
        ArrivalPlan::Closed { .. } => {
            let (cycle, visit_s) = match bottlenecks(scenario, topology, 1) {
                Some(bottlenecks) => {
                    let cycle = Cycle::of(scenario, topology, &bottlenecks[0], Mix::InProportion)?;
                    (cycle, bottlenecks[0].demand_s)
                }
                // The time of messages between peers is in no bottleneck.
                None if !matches!(topology.coordination, CoordinationPlane::Independent(_)) => return None,
                None => (Cycle::alone(scenario)?, 0.0),
            };
            let slowdowns = Slowdowns::of(scenario, cycle.decide_s())?;
            let mean = |of: &dyn Fn(f64) -> f64| slowdowns.mean(|slowdown| cycle.rate(slowdown, visit_s, of));
            [
                concurrency.map(|calls| mean(&|decide_s| decide_s) / calls),
                tokens_of_task.map(|share| mean(&|_| share)),
                share_of_request.map(|share| mean(&|_| share)),
            ]
        }
        arrivals => {
            let (one_hz, two_hz) = (arrivals.rate_hz(1)?, arrivals.rate_hz(2)?);
            if two_hz <= one_hz {
                return None;
            }
            let are_alike = scenario.classes.is_empty() && workload.epoch.is_none();
            let by_calls = concurrency.filter(|_| are_alike);
            [
                by_calls.map(|calls| one_hz * workload.solve_s_mean() / calls),
                tokens_of_task.map(|share| one_hz * share),
                share_of_request.map(|share| one_hz * share),
            ]
        }
    };
    // The part of the provider that each agent uses.
    shares.into_iter().flatten().reduce(f64::max).map(|share| 1.0 / share)
}
