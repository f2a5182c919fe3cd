//! Computes the change of a metric in a cell, and decides whether it is a regression.

use ceiling_core::metrics::{Better, MetricKey};
use ceiling_core::random::special::{student_cdf, student_quantile};
use ceiling_experiment::analysis::Estimate;

use super::gate::Gate;
use super::harm::{
    Decision, Harm, LIKELY_ERROR_RATIO, PAIR_COUNT_FIRST, error_ratio_of_look, margin, standard_error,
};
use super::holm::ERROR_RATIO;

/// The change of a metric in a cell.
#[derive(Clone, Debug)]
pub struct Change {
    /// The metric.
    pub metric: MetricKey,
    /// The kind of work that it is measured for, unless that is all work.
    pub kind: Option<String>,
    /// The baseline's mean over the paired runs, in the unit of the metric.
    pub base: f64,
    /// The new results' mean over the paired runs.
    pub new: f64,
    /// The mean paired difference (new minus baseline), with its 95 % confidence interval.
    pub difference: Estimate,
    /// The two-sided p-value of the mean difference. `None` if there is only one pair, if nothing changed, or if the
    /// metric has no better direction.
    pub p_value: Option<f64>,
    /// Whether the change is a regression.
    pub standing: Standing,
    /// The number of replicates that would settle an undecided change at the observed variance.
    pub replicates_needed: Option<u64>,
}

/// A metric that has values in more of the paired runs on one side than on the other.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct OneSided {
    /// The metric.
    pub metric: MetricKey,
    /// The number of paired runs that have a value, in the baseline and in the new results.
    pub figure_counts: [usize; 2],
    /// The mean on each side, or `None` for a side without values.
    pub means: [Option<f64>; 2],
}

impl OneSided {
    /// Compares the values of the paired runs. Returns `None` if both sides have the same number of values.
    pub(super) fn of(metric: MetricKey, base: &[Option<f64>], new: &[Option<f64>]) -> Option<OneSided> {
        let sides = [base, new].map(|side| side.iter().copied().flatten().collect::<Vec<f64>>());
        let means = [0, 1].map(|side| Estimate::of(&sides[side]).map(|estimate| estimate.mean));
        let figure_counts = [sides[0].len(), sides[1].len()];
        let is_one_sided = figure_counts[0] != figure_counts[1];
        is_one_sided.then_some(OneSided { metric, figure_counts, means })
    }

    /// Returns the assessment. Values missing from the new results could hide any change, so they count as a
    /// regression.
    pub fn standing(&self) -> Standing {
        if self.figure_counts[1] < self.figure_counts[0] { Standing::Regressed } else { Standing::Within }
    }
}

/// The assessment of a change, from the least to the most serious.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Standing {
    /// There is no change.
    Identical,
    /// The metric improved, or is not shown to have worsened by more than the gate allows.
    Within,
    /// The change is undecided, but a harm is likely and matters in absolute terms. It fails too.
    Unproven,
    /// The metric worsened by more than the gate allows.
    Regressed,
}

impl Change {
    /// This number of needed replicates stands for any larger one too.
    pub const REPLICATE_COUNT_MAX: u64 = 1000;

    /// Computes the change between paired runs, without assessing it. Returns `None` if there are no values.
    pub(super) fn of(metric: MetricKey, base: &[f64], new: &[f64]) -> Option<Change> {
        let difference = Estimate::of_differences(new, base)?;
        let is_tested = base != new && metric.better().is_some();
        Some(Change {
            metric,
            kind: None,
            base: Estimate::of(base)?.mean,
            new: Estimate::of(new)?.mean,
            difference,
            p_value: is_tested.then(|| p_value(&difference)).flatten(),
            standing: if base == new { Standing::Identical } else { Standing::Within },
            replicates_needed: None,
        })
    }

    /// What has changed, in words.
    pub fn subject(&self) -> String {
        self.metric.spoken() + &self.kind.as_ref().map(|name| format!(" of `{name}`")).unwrap_or_default()
    }

    /// The relative change, positive for an increase; infinite if the baseline is zero.
    pub fn ratio(&self) -> f64 {
        if self.difference.mean == 0.0 { 0.0 } else { self.difference.mean / self.base.abs() }
    }

    /// The relative change for the worse, negative for an improvement; `None` if neither direction is better.
    pub fn worsening(&self) -> Option<f64> {
        Some(self.worse_sign()? * self.ratio())
    }

