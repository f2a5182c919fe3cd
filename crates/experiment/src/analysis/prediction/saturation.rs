//! Predicts capacity: the agent count at which a station would reach 100 % utilization if there were no queueing.

use ceiling_model::coordination::Bottleneck;
use ceiling_model::swarm::Counted;
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::{Scenario, Topology};

use super::super::{saturation_agents, saturation_agents_growing};
use super::client::{Cycle, Mix};
use super::mean;
use super::open::{approximation, station_load};
use super::slowdown::Slowdowns;
use super::stations::{
    bottlenecks, has_only_simple_tasks, is_undisturbed, queues_only_at_stations, stations,
};

/// The largest agent count that the search for saturation considers.
const AGENT_COUNT_MAX: u32 = 1 << 20;

/// Returns the agent count at which the bottleneck station of `topology` or the provider saturates, whichever comes
/// first.
pub fn saturation(scenario: &Scenario, topology: &Topology) -> Option<f64> {
    if !is_undisturbed(scenario) {
        return None;
    }
    let bounds = [saturation_of_plane(scenario, topology), saturation_of_provider(scenario, topology)];
    bounds.into_iter().flatten().reduce(f64::min)
}

/// Returns the agent count at which the plane's bottleneck saturates, if the load grows with the agent count.
fn saturation_of_plane(scenario: &Scenario, topology: &Topology) -> Option<f64> {
    if !queues_only_at_stations(scenario, topology, 1) {
        return None;
    }
    match scenario.workload.arrivals {
        ArrivalPlan::Closed { .. } => saturation_by_clients(scenario, topology),
        _ => saturation_by_rate(scenario, topology),
    }
}

/// Returns N* = c(Z+S)/S for closed-loop clients, adding the loads of heterogeneous clients.
///
/// If the agents are divided among stations, or if the background load or the demand depends on the agent count, the
/// result is the smallest agent count that saturates the most loaded station, averaged over the runs.
fn saturation_by_clients(scenario: &Scenario, topology: &Topology) -> Option<f64> {
    let bottleneck_at = |agent_count| Some(bottlenecks(scenario, topology, agent_count)?.swap_remove(0));
    let (small, large) = (bottleneck_at(1)?, bottleneck_at(2)?);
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

/// Returns the smallest agent count whose arrivals overload a station, if the arrival rate grows with the agent count.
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
    // If the agents are overloaded first, the full load never reaches the stations.
    found.filter(|size| approximation(scenario, topology, size.max(1.0) as u32).is_some())
}

/// Returns the smallest agent count at which the increasing function `load` reaches 1.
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

/// Returns the load that closed-loop clients would put on the most loaded station without queueing, averaged over the
/// runs. A load of 1 saturates it.
pub(super) fn load_of_clients(scenario: &Scenario, topology: &Topology, agent_count: u32) -> Option<f64> {
    let run_load = |bottleneck: &Bottleneck| {
        load_of_clients_on(scenario, topology, agent_count, bottleneck).map(|load| (load, 1.0))
    };
    let loads = bottlenecks(scenario, topology, agent_count)?;
    let loads = loads.iter().map(run_load).collect::<Option<Vec<(f64, f64)>>>()?;
    Some(mean(loads.into_iter()))
}

/// Returns the load that closed-loop clients would put on `bottleneck` in a single run without queueing.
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

/// Returns the number of station cores that one client and its agent keep busy without queueing.
fn demanded_cores(scenario: &Scenario, cycle: &Cycle, bottleneck: &Bottleneck) -> Option<f64> {
    let Bottleneck { demand_s, background_cores_per_agent, is_on_path, .. } = *bottleneck;
    let visit_s = if is_on_path { demand_s } else { 0.0 };
    let slowdowns = Slowdowns::of(scenario, cycle.decide_s())?;
    let busy = slowdowns.mean(|slowdown| cycle.rate(slowdown, visit_s, |_| demand_s));
    Some(busy + background_cores_per_agent)
}

/// Returns the agent count at which the provider reaches its concurrency, token or request limit, assuming no other
/// queueing.
fn saturation_of_provider(scenario: &Scenario, topology: &Topology) -> Option<f64> {
    let model = scenario.called_models()?;
    let workload = &scenario.workload;
    if !has_only_simple_tasks(scenario) || topology.transport.loss_ratio > 0.0 {
        return None;
    }
    let tokens = model.allowed_per_minute(Counted::Tokens).zip(workload.tokens_mean());
    let fraction_per_task = tokens.map(|(limit, tokens)| tokens * 60.0 / limit);
    let fraction_per_request = model.allowed_per_minute(Counted::Requests).map(|limit| 60.0 / limit);
    let concurrency = model.servers[0].concurrency_at_full_speed();
    let fractions = match &workload.arrivals {
        ArrivalPlan::Closed { .. } => {
            let (cycle, visit_s) = match bottlenecks(scenario, topology, 1) {
                Some(bottlenecks) => {
                    let cycle = Cycle::of(scenario, topology, &bottlenecks[0], Mix::InProportion)?;
                    (cycle, bottlenecks[0].demand_s)
                }
                // The cycle time is unknown here, because no station accounts for the messages between peers.
                None if !topology.coordination.description().is_baseline => return None,
                None => (Cycle::alone(scenario, topology)?, 0.0),
            };
            let slowdowns = Slowdowns::of(scenario, cycle.decide_s())?;
            let mean = |of: &dyn Fn(f64) -> f64| slowdowns.mean(|slowdown| cycle.rate(slowdown, visit_s, of));
            [
                concurrency.map(|calls| mean(&|decide_s| decide_s) / calls),
                fraction_per_task.map(|fraction| mean(&|_| fraction)),
                fraction_per_request.map(|fraction| mean(&|_| fraction)),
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
                fraction_per_task.map(|fraction| one_hz * fraction),
                fraction_per_request.map(|fraction| one_hz * fraction),
            ]
        }
    };
    // Each entry is the fraction of one provider limit that a single agent uses.
    fractions.into_iter().flatten().reduce(f64::max).map(|fraction| 1.0 / fraction)
}
