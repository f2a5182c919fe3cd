//! Closed-form predictions for a topology at a given agent count.
//!
//! Charts show them as dashed lines next to the simulated values. A prediction uses the stations that the plane
//! declares, the means of the workload, and the means and variances of the service times. If the agents are divided
//! among several stations, the throughputs are added, and if that division is random, the runs are averaged.
//!
//! - A closed loop with one client per agent is an M/M/c//N queue (Gross and Harris, *Fundamentals of Queueing
//!   Theory*).
//! - Its capacity is c (Z + S) ÷ S agents, for c cores, the CPU time S per task and the time Z elsewhere. With open
//!   arrivals, utilization is rate × S ÷ c (Denning and Buzen 1978).
//! - Other service distributions use the Pollaczek–Khinchine wait. With processor sharing, only the mean matters
//!   (Baskett et al. 1975).
//!
//! Predictions include agent classes, heartbeats and the placement of agents on shards. There is none for problems,
//! several steps, named models, bodies, sessions, admission control, lost messages, request logs, several clients per
//! agent, classes divided among stations, short epochs or overloaded agents. With a provider, other stations have none.
//!
//! With N agents and the cycle time Z, these loads saturate a station at 1 per core. An operation's name stands for its
//! CPU time.
//!
//! - A work queue: N (put + fetch + completion + send) ÷ Z, plus empty polls.
//! - A log partition: N (appends + sends + ready messages) ÷ Z.
//! - A shared store: N (insert + query) ÷ Z.
//! - An inbox: (handle + send) × its message rate. That is (N − 1) × outcomes per cycle ÷ Z with broadcast, and fanout
//!   ÷ interval with gossip.
//! - A rendezvous agent whose bucket gets the fraction q of the tasks: N q (2 handle + fanout × send) ÷ Z.

mod client;
mod closed;
mod known_load;
mod open;
mod placement;
mod saturation;
mod slowdown;
mod stations;

use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::{Scenario, Topology};

pub(super) use self::client::Mix;
pub use self::known_load::{KnownLoad, known_loads};
pub(super) use self::open::is_surely_steady;
pub use self::placement::{Excess, excess_of_placement};
pub use self::saturation::saturation;
use self::stations::queues_only_at_stations;

/// The closed-form prediction for a topology at one agent count.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Prediction {
    /// The utilization of the bottleneck's cores.
    pub utilisation: f64,
    /// Tasks per second.
    pub throughput_hz: f64,
    /// Mean task latency in seconds, where there is a closed form for it.
    pub task_latency_s: Option<f64>,
}

/// Returns the prediction for `topology` at `agent_count` agents, or `None` if no closed form applies or there is no
/// steady state.
pub fn predict(scenario: &Scenario, topology: &Topology, agent_count: u32) -> Option<Prediction> {
    let Approximation { prediction, is_accurate } =
        approximation(scenario, topology, agent_count, Mix::Dealt(agent_count))?;
    is_accurate.then_some(prediction)
}

/// A prediction that may only be approximate.
#[derive(Clone, Copy, Debug)]
pub(super) struct Approximation {
    pub(super) prediction: Prediction,
    /// Whether it is accurate enough to be shown. If not, it is only used as a first guess for searches.
    pub(super) is_accurate: bool,
}

/// Returns the closed-form prediction, even if it is inaccurate.
pub(super) fn approximation(
    scenario: &Scenario,
    topology: &Topology,
    agent_count: u32,
    mix: Mix,
) -> Option<Approximation> {
    // Message loss with retries, and two stations in series, have no closed form here.
    if !queues_only_at_stations(scenario, topology, agent_count) || !scenario.models.is_empty() {
        return None;
    }
    // Agents with correlated step durations reach a hub in bursts. Nor do the formulas know streams or machines.
    if scenario.workload.task.round.is_some() || scenario.has_streams() || scenario.pools().vary() {
        return None;
    }
    match scenario.workload.arrivals {
        ArrivalPlan::Closed { .. } => closed::approximation(scenario, topology, agent_count, mix),
        ArrivalPlan::Open { .. } => open::approximation(scenario, topology, agent_count),
        // These arrival rates vary over time.
        ArrivalPlan::Bursts(_) | ArrivalPlan::Trace(_) | ArrivalPlan::Streams { .. } => None,
    }
}

/// Returns the weighted mean of (value, weight) pairs. The result is exact if all values are equal.
fn mean(weighted: impl Iterator<Item = (f64, f64)> + Clone) -> f64 {
    let first = weighted.clone().next().map_or(0.0, |(value, _)| value);
    let total: f64 = weighted.clone().map(|(_, weight)| weight).sum();
    first + weighted.map(|(value, weight)| (value - first) * weight).sum::<f64>() / total
}
