//! Labels the parts of a stacked bar chart next to its last bar.

use crate::bars::panel::{PlacedBars, Segment};
use crate::canvas::frame::LABEL_PX;
use crate::canvas::scene::{Ink, Position, Scene, Text};
use crate::canvas::spread::{SPACING_PX, spread};
use crate::canvas::theme::SUBTITLE;
use crate::canvas::typography::{Weight, width_px};
use crate::description::{Bar, StackedBars};
use crate::values::mapping::Mapping;

/// The minimum height that a segment of the last bar needs to get a label.
const LABELED_PX_MIN: f64 = 5.0;
const LEADER_PX: f64 = 16.0;
/// A part counts as visible if it makes up at least this fraction of some bar.
const VISIBLE_RATIO_MIN: f64 = 0.005;

/// Returns the width that the labels need to the right of the last panel.
pub(crate) fn reserved_px(chart: &StackedBars) -> f64 {
    let widths = chart.parts.iter().map(|part| width_px(&part.label, LABEL_PX, Weight::Regular));
    widths.fold(0.0, f64::max) + LEADER_PX
}

/// Returns the indices of the parts that are visible in at least one bar.
pub(crate) fn present(chart: &StackedBars) -> Vec<usize> {
    let bars = || chart.panels.iter().flat_map(|panel| &panel.rows).flatten();
    let is_present = |part: &usize| {
        let is_seen = |bar: &Bar| {
            let amount = bar.amounts_drawn().get(*part).copied().unwrap_or(0.0);
            amount > 0.0 && amount >= VISIBLE_RATIO_MIN * bar.total()
        };
        bars().any(is_seen)
    };
    (0..chart.parts.len()).filter(is_present).collect()
}

/// Returns `true` if the labels fit in `height_px` and every visible part is tall enough in the last bar to get one.
/// Always returns `false` for a chart with several measures.
pub(crate) fn can_label_all(chart: &StackedBars, y: &Mapping, height_px: f64) -> bool {
    let [measure] = chart.measures.as_slice() else { return false };
    let Some(last) = chart.panels.last().and_then(|panel| panel.rows[0].last()) else { return false };
    let whole = measure.whole(last.total());
    let amounts = last.amounts_drawn();
    let thickness = |part: usize| {
        let amount = amounts.get(part).copied().unwrap_or(0.0);
        y.position(amount / whole).unwrap_or(0.0) * height_px
    };
    let present = present(chart);
    present.len() as f64 * SPACING_PX <= height_px
        && present.into_iter().all(|part| thickness(part) >= LABELED_PX_MIN)
}

/// Draws the labels next to the last bar of the last panel.
pub(crate) fn draw(scene: &mut Scene, placed: &PlacedBars<'_>) {
    if placed.bars.is_empty() {
        return;
    }
    let seen = present(placed.chart);
    let mut named = placed.segments(placed.bars.len() - 1);
    named.retain(|segment| seen.contains(&segment.part));
    named.reverse();
    let plot = placed.frame.plot;
    let middle = |segment: &Segment| (segment.area.top + segment.area.bottom) / 2.0;
    let wanted: Vec<f64> = named.iter().map(middle).collect();
    let heights = spread(&wanted, SPACING_PX, plot.top + 4.0, plot.bottom - 4.0);
    for (segment, y) in named.iter().zip(heights) {
        let part = &placed.chart.parts[segment.part];
        let from = Position::new(segment.area.right + 2.0, middle(segment));
        let at = Position::new(plot.right + LEADER_PX - 4.0, y);
        let bend = Position::new(plot.right, from.y);
        scene.path(vec![from, bend, at], Ink::solid(part.color.rgb()), 1.2);
        let baseline = at.moved(4.0, 0.35 * LABEL_PX);
        scene.text(Text::new(&*part.label, baseline, LABEL_PX, SUBTITLE));
    }
}
