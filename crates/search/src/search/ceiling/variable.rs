//! The variable of a search: either the agent count or the value of a scenario key.

use std::borrow::Cow;

use ceiling_experiment::run::CellResult;
use ceiling_model::swarm::Headcount;
use ceiling_scenario::Scenario;

use super::early_run::EarlyRuns;
use super::length::{Length, Volume};

/// A scenario that depends on one number.
pub(super) trait Variable {
    /// Returns the scenario and its agent count at a value, or `None` if the value is not allowed.
    fn at(&self, value: f64) -> Option<(Cow<'_, Scenario>, u32)>;

    /// Returns the value and the agent count of the smallest swarm, which is the reference for the efficiency at
    /// `value`.
    fn of_smallest(&self, value: f64) -> Option<(f64, u32)>;

    /// Whether twice `value` has more arrivals or clients.
    fn adds_load_at(&self, value: f64) -> bool {
        let load = |value: f64| {
            let (scenario, agent_count) = self.at(value)?;
            let arrivals = &scenario.workload.arrivals;
            Some(arrivals.rate_hz(agent_count).unwrap_or_else(|| arrivals.client_count(agent_count) as f64))
        };
        load(value).zip(load(2.0 * value)).is_some_and(|(one, other)| other > one)
    }

    /// Returns an upper bound on the volume of a run after the value grows by `factor`.
    fn grown(&self, volume: Volume, factor: f64) -> Volume {
        Volume { event_count: factor * volume.event_count, ..volume }
    }

    /// Returns `true` if agent utilization is roughly independent of the value.
    fn has_constant_agent_utilization(&self) -> bool {
        false
    }

    /// Returns `true` if the value is the number of agents that a fixed load needs.
    fn is_need(&self) -> bool {
        false
    }

    /// Returns the required run length, if the runs are compared with those of another search.
    fn length(&self) -> Option<Length> {
        None
    }

    /// The runs that are known before the search starts.
    fn early_runs(&self) -> EarlyRuns {
        EarlyRuns::default()
    }
}

/// The range of a variable.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Range {
    /// The smallest allowed value.
    pub(super) min: f64,
    /// The largest allowed value.
    pub(super) max: f64,
    /// Whether only whole numbers are allowed.
    pub(super) is_whole: bool,
}

impl Range {
    /// Rounds and clamps `value` to the nearest allowed value.
    pub(super) fn nearest(&self, value: f64) -> f64 {
        let value = if self.is_whole { libm::round(value) } else { in_six_digits(value) };
        value.clamp(self.min, self.max)
    }

    /// The allowed value that differs from `value` by `ratio`, or else the next one. `None` at the end of the range.
    pub(super) fn step(&self, value: f64, ratio: f64, is_upward: bool) -> Option<f64> {
        let least = if self.is_whole { 1.0 } else { 1e-5 * value };
        let next = match is_upward {
            true => (value * (1.0 + ratio)).max(value + least),
            false => (value / (1.0 + ratio)).min(value - least),
        };
        Some(self.nearest(next)).filter(|next| *next != value)
    }
}

/// Rounds to six digits, so that the value is short in a scenario.
fn in_six_digits(value: f64) -> f64 {
    ceiling_numbers::rounded(value, 6)
}

/// The variable for a search over the agent count.
pub(super) struct Size<'a> {
    pub(super) scenario: &'a Scenario,
    pub(super) length: Option<Length>,
    /// Finished runs of this scenario.
    pub(super) grid: &'a [CellResult],
}

impl<'a> Size<'a> {
    pub(super) fn of(scenario: &'a Scenario) -> Self {
        Size { scenario, length: None, grid: &[] }
    }
}

impl Variable for Size<'_> {
    fn at(&self, value: f64) -> Option<(Cow<'_, Scenario>, u32)> {
        // A need is a whole number of machines, so the agents that do not fill one add nothing.
        let step = if self.is_need() { self.scenario.agent_step() } else { 1 };
        let agent_count = (value as u32 / step).max(1) * step;
        self.scenario.can_hold(agent_count).then_some((Cow::Borrowed(self.scenario), agent_count))
    }

    fn of_smallest(&self, _: f64) -> Option<(f64, u32)> {
        let smallest = self.scenario.agent_count_min();
        Some((f64::from(smallest), smallest))
    }

    fn grown(&self, volume: Volume, factor: f64) -> Volume {
        // Heartbeats and polls grow with the agents even where the work does not.
        let with_same_work = Volume { event_count: factor.max(1.0) * volume.event_count, ..volume };
        if self.scenario.grows_with_agents() { volume.scaled(factor) } else { with_same_work }
    }

    fn has_constant_agent_utilization(&self) -> bool {
        let all_grow = self.scenario.roles.iter().all(|role| matches!(role.headcount, Headcount::Share(_)));
        all_grow && self.scenario.grows_with_agents() && !self.scenario.cascades().has_growing_posts()
    }

    fn is_need(&self) -> bool {
        !self.scenario.grows_with_agents()
    }

    fn length(&self) -> Option<Length> {
        self.length
    }

    fn early_runs(&self) -> EarlyRuns {
        EarlyRuns::of_grid(self.scenario, self.grid)
    }
}
