//! Follows a known crossing into a modified scenario, with runs at one value.
//!
//! The known slope turns each replicate's score into a crossing. The value moves until it is so near those crossings that an
//! error in the slope hardly matters.

use ceiling_experiment::analysis::{Estimate, relative_change};

use super::criteria::Criteria;
use super::crossed::Crossed;
use super::ending::Ending;
use super::evaluations::Halt;
use super::objective::{Measurement, Objective};
use super::observed::mean;
use super::refine::{ANCHOR_RATIO_MAX, Crossing, SPREAD_RATIO};
use super::replicates::{BLOCK_REPLICATES, BRIEF_REPLICATES};
use super::search::Search;

/// Below this value, whole numbers are too far apart to come near a crossing.
const VALUE_MIN: f64 = 50.0;

/// The maximum number of times that the value moves.
const MOVE_COUNT_MAX: usize = 5;

/// Beyond the values at which the known slope was measured, the modified scenario has a slope of its own. Its ratio to the
/// known slope must be in this range. A latency is steeper above its limit than below.
const SLOPE_RATIOS: std::ops::RangeInclusive<f64> = 0.5..=3.0;

/// One replicate shows a slope only over a distance of this multiple of the precision.
const SLOPE_DISTANCE_FACTOR: f64 = 6.0;

/// The score of a percentile depends slightly on the number of replicates, so crossings this near each other are the same.
const SAME_RATIO_MAX: f64 = 0.0005;

/// A large change needs no narrower interval than this fraction of itself, up to this multiple of the precision.
const CHANGE_RATIO: f64 = 0.2;
const PRECISION_FACTOR_MAX: f64 = 3.0;

/// Less than a block of replicates can agree by chance, so they must meet this fraction of the precision.
const FEW_PRECISION_RATIO: f64 = 0.25;

/// With this precision, any interval of a change suffices.
pub const ANY_PRECISION: f64 = 1.0;

/// The scores of a finished search at the value near its crossing where it has all replicates.
#[derive(Clone, Debug)]
pub struct Anchor {
    pub(super) value: f64,
    /// The index of the limit that is crossed, and its score in each replicate.
    limit: usize,
    scores: Vec<f64>,
    /// By limit: the change of the score per relative change of the value.
    slopes: Vec<Option<f64>>,
}

impl Anchor {
    /// Collects the anchor from runs that have been executed.
    pub(super) fn of(criteria: &mut Criteria<'_>, crossing: &Crossing) -> Option<Anchor> {
        let (count, found) = (crossing.per_replicate.len() as u32, mean(&crossing.per_replicate));
        let [low, _, high] = crossing.design;
        let values = crossing.anchor.into_iter().chain(crossing.design);
        let complete = values.filter(|value| criteria.evaluations.run_count(*value) >= count);
        let value = complete.min_by(|one, other| (one - found).abs().total_cmp(&(other - found).abs()))?;
        let slope_count = criteria.evaluations.run_count(low).min(criteria.evaluations.run_count(high));
        if value < VALUE_MIN || slope_count == 0 {
            return None;
        }
        let (below, above) =
            (criteria.evaluate(low, slope_count).ok()?, criteria.evaluate(high, slope_count).ok()?);
        let slope = |(below, above): (&Option<Vec<f64>>, &Option<Vec<f64>>)| {
            Some((mean(above.as_ref()?) - mean(below.as_ref()?)) / (high - low) * value)
        };
        let scores = criteria.evaluate(value, count).ok()?.scores.swap_remove(crossing.limit)?;
        let slopes = below.scores.iter().zip(&above.scores).map(slope).collect();
        Some(Anchor { value, limit: crossing.limit, scores, slopes })
    }

    /// The crossing of each replicate that has these `scores` at `value`. At the anchor, equal scores give the `references`.
    fn crossings(&self, value: f64, scores: &[f64], references: &[f64]) -> Option<Vec<f64>> {
        let slope = self.slopes[self.limit].filter(|slope| slope.is_normal())?;
        // Utilization is proportional to a load, and inversely so to the agents that serve it.
        let factor = |score: f64| {
            let factor = if slope > 0.0 { 1.0 / (1.0 + score / slope).max(0.0) } else { 1.0 - score / slope };
            factor.clamp(0.5, 2.0)
        };
        let crossing = |(score, (known, reference)): (&f64, (&f64, &f64))| match value == self.value {
            true => reference * (factor(*score) / factor(*known)),
            false => value * factor(*score),
        };
        let crossings: Vec<f64> =
            scores.iter().zip(self.scores.iter().zip(references)).map(crossing).collect();
        let is_same =
            |(crossing, reference): (&f64, &f64)| (crossing / reference - 1.0).abs() <= SAME_RATIO_MAX;
        if value == self.value && crossings.iter().zip(references).all(is_same) {
            return Some(references[..crossings.len()].to_vec());
        }
        crossings.iter().all(|crossing| crossing.is_finite()).then_some(crossings)
    }

