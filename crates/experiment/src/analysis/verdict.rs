//! Decides from its confidence interval whether a mean over replicates lies within bounds.
//!
//! Unstable runs give *no data*. The worst verdict of several cells counts, and a censored latency cannot prove an
//! upper bound.

use ceiling_core::random::special::student_quantile;
use ceiling_scenario::{Bound, Bounds};

use super::Estimate;

/// If a decision would need more replicates than this, the value is treated as equal to its bound.
const REPLICATES_MAX: usize = 1_000_000;

/// How the measured values relate to the true value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Side {
    /// The values estimate the true value.
    Exact,
    /// The values are lower bounds, because some tasks were unfinished when the run ended.
    AtLeast,
    /// The values are upper bounds.
    AtMost,
    /// The true value may be higher or lower.
    Unknown,
}

/// The verdict on an expectation or claim, ordered from best to worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Verdict {
    /// The cells that the check needs were deliberately not run.
    NotRun,
    /// The whole interval lies within the bounds.
    Holds,
    /// The interval straddles a bound.
    Undecided {
        /// The number of replicates needed for a decision at the observed variance, or `None` if no number would be
        /// enough.
        replicate_count: Option<u32>,
    },
    /// The metric has no values.
    NoData,
    /// The whole interval lies beyond a bound.
    DoesNotHold,
}

impl Verdict {
    /// Returns the name used in CSV and JSON output.
    pub fn name(self) -> &'static str {
        match self {
            Verdict::NotRun => "not_run",
            Verdict::Holds => "holds",
            Verdict::Undecided { .. } => "undecided",
            Verdict::NoData => "no_data",
            Verdict::DoesNotHold => "does_not_hold",
        }
    }

    /// Returns `true` if this verdict fails an expectation.
    pub fn fails(self) -> bool {
        matches!(self, Verdict::NoData | Verdict::DoesNotHold)
    }
}

/// The result of checking a value against its bounds.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Judgement {
    /// The value with its confidence interval, or `None` without data.
    pub estimate: Option<Estimate>,
    /// Whether the value is exact, or a bound of the true one.
    pub side: Side,
    /// The verdict.
    pub verdict: Verdict,
    /// The distance from the value to its nearest bound, in the value's unit. It is negative outside the bounds.
    pub margin: Option<f64>,
    /// The margin as a fraction of the bound, or `None` if the bound is zero.
    pub margin_ratio: Option<f64>,
}

impl Judgement {
    /// The result for a check whose cells were not run.
    pub const NOT_RUN: Judgement = Judgement {
        estimate: None,
        side: Side::Unknown,
        verdict: Verdict::NotRun,
        margin: None,
        margin_ratio: None,
    };

    /// Checks the 95 % Student-t interval of the mean of `values`, one per replicate, against `bounds`.
    pub fn of(values: &[f64], side: Side, bounds: &Bounds) -> Judgement {
        Judgement::of_estimate(Estimate::of(values), side, bounds)
    }

    /// Checks the interval of `estimate` against `bounds`.
    pub fn of_estimate(estimate: Option<Estimate>, side: Side, bounds: &Bounds) -> Judgement {
        let Some(estimate) = estimate else {
            return Judgement { verdict: Verdict::NoData, ..Judgement::NOT_RUN };
        };
        let lower = bounds.lower.map(|bound| Limit { estimate, side, bound, sign: 1.0 });
        let upper = bounds.upper.map(|bound| Limit { estimate, side, bound, sign: -1.0 });
        let limits = || lower.into_iter().chain(upper);
        let verdict = limits().map(Limit::verdict).reduce(worse).unwrap_or(Verdict::Holds);
        let nearest = limits().min_by(|one, other| one.distance().total_cmp(&other.distance()));
        let ratio = |limit: Limit| limit.distance() / limit.bound.level.abs();
        Judgement {
            estimate: Some(estimate),
            side,
            verdict,
            margin: nearest.map(Limit::distance),
            margin_ratio: nearest.map(ratio).filter(|ratio| ratio.is_finite()),
        }
    }

    /// Returns the worse of two results for the same check, by verdict and then by margin. A tie returns `self`.
    pub fn worse(self, other: Judgement) -> Judgement {
        if other.is_worse_than(&self) { other } else { self }
    }

