//! Draws the color scale of a heat map above its panels.

use crate::canvas::frame::{LABEL_PX, TICK_PX};
use crate::canvas::panel_frame::fits_along_x;
use crate::canvas::scene::{Anchor, Area, Ink, Position, Scene, Text};
use crate::canvas::theme::{AXIS, SUBTITLE, TICK, TITLE};
use crate::canvas::typography::{Weight, shorten, width_px};
use crate::description::{MapChart, Scale};
use crate::map::ramp;
use crate::values::extent::{Edge, extent};
use crate::values::mapping::Mapping;
use crate::values::quantity::format_value;
use crate::values::ticks::ticks;

const BAR_PX: f64 = 15.0;
const BAR_WIDTH_PX_MAX: f64 = 420.0;
/// The height reserved for the labels of contour levels above the bar.
const LEVELS_PX: f64 = 17.0;
/// The height reserved for the ticks below the bar.
const TICKS_PX: f64 = 23.0;
const BELOW_PX: f64 = 12.0;
/// The gap between the caption and the bar, which fits the overhanging half of the first tick label.
const GAP_PX: f64 = 34.0;
const STRIP_COUNT: u32 = 120;
const LEVEL_TEXT_PX: f64 = 13.0;

/// Returns the range of the color scale, which includes all values and any contour levels that are close to them.
pub(crate) fn range(chart: &MapChart) -> Mapping {
    let values = chart.values();
    let is_log = chart.value.scale == Scale::Log && values.iter().all(|&value| value > 0.0);
    let scale = if is_log { Scale::Log } else { Scale::Linear };
    let axis = crate::description::Axis { scale, ..chart.value.clone() };
    extent(&axis, Edge::X, &values, &chart.levels)
}

/// Draws the bar and its caption at the top of `area`, and returns the remaining area.
pub(crate) fn draw(scene: &mut Scene, chart: &MapChart, range: &Mapping, area: Area) -> Area {
    let levels_px = if chart.levels.is_empty() { 0.0 } else { LEVELS_PX };
    let top = area.top + levels_px - 6.0;
    let caption = chart.value.caption(range.scale);
    let caption_px_max = area.width() / 2.0;
    let caption = shorten(&caption, LABEL_PX, Weight::Regular, caption_px_max);
    let left = area.left + width_px(&caption, LABEL_PX, Weight::Regular) + GAP_PX;
    scene.text(Text::new(caption, Position::new(area.left, top + 0.85 * BAR_PX), LABEL_PX, SUBTITLE));
    let right = (left + BAR_WIDTH_PX_MAX).min(area.right - GAP_PX);
    let bar = Area { left, right, top, bottom: top + BAR_PX };
    draw_colors(scene, bar);
    draw_ticks(scene, chart, range, bar);
    draw_levels(scene, chart, range, bar);
    Area { top: bar.bottom + TICKS_PX + BELOW_PX, ..area }
}

fn draw_colors(scene: &mut Scene, bar: Area) {
    let x = |strip: u32| bar.left + bar.width() * f64::from(strip) / f64::from(STRIP_COUNT);
    for strip in 0..STRIP_COUNT {
        let color = ramp::color((f64::from(strip) + 0.5) / f64::from(STRIP_COUNT));
        // Each strip extends under the following ones, so that no gaps show between them.
        scene.fill_area(Area { left: x(strip), right: bar.right, ..bar }, Ink::solid(color));
    }
}

fn draw_ticks(scene: &mut Scene, chart: &MapChart, range: &Mapping, bar: Area) {
    let found = ticks(range, &chart.value.unit, |ticks| fits_along_x(range, ticks, bar.width()));
    for tick in &found.major {
        let Some(position) = range.position(tick.value) else { continue };
        let foot = Position::new(bar.left + position * bar.width(), bar.bottom);
        scene.line(foot, foot.moved(0.0, 4.0), Ink::solid(AXIS), 1.0);
        let at = foot.moved(0.0, 6.0 + 0.8 * TICK_PX);
        scene.text(Text::new(&*tick.label, at, TICK_PX, TICK).anchored(Anchor::Middle));
    }
}

/// Marks the contour levels. A label that would overlap the previous one is skipped, since the contour lines are
/// labeled too.
fn draw_levels(scene: &mut Scene, chart: &MapChart, range: &Mapping, bar: Area) {
    let mut levels: Vec<f64> = chart.levels.iter().copied().filter(|&level| range.contains(level)).collect();
    levels.sort_by(f64::total_cmp);
    let mut taken = f64::NEG_INFINITY;
    for level in levels {
        let Some(position) = range.position(level) else { continue };
        let head = Position::new(bar.left + position * bar.width(), bar.top - 4.0);
        scene.line(head, head.moved(0.0, BAR_PX + 4.0), Ink::solid(TITLE), 2.0);
        let label =
            Text::new(format_value(level, &chart.value.unit), head.moved(0.0, -3.0), LEVEL_TEXT_PX, TITLE);
        let label = label.anchored(Anchor::Middle);
        if label.area().left > taken + 4.0 {
            taken = label.area().right;
            scene.text(label);
        }
    }
}
