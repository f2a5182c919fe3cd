//! Looks between the ends of a range for a better ceiling than both have.
//!
//! A short lifetime of answers may exhaust a quota, and a long one give too many stale answers. The best value then lies where
//! one limit replaces the other.

use ceiling_experiment::run::ExperimentError;
use ceiling_search::judge::RangedInput;
use ceiling_search::judge::basis::{Corner, Position};

use super::Exploration;
use super::corners::MOVING_FACTOR_MIN;
use super::point::Point;

/// The values that are tried. They suffice to bisect a range down to one step.
const TRIAL_COUNT: u32 = Position::STEP_COUNT.ilog2();

impl Exploration<'_> {
    /// Moves the input with this `index` to its best value, while the others stay as they are in `start`.
    pub(super) fn climb(&mut self, start: Corner, index: usize) -> Result<Corner, ExperimentError> {
        let is_peaked = self.beats_both_ends(index);
        if !matches!(self.inputs[index], RangedInput::Stated { .. })
            || !(is_peaked || self.has_conflict(index))
        {
            return Ok(start);
        }
        let moved = |position| {
            let mut corner = start.clone();
            corner[index] = Some(position);
            corner
        };
        for end in Position::ENDS {
            self.add(moved(end))?;
        }
        let has_one_cause =
            self.trials(&start, index).windows(2).all(|pair| pair[0].1.cause == pair[1].1.cause);
        let trial_count = if is_peaked || !has_one_cause { TRIAL_COUNT } else { 0 };
        for _ in 0..trial_count {
            let Some(next) = self.next_trial(&start, index) else { break };
            self.add(moved(next))?;
        }
        let trials = self.trials(&start, index);
        Ok(moved(trials[self.best(&trials)].0))
    }

    fn beats_both_ends(&self, index: usize) -> bool {
        self.ends(index).into_iter().all(|end| {
            self.score(&self.central)
                .zip(self.score(end))
                .is_some_and(|(central, end)| central > MOVING_FACTOR_MIN * end)
        })
    }

    /// Whether each end of an input strains something that may set the ceiling.
    fn has_conflict(&self, index: usize) -> bool {
        let causes = self.ends(index).into_iter().filter_map(|end| end.cause.as_ref());
        let rivals = self.central.pressures.iter().map(|(one, _)| one).filter(|one| self.may_limit(one));
        let strained: Vec<Position> =
            causes.chain(rivals).filter_map(|one| self.end_that_strains(index, one)).collect();
        self.central.headline.ceiling.is_some() && Position::ENDS.iter().all(|end| strained.contains(end))
    }

    /// The middle of a gap next to the best value so far: of one in which the limit changes, and otherwise of the wider.
    fn next_trial(&self, start: &Corner, index: usize) -> Option<Position> {
        let trials = self.trials(start, index);
        let best = self.best(&trials);
        let around = &trials[best.saturating_sub(1)..trials.len().min(best + 2)];
        let width = |gap: &[(Position, &Point)]| gap[1].0.0 - gap[0].0.0;
        let gaps = around.windows(2).filter(|gap| width(gap) > 1);
        let gap = gaps.max_by_key(|gap| (gap[0].1.cause != gap[1].1.cause, width(gap)))?;
        Some(Position(gap[0].0.0 + width(gap) / 2))
    }

    /// The answers that differ from `start` only in this input, in the order of its values.
    fn trials(&self, start: &Corner, index: usize) -> Vec<(Position, &Point)> {
        let is_beside =
            |corner: &Corner| (0..start.len()).all(|own| own == index || corner[own] == start[own]);
        let beside = self.points.iter().filter(|(corner, _)| is_beside(corner));
        let mut trials: Vec<_> = beside.filter_map(|(corner, point)| Some((corner[index]?, point))).collect();
        trials.sort_by_key(|(position, _)| *position);
        trials
    }

    fn best(&self, trials: &[(Position, &Point)]) -> usize {
        let score = |at: &usize| self.score(trials[*at].1).unwrap_or(0.0);
        (0..trials.len()).max_by(|one, other| score(one).total_cmp(&score(other))).unwrap_or(0)
    }
}