    /// Returns `true` if this result has a worse verdict than `other`, or the same verdict and a smaller margin.
    pub fn is_worse_than(&self, other: &Judgement) -> bool {
        let margin =
            |judgement: &Judgement| judgement.margin_ratio.or(judgement.margin).unwrap_or(f64::NEG_INFINITY);
        match (rank(self.verdict), rank(other.verdict)) {
            (one, another) if one == another => margin(self) < margin(other),
            (one, another) => one > another,
        }
    }
}

/// The worse of two verdicts on one value; of two that are undecided, the one that needs more replicates.
fn worse(one: Verdict, other: Verdict) -> Verdict {
    match (one, other) {
        (Verdict::Undecided { replicate_count: one }, Verdict::Undecided { replicate_count: other }) => {
            let replicate_count = one.zip(other).map(|(one, other)| one.max(other));
            Verdict::Undecided { replicate_count }
        }
        _ => one.max(other),
    }
}

/// The verdict without its number of replicates, for comparisons.
fn rank(verdict: Verdict) -> Verdict {
    match verdict {
        Verdict::Undecided { .. } => Verdict::Undecided { replicate_count: None },
        other => other,
    }
}

/// A value and one of its bounds, mirrored so that the value must be above it.
#[derive(Clone, Copy)]
struct Limit {
    estimate: Estimate,
    side: Side,
    bound: Bound,
    /// 1 for a lower bound, −1 for an upper one.
    sign: f64,
}

impl Limit {
    /// Returns the signed distance to the bound, which is positive if the bound is met.
    fn distance(self) -> f64 {
        self.sign * (self.estimate.mean - self.bound.level)
    }

    fn verdict(self) -> Verdict {
        let half_width = self.estimate.half_width.unwrap_or(f64::INFINITY);
        let (inner, outer) = (self.distance() + half_width, self.distance() - half_width);
        let is_strict = self.bound.is_strict;
        let holds = self.can_hold() && (outer > 0.0 || (outer == 0.0 && !is_strict));
        let fails = self.can_fail() && (inner < 0.0 || (inner == 0.0 && is_strict));
        match (holds, fails) {
            (true, _) => Verdict::Holds,
            (_, true) => Verdict::DoesNotHold,
            _ => Verdict::Undecided { replicate_count: self.deciding_count() },
        }
    }

    /// Returns `true` if the data can prove that the bound is met, because any bias is toward violating it.
    fn can_hold(self) -> bool {
        self.side == Side::Exact || self.side == if self.sign > 0.0 { Side::AtLeast } else { Side::AtMost }
    }

    /// Returns `true` if the data can prove that the bound is violated, because any bias is toward meeting it.
    fn can_fail(self) -> bool {
        self.side == Side::Exact || self.side == if self.sign > 0.0 { Side::AtMost } else { Side::AtLeast }
    }

    /// Returns the number of replicates at which the interval would exclude the bound: the smallest n for which `t(n −
    /// 1) · s / √n` is below the distance, where s is the observed standard deviation.
    fn deciding_count(self) -> Option<u32> {
        let distance = self.distance();
        let can_decide = if distance > 0.0 { self.can_hold() } else { self.can_fail() };
        if !can_decide || distance == 0.0 {
            return None;
        }
        let Some(half_width) = self.estimate.half_width else { return Some(2) };
        let deviation = half_width / per_deviation(self.estimate.count);
        let decides = |count: &usize| deviation * per_deviation(*count) < distance.abs();
        let is_within = decides(&REPLICATES_MAX);
        let (mut below, mut count) = (self.estimate.count, REPLICATES_MAX);
        while count - below > 1 {
            let middle = below.midpoint(count);
            if decides(&middle) { count = middle } else { below = middle }
        }
        if is_within { u32::try_from(count).ok() } else { None }
    }
}