    /// The scores of the crossed limit, if the runs are stable and have the same limits.
    fn scores_of<'m>(&self, measurement: &'m Measurement) -> Option<&'m [f64]> {
        let is_usable = measurement.scores.len() == self.slopes.len()
            && !measurement.is_unsteady
            && !measurement.is_rejected;
        measurement.scores.get(self.limit).filter(|_| is_usable)?.as_deref()
    }

    /// Whether the other limits hold after a relative `change` of the measured value.
    fn is_first_to_cross(&self, measurement: &Measurement, change: f64) -> bool {
        let mut limits = measurement.scores.iter().zip(&self.slopes).enumerate();
        limits.all(|(limit, (scores, slope))| {
            limit == self.limit
                || scores.as_ref().is_none_or(|scores| mean(scores) + slope.unwrap_or(0.0) * change < 0.0)
        })
    }

    /// Whether the first replicate's scores at the anchor and at `value` agree with the known slope, as far as they show one.
    fn has_known_slope(&self, first_score: f64, value: f64, score: f64, precision: f64) -> bool {
        let distance = (value - self.value) / value;
        let ratio = self.slopes[self.limit].map(|slope| (score - first_score) / distance / slope);
        distance.abs() < SPREAD_RATIO.max(SLOPE_DISTANCE_FACTOR * precision)
            || ratio.is_some_and(|ratio| SLOPE_RATIOS.contains(&ratio))
    }
}

impl Search<'_> {
    /// Measures how far the crossing has moved from the `references`. Returns `None` if that needs a full search.
    pub(super) fn follow(&mut self, anchor: &Anchor) -> Result<Option<Ending>, Halt> {
        let (mut value, mut count, mut move_count) = (anchor.value, 1, 0);
        let (mut first_score, count_max) = (None, self.references.len() as u32);
        while move_count <= MOVE_COUNT_MAX {
            let measurement = self.objective.evaluate(value, count)?;
            let Some(scores) = anchor.scores_of(&measurement) else { break };
            let first_score = *first_score.get_or_insert(scores[0]);
            let Some(per_replicate) = anchor.crossings(value, scores, &self.references) else { break };
            let Some(change) = relative_change(&per_replicate, &self.references) else { break };
            let found = mean(&self.references) * (1.0 + change.mean);
            let distance = if value == anchor.value { change.mean } else { found / value - 1.0 };
            if distance.abs() > (2.0 * self.precision).clamp(ANCHOR_RATIO_MAX, SPREAD_RATIO) {
                (value, move_count) = (self.range.nearest(found), move_count + 1);
                continue;
            }
            let is_followed = anchor.has_known_slope(first_score, value, scores[0], self.precision)
                && anchor.is_first_to_cross(&measurement, found / value - 1.0)
                && (VALUE_MIN.max(self.range.min)..=self.range.max).contains(&found);
            if !is_followed {
                break;
            }
            // The budget may end before the next replicates.
            let crossed = Crossed::without_values(Some(anchor.limit));
            self.crossed = Some(Crossed { per_replicate, is_censored: measurement.is_censored, ..crossed });
            let is_precise = match self.precision >= ANY_PRECISION {
                true => change.half_width.is_some(),
                false => count >= BRIEF_REPLICATES.min(count_max) && self.is_precise(change),
            };
            if is_precise || count == count_max {
                let is_broken = self.objective.broken(&measurement).is_any();
                *(if is_broken { &mut self.breaks_at } else { &mut self.holds_at }) = Some(value);
                let is_enough = change.half_width.is_some_and(|half| half <= self.precision);
                return Ok(Some(if is_precise || is_enough { Ending::Precise } else { Ending::BudgetSpent }));
            }
            count = (count + count.min(added_count(count))).min(count_max);
        }
        self.crossed = None;
        Ok(None)
    }

    fn is_precise(&self, change: Estimate) -> bool {
        let is_few = change.count < BLOCK_REPLICATES as usize;
        let for_small_change = if is_few { FEW_PRECISION_RATIO * self.precision } else { self.precision };
        let for_large_change = (CHANGE_RATIO * change.mean.abs()).min(PRECISION_FACTOR_MAX * self.precision);
        change.half_width.is_some_and(|half| half <= for_small_change.max(for_large_change))
    }
}

/// The number of replicates to add. It is about a fifth of their number, which bounds both the surplus and the steps.
fn added_count(count: u32) -> u32 {
    (count / BLOCK_REPLICATES * 2).max(2)
}
