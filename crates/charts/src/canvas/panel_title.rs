//! Draws a topology's name above a panel, with the color and marker that it has in line charts.

use crate::canvas::frame::PANEL_TITLE_PX;
use crate::canvas::markers;
use crate::canvas::panel_frame::CAPTION_LINE_PX;
use crate::canvas::scene::{Position, Scene, Text};
use crate::canvas::typography::{Weight, shorten, width_px, wrap};
use crate::description::Color;

const MARKER_PX: f64 = 11.0;
const GAP_PX: f64 = 7.0;
pub(crate) const LINES_MAX: usize = 2;

/// Returns the width of the marker and the name on a single line.
pub(crate) fn unwrapped_width_px(name: &str) -> f64 {
    MARKER_PX + GAP_PX + width_px(name, PANEL_TITLE_PX, Weight::Semibold)
}

/// Returns the number of lines, one or two, that a name needs at the given width.
pub(crate) fn line_count(name: &str, width_px_max: f64) -> usize {
    lines(name, width_px_max, LINES_MAX).len().max(1)
}

/// Wraps a name to at most `lines_max` lines, and shortens the last line if necessary.
fn lines(name: &str, width_px_max: f64, lines_max: usize) -> Vec<String> {
    let available_px = width_px_max - MARKER_PX - GAP_PX;
    let mut lines = wrap(name, PANEL_TITLE_PX, Weight::Semibold, available_px);
    if lines.len() > lines_max {
        let rest = lines.split_off(lines_max - 1).join(" ");
        lines.push(shorten(&rest, PANEL_TITLE_PX, Weight::Semibold, available_px));
    }
    lines
}

/// Draws the marker and the name, wrapped to `width_px`. The baseline of the first line starts at `at`.
pub(crate) fn draw(
    scene: &mut Scene,
    name: &str,
    color: Color,
    at: Position,
    width_px: f64,
    lines_max: usize,
) {
    markers::filled(scene, at.moved(MARKER_PX / 2.0, -0.35 * PANEL_TITLE_PX), color);
    for (index, line) in lines(name, width_px, lines_max).into_iter().enumerate() {
        let baseline = at.moved(MARKER_PX + GAP_PX, CAPTION_LINE_PX * index as f64);
        scene.text(Text::new(line, baseline, PANEL_TITLE_PX, color.text_rgb()).semibold());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_name_wraps_before_it_is_shortened() {
        assert_eq!(lines("hub that remembers", 400.0, 2), ["hub that remembers"]);
        assert_eq!(lines("hub that remembers", 130.0, 2), ["hub that", "remembers"]);
        assert!(lines("hub that remembers", 130.0, 1)[0].contains('…'));
        assert_eq!(line_count("a topology with a very long name indeed", 130.0), 2);
    }
}
