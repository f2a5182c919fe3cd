//! Point markers. Each topology has its own shape, so that series can be distinguished without color.

use crate::canvas::scene::{Ink, Position, Scene};
use crate::canvas::theme::WHITE;
use crate::description::Color;

const RADIUS_PX: f64 = 4.2;
const RIM_PX: f64 = 1.3;
const OUTLINE_PX: f64 = 1.5;

/// The vertices of each marker shape except the first, which is a disc. The order makes consecutive shapes as different
/// as possible, and the coordinates are scaled so that all shapes look equally large.
const SHAPES: [&[(f64, f64)]; 11] = [
    &[(-0.88, -0.88), (0.88, -0.88), (0.88, 0.88), (-0.88, 0.88)],
    &[(0.0, -1.3), (1.2, 0.85), (-1.2, 0.85)],
    &[(0.0, -1.3), (1.3, 0.0), (0.0, 1.3), (-1.3, 0.0)],
    &[
        (-0.42, -1.25),
        (0.42, -1.25),
        (0.42, -0.42),
        (1.25, -0.42),
        (1.25, 0.42),
        (0.42, 0.42),
        (0.42, 1.25),
        (-0.42, 1.25),
        (-0.42, 0.42),
        (-1.25, 0.42),
        (-1.25, -0.42),
        (-0.42, -0.42),
    ],
    &[(0.0, 1.3), (1.2, -0.85), (-1.2, -0.85)],
    &[
        (0.0, -1.5),
        (0.39, -0.53),
        (1.43, -0.46),
        (0.63, 0.2),
        (0.88, 1.21),
        (0.0, 0.66),
        (-0.88, 1.21),
        (-0.63, 0.2),
        (-1.43, -0.46),
        (-0.39, -0.53),
    ],
    &[(-1.05, -1.2), (1.05, -1.2), (0.3, 0.0), (1.05, 1.2), (-1.05, 1.2), (-0.3, 0.0)],
    &[(-0.85, -1.2), (1.3, 0.0), (-0.85, 1.2)],
    &[
        (0.0, -0.6),
        (0.65, -1.25),
        (1.25, -0.65),
        (0.6, 0.0),
        (1.25, 0.65),
        (0.65, 1.25),
        (0.0, 0.6),
        (-0.65, 1.25),
        (-1.25, 0.65),
        (-0.6, 0.0),
        (-1.25, -0.65),
        (-0.65, -1.25),
    ],
    &[(0.85, -1.2), (-1.3, 0.0), (0.85, 1.2)],
    &[(-1.2, -1.05), (0.0, -0.3), (1.2, -1.05), (1.2, 1.05), (0.0, 0.3), (-1.2, 1.05)],
];

/// Draws a filled marker with a white outline, which separates it from lines that cross it.
pub(crate) fn filled(scene: &mut Scene, at: Position, color: Color) {
    shape(scene, at, color, RADIUS_PX + RIM_PX, Ink::solid(WHITE));
    shape(scene, at, color, RADIUS_PX, Ink::solid(color.rgb()));
}

/// Draws an open marker, which denotes a missing or unreliable value.
pub(crate) fn open(scene: &mut Scene, at: Position, color: Color) {
    let ink = Ink::solid(color.rgb());
    match corners(at, color, RADIUS_PX + 0.2) {
        Some(mut outline) => {
            scene.fill(outline.clone(), Ink::solid(WHITE));
            outline.extend_from_within(..2);
            scene.path(outline, ink, OUTLINE_PX);
        }
        None => {
            scene.disc(at, RADIUS_PX + 0.4, ink);
            scene.disc(at, RADIUS_PX + 0.4 - OUTLINE_PX, Ink::solid(WHITE));
        }
    }
}

fn shape(scene: &mut Scene, at: Position, color: Color, radius_px: f64, ink: Ink) {
    match corners(at, color, radius_px) {
        Some(corners) => scene.fill(corners, ink),
        None => scene.disc(at, radius_px, ink),
    }
}

/// Returns the vertices of the marker for `color`, or `None` if the marker is a disc.
fn corners(at: Position, color: Color, radius_px: f64) -> Option<Vec<Position>> {
    let shape = match color.marker_index() % (SHAPES.len() + 1) {
        0 => return None,
        index => SHAPES[index - 1],
    };
    Some(shape.iter().map(|(dx, dy)| at.moved(dx * radius_px, dy * radius_px)).collect())
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn first_144_topologies_have_unique_color_and_marker_pairs() {
        let look = |index: usize| {
            let color = Color::Topology(index);
            (format!("{:?}", color.rgb()), color.marker_index() % (SHAPES.len() + 1))
        };
        let looks: BTreeSet<(String, usize)> = (0..144).map(look).collect();
        assert_eq!(looks.len(), 144);
        let first_twelve = || (0..12).map(look);
        assert_eq!(first_twelve().map(|(color, _)| color).collect::<BTreeSet<_>>().len(), 12);
        assert_eq!(first_twelve().map(|(_, marker)| marker).collect::<BTreeSet<_>>().len(), 12);
    }
}
