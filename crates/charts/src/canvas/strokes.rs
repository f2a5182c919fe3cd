//! Draws interval whiskers and value marks. They are dark with a white outline, so that they are visible on a bar of
//! any color and on the background.

use crate::canvas::scene::{Area, Ink, Position, Scene};
use crate::canvas::theme::{TITLE, WHITE};

const WHISKER_PX: f64 = 1.6;
const STROKE_PX: f64 = 2.4;
const RIM_PX: f64 = 1.2;
/// Half the height of a whisker's end caps.
const END_PX: f64 = 4.5;

/// Draws a horizontal whisker between `from` and `to` at height `y`.
pub(crate) fn whisker(scene: &mut Scene, from: f64, to: f64, y: f64) {
    let ends = [from, to].map(|x| (Position::new(x, y - END_PX), Position::new(x, y + END_PX)));
    let lines = [(Position::new(from, y), Position::new(to, y)), ends[0], ends[1]];
    for (ink, width_px) in
        [(Ink::translucent(WHITE, 0.8), WHISKER_PX + 2.0 * RIM_PX), (Ink::solid(TITLE), WHISKER_PX)]
    {
        for (from, to) in lines {
            scene.line(from, to, ink, width_px);
        }
    }
}

/// Draws a vertical line across `area` at `x`.
pub(crate) fn across(scene: &mut Scene, x: f64, area: Area) {
    let (top, bottom) = (Position::new(x, area.top), Position::new(x, area.bottom));
    scene.line(top, bottom, Ink::solid(WHITE), STROKE_PX + 2.0 * RIM_PX);
    scene.line(top, bottom, Ink::solid(TITLE), STROKE_PX);
}
