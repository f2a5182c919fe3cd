//! Locates a crossing with runs that have only a few tasks each.
//!
//! A bracket rests on four replicates. If those are sparse, chance can put both of its ends on one side of the crossing.

use ceiling_experiment::analysis::Estimate;

use super::bracket::{Ends, WIDTH_RATIO, holds_at, is_narrow};
use super::crossed::Crossed;
use super::ending::Ending;
use super::evaluations::Halt;
use super::objective::{Measurement, Objective};
use super::observed::mean;
use super::refine::{Crossing, Design, SPREAD_RATIO, design, locate};
use super::replicates::{MANY_REPLICATES, SPARSE_REPLICATES_MAX};
use super::search::Search;
use super::variable::Range;

/// Four times the replicates halve the noise.
const REPLICATE_FACTOR: u32 = 4;

/// The most times that a bracket is doubled or halved for one number of replicates.
const MOVE_COUNT_MAX: usize = 12;

impl Search<'_> {
    /// Adds replicates until they show a crossing, confirm the bracket, or reach their maximum.
    /// Clears an end of the bracket that they refute: see [`Search::ending_without_bracket`].
    pub(super) fn locate_despite_noise(
        &mut self,
        bracket: &mut Ends,
        mut replicate_count: u32,
    ) -> Result<Option<Crossing>, Halt> {
        if self.objective.is_linear() || !self.objective.is_sparse(bracket.holds) {
            return Ok(None);
        }
        while !is_confirmed(self.objective, self.range, *bracket, replicate_count)? {
            replicate_count = (REPLICATE_FACTOR * replicate_count).min(SPARSE_REPLICATES_MAX);
            self.move_to_crossing(bracket, replicate_count)?;
            let located =
                locate(self.objective, self.range, *bracket, replicate_count)?.filter(|one| one.is_within);
            if located.is_some() {
                return Ok(located);
            } else if replicate_count == SPARSE_REPLICATES_MAX {
                self.withdraw_unfounded_end(*bracket)?;
                break;
            }
        }
        Ok(None)
    }

    /// Clears `holds_at` if the limits are violated there too, or are only met because hardly any task arrives.
    /// Clears `breaks_at` if they are met at the end of the range.
    fn withdraw_unfounded_end(&mut self, bracket: Ends) -> Result<(), Halt> {
        let before = self.objective.evaluate(bracket.holds, SPARSE_REPLICATES_MAX)?;
        let after = self.objective.evaluate(bracket.breaks, SPARSE_REPLICATES_MAX)?;
        let may_be_chance = self.objective.lacks_tasks(bracket.holds);
        if self.objective.broken(&before).is_any() || lacks_metric(&before, &after) || may_be_chance {
            let limit = self.objective.broken(&after).limits.first().copied();
            (self.holds_at, self.crossed) = (None, Some(Crossed::without_values(limit)));
        } else if bracket.breaks == self.far_end(bracket) {
            self.check_far_end(bracket, SPARSE_REPLICATES_MAX)?;
        }
        Ok(())
    }

    /// Drops a crossing that rests on too few tasks, or that is extrapolated beyond a range at whose end the limits are met.
    pub(super) fn withdraw_unfounded_crossing(
        &mut self,
        crossing: &Crossing,
        bracket: Ends,
    ) -> Result<(), Halt> {
        let is_beyond =
            (mean(&crossing.per_replicate) > self.far_end(bracket)) == (bracket.breaks > bracket.holds);
        let replicate_count = crossing.per_replicate.len() as u32;
        if replicate_count == SPARSE_REPLICATES_MAX && self.objective.lacks_tasks(crossing.design[1]) {
            (self.holds_at, self.crossing) = (None, None);
            self.crossed = Some(Crossed::without_values(Some(crossing.limit)));
        } else if is_beyond && !self.objective.is_linear() && self.objective.is_sparse(bracket.holds) {
            self.check_far_end(bracket, replicate_count)?;
        }
        Ok(())
    }

    /// How a search ends after one end of its bracket is withdrawn.
    pub(super) fn ending_without_bracket(&self) -> Option<Ending> {
        match (self.holds_at, self.breaks_at) {
            (None, _) => Some(Ending::NeverHolds),
            (_, None) => Some(Ending::HoldsThroughout),
            _ => None,
        }
    }

    /// The end of the range on the side where the limits are violated.
    fn far_end(&self, bracket: Ends) -> f64 {
        if bracket.breaks > bracket.holds { self.range.max } else { self.range.min }
    }

    /// Clears `breaks_at` and the crossing if the limits are met at the far end.
    fn check_far_end(&mut self, bracket: Ends, replicate_count: u32) -> Result<(), Halt> {
        let end = self.far_end(bracket);
        if holds_at(self.objective, end, replicate_count)? {
            (self.holds_at, self.breaks_at) = (Some(end), None);
            (self.crossing, self.crossed) = (None, None);
        }
        Ok(())
    }

    /// Doubles or halves a bracket while the replicates put one of its ends on the wrong side.
    fn move_to_crossing(&mut self, bracket: &mut Ends, replicate_count: u32) -> Result<(), Halt> {
        let factor = if bracket.breaks > bracket.holds { 2.0 } else { 0.5 };
        for _ in 0..MOVE_COUNT_MAX {
            let Ends { holds, breaks } = *bracket;
            let moved = if !holds_at(self.objective, holds, replicate_count)? {
                Ends { holds: self.range.nearest(holds / factor), breaks: holds }
            } else if holds_at(self.objective, breaks, replicate_count)? {
                Ends { holds: breaks, breaks: self.range.nearest(breaks * factor) }
            } else {
                break;
            };
            if moved.holds == moved.breaks {
                break;
            }
            *bracket = moved;
            (self.holds_at, self.breaks_at) = (Some(moved.holds), Some(moved.breaks));
        }
        Ok(())
    }
}

