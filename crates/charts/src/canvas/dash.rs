//! Splits a line into dashes.

use crate::canvas::scene::Position;
use crate::description::Stroke;

/// Returns the visible sections of a line: the whole line if it is solid, and otherwise its dashes.
pub(crate) fn split(points: &[Position], stroke: Stroke) -> Vec<Vec<Position>> {
    let (on_px, off_px) = match stroke {
        Stroke::Solid => return vec![points.to_vec()],
        Stroke::Dashed => (8.0, 5.0),
        Stroke::Dotted => (2.0, 4.0),
    };
    let mut dashes = Vec::new();
    let mut dash: Vec<Position> = points.first().copied().into_iter().collect();
    let mut is_on = true;
    let mut remaining_px = on_px;
    for pair in points.windows(2) {
        let (mut from, to) = (pair[0], pair[1]);
        let mut length_px = distance(from, to);
        while length_px > remaining_px {
            from = between(from, to, remaining_px / length_px);
            length_px -= remaining_px;
            if is_on {
                dash.push(from);
                dashes.push(std::mem::take(&mut dash));
            } else {
                dash = vec![from];
            }
            is_on = !is_on;
            remaining_px = if is_on { on_px } else { off_px };
        }
        remaining_px -= length_px;
        if is_on {
            dash.push(to);
        }
    }
    if is_on {
        dashes.push(dash);
    }
    dashes
}

fn distance(from: Position, to: Position) -> f64 {
    libm::sqrt((to.x - from.x) * (to.x - from.x) + (to.y - from.y) * (to.y - from.y))
}

fn between(from: Position, to: Position, fraction: f64) -> Position {
    from.moved((to.x - from.x) * fraction, (to.y - from.y) * fraction)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dashes_continue_around_a_corner() {
        let corner = [Position::new(0.0, 0.0), Position::new(5.0, 0.0), Position::new(5.0, 20.0)];
        let dashes = split(&corner, Stroke::Dashed);
        assert_eq!(dashes[0], [Position::new(0.0, 0.0), Position::new(5.0, 0.0), Position::new(5.0, 3.0)]);
        assert_eq!(dashes[1], [Position::new(5.0, 8.0), Position::new(5.0, 16.0)]);
    }
}
