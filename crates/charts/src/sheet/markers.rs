//! Markers: small shapes at points; shapes differ so that colour never speaks alone.

use crate::description::Colour;
use crate::sheet::inks::WHITE;
use crate::sheet::scene::{Ink, Scene, Spot};

const RADIUS_PX: f64 = 4.2;
const RIM_PX: f64 = 1.3;
const OUTLINE_PX: f64 = 1.5;

/// The corners of every marker but the first, which is a disc. Neighbours differ most. Shapes of equal radius
/// look unequally large: the numbers even that out.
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

/// A filled marker with a white rim, which keeps crossing lines apart.
pub(crate) fn filled(scene: &mut Scene, at: Spot, colour: Colour) {
    shape(scene, at, colour, RADIUS_PX + RIM_PX, Ink::solid(WHITE));
    shape(scene, at, colour, RADIUS_PX, Ink::solid(colour.rgb()));
}

/// An open marker: here is no value, or none that can be relied upon.
pub(crate) fn open(scene: &mut Scene, at: Spot, colour: Colour) {
    let ink = Ink::solid(colour.rgb());
    match corners(at, colour, RADIUS_PX + 0.2) {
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

fn shape(scene: &mut Scene, at: Spot, colour: Colour, radius_px: f64, ink: Ink) {
    match corners(at, colour, radius_px) {
        Some(corners) => scene.fill(corners, ink),
        None => scene.disc(at, radius_px, ink),
    }
}

/// The corners of a colour's marker; none of a disc.
fn corners(at: Spot, colour: Colour, radius_px: f64) -> Option<Vec<Spot>> {
    let shape = match colour.marker_index() % (SHAPES.len() + 1) {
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
    fn no_topology_has_colour_and_marker_of_another() {
        let look = |index: usize| {
            let colour = Colour::Topology(index);
            (format!("{:?}", colour.rgb()), colour.marker_index() % (SHAPES.len() + 1))
        };
        let looks: BTreeSet<(String, usize)> = (0..144).map(look).collect();
        assert_eq!(looks.len(), 144);
        let first_twelve = || (0..12).map(look);
        assert_eq!(first_twelve().map(|(colour, _)| colour).collect::<BTreeSet<_>>().len(), 12);
        assert_eq!(first_twelve().map(|(_, marker)| marker).collect::<BTreeSet<_>>().len(), 12);
    }
}