/// Closer values around a crossing, if noise has spread them. With many replicates, a parabola through distant values
/// misses the crossing by more than its interval.
pub(super) fn closer_design(crossing: &Crossing, range: Range, replicate_count: u32) -> Option<Design> {
    let [lowest, middle, _] = crossing.design;
    let is_wide = middle - lowest > 3.0 * SPREAD_RATIO * middle;
    design(range, mean(&crossing.per_replicate), 2.0 * SPREAD_RATIO)
        .filter(|_| is_wide && crossing.anchor.is_none() && replicate_count >= MANY_REPLICATES)
}

/// Whether the judge rejects the violating end, or the confidence intervals put each end of a narrow bracket on its side of the limits.
fn is_confirmed(
    objective: &mut dyn Objective,
    range: Range,
    bracket: Ends,
    replicate_count: u32,
) -> Result<bool, Halt> {
    let after = objective.evaluate(bracket.breaks, replicate_count)?;
    if objective.broken(&after).is_rejected {
        return Ok(true);
    }
    if !is_narrow(range, bracket.holds, bracket.breaks, WIDTH_RATIO) {
        return Ok(false);
    }
    let before = objective.evaluate(bracket.holds, replicate_count)?;
    Ok(!lacks_metric(&before, &after)
        && !objective.lacks_tasks(bracket.holds)
        && intervals(&before).all(|[_, upper]| upper <= 0.0)
        && intervals(&after).any(|[lower, _]| lower >= 0.0))
}

/// Whether `one` has no value for a limit for which `other` has one.
fn lacks_metric(one: &Measurement, other: &Measurement) -> bool {
    one.scores.iter().zip(&other.scores).any(|(one, other)| one.is_none() && other.is_some())
}

/// The confidence interval of the score of each limit.
fn intervals(measurement: &Measurement) -> impl Iterator<Item = [f64; 2]> {
    measurement.scores.iter().flatten().filter_map(|scores| {
        let Estimate { mean, half_width, .. } = Estimate::of(scores)?;
        half_width.map(|half_width| [mean - half_width, mean + half_width])
    })
}
