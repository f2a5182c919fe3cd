//! Change: the change of a metric in a cell, and whether it is a regression.

use ceiling_core::metrics::{Better, MetricKey};
use ceiling_core::random::special::{student_cdf, student_quantile};

use super::gate::Gate;
use super::holm::ERROR_RATIO;
use crate::analysis::Estimate;

/// The change of a metric in a cell.
#[derive(Clone, Debug)]
pub struct Change {
    /// Which metric.
    pub metric: MetricKey,
    /// Its mean over the paired runs of the baseline, in its unit.
    pub base: f64,
    /// The same of the new results.
    pub new: f64,
    /// The mean of the differences, new less baseline, with its 95 % interval.
    pub difference: Estimate,
    /// The two-sided p-value of the mean difference; `None` for a single pair, without a difference, or if neither
    /// direction is better.
    pub p_value: Option<f64>,
    /// Whether it is a regression.
    pub standing: Standing,
    /// If there are too few replicates to decide: how many would be enough, with the present variance.
    pub replicates_needed: Option<u64>,
}

/// A metric that has figures in more paired runs of one side than of the other.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct OneSided {
    /// Which metric.
    pub metric: MetricKey,
    /// In how many of the paired runs it has a figure: in the baseline, and now.
    pub figure_counts: [usize; 2],
    /// The means of these figures, where there are any.
    pub means: [Option<f64>; 2],
}

impl OneSided {
    /// From the figures of the paired runs; `None` if both sides have as many.
    pub(super) fn of(metric: MetricKey, base: &[Option<f64>], new: &[Option<f64>]) -> Option<OneSided> {
        let sides = [base, new].map(|side| side.iter().copied().flatten().collect::<Vec<f64>>());
        let means = [0, 1].map(|side| Estimate::of(&sides[side]).map(|estimate| estimate.mean));
        let figure_counts = [sides[0].len(), sides[1].len()];
        let is_one_sided = figure_counts[0] != figure_counts[1];
        is_one_sided.then_some(OneSided { metric, figure_counts, means })
    }

    /// Missing figures may hide anything, so they count as a regression.
    pub fn standing(&self) -> Standing {
        if self.figure_counts[1] < self.figure_counts[0] { Standing::Regressed } else { Standing::Within }
    }
}

/// The assessment of a change, from the least to the most serious.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Standing {
    /// There is no change.
    Identical,
    /// It is better, or not worse than the gate allows.
    Within,
    /// It is worse than the gate allows, but may be chance: more replicates would tell.
    Unproven,
    /// It is worse than the gate allows.
    Regressed,
}

impl Change {
    /// The change between the figures of paired runs, not assessed yet; `None` without figures.
    pub(super) fn of(metric: MetricKey, base: &[f64], new: &[f64]) -> Option<Change> {
        let difference = Estimate::of_differences(new, base)?;
        let is_tested = base != new && metric.better().is_some();
        Some(Change {
            metric,
            base: Estimate::of(base)?.mean,
            new: Estimate::of(new)?.mean,
            difference,
            p_value: is_tested.then(|| p_value(&difference)).flatten(),
            standing: if base == new { Standing::Identical } else { Standing::Within },
            replicates_needed: None,
        })
    }

    /// The relative change, positive for an increase; infinite if the baseline is zero.
    pub fn ratio(&self) -> f64 {
        if self.difference.mean == 0.0 { 0.0 } else { self.difference.mean / self.base.abs() }
    }

    /// The relative change for the worse, negative for an improvement; `None` if neither direction is better.
    pub fn worsening(&self) -> Option<f64> {
        Some(match self.metric.better()? {
            Better::Lower => self.ratio(),
            Better::Higher => -self.ratio(),
        })
    }

    /// Decides whether it is a regression; `is_proven` if it is significant.
    pub(super) fn judge(&mut self, is_proven: bool, test_count: usize, gate: &Gate) {
        let is_beyond = self.worsening().is_some_and(|worsening| worsening > gate.increase_max)
            && self.difference.mean.abs() >= gate.delta_min(self.metric);
        if is_beyond {
            self.standing = if is_proven { Standing::Regressed } else { Standing::Unproven };
        }
        if self.standing == Standing::Unproven {
            self.replicates_needed = self.replicates_needed(test_count);
        }
    }

    /// The number of replicates with which the t-test would reject even with the strictest level of Holm's procedure,
    /// if mean and variance of the differences stay the same.
    fn replicates_needed(&self, test_count: usize) -> Option<u64> {
        let deviation = standard_error(&self.difference)? * (self.difference.count as f64).sqrt();
        let share = 1.0 - ERROR_RATIO / (2.0 * test_count.max(1) as f64);
        let rejects = |count: &u64| {
            let count = *count as f64;
            student_quantile(count - 1.0, share) * deviation / count.sqrt() <= self.difference.mean.abs()
        };
        (self.difference.count as u64 + 1..=REPLICATES_TOLD_MAX).find(rejects)
    }
}

/// Larger numbers of replicates are not reported.
const REPLICATES_TOLD_MAX: u64 = 1000;

/// The standard error of a mean, out of the half-width of its 95 % interval.
fn standard_error(estimate: &Estimate) -> Option<f64> {
    let freedom = estimate.count.checked_sub(1).filter(|freedom| *freedom > 0)? as f64;
    Some(estimate.half_width? / student_quantile(freedom, 0.975))
}

/// Two-sided, by Student's t; `None` from a single pair.
fn p_value(difference: &Estimate) -> Option<f64> {
    let error = standard_error(difference)?;
    if error == 0.0 {
        return Some(if difference.mean == 0.0 { 1.0 } else { 0.0 });
    }
    Some(2.0 * student_cdf((difference.count - 1) as f64, -(difference.mean / error).abs()))
}
