//! Draws a panel's grid, axes and tick labels, and maps data values to pixels.

use crate::canvas::frame::TICK_PX;
use crate::canvas::scene::{Anchor, Area, Ink, Position, Scene, Text};
use crate::canvas::theme::{AXIS, GRID, TICK};
use crate::canvas::typography::{Weight, width_px};
use crate::description::Scale;
use crate::values::mapping::Mapping;
use crate::values::ticks::{Tick, Ticks};

/// The height of a one-line caption above a panel.
pub(crate) const CAPTION_PX: f64 = 29.0;
/// The height of each additional caption line.
pub(crate) const CAPTION_LINE_PX: f64 = 21.0;
/// The heights of the x tick labels and of the x caption below them.
pub(crate) const X_TICKS_PX: f64 = 24.0;
pub(crate) const X_CAPTION_PX: f64 = 24.0;
const Y_LABEL_GAP_PX: f64 = 9.0;
const Y_TICK_SPACING_PX_MIN: f64 = 33.0;
const X_TICK_GAP_PX_MIN: f64 = 18.0;

/// The geometry of a panel, which maps data values to pixels.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct PanelFrame {
    /// The plot area, which the grid covers.
    pub(crate) plot: Area,
    /// The rectangle within the plot area that the axis ranges map to.
    pub(crate) inner: Area,
    pub(crate) x: Mapping,
    pub(crate) y: Mapping,
}

/// The ticks, labels and grid lines to draw on a panel.
#[derive(Clone, Copy, Debug)]
pub(crate) struct AxisDisplay<'a> {
    pub(crate) x_ticks: &'a Ticks,
    pub(crate) y_ticks: &'a Ticks,
    pub(crate) has_x_labels: bool,
    pub(crate) has_y_labels: bool,
    pub(crate) has_x_grid: bool,
}

impl PanelFrame {
    pub(crate) fn x_px(&self, value: f64) -> Option<f64> {
        self.x.position(value).map(|position| self.inner.left + position * self.inner.width())
    }

    pub(crate) fn y_px(&self, value: f64) -> Option<f64> {
        self.y.position(value).map(|position| self.inner.bottom - position * self.inner.height())
    }

    pub(crate) fn spot(&self, x: f64, y: f64) -> Option<Position> {
        Some(Position::new(self.x_px(x)?, self.y_px(y)?))
    }

    /// Draws grid, baseline and tick labels.
    pub(crate) fn draw(&self, scene: &mut Scene, display: AxisDisplay<'_>) {
        self.draw_y(scene, display);
        self.draw_x(scene, display);
        let (left, right) = (self.plot.left, self.plot.right);
        let baseline = [left, right].map(|x| Position::new(x, self.plot.bottom));
        scene.line(baseline[0], baseline[1], Ink::solid(AXIS), 1.2);
    }

    /// Draws an outline and outward ticks instead of a grid, for a panel that is filled with cells.
    pub(crate) fn draw_outside(&self, scene: &mut Scene, display: AxisDisplay<'_>) {
        let mut outline = self.plot.corners().to_vec();
        outline.push(outline[0]);
        scene.path(outline, Ink::solid(AXIS), 1.0);
        for tick in &display.x_ticks.major {
            let Some(x) = self.x_px(tick.value) else { continue };
            let foot = Position::new(x, self.plot.bottom);
            scene.line(foot, foot.moved(0.0, 4.0), Ink::solid(AXIS), 1.0);
            self.label_x(scene, tick, x, display);
        }
        for tick in &display.y_ticks.major {
            let Some(y) = self.y_px(tick.value) else { continue };
            let side = Position::new(self.plot.left, y);
            scene.line(side, side.moved(-4.0, 0.0), Ink::solid(AXIS), 1.0);
            self.label_y(scene, tick, y, display);
        }
    }

    fn draw_y(&self, scene: &mut Scene, display: AxisDisplay<'_>) {
        for tick in &display.y_ticks.major {
            let Some(y) = self.y_px(tick.value) else { continue };
            let (left, right) = (Position::new(self.plot.left, y), Position::new(self.plot.right, y));
            scene.line(left, right, Ink::solid(GRID), 1.0);
            self.label_y(scene, tick, y, display);
        }
    }

    fn label_y(&self, scene: &mut Scene, tick: &Tick, y: f64, display: AxisDisplay<'_>) {
        if display.has_y_labels {
            let at = Position::new(self.plot.left - Y_LABEL_GAP_PX, y + 0.36 * TICK_PX);
            scene.text(Text::new(&*tick.label, at, TICK_PX, TICK).anchored(Anchor::End));
        }
    }

    fn draw_x(&self, scene: &mut Scene, display: AxisDisplay<'_>) {
        let foot = |x: f64| Position::new(x, self.plot.bottom);
        for x in display.x_ticks.minor.iter().filter_map(|&value| self.x_px(value)) {
            scene.line(foot(x), foot(x).moved(0.0, 3.0), Ink::solid(AXIS), 0.8);
        }
        for tick in &display.x_ticks.major {
            let Some(x) = self.x_px(tick.value) else { continue };
            if display.has_x_grid {
                scene.line(Position::new(x, self.plot.top), foot(x), Ink::solid(GRID), 1.0);
                scene.line(foot(x), foot(x).moved(0.0, 5.0), Ink::solid(AXIS), 1.0);
            }
            self.label_x(scene, tick, x, display);
        }
    }

    fn label_x(&self, scene: &mut Scene, tick: &Tick, x: f64, display: AxisDisplay<'_>) {
        if display.has_x_labels {
            let at = Position::new(x, self.plot.bottom + (8.0 + 0.8 * TICK_PX));
            scene.text(Text::new(&*tick.label, at, TICK_PX, TICK).anchored(Anchor::Middle));
        }
    }
}

/// Returns the width that the y tick labels need to the left of a panel.
pub(crate) fn gutter_px(ticks: &Ticks) -> f64 {
    let widest = ticks.major.iter().map(|tick| width_px(&tick.label, TICK_PX, Weight::Regular));
    widest.fold(0.0, f64::max) + Y_LABEL_GAP_PX
}

/// Returns `true` if the y ticks are far enough apart in a panel of the given height.
pub(crate) fn fits_along_y(range: &Mapping, ticks: &[Tick], height_px: f64) -> bool {
    // Increase the spacing of linear ticks in a tall panel, which would otherwise get more than it needs.
    let spacing_px_min = match range.scale {
        Scale::Log => Y_TICK_SPACING_PX_MIN,
        Scale::Linear => (height_px * 0.11).clamp(Y_TICK_SPACING_PX_MIN, 1.4 * Y_TICK_SPACING_PX_MIN),
    };
    let positions: Vec<f64> = ticks.iter().filter_map(|tick| range.position(tick.value)).collect();
    positions.windows(2).all(|pair| (pair[1] - pair[0]) * height_px >= spacing_px_min)
}

/// Returns `true` if the x tick labels are far enough apart in a panel of the given width.
pub(crate) fn fits_along_x(range: &Mapping, ticks: &[Tick], width_px_of_panel: f64) -> bool {
    let span = |tick: &Tick| {
        let center = range.position(tick.value)? * width_px_of_panel;
        let half = width_px(&tick.label, TICK_PX, Weight::Regular) / 2.0;
        Some((center - half, center + half))
    };
    let spans: Vec<(f64, f64)> = ticks.iter().filter_map(span).collect();
    spans.windows(2).all(|pair| pair[0].1 + X_TICK_GAP_PX_MIN <= pair[1].0)
}
