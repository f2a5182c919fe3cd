//! Lays out an interval bar chart: heading, legend, row labels and rows.

use crate::canvas::frame::{self, LABEL_PX};
use crate::canvas::legend::{self, Entry};
use crate::canvas::panel_frame::{AxisDisplay, PanelFrame, X_CAPTION_PX, X_TICKS_PX, fits_along_x};
use crate::canvas::scene::{Anchor, Area, Ink, Position, Scene, Text};
use crate::canvas::theme::{AXIS, SUBTITLE};
use crate::description::{ChartError, Heading, IntervalBars, Scale, Size};
use crate::intervals::row::PlacedRow;
use crate::intervals::{notes, range, row_labels};
use crate::values::mapping::Mapping;
use crate::values::ticks::{Ticks, ticks};

const RIGHT_PX: f64 = 8.0;
const PLOT_PX_MIN: f64 = 160.0;

/// Lays out an interval bar chart.
pub(crate) fn lay_out(heading: &Heading, size: Size, chart: &IntervalBars) -> Result<Scene, ChartError> {
    if chart.rows.is_empty() {
        return Err(ChartError::NoPanels);
    }
    let too_small = || ChartError::NoRoom { width_px: size.width_px, height_px: size.height_px };
    let (mut scene, content) = frame::new_canvas(heading, size);
    let content = legend::draw(&mut scene, &entries(chart), content);
    let frame = frame_in(chart, content);
    let rows = rows_in(chart, &frame);
    let fits = frame.inner.width() >= PLOT_PX_MIN && rows.iter().all(PlacedRow::is_large_enough);
    if !fits {
        return Err(too_small());
    }
    let x_ticks = ticks(&frame.x, &chart.x.unit, |ticks| fits_along_x(&frame.x, ticks, frame.inner.width()));
    draw_axes(&mut scene, &frame, &x_ticks);
    for row in &rows {
        row.draw(&mut scene, content.left);
    }
    caption(&mut scene, chart, &frame, content.bottom);
    Ok(scene)
}

fn entries(chart: &IntervalBars) -> Vec<Entry> {
    let squares = chart.parts.iter().map(|part| Entry::square(&part.label, part.color, part.is_hatched));
    squares.chain(chart.keys.iter().map(Entry::from)).collect()
}

/// Returns the frame of the plot, to the right of the row labels, with space reserved for the notes on the bars.
fn frame_in(chart: &IntervalBars, content: Area) -> PanelFrame {
    let below = X_TICKS_PX + if chart.x.label.is_empty() { 0.0 } else { X_CAPTION_PX };
    let left = content.left + row_labels::reserved_px(&chart.rows, content.width());
    let plot =
        Area { left, right: content.right - RIGHT_PX, top: content.top, bottom: content.bottom - below };
    let x = range::x_range(chart);
    let y = Mapping { scale: Scale::Linear, lower: 0.0, upper: 1.0 };
    notes::reserve_space(chart, PanelFrame { plot, inner: plot, x, y })
}

fn rows_in<'a>(chart: &'a IntervalBars, frame: &PanelFrame) -> Vec<PlacedRow<'a>> {
    let heights: Vec<f64> = chart.rows.iter().map(|row| f64::from(row.preferred_height_px())).collect();
    let scale = frame.plot.height() / heights.iter().sum::<f64>();
    let mut top = frame.plot.top;
    let mut lay_out_row = |(row, height): (_, f64)| {
        let area = Area { top, bottom: top + height * scale, ..frame.plot };
        top = area.bottom;
        PlacedRow { row, area, frame: *frame }
    };
    chart.rows.iter().zip(heights).map(&mut lay_out_row).collect()
}

/// Draws the grid, the ticks and the baseline from which the bars start.
fn draw_axes(scene: &mut Scene, frame: &PanelFrame, x_ticks: &Ticks) {
    let y_ticks = &Ticks::default();
    let display = AxisDisplay { x_ticks, y_ticks, has_x_labels: true, has_y_labels: false, has_x_grid: true };
    frame.draw(scene, display);
    if let Some(x) = frame.x_px(range::base(&frame.x)) {
        let (top, bottom) = (Position::new(x, frame.plot.top), Position::new(x, frame.plot.bottom));
        scene.line(top, bottom, Ink::solid(AXIS), 1.2);
    }
}

fn caption(scene: &mut Scene, chart: &IntervalBars, frame: &PanelFrame, bottom: f64) {
    let center = (frame.plot.left + frame.plot.right) / 2.0;
    let text = chart.x.caption(frame.x.scale);
    let label = Text::new(text, Position::new(center, bottom - 4.0), LABEL_PX, SUBTITLE);
    scene.text(label.anchored(Anchor::Middle));
}
