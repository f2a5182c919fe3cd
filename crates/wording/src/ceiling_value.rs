//! Formats a ceiling with its confidence interval, or with the range of its inputs if that is wider.

use ceiling_answer::answer::{Amount, Axis, Counting};
use ceiling_experiment::analysis::Estimate;
use ceiling_numbers::{RateUnit, rounded};
use ceiling_search::judge::EstimatedCeiling;

use crate::basis::Ranged;
use crate::notation::ceiling_estimate;
use crate::phrases::integer;

/// Agent counts from this value upward are shown without decimals.
const WHOLE_MIN: f64 = 100.0;

/// The units that have a singular.
const COUNTED: [&str; 2] = [" agents", " users"];

/// A ceiling for sentences, tables and charts.
pub enum CeilingValue {
    /// Such as `245 ± 2`.
    Estimated(String),
    /// A count between two that were simulated, such as `240`.
    Interpolated(String),
    /// A value with the range of its inputs.
    Ranged(Ranged),
}

impl CeilingValue {
    /// Rounds an amount. Users are whole numbers, and so is a count without an interval.
    pub fn of(&Amount { ref load, estimate, ends, counting }: &Amount) -> Self {
        let ranged = ends.and_then(|ends| match counting {
            Counting::Fewest => Some(Ranged::of(estimate, ends.map(f64::ceil), true)?.of_need(estimate.mean)),
            _ => Ranged::of(estimate, ends, counting != Counting::Value),
        });
        let users = || match estimate.half_width.map(f64::round).filter(|half_width| *half_width > 0.0) {
            Some(half_width) => format!("{} ± {}", integer(estimate.mean.floor()), integer(half_width)),
            None => integer(estimate.mean.floor()),
        };
        if let Some(ranged) = ranged {
            return Self::Ranged(ranged);
        }
        match counting {
            Counting::Most if load.axis == Axis::Users || estimate.half_width.is_none() => {
                Self::Estimated(users())
            }
            Counting::Most => Self::Estimated(ceiling_estimate(in_agents(estimate, false))),
            Counting::Fewest => Self::Estimated(needed_count(estimate)),
            Counting::Interpolated => Self::Interpolated(integer(estimate.mean)),
            Counting::Value => Self::Estimated(ceiling_estimate(estimate)),
        }
    }

    /// For a sentence: `245 ± 2 agents`, or `about 250 agents (100 to 330)`. `unit` starts with a space.
    pub fn with_unit(&self, unit: &str) -> String {
        match self {
            Self::Estimated(value) if value == "1" && COUNTED.contains(&unit) => {
                format!("1{}", unit.trim_end_matches('s'))
            }
            Self::Estimated(value) => format!("{value}{unit}"),
            Self::Interpolated(value) => format!("about {value}{unit}"),
            Self::Ranged(ranged) => ranged.with_unit(unit),
        }
    }

    /// For a table or a chart: `245 ± 2`, or `250 (100 to 330)`.
    pub fn short(&self, unit: &str) -> String {
        match self {
            Self::Estimated(_) => self.with_unit(unit),
            Self::Interpolated(value) => format!("≈ {value}{unit}"),
            Self::Ranged(ranged) => ranged.short(unit),
        }
    }

    /// The throughput at the ceiling of a search has two digits if that has a range.
    pub(crate) fn rounded_rate(&self, amount: &Amount, hz: f64, unit: RateUnit) -> f64 {
        let is_rough = self.is_ranged() && amount.counting != Counting::Interpolated;
        if is_rough { rounded(hz * unit.seconds(), 2) / unit.seconds() } else { hz }
    }

    pub(crate) fn is_ranged(&self) -> bool {
        matches!(self, Self::Ranged(_))
    }
}

/// An estimate from the demands: `about 5,090 users`, or `at least 2,100 users (1,000 to 4,400)` with the `ends` of the inputs'
/// ranges. `unit` starts with a space.
pub fn estimated(estimate: &EstimatedCeiling, ends: Option<[f64; 2]>, unit: &str) -> String {
    let count = estimate.agent_count.floor();
    let (word, mean) = match estimate.is_lower_bound {
        true => ("at least", rounded_down(count)),
        false => ("about", rounded(count, 3)),
    };
    let range = ends.and_then(|ends| range_of_estimate(estimate, ends)).map(|ends| format!(" ({ends})"));
    format!("{word} {}{unit}{}", integer(mean), range.unwrap_or_default())
}

/// Such as `1,000 to 4,400`, unless the `ends` are about equal.
pub fn range_of_estimate(estimate: &EstimatedCeiling, ends: [f64; 2]) -> Option<String> {
    Some(Ranged::of(Estimate { mean: estimate.agent_count, half_width: None, count: 1 }, ends, true)?.ends)
}

/// The throughput of an estimate, rounded as its agents are.
pub(crate) fn estimated_rate_hz(estimate: &EstimatedCeiling, unit: RateUnit) -> f64 {
    let rate = estimate.throughput_hz * unit.seconds();
    (if estimate.is_lower_bound { rounded_down(rate) } else { rate }) / unit.seconds()
}

/// Keeps two significant digits.
fn rounded_down(value: f64) -> f64 {
    let step = libm::pow(10.0, libm::floor(libm::log10(value)) - 1.0);
    rounded((value / step + 1e-9).floor() * step, 2)
}

/// The whole number of agents that are needed: `76`, or `76 ± 1` if the interval includes another.
fn needed_count(Estimate { mean, half_width, .. }: Estimate) -> String {
    let half_width = half_width.filter(|half_width| (mean - half_width).ceil() != (mean + half_width).ceil());
    integer(mean.ceil())
        + &half_width.map(|half_width| format!(" ± {}", integer(half_width.ceil()))).unwrap_or_default()
}

/// Rounds an agent count for display. If decimals are dropped, it rounds to the safe side, which is up if it `is_need`.
pub fn in_agents(estimate: Estimate, is_need: bool) -> Estimate {
    let whole = if is_need { estimate.mean.ceil() } else { estimate.mean.floor() };
    if estimate.mean >= WHOLE_MIN { Estimate { mean: whole, ..estimate } } else { estimate }
}
