//! Formats a ceiling with its confidence interval, or with the range of its inputs if that is wider.

use ceiling_scenario::Model;
use ceiling_study::analysis::Estimate;
use ceiling_study::judge::Basis;
use ceiling_study::search::FoundCeiling;
use ceiling_wording::basis::Ranged;
use ceiling_wording::notation::ceiling_estimate;
use ceiling_wording::phrases::integer;

use super::in_agents;

/// A ceiling for sentences, tables and charts.
pub(in crate::report) enum CeilingValue {
    /// Such as `245 ± 2`.
    Estimated(String),
    Ranged(Ranged),
}

impl CeilingValue {
    /// A ceiling in agents or users. Users are whole numbers.
    pub(in crate::report) fn of_agents(
        scenario: &Model,
        found: &FoundCeiling,
        basis: Option<&Basis>,
    ) -> Option<Self> {
        let estimate = found.estimate?;
        let is_users = counts_users(scenario);
        let estimated = match estimate.half_width.map(f64::round).filter(|half_width| *half_width > 0.0) {
            _ if found.is_need => needed_count(estimate),
            _ if !is_users => ceiling_estimate(in_agents(found, estimate)),
            Some(half_width) => format!("{} ± {}", integer(estimate.mean.floor()), integer(half_width)),
            None => integer(estimate.mean.floor()),
        };
        let ends = basis.and_then(|basis| basis.range.as_ref()?.ceilings());
        let ranged = ends.and_then(|ends| match found.is_need {
            true => Some(Ranged::of(estimate, ends.map(f64::ceil), true)?.of_need(estimate.mean)),
            false => Ranged::of(estimate, ends, true),
        });
        Some(ranged.map_or(Self::Estimated(estimated), Self::Ranged))
    }

    /// A ceiling in the unit of a key.
    pub(super) fn of_key(estimate: Estimate, basis: Option<&Basis>) -> Self {
        Self::ranged(estimate, basis, false).unwrap_or_else(|| Self::Estimated(ceiling_estimate(estimate)))
    }

    /// Returns `None` unless the inputs have a range that is wider than the interval of `estimate`.
    pub(in crate::report) fn ranged(
        estimate: Estimate,
        basis: Option<&Basis>,
        is_whole: bool,
    ) -> Option<Self> {
        Ranged::of(estimate, basis?.range.as_ref()?.ceilings()?, is_whole).map(Self::Ranged)
    }

    /// For a sentence: `245 ± 2 agents`, or `about 250 agents (100 to 330)`. `unit` starts with a space.
    pub(in crate::report) fn with_unit(&self, unit: &str) -> String {
        match self {
            Self::Estimated(value) => format!("{value}{unit}"),
            Self::Ranged(ranged) => ranged.with_unit(unit),
        }
    }

    /// For a table or a chart: `245 ± 2`, or `250 (100 to 330)`.
    pub(in crate::report) fn short(&self, unit: &str) -> String {
        match self {
            Self::Estimated(_) => self.with_unit(unit),
            Self::Ranged(ranged) => ranged.short(unit),
        }
    }

    pub(super) fn is_ranged(&self) -> bool {
        matches!(self, Self::Ranged(_))
    }
}

/// The whole number of agents that are needed: `76`, or `76 ± 1` if the interval includes another.
pub(super) fn needed_count(Estimate { mean, half_width, .. }: Estimate) -> String {
    let half_width = half_width.filter(|half_width| (mean - half_width).ceil() != (mean + half_width).ceil());
    integer(mean.ceil())
        + &half_width.map(|half_width| format!(" ± {}", integer(half_width.ceil()))).unwrap_or_default()
}

/// Whether the agent count of a scenario is a number of users.
pub(in crate::report) fn counts_users(scenario: &Model) -> bool {
    if scenario.recording.is_some() { scenario.counts_users() } else { scenario.agents_are_users() }
}
