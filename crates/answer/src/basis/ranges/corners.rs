//! Chooses the corners at which several inputs are at an end of their range together.
//!
//! Two inputs may each leave a resource below the bottleneck, and together make it the bottleneck. So each resource has its own
//! worst corner, at which every input raises its demand.

use ceiling_search::judge::Headline;
use ceiling_search::judge::basis::{Corner, Position};

use super::Exploration;
use super::point::{Constraint, Point};

/// An input moves a demand or a ceiling if its ends differ by this factor. Less may be chance.
pub(super) const MOVING_FACTOR_MIN: f64 = 1.04;

/// The worst corner of a resource is evaluated if its demand there may reach this fraction of the bottleneck's.
const RIVAL_RATIO_MIN: f64 = 0.7;

impl Exploration<'_> {
    /// The corners that may have the lowest or the highest value of a headline number, or another verdict.
    pub(super) fn corners(&self) -> Vec<Corner> {
        let indices = || 0..self.inputs.len();
        let mut corners: Vec<Corner> = Vec::new();
        for (constraint, _) in self.central.pressures.iter().filter(|(one, _)| self.may_limit(one)) {
            let worse = |index| self.end_that_strains(index, constraint).or_else(|| self.worse_end(index));
            corners.push(indices().map(worse).collect());
        }
        corners.push(indices().map(|index| self.worse_end(index)).collect());
        corners.push(self.best_corner());

        let numbers: [fn(&Headline) -> Option<f64>; 2] =
            [|headline| headline.cost, |headline| headline.time_s];
        for number in numbers {
            let highest: Corner =
                indices().map(|index| self.higher_end(index, |one| number(&one.headline))).collect();
            let lowest = highest.iter().map(|end| end.map(Position::opposite)).collect();
            corners.extend([lowest, highest]);
        }
        corners
    }

    /// An input that does not move the ceiling alone relieves the most strained constraint that it affects.
    pub(super) fn best_corner(&self) -> Corner {
        let mut constraints: Vec<&(Constraint, f64)> = self.central.pressures.iter().collect();
        constraints.sort_by(|one, other| other.1.total_cmp(&one.1));
        let worse = |index| {
            let straining = || constraints.iter().find_map(|(one, _)| self.end_that_strains(index, one));
            self.worse_end(index).or_else(straining)
        };
        (0..self.inputs.len()).map(|index| worse(index).map(Position::opposite)).collect()
    }

    /// How good the ceiling at a `point` is. Where agents are needed, fewer are better.
    pub(super) fn score(&self, point: &Point) -> Option<f64> {
        let is_need = self.subject.found.is_some_and(|found| {
            found.is_need || found.breaks_at.is_some_and(|at| Some(at) < found.holds_at)
        });
        point.headline.ceiling.map(|ceiling| if is_need { 1.0 / ceiling } else { ceiling })
    }

    fn worse_end(&self, index: usize) -> Option<Position> {
        self.higher_end(index, |point| self.score(point)).map(Position::opposite)
    }

    pub(super) fn end_that_strains(&self, index: usize, constraint: &Constraint) -> Option<Position> {
        self.higher_end(index, |point| point.pressure(constraint))
    }

    /// The end of an input at which a `number` is clearly higher. An end without it counts with the central value.
    fn higher_end(&self, index: usize, number: impl Fn(&Point) -> Option<f64>) -> Option<Position> {
        let values = self.ends(index).map(|end| number(end).or_else(|| number(&self.central)));
        let is_higher = |end: &usize| {
            values[*end].zip(values[1 - end]).is_some_and(|(own, other)| own > MOVING_FACTOR_MIN * other)
        };
        (0..2).find(is_higher).map(|end| Position::ENDS[end])
    }

    /// Whether a constraint may set the ceiling at its worst corner, if the effects of the inputs multiply. A metric may grow
    /// much faster than that.
    pub(super) fn may_limit(&self, constraint: &Constraint) -> bool {
        let is_resource = |one: &Constraint| matches!(one, Constraint::Resource(_));
        let Some(central) = self.central.pressure(constraint).filter(|_| is_resource(constraint)) else {
            return true;
        };
        let factor = |index| {
            let pressures = self.ends(index).map(|end| end.pressure(constraint));
            pressures.into_iter().flatten().fold(central, f64::max) / central
        };
        let of_resources = self.central.pressures.iter().filter(|(one, _)| is_resource(one));
        let of_bottleneck = of_resources.map(|(_, pressure)| *pressure).fold(0.0, f64::max);
        central * (0..self.inputs.len()).map(factor).product::<f64>() >= RIVAL_RATIO_MIN * of_bottleneck
    }
}
