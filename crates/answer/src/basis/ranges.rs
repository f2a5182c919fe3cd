//! Evaluates an answer within the ranges of its inputs.
//!
//! Each input first goes to its ends alone, which shows what it does to the demand on each resource. The [`corners`] that
//! may then be the worst or the best follow. Last comes the [`inside`] of a range whose ends have different limits.

mod corners;
mod inputs;
mod inside;
mod point;

use ceiling_experiment::run::ExperimentError;
use ceiling_search::judge::basis::{Corner, Position};
use ceiling_search::judge::{AnswerRange, RangedInput};

use self::point::Point;
use super::subject::Subject;

pub(super) use self::inputs::PresetTimes;
pub use self::inputs::{RangedTopology, ranged_inputs};

/// The answer at the corners that have been evaluated so far.
struct Exploration<'a> {
    subject: &'a Subject<'a>,
    inputs: Vec<RangedInput>,
    central: Point,
    points: Vec<(Corner, Point)>,
}

impl Subject<'_> {
    /// Returns `None` if no input has a range.
    pub(super) fn range(&self) -> Result<Option<AnswerRange>, ExperimentError> {
        let inputs = ranged_inputs(self.loaded);
        if inputs.is_empty() {
            return Ok(None);
        }
        let count = inputs.len();
        let mut known =
            Exploration { subject: self, inputs, central: self.central_point(), points: Vec::new() };
        for (index, end) in (0..count).flat_map(|index| Position::ENDS.map(|end| (index, end))) {
            known.add(known.alone(index, end))?;
        }
        for corner in known.corners() {
            known.add(corner)?;
        }
        let mut best = known.best_corner();
        for index in 0..count {
            best = known.climb(best, index)?;
        }
        Ok(Some(AnswerRange {
            inputs: known.inputs,
            agent_count: self.reported.agent_count,
            central: known.central.headline,
            ends: known.points.into_iter().map(|(corner, point)| (corner, point.headline)).collect(),
        }))
    }
}

impl Exploration<'_> {
    /// The corner at which only the input with this `index` differs from its central value.
    fn alone(&self, index: usize, position: Position) -> Corner {
        (0..self.inputs.len()).map(|own| (own == index).then_some(position)).collect()
    }

    /// The answers at the two ends of one input.
    fn ends(&self, index: usize) -> [&Point; 2] {
        [&self.points[2 * index].1, &self.points[2 * index + 1].1]
    }

    /// Evaluates a corner, unless it is known.
    fn add(&mut self, corner: Corner) -> Result<(), ExperimentError> {
        if corner.iter().any(Option::is_some) && self.points.iter().all(|(known, _)| *known != corner) {
            let moved = self.inputs.iter().zip(&corner).filter_map(|(input, at)| Some((input, (*at)?)));
            let point = self.subject.point(&self.central, moved.collect())?;
            self.points.push((corner, point));
        }
        Ok(())
    }
}
