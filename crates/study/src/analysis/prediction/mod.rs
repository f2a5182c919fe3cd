//! Prediction: the closed form for a topology at a size.
//!
//! Charts show it dashed beside the simulation. It is computed from the stations that the plane states, from the means
//! of the workload, and from the means and variances of the demands. If stations of one kind divide the swarm, their
//! throughputs are added; if the division is random, the runs are averaged. Scenarios for which it does not hold have
//! no prediction: docs/explanation/theory.md has the list.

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
use self::stations::has_stations_alone;

/// The closed form for a topology at a size.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Prediction {
    /// Busy share of the bottleneck's cores.
    pub utilisation: f64,
    /// Tasks per second.
    pub throughput_hz: f64,
    /// Mean task latency in seconds, where there is a closed form for it.
    pub task_latency_s: Option<f64>,
}

/// The prediction for `topology` with `agent_count` agents; `None` if no closed form holds, or without a steady state.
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

/// The closed form, accurate or not.
pub(super) fn approximation(
    scenario: &Scenario,
    topology: &Topology,
    agent_count: u32,
    mix: Mix,
) -> Option<Approximation> {
    // There is no closed form here for lost messages and their retries, nor for two stations in a row.
    if !has_stations_alone(scenario, topology, agent_count) || scenario.provider.is_some() {
        return None;
    }
    // Agents with correlated decisions arrive at a hub together.
    if scenario.workload.task.round.is_some() {
        return None;
    }
    match scenario.workload.arrivals {
        ArrivalPlan::Closed { .. } => closed::approximation(scenario, topology, agent_count, mix),
        ArrivalPlan::Open { .. } => open::approximation(scenario, topology, agent_count),
        // Their rate changes all the time.
        ArrivalPlan::Bursts { .. } | ArrivalPlan::Trace(_) => None,
    }
}

/// The mean of values with their weights; exactly the first where all are equal to it.
fn mean(weighted: impl Iterator<Item = (f64, f64)> + Clone) -> f64 {
    let first = weighted.clone().next().map_or(0.0, |(value, _)| value);
    let total: f64 = weighted.clone().map(|(_, weight)| weight).sum();
    first + weighted.map(|(value, weight)| (value - first) * weight).sum::<f64>() / total
}
