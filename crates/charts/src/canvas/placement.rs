//! Positions labels inside a plot so that they avoid other labels and data lines.

use crate::canvas::scene::{Area, Position, Scene, Text};

/// The text and lines that new labels should avoid.
#[derive(Clone, Debug, Default)]
pub(crate) struct Obstacles {
    labels: Vec<Area>,
    lines: Vec<(Position, Position)>,
}

/// Penalties for a candidate position. Clipped or overlapping text is unreadable, so it costs far more than covering a
/// line.
const COST_CLIPPED: f64 = 1e4;
const COST_TEXT: f64 = 1e3;
const COST_LINE: f64 = 1.0;
/// Earlier candidates win a tie.
const COST_RANK: f64 = 0.05;

impl Obstacles {
    /// Registers text that has already been drawn.
    pub(crate) fn add_text(&mut self, label: &Text) {
        self.labels.push(label.area());
    }

    /// Registers a line that should stay visible.
    pub(crate) fn add_line(&mut self, spots: &[Position]) {
        self.lines.extend(spots.windows(2).map(|pair| (pair[0], pair[1])));
        // Treat a single point as a line of zero length, so that labels avoid its marker.
        if let [only] = spots {
            self.lines.push((*only, *only));
        }
    }

    /// Returns `true` if a polyline passes through `area`.
    #[cfg(test)]
    pub(crate) fn cross(area: &Area, line: &[Position]) -> bool {
        line.windows(2).any(|pair| crosses(area, pair[0], pair[1]))
    }

    /// Draws the best candidate on a translucent white background, and registers it as an obstacle.
    pub(crate) fn place(&mut self, scene: &mut Scene, candidates: Vec<Text>, within: &Area) {
        if let Some((_, label)) = self.cheapest(candidates, within) {
            self.add_text(&label);
            scene.text_on_white(label);
        }
    }

    /// Returns the candidate with the lowest cost, and that cost.
    pub(crate) fn cheapest(&self, candidates: Vec<Text>, within: &Area) -> Option<(f64, Text)> {
        let cost = |rank: usize, label: &Text| self.cost(label, within) + COST_RANK * rank as f64;
        let costed = candidates.into_iter().enumerate().map(|(rank, label)| (cost(rank, &label), label));
        costed.min_by(|(left, _), (right, _)| left.total_cmp(right))
    }

    fn cost(&self, label: &Text, within: &Area) -> f64 {
        let area = label.area().grown(3.0);
        let cut = if within.encloses(&label.area()) { 0.0 } else { COST_CLIPPED };
        let covered = self.labels.iter().filter(|other| other.overlaps(&area)).count();
        let crossed = self.lines.iter().filter(|(from, to)| crosses(&area, *from, *to)).count();
        cut + COST_TEXT * covered as f64 + COST_LINE * crossed as f64
    }
}

/// Returns `true` if a line segment passes through `area`, using Liang-Barsky clipping.
fn crosses(area: &Area, from: Position, to: Position) -> bool {
    let (dx, dy) = (to.x - from.x, to.y - from.y);
    let edges = [
        (-dx, from.x - area.left),
        (dx, area.right - from.x),
        (-dy, from.y - area.top),
        (dy, area.bottom - from.y),
    ];
    let (mut enter, mut leave) = (0.0_f64, 1.0_f64);
    for (slope, distance) in edges {
        if slope == 0.0 {
            if distance < 0.0 {
                return false;
            }
        } else if slope < 0.0 {
            enter = enter.max(distance / slope);
        } else {
            leave = leave.min(distance / slope);
        }
    }
    enter <= leave
}

#[cfg(test)]
mod tests {
    use super::*;

    const AREA: Area = Area { left: 10.0, top: 10.0, right: 20.0, bottom: 20.0 };

    #[test]
    fn a_line_through_an_area_crosses_it() {
        assert!(crosses(&AREA, Position::new(0.0, 0.0), Position::new(30.0, 30.0)));
    }

    #[test]
    fn a_line_outside_an_area_does_not_cross_it() {
        assert!(!crosses(&AREA, Position::new(0.0, 25.0), Position::new(30.0, 22.0)));
    }

    #[test]
    fn a_point_inside_an_area_crosses_it() {
        assert!(crosses(&AREA, Position::new(15.0, 15.0), Position::new(15.0, 15.0)));
    }
}
