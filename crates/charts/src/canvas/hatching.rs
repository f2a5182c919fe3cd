//! Marks an area with hatching, a dot or a dash.

use crate::canvas::scene::{Area, Ink, Position, Scene};
use crate::canvas::theme::{SUBTITLE, TITLE, WHITE};
use crate::description::{CellMark, Rgb};

const SPACING_PX: f64 = 8.0;
const LINE_PX: f64 = 1.0;
const DOT_PX: f64 = 3.4;
const RIM_PX: f64 = 1.2;
const DASH_PX: f64 = 10.0;

/// Draws `mark` on an area. Hatching is dark on a pale background and white on a dark one.
pub(crate) fn draw(scene: &mut Scene, area: Area, mark: CellMark, is_pale: bool) {
    let ink = if is_pale { Ink::translucent(TITLE, 0.5) } else { Ink::translucent(WHITE, 0.75) };
    let center = Position::new((area.left + area.right) / 2.0, (area.top + area.bottom) / 2.0);
    match mark {
        CellMark::Hatched => lines(scene, area, ink, false),
        CellMark::Crossed => {
            lines(scene, area, Ink::solid(CROSS_HATCH), false);
            lines(scene, area, Ink::solid(CROSS_HATCH), true);
        }
        CellMark::Dotted => {
            scene.disc(center, DOT_PX + RIM_PX, Ink::solid(WHITE));
            scene.disc(center, DOT_PX, Ink::solid(TITLE));
        }
        CellMark::Dashed => {
            let half = DASH_PX.min(area.width()) / 2.0;
            scene.line(center.moved(-half, 0.0), center.moved(half, 0.0), Ink::solid(SUBTITLE), 1.4);
        }
    }
}

/// The color of cross-hatching, which is pale so that cells without a value attract less attention.
const CROSS_HATCH: Rgb = Rgb(0xA6, 0xAC, 0xB5);

/// Draws lines at 45 degrees, clipped to `area`. The lines are on a global grid, so they continue across adjacent
/// areas.
pub(crate) fn lines(scene: &mut Scene, area: Area, ink: Ink, is_falling: bool) {
    // Along a rising line, x + y is constant. Along a falling line, y - x is constant.
    let (least, most) = match is_falling {
        true => (area.top - area.right, area.bottom - area.left),
        false => (area.top + area.left, area.bottom + area.right),
    };
    let first = libm::ceil(least / SPACING_PX) as i64;
    let last = libm::floor(most / SPACING_PX) as i64;
    for at in (first..=last).map(|index| index as f64 * SPACING_PX) {
        let x_at = |y: f64| if is_falling { y - at } else { at - y };
        let y_at = |x: f64| if is_falling { x + at } else { at - x };
        let ends = [area.left, area.right].map(|x| {
            let y = y_at(x).clamp(area.top, area.bottom);
            Position::new(x_at(y), y)
        });
        scene.line(ends[0], ends[1], ink, LINE_PX);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::canvas::scene::Mark;

    #[test]
    fn hatching_stays_inside_its_area() {
        let area = Area { left: 13.0, top: 7.0, right: 61.0, bottom: 30.0 };
        let mut scene = Scene::new(100, 100);
        draw(&mut scene, area, CellMark::Crossed, true);
        assert!(scene.marks.len() > 8);
        let around = area.grown(1e-9);
        for mark in &scene.marks {
            let Mark::Path { points, .. } = mark else { panic!("{mark:?}") };
            for spot in points {
                let at = Area { left: spot.x, top: spot.y, right: spot.x, bottom: spot.y };
                assert!(around.encloses(&at), "{spot:?}");
            }
        }
    }
}
