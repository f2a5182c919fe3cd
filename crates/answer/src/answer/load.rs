//! A load as a number with its axis.

use ceiling_experiment::analysis::Estimate;
use ceiling_scenario::{ScaledStream, Scenario};
use ceiling_search::search::what_if::Searched;
use serde::Serialize;

/// What the value of a load stands for.
#[derive(Clone, Debug, PartialEq)]
pub enum Axis {
    /// The agent count.
    Agents,
    /// The agent count, if each agent stands for a user.
    Users,
    /// Requests per second.
    Rate,
    /// The rate of requests, in the unit that its scenario has.
    Requests {
        /// Such as `/min`.
        unit: String,
    },
    /// The common factor of these streams, which is 1 in the file.
    Factor(Vec<ScaledStream>),
    /// A scenario key.
    Key {
        /// Its path.
        key: String,
        /// Its unit, which may be empty.
        unit: String,
    },
}

/// A value on an [`Axis`].
#[derive(Clone, Debug, PartialEq)]
pub struct Load {
    /// The value.
    pub value: f64,
    /// What it stands for.
    pub axis: Axis,
    /// The agents that serve it, unless they are the value, or their number is only assumed.
    pub agent_count: Option<u32>,
}

/// Where a fact was observed, as far as the verdict does not say so.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Place {
    /// The load.
    pub load: Option<Load>,
    /// The values of a sweep's axes.
    pub combination: Option<String>,
}

/// A value with its 95 % interval.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct Interval {
    /// The estimate.
    pub value: f64,
    /// The lower end.
    pub lower: f64,
    /// The upper end.
    pub upper: f64,
}

impl Axis {
    /// What the agent count of a scenario counts.
    pub fn of_count(scenario: &Scenario) -> Axis {
        if scenario.agents_are_users() { Axis::Users } else { Axis::Agents }
    }

    /// The axis of a search.
    pub fn of_search(scenario: &Scenario, searched: &Searched) -> Axis {
        match searched {
            Searched::Agents => Axis::of_count(scenario),
            Searched::Load(key) if !key.streams.is_empty() => Axis::Factor(key.streams.clone()),
            Searched::Load(key)
                if key.is_total_rate()
                    && !scenario.has_streams()
                    && (scenario.recording.is_some() || scenario.agents.are_as_needed()) =>
            {
                Axis::Requests { unit: key.unit.clone() }
            }
            Searched::Load(key) | Searched::Need(key, _) => {
                Axis::Key { key: key.key.clone(), unit: key.unit.clone() }
            }
        }
    }

    /// Whether its values are agent counts.
    pub fn is_count(&self) -> bool {
        matches!(self, Axis::Agents | Axis::Users)
    }

    /// Whether it is the load of a replay: its users, or its arrival rate.
    pub fn is_of_recorded_load(&self, scenario: &Scenario) -> bool {
        matches!(self, Axis::Requests { .. }) && scenario.recording.is_some()
            || self.is_count() && scenario.replay().counts_users()
    }

    /// The load with this value.
    pub fn at(&self, value: impl Into<f64>) -> Load {
        Load { value: value.into(), axis: self.clone(), agent_count: None }
    }
}

impl Load {
    /// The load of a scenario at an agent count. It is the rate of open arrivals that are recorded, or have no agents.
    pub fn of_count(scenario: &Scenario, agent_count: u32) -> Load {
        if scenario.has_streams() && scenario.agents.are_as_needed() {
            return Axis::Factor(Vec::new()).at(1.0);
        }
        let is_rate = scenario.agents.are_as_needed()
            || scenario.recording.is_some() && !scenario.replay().counts_users();
        match scenario.workload.arrivals.rate_hz(agent_count).filter(|hz| is_rate && *hz > 0.0) {
            Some(rate_hz) => Axis::Rate.at(rate_hz).served_by(scenario, agent_count),
            None => Axis::of_count(scenario).at(agent_count),
        }
    }

    /// Adds the agents, if they are neither the value nor assumed.
    pub(super) fn served_by(self, scenario: &Scenario, agent_count: u32) -> Load {
        let is_named = match self.axis {
            Axis::Agents | Axis::Users => false,
            Axis::Key { .. } => !scenario.agents.are_as_needed(),
            Axis::Factor(_) => !scenario.agents.are_as_needed() && !scenario.grows_with_agents(),
            Axis::Rate | Axis::Requests { .. } => {
                scenario.recording.is_some() && !scenario.assumes_agents(agent_count)
            }
        };
        Load { agent_count: is_named.then_some(agent_count), ..self }
    }
}

impl Interval {
    /// The interval within `half_width` of `value`. It ends at zero.
    pub fn around(value: f64, half_width: f64) -> Interval {
        Interval { value, lower: (value - half_width).max(0.0), upper: value + half_width }
    }

    /// The interval of an estimate.
    pub fn of(estimate: Estimate) -> Interval {
        Interval::around(estimate.mean, estimate.half_width.unwrap_or(0.0))
    }
}