/// Returns the half-width of the 95 % interval of a mean of `count` values with a standard deviation of 1.
fn per_deviation(count: usize) -> f64 {
    student_quantile((count - 1) as f64, 0.975) / (count as f64).sqrt()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at_most(level: f64) -> Bounds {
        Bounds { lower: None, upper: Some(Bound { level, is_strict: false }) }
    }

    fn above(level: f64) -> Bounds {
        Bounds { lower: Some(Bound { level, is_strict: true }), upper: None }
    }

    fn verdict(values: &[f64], bounds: &Bounds) -> Verdict {
        Judgement::of(values, Side::Exact, bounds).verdict
    }

    /// Seven values with mean 2 and half-width 0.999: s = 1.0801, t(0.975, 6) = 2.4469.
    const VALUES: [f64; 7] = [0.5, 1.0, 1.5, 2.0, 2.5, 3.0, 3.5];

    #[test]
    fn a_decision_requires_the_whole_interval_on_one_side_of_the_bound() {
        let levels = [3.1, 2.9, 1.1, 0.9];
        let found = levels.map(|level| verdict(&VALUES, &at_most(level)).name());
        assert_eq!(found, ["holds", "undecided", "undecided", "does_not_hold"]);
        let found = levels.map(|level| verdict(&VALUES, &above(level)).name());
        assert_eq!(found, ["does_not_hold", "undecided", "undecided", "holds"]);
    }

    #[test]
    fn a_value_exactly_at_the_bound_meets_it_unless_it_is_strict() {
        let equal = [2.0; 3];
        assert_eq!(verdict(&equal, &at_most(2.0)), Verdict::Holds);
        assert_eq!(verdict(&equal, &above(2.0)), Verdict::DoesNotHold);
    }

    #[test]
    fn an_undecided_verdict_reports_the_fewest_replicates_needed() {
        let undecided = verdict(&VALUES, &at_most(2.5));
        let Verdict::Undecided { replicate_count: Some(count) } = undecided else { panic!("{undecided:?}") };
        let half_width = |count| 1.166_667_f64.sqrt() * per_deviation(count);
        assert!(half_width(count as usize) < 0.5 && half_width(count as usize - 1) >= 0.5, "{count}");
    }

    #[test]
    fn a_value_on_its_bound_is_never_decided() {
        assert_eq!(verdict(&VALUES, &at_most(2.0)), Verdict::Undecided { replicate_count: None });
    }

    #[test]
    fn one_replicate_is_undecided_and_zero_replicates_are_no_data() {
        assert_eq!(verdict(&[1.0], &at_most(2.0)), Verdict::Undecided { replicate_count: Some(2) });
        assert_eq!(verdict(&[], &at_most(2.0)), Verdict::NoData);
    }

    #[test]
    fn a_lower_bound_can_only_prove_that_the_value_is_high() {
        let judge = |bounds: Bounds| Judgement::of(&VALUES, Side::AtLeast, &bounds).verdict;
        assert_eq!(judge(above(0.5)), Verdict::Holds);
        assert_eq!(judge(at_most(0.5)), Verdict::DoesNotHold);
        let never = Verdict::Undecided { replicate_count: None };
        assert_eq!([judge(at_most(9.0)), judge(above(9.0))], [never; 2]);
    }

    #[test]
    fn both_bounds_are_checked_and_the_nearer_one_sets_the_margin() {
        let bounds = Bounds { lower: above(0.5).lower, upper: at_most(4.0).upper };
        let judgement = Judgement::of(&VALUES, Side::Exact, &bounds);
        assert_eq!((judgement.verdict, judgement.margin), (Verdict::Holds, Some(1.5)));
        assert_eq!(judgement.margin_ratio, Some(3.0));
        let narrow = Bounds { upper: at_most(0.9).upper, ..bounds };
        assert_eq!(verdict(&VALUES, &narrow), Verdict::DoesNotHold);
    }

    #[test]
    fn combining_results_keeps_the_worst() {
        let judge = |values: &[f64]| Judgement::of(values, Side::Exact, &at_most(3.0));
        let worst =
            |all: &[Judgement]| all.iter().copied().reduce(Judgement::worse).map(|worst| worst.verdict);
        let (holds, fails) = (judge(&[1.0, 1.0]), judge(&[4.0, 4.0]));
        let (open, nothing) = (judge(&[2.0, 3.0]), judge(&[]));
        assert_eq!(worst(&[holds, open]), Some(open.verdict));
        assert_eq!(worst(&[nothing, open]), Some(Verdict::NoData));
        assert_eq!(worst(&[holds, fails, nothing]), Some(Verdict::DoesNotHold));
        assert_eq!(judge(&[2.0, 2.0]).worse(holds).margin, Some(1.0));
    }
}
