//! Lays out a heat map: heading, color bar, legend, panels and axes.

use crate::canvas::frame::{self, LABEL_PX, PANEL_TITLE_PX};
use crate::canvas::legend::{self, Entry};
use crate::canvas::panel_frame::{AxisDisplay, CAPTION_PX, PanelFrame, fits_along_x, gutter_px};
use crate::canvas::panel_title;
use crate::canvas::scene::{Anchor, Area, Position, Scene, Text};
use crate::canvas::theme::SUBTITLE;
use crate::canvas::typography::{Weight, shorten};
use crate::description::{Axis, ChartError, Heading, MapChart, Scale, Size};
use crate::map::cells::PlacedCells;
use crate::map::grid::MapGrid;
use crate::map::steps::Steps;
use crate::map::{color_bar, contour_lines};
use crate::values::mapping::Mapping;
use crate::values::quantity;
use crate::values::ticks::{Tick, Ticks};

const PLOT_PX_MIN: f64 = 60.0;
const Y_TICK_PX_MIN: f64 = 19.0;
/// The largest fraction of the content width that row labels may take.
const LABELS_WIDTH_RATIO_MAX: f64 = 0.2;

/// Rows and columns are positioned from 0 at one edge of a panel to 1 at the other.
const UNIT_RANGE: Mapping = Mapping { scale: Scale::Linear, lower: 0.0, upper: 1.0 };

/// Lays out a heat map.
pub(crate) fn lay_out(heading: &Heading, size: Size, chart: &MapChart) -> Result<Scene, ChartError> {
    check(chart)?;
    let (mut scene, content) = frame::new_canvas(heading, size);
    let range = color_bar::range(chart);
    let content = match chart.values().is_empty() {
        true => content,
        false => color_bar::draw(&mut scene, chart, &range, content),
    };
    let entries: Vec<Entry> = chart.keys.iter().map(Entry::from).collect();
    let content = legend::draw(&mut scene, &entries, content);
    let (columns, rows) = (Steps::at(&chart.xs, chart.x.scale), Steps::at(&chart.ys, chart.y.scale));
    let below_caption = Area { top: content.top + CAPTION_PX - 4.0, ..content };
    let y_all = y_ticks(chart, &rows, content.width());
    let grid = MapGrid::of(chart, below_caption, gutter_px(&y_all));
    if grid.plots.iter().any(|plot| plot.width() < PLOT_PX_MIN || plot.height() < PLOT_PX_MIN) {
        return Err(ChartError::NoRoom { width_px: size.width_px, height_px: size.height_px });
    }
    let y_ticks = thinned(&y_all, |ticks| are_apart(ticks, grid.plots[0].height()));
    let x_ticks =
        thinned(&x_ticks(chart, &columns), |ticks| fits_along_x(&UNIT_RANGE, ticks, grid.plots[0].width()));
    caption_axes(&mut scene, chart, &grid, content);
    for (index, panel) in chart.panels.iter().enumerate() {
        let plot = grid.plots[index];
        let cells = PlacedCells { panel, plot, columns: &columns, rows: &rows };
        cells.draw(&mut scene, &range);
        contour_lines::draw(&mut scene, chart, &cells, range.scale);
        let frame = PanelFrame { plot, inner: plot, x: UNIT_RANGE, y: UNIT_RANGE };
        frame.draw_outside(
            &mut scene,
            AxisDisplay {
                x_ticks: &x_ticks,
                y_ticks: &y_ticks,
                has_x_labels: grid.is_lowest(index),
                has_y_labels: grid.is_leftmost(index),
                has_x_grid: false,
            },
        );
        let at = Position::new(plot.left, plot.top - grid.title_px[index] + 0.85 * PANEL_TITLE_PX);
        panel_title::draw(&mut scene, &panel.title, panel.color, at, plot.width(), panel_title::LINES_MAX);
    }
    Ok(scene)
}

/// Checks that the map is not empty, and that each panel has one cell for each combination of row and column.
fn check(chart: &MapChart) -> Result<(), ChartError> {
    let expected = chart.xs.len() * chart.ys.len();
    if chart.panels.is_empty() || expected == 0 {
        return Err(ChartError::NoPanels);
    }
    match chart.panels.iter().find(|panel| panel.cells.len() != expected) {
        None => Ok(()),
        Some(panel) => {
            Err(ChartError::UnevenCells { panel: panel.title.clone(), found: panel.cells.len(), expected })
        }
    }
}

fn x_ticks(chart: &MapChart, columns: &Steps) -> Ticks {
    let labels = quantity::format_values(&chart.xs, &chart.x.unit, chart.x.scale == Scale::Linear);
    at_centers(columns, labels)
}

fn y_ticks(chart: &MapChart, rows: &Steps, width_px: f64) -> Ticks {
    let labels = if chart.y_names.len() == chart.ys.len() {
        let size = crate::canvas::frame::TICK_PX;
        let cut = |name: &String| shorten(name, size, Weight::Regular, LABELS_WIDTH_RATIO_MAX * width_px);
        chart.y_names.iter().map(cut).collect()
    } else {
        quantity::format_values(&chart.ys, &chart.y.unit, chart.y.scale == Scale::Linear)
    };
    at_centers(rows, labels)
}

fn at_centers(steps: &Steps, labels: Vec<String>) -> Ticks {
    let ticks = steps.centers.iter().zip(labels).map(|(&value, label)| Tick { value, label });
    Ticks { major: ticks.collect(), minor: Vec::new() }
}

/// Keeps every nth tick, with the smallest n at which the labels fit.
fn thinned(ticks: &Ticks, fits: impl Fn(&[Tick]) -> bool) -> Ticks {
    let every = |step: usize| ticks.major.iter().step_by(step).cloned().collect::<Vec<Tick>>();
    let count = ticks.major.len().max(1);
    let step = (1..count).find(|step| fits(&every(*step))).unwrap_or(count);
    Ticks { major: every(step), minor: Vec::new() }
}

fn are_apart(ticks: &[Tick], height_px: f64) -> bool {
    ticks.windows(2).all(|pair| (pair[1].value - pair[0].value) * height_px >= Y_TICK_PX_MIN)
}

/// Draws the y caption above the panels and the x caption below them.
fn caption_axes(scene: &mut Scene, chart: &MapChart, grid: &MapGrid, content: Area) {
    let scale = |axis: &Axis, values: &[f64]| match axis.scale {
        Scale::Log if values.iter().all(|&value| value > 0.0) => Scale::Log,
        _ => Scale::Linear,
    };
    let above = chart.y.caption(scale(&chart.y, &chart.ys));
    let above = shorten(&above, LABEL_PX, Weight::Regular, content.width());
    let at = Position::new(content.left, content.top + 0.85 * LABEL_PX);
    scene.text(Text::new(above, at, LABEL_PX, SUBTITLE));
    let last_column = grid.plots[(grid.columns - 1).min(grid.plots.len() - 1)];
    let center = (grid.plots[0].left + last_column.right) / 2.0;
    let below = chart.x.caption(scale(&chart.x, &chart.xs));
    let label = Text::new(below, Position::new(center, content.bottom - 4.0), LABEL_PX, SUBTITLE);
    scene.text(label.anchored(Anchor::Middle));
}
