//! Chooses the one load at which a topology's latency, losses, cost and wrong answers are compared.
//!
//! It is the stated target of a plan, or else the hardest of the user's own loads that the baseline supports. If the baseline
//! supports none of them, it lies a fifth within the baseline's ceiling.

use ceiling_model::workload::{ArrivalPlan, OpenRate};
use ceiling_numbers::rounded;
use ceiling_scenario::{Loaded, Scenario};
use ceiling_search::judge::Support;

use super::growth;
use super::saved_ceilings::{SavedCeiling, Variable};

/// A load that the user has not stated is this fraction of the ceiling.
const CEILING_RATIO: f64 = 0.8;

/// The common load of one topology.
#[derive(Clone, Debug)]
pub(super) struct CommonLoad {
    /// The agents of each side. They differ only if they serve a fixed load.
    pub(super) agent_counts: [u32; 2],
    /// The total arrival rate of each side, unless it keeps its own.
    pub(super) rates_hz: Option<[f64; 2]>,
    /// The load in the unit of the ceiling, if that has one for both sides.
    pub(super) value: Option<f64>,
    pub(super) stated: StatedLoad,
    /// The index of its cell in the study, once it has runs.
    pub(super) cell: Option<usize>,
    /// The verdict of each side, if the comparison has simulated it.
    pub(super) supports: Option<[Support; 2]>,
}

/// A load at which both sides run, as the user knows it.
#[derive(Clone, Copy, Debug)]
pub struct StatedLoad {
    /// The agents of each side, unless they come as needed.
    pub agent_counts: [Option<u32>; 2],
    /// Whether they are called users.
    pub counts_users: bool,
    /// The requests per second in the peak phase, if the load is a rate.
    pub peak_hz: Option<f64>,
    /// That rate of the new side, if it keeps a higher one.
    pub new_peak_hz: Option<f64>,
}

impl CommonLoad {
    /// The load of both scenarios with `agent_count` agents, or with agents `as_needed`.
    pub(super) fn of_count(base: &SavedCeiling, agent_count: u32, as_needed: [bool; 2]) -> CommonLoad {
        let is_count = base.variable == Variable::Count;
        CommonLoad {
            agent_counts: [agent_count; 2],
            rates_hz: None,
            value: is_count.then_some(agent_count.into()),
            stated: StatedLoad {
                agent_counts: as_needed.map(|is_as_needed| (!is_as_needed).then_some(agent_count)),
                counts_users: base.unit == "users",
                peak_hz: None,
                new_peak_hz: None,
            },
            cell: None,
            supports: None,
        }
    }

    /// Chooses a load to simulate. `counts` has the agent counts that each side states, and `target` that of a plan.
    pub(super) fn chosen(
        base: &SavedCeiling,
        sides: [&Loaded; 2],
        counts: [&[u32]; 2],
        target: Option<f64>,
    ) -> CommonLoad {
        let scenario = &sides[0].scenario;
        let agent_count = match base.variable {
            Variable::Count => base.chosen_count(counts[0], target).max(scenario.agent_count_min()),
            _ => counts[0][0],
        };
        let as_needed = sides.map(|side| side.scenario.agents.are_as_needed());
        let mut load = CommonLoad::of_count(base, agent_count, as_needed);
        if scenario.grows_with_agents() {
            return load;
        }

        let growth_factor = growth::factor(sides.map(|side| &side.scenario));
        if let Some((rate_hz, new_hz)) = total_rate_hz(scenario).zip(total_rate_hz(&sides[1].scenario)) {
            let own = base.variable.rate_in(sides[0]);
            let value = own.map(|own| base.chosen_rate(own, target));
            let factor = value.zip(own).map_or(1.0, |(value, own)| rounded(value / own, 5));
            let peak_hz = factor * rate_hz * scenario.peak_load().unwrap_or(1.0);
            load.value = load.value.or(value);
            load.stated.peak_hz = Some(peak_hz);
            // A rate that the user has raised is under test. That of a recording only says when it was made.
            let is_tested = new_hz > rate_hz
                && (growth_factor.is_some() || factor == 1.0 && scenario.recording.is_none());
            let rates_hz = [rate_hz, if is_tested { new_hz } else { rate_hz }];
            load.rates_hz = (!is_tested || factor != 1.0).then(|| rates_hz.map(|hz| factor * hz));
            if is_tested {
                load.value = load.value.filter(|_| value.is_none());
                load.stated.new_peak_hz = Some(peak_hz * new_hz / rate_hz);
            }
        }
        // The agents of a fixed load are a resource, so a change of their number is under test.
        let after = match (counts, growth_factor) {
            ([_, after], _) if as_needed[0] => after.iter().max().copied(),
            ([[before], [after]], _) if *before == agent_count => Some(*after),
            ([_, after], Some(factor)) if !as_needed[1] => {
                let grown = growth::grown_count(agent_count.into(), factor) as u32;
                after.iter().max().map(|most| grown.min(*most))
            }
            _ => None,
        };
        if let Some(after) = after.filter(|after| *after != agent_count) {
            load.agent_counts[1] = after;
            load.value = load.value.filter(|_| base.variable != Variable::Count);
            load.stated.agent_counts[1] = Some(after).filter(|_| !as_needed[1]);
        }
        load
    }
}

impl SavedCeiling {
    /// The supported one of `counts` that is nearest to the ceiling.
    pub(super) fn hardest_supported(&self, counts: &[u32]) -> Option<u32> {
        let supported = counts.iter().copied().filter(|count| self.supports((*count).into()));
        if self.is_needed { supported.min() } else { supported.max() }
    }

    /// The one of `counts` with the best chance to be supported.
    pub(super) fn easiest(&self, counts: &[u32]) -> Option<u32> {
        if self.is_needed { counts.iter().max() } else { counts.iter().min() }.copied()
    }

    fn chosen_count(&self, counts: &[u32], target: Option<f64>) -> u32 {
        // Without a target, a plan is about the first count.
        let stated = target.filter(|target| *target != f64::from(counts[0]) && self.supports(*target));
        let within =
            self.within_ceiling().map(|load| if self.is_needed { load.ceil() } else { load.max(1.0) });
        let count = stated.or(self.hardest_supported(counts).map(f64::from)).or(within).or(target);
        count.map(|count| count as u32).or(self.easiest(counts)).unwrap_or(1)
    }

    fn chosen_rate(&self, own: f64, target: Option<f64>) -> f64 {
        let supported = target.into_iter().chain([own]).find(|rate| self.supports(*rate));
        supported.or(self.within_ceiling().map(|rate| rounded(rate, 2))).unwrap_or(own)
    }

    fn supports(&self, load: f64) -> bool {
        let is_within = |end: f64| if self.is_needed { load >= end } else { load <= end };
        self.supported.contains(&load)
            || !self.unsupported.contains(&load) && self.ceiling.or(self.holds_at).is_some_and(is_within)
    }

    fn within_ceiling(&self) -> Option<f64> {
        let end = self.ceiling.or(self.holds_at).filter(|end| *end > 0.0)?;
        Some(if self.is_needed { end / CEILING_RATIO } else { end * CEILING_RATIO })
    }
}

/// The arrival rate, if it can be set and does not depend on the agents.
pub(super) fn total_rate_hz(scenario: &Scenario) -> Option<f64> {
    match scenario.workload.arrivals {
        ArrivalPlan::Open { rate: OpenRate::Total(hz), .. } if hz > 0.0 => Some(hz),
        _ => None,
    }
}
