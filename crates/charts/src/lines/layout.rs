//! Lays out a line chart: heading, legend, panels and labels.

use crate::canvas::frame::{self, LABEL_PX};
use crate::canvas::legend::{self, Entry};
use crate::canvas::panel_frame::{AxisDisplay, PanelFrame, fits_along_y, gutter_px};
use crate::canvas::scene::{Anchor, Area, Position, Scene, Text};
use crate::canvas::spread::SPACING_PX;
use crate::canvas::theme::SUBTITLE;
use crate::description::{Arrangement, ChartError, Heading, LineChart, Panel, Series, Size};
use crate::lines::absent_rows::AbsentRows;
use crate::lines::grid::{self, LineGrid};
use crate::lines::hidden::{self, Hidden};
use crate::lines::panel::{self, Naming, PanelContext};
use crate::lines::ranges::{x_range, x_ticks, y_range};
use crate::lines::{end_labels, guides};
use crate::values::mapping::Mapping;
use crate::values::ticks::{Ticks, ticks};

/// The largest fraction of the content width that end labels may take.
const LABELS_WIDTH_RATIO_MAX: f64 = 0.3;
/// A chart with more side-by-side panels than this uses a legend instead of end labels.
const NAMED_COLUMNS_MAX: usize = 2;
/// The inset that keeps markers away from the left and right edges of the plot.
const MARKER_INSET_PX: f64 = 12.0;

/// A panel with its y range and ticks.
struct Plan<'a> {
    panel: &'a Panel,
    rows: AbsentRows,
    /// The heights reserved above and below the data for missing-value markers.
    rows_px: (f64, f64),
    y: Mapping,
    y_ticks: Ticks,
}

/// Lays out a line chart.
pub(crate) fn lay_out(heading: &Heading, size: Size, chart: &LineChart) -> Result<Scene, ChartError> {
    if chart.panels.is_empty() {
        return Err(ChartError::NoPanels);
    }
    let (mut scene, content) = frame::new_canvas(heading, size);
    let ranges = ranges(chart);
    let hidden = Hidden::of(&chart.panels, &ranges);
    let naming = naming(chart, &content, &hidden);
    let content = legend::draw(&mut scene, &entries(chart, naming, &hidden, content.width()), content);
    let grid = LineGrid::of(chart, content);
    let plans = plans(chart, &ranges, grid.plot_height());
    let gutters: Vec<f64> = plans.iter().map(|plan| gutter_px(&plan.y_ticks)).collect();
    let plots = grid.plots(&gutters, naming.reserved_px());
    if !grid.is_large_enough(&plots) {
        return Err(ChartError::NoRoom { width_px: size.width_px, height_px: size.height_px });
    }
    draw_panels(&mut scene, chart, &plans, &plots, naming, &hidden);
    for (index, plan) in plans.iter().enumerate() {
        let area = grid.caption_area(&plots, &gutters, naming.reserved_px(), index);
        let right = if chart.shares_y { content.right } else { area.right };
        grid::caption(chart, index, plan.y.scale).draw(&mut scene, area, right, grid.caption_lines);
    }
    caption_x(&mut scene, chart, &plots, content.bottom);
    Ok(scene)
}

/// The y range of every panel.
fn ranges(chart: &LineChart) -> Vec<Mapping> {
    let shared = chart.shares_y.then(|| y_range(&chart.panels[0].y, &chart.panels));
    let range = |panel: &Panel| shared.unwrap_or_else(|| y_range(&panel.y, std::slice::from_ref(panel)));
    chart.panels.iter().map(range).collect()
}

/// Chooses end labels if they fit, and a legend otherwise.
fn naming(chart: &LineChart, content: &Area, hidden: &Hidden<'_>) -> Naming {
    let columns = match chart.arrangement {
        Arrangement::Stacked => 1,
        Arrangement::SideBySide => chart.panels.len(),
    };
    let height = LineGrid::of(chart, *content).plot_height();
    let is_named = |series: &&Series| !series.label.is_empty();
    let fit_height = chart.panels.iter().all(|panel| {
        let count = panel.series.iter().filter(is_named).count();
        count as f64 * SPACING_PX <= height
    });
    let reserved_px = end_labels::reserved_px(&chart.panels, hidden);
    let fit_width = columns as f64 * reserved_px <= LABELS_WIDTH_RATIO_MAX * content.width();
    if columns <= NAMED_COLUMNS_MAX && fit_height && fit_width {
        Naming::AtEnds { reserved_px }
    } else {
        Naming::InLegend
    }
}

