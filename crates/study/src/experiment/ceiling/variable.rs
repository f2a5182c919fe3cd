//! Variable: what a search varies, which is the size of the swarm or a value of the scenario.

use std::borrow::Cow;

use ceiling_model::swarm::Headcount;
use ceiling_scenario::Model;

use super::length::{Length, Volume};

/// A scenario that depends on one number.
pub(super) trait Variable {
    /// The scenario at a value, and the size of its swarm; `None` if the scenario does not allow the value.
    fn at(&self, value: f64) -> Option<(Cow<'_, Model>, u32)>;

    /// The smallest swarm with which that at `value` is compared: the value at which it is run, and its size.
    fn of_smallest(&self, value: f64) -> Option<(f64, u32)>;

    /// The volume of a run, at most, if the value grows by a factor.
    fn grown(&self, volume: Volume, factor: f64) -> Volume {
        Volume { event_count: factor * volume.event_count, ..volume }
    }

    /// Whether agents are about as busy at any value.
    fn keeps_agents_as_busy(&self) -> bool {
        false
    }

    /// The length that all runs must have, if they are compared with those of another search.
    fn length(&self) -> Option<Length> {
        None
    }
}

/// The range of a variable.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Range {
    /// The least.
    pub(super) min: f64,
    /// The largest.
    pub(super) max: f64,
    /// Whether only whole numbers are allowed.
    pub(super) is_whole: bool,
}

impl Range {
    /// The nearest value of the range.
    pub(super) fn nearest(&self, value: f64) -> f64 {
        let value = if self.is_whole { libm::round(value) } else { in_six_digits(value) };
        value.clamp(self.min, self.max)
    }
}

/// Rounds to six digits, so that the value is short in a scenario.
fn in_six_digits(value: f64) -> f64 {
    ceiling_numbers::rounded(value, 6)
}

/// The size of the swarm itself.
pub(super) struct Size<'a> {
    pub(super) scenario: &'a Model,
    pub(super) length: Option<Length>,
}

impl<'a> Size<'a> {
    pub(super) fn of(scenario: &'a Model) -> Self {
        Size { scenario, length: None }
    }
}

impl Variable for Size<'_> {
    fn at(&self, value: f64) -> Option<(Cow<'_, Model>, u32)> {
        let agent_count = value as u32;
        self.scenario.can_hold(agent_count).then_some((Cow::Borrowed(self.scenario), agent_count))
    }

    fn of_smallest(&self, _: f64) -> Option<(f64, u32)> {
        let smallest = self.scenario.agent_count_min();
        Some((f64::from(smallest), smallest))
    }

    fn grown(&self, volume: Volume, factor: f64) -> Volume {
        // Heartbeats and polls grow with the agents even where the work does not.
        let of_same_work = Volume { event_count: factor.max(1.0) * volume.event_count, ..volume };
        if self.scenario.grows_with_agents() { volume.scaled(factor) } else { of_same_work }
    }

    fn keeps_agents_as_busy(&self) -> bool {
        let all_grow = self.scenario.roles.iter().all(|role| matches!(role.headcount, Headcount::Share(_)));
        all_grow && self.scenario.grows_with_agents()
    }

    fn length(&self) -> Option<Length> {
        self.length
    }
}
