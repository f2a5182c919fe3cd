//! Draws the row labels to the left of the bars.

use crate::canvas::frame::LABEL_PX;
use crate::canvas::markers;
use crate::canvas::scene::{Anchor, Area, Position, Scene, Text};
use crate::canvas::theme::{SOURCE, TITLE};
use crate::canvas::typography::{Weight, shorten, width_px};
use crate::description::{BarRow, Color};

const DETAIL_PX: f64 = 13.0;
const GAP_PX: f64 = 12.0;
const MARKER_PX: f64 = 18.0;
/// The largest fraction of the content width that the labels may take.
const WIDTH_RATIO_MAX: f64 = 0.36;
/// The minimum height of a row that has detail text below its label.
pub(crate) const DETAILED_ROW_PX_MIN: f64 = 38.0;

/// Returns the width to reserve for the labels.
pub(crate) fn reserved_px(rows: &[BarRow], content_px: f64) -> f64 {
    let name_px = |row: &BarRow| {
        let marker = row.color.map_or(0.0, |_| MARKER_PX);
        let label = width_px(&row.label, LABEL_PX, Weight::Semibold);
        marker + label.max(width_px(&row.detail, DETAIL_PX, Weight::Regular))
    };
    (rows.iter().map(name_px).fold(0.0, f64::max) + GAP_PX).min(content_px * WIDTH_RATIO_MAX)
}

/// Draws a row's label and detail text between the left margin and the row's bars.
pub(crate) fn draw(scene: &mut Scene, row: &BarRow, area: Area, margin: f64) {
    let center = (area.top + area.bottom) / 2.0;
    let right = area.left - GAP_PX;
    let end = right - row.color.map_or(0.0, |_| MARKER_PX);
    let name_at = if row.detail.is_empty() { center } else { center - 9.0 };
    if let Some(color) = row.color {
        markers::filled(scene, Position::new(right - 5.0, name_at), color);
    }
    let label = shorten(&row.label, LABEL_PX, Weight::Semibold, end - margin);
    let rgb = row.color.map_or(TITLE, Color::text_rgb);
    let at = Position::new(end, name_at + 0.35 * LABEL_PX);
    scene.text(Text::new(label, at, LABEL_PX, rgb).semibold().anchored(Anchor::End));
    let detail = shorten(&row.detail, DETAIL_PX, Weight::Regular, end - margin);
    let at = Position::new(end, center + 9.0 + 0.35 * DETAIL_PX);
    scene.text(Text::new(detail, at, DETAIL_PX, SOURCE).anchored(Anchor::End));
}