/// Returns the legend entries: each series once (unless the chart uses end labels), then the keys. A series that is
/// hidden in all panels is appended to the entry of the series that hides it.
fn entries(chart: &LineChart, naming: Naming, hidden: &Hidden<'_>, width_px: f64) -> Vec<Entry> {
    let mut entries: Vec<Entry> = Vec::new();
    if naming == Naming::InLegend {
        let series = || chart.panels.iter().flat_map(|panel| &panel.series);
        let mut names: Vec<&str> = Vec::new();
        for name in series().map(|series| series.label.as_str()).filter(|name| !name.is_empty()) {
            if !names.contains(&name) {
                names.push(name);
            }
        }
        let is_visible =
            |series: &&Series| !series.label.is_empty() && hidden.always_under(&series.label).is_none();
        for mut entry in series().filter(is_visible).map(Entry::from) {
            let is_under = |name: &&str| hidden.always_under(name) == Some(entry.label.as_str());
            let under: Vec<&str> = names.iter().copied().filter(is_under).collect();
            if !under.is_empty() {
                entry.label = format!("{} {}", entry.label, hidden::note(&under, width_px / 2.0));
            }
            if !entries.contains(&entry) {
                entries.push(entry);
            }
        }
    }
    entries.extend(chart.keys.iter().map(Entry::from));
    entries
}

/// Computes the y ticks and the marker rows of each panel.
fn plans<'a>(chart: &'a LineChart, ranges: &[Mapping], plot_height: f64) -> Vec<Plan<'a>> {
    let panels = || chart.panels.iter().zip(ranges);
    let rows_of = |(panel, y): (&Panel, &Mapping)| AbsentRows::of(&panel.series, y.scale);
    let rows_px = |of: (&Panel, &Mapping)| rows_of(of).reserved_px(plot_height);
    // Panels with a shared y axis must reserve the same heights, so that equal values line up.
    let most = |most: (f64, f64), reserved: (f64, f64)| (most.0.max(reserved.0), most.1.max(reserved.1));
    let shared_px = panels().map(rows_px).fold((0.0, 0.0), most);
    let plan = |(panel, y): (&'a Panel, &Mapping)| -> Plan<'a> {
        let (rows, y) = (rows_of((panel, y)), *y);
        let rows_px = if chart.shares_y { shared_px } else { rows.reserved_px(plot_height) };
        let height = plot_height - rows_px.0 - rows_px.1;
        let y_ticks = ticks(&y, &panel.y.unit, |ticks| fits_along_y(&y, ticks, height));
        Plan { panel, rows, rows_px, y, y_ticks }
    };
    panels().map(plan).collect()
}

fn draw_panels(
    scene: &mut Scene,
    chart: &LineChart,
    plans: &[Plan<'_>],
    plots: &[Area],
    naming: Naming,
    hidden: &Hidden<'_>,
) {
    let x = x_range(chart);
    let has_markers = |panel: &Panel| panel.series.iter().any(|series| series.has_markers);
    let inset = if chart.panels.iter().any(has_markers) { MARKER_INSET_PX } else { 0.0 };
    let x_ticks = x_ticks(chart, &x, plots[0].width() - 2.0 * inset);
    let is_stacked = chart.arrangement == Arrangement::Stacked;
    let mut drawn = Vec::new();
    for (index, (plan, &plot)) in plans.iter().zip(plots).enumerate() {
        let inner = Area {
            left: plot.left + inset,
            right: plot.right - inset,
            top: plot.top + plan.rows_px.0,
            bottom: plot.bottom - plan.rows_px.1,
        };
        let frame = PanelFrame { plot, inner, x, y: plan.y };
        let display = AxisDisplay {
            x_ticks: &x_ticks,
            y_ticks: &plan.y_ticks,
            has_x_labels: !is_stacked || index + 1 == plans.len(),
            has_y_labels: is_stacked || !chart.shares_y || index == 0,
            has_x_grid: true,
        };
        guides::draw_regions(scene, &chart.regions, &frame);
        frame.draw(scene, display);
        let obstacles =
            panel::draw(scene, plan.panel, &plan.rows, &frame, PanelContext { index, naming, hidden });
        drawn.push((frame, obstacles));
    }
    guides::label_regions(scene, &chart.regions, &drawn);
}

/// Draws the x-axis caption once, centered below all panels.
fn caption_x(scene: &mut Scene, chart: &LineChart, plots: &[Area], bottom: f64) {
    let center = (plots[0].left + plots[plots.len() - 1].right) / 2.0;
    let caption =
        if chart.x.label.is_empty() { String::new() } else { chart.x.caption(x_range(chart).scale) };
    let label = Text::new(caption, Position::new(center, bottom - 4.0), LABEL_PX, SUBTITLE);
    scene.text(label.anchored(Anchor::Middle));
}