    /// Whether the change passes, although it is undecided.
    pub fn is_open(&self) -> bool {
        self.standing == Standing::Within && self.replicates_needed.is_some()
    }

    /// Whether the change exceeds both the threshold and its own interval, in either direction.
    pub fn is_notable(&self, gate: &Gate) -> bool {
        self.difference.mean.abs() > gate.allowed(self).max(self.difference.half_width.unwrap_or(0.0))
    }

    /// Applies the sequential rule. `all` has the changes of the same cell.
    pub(super) fn decision(&self, all: &[Change], check_count: usize, gate: &Gate) -> Decision {
        match self.harm(all, gate).map_or(Decision::Passes, |harm| harm.decision(check_count)) {
            Decision::Fails if self.may_be_excused(all, error_ratio_of_look(check_count), gate) => {
                Decision::Undecided
            }
            decision => decision,
        }
    }

    /// Sets the standing, when no more pairs will come.
    pub(super) fn judge(&mut self, all: &[Change], is_significant: bool, test_count: usize, gate: &Gate) {
        let harm = self.harm(all, gate).filter(|harm| harm.decision(test_count) != Decision::Passes);
        let Some(harm) = harm else { return };
        let is_likely = harm.is_likely() && !self.may_be_excused(all, LIKELY_ERROR_RATIO, gate);
        if is_likely && is_significant {
            self.standing = Standing::Regressed;
        } else if harm.is_beyond() {
            if is_likely && harm.size.mean >= gate.undecided_delta_min(self, all) {
                self.standing = Standing::Unproven;
            }
            // Holm's procedure has no stricter level than this.
            let error_ratio = ERROR_RATIO / test_count.max(1) as f64;
            self.replicates_needed = Some(self.replicates_for(harm.size.mean, error_ratio));
        } else if harm.size.half_width.is_none_or(|noise| harm.size.mean + noise > harm.allowed) {
            self.replicates_needed = Some(self.replicates_for(harm.allowed - harm.size.mean, ERROR_RATIO));
        }
    }

    /// Returns `None` if the change cannot harm anybody.
    fn harm(&self, all: &[Change], gate: &Gate) -> Option<Harm> {
        if self.standing == Standing::Identical || gate.excuses(self, all) {
            return None;
        }
        let mean = self.worse_sign()? * self.difference.mean - gate.due_to_throughput(self, all);
        Some(Harm { size: Estimate { mean, ..self.difference }, allowed: gate.allowed(self) })
    }

    /// Whether the gate would excuse the change if `all` changes were at the better end of their intervals.
    fn may_be_excused(&self, all: &[Change], error_ratio: f64, gate: &Gate) -> bool {
        let mut at_best = all.to_vec();
        for one in &mut at_best {
            one.difference.mean -= one.worse_sign().unwrap_or(0.0) * margin(one.difference, error_ratio);
        }
        gate.excuses(self, &at_best)
    }

    /// The sign of a change for the worse.
    fn worse_sign(&self) -> Option<f64> {
        Some(if self.metric.better()? == Better::Lower { 1.0 } else { -1.0 })
    }

    /// The number of replicates at which the half-width at this `error_ratio` would be within `distance`, if the variance
    /// of the differences stays the same.
    fn replicates_for(&self, distance: f64, error_ratio: f64) -> u64 {
        let Some(error) = standard_error(&self.difference) else { return PAIR_COUNT_FIRST.into() };
        let deviation = error * (self.difference.count as f64).sqrt();
        let is_enough = |count: &u64| {
            let count = *count as f64;
            student_quantile(count - 1.0, 1.0 - error_ratio / 2.0) * deviation / count.sqrt() <= distance
        };
        let (mut too_few, mut enough) = (self.difference.count as u64, Change::REPLICATE_COUNT_MAX);
        while enough > too_few + 1 {
            let middle = too_few.midpoint(enough);
            if is_enough(&middle) { enough = middle } else { too_few = middle }
        }
        enough.max(too_few + 1)
    }
}

/// Returns the two-sided p-value of Student's t-test, or `None` for a single pair.
fn p_value(difference: &Estimate) -> Option<f64> {
    let error = standard_error(difference)?;
    if error == 0.0 {
        return Some(if difference.mean == 0.0 { 1.0 } else { 0.0 });
    }
    Some(2.0 * student_cdf((difference.count - 1) as f64, -(difference.mean / error).abs()))
}
