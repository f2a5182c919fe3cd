//! Line layout: how a line chart's sheet is divided among heading, legend, panels and labels.

use crate::description::{Arrangement, ChartError, Heading, LineChart, Panel, Series, Size};
use crate::lines::absent_rows::AbsentRows;
use crate::lines::grid::{self, LineGrid};
use crate::lines::hidden::{self, Hidden};
use crate::lines::panel::{self, Naming, Place};
use crate::lines::ranges::{x_range, x_ticks, y_range};
use crate::lines::{end_labels, guides};
use crate::sheet::frame::{self, LABEL_PX};
use crate::sheet::inks::SUBTITLE;
use crate::sheet::legend::{self, Entry};
use crate::sheet::panel_frame::{PanelFrame, Ruling, fits_along_y, gutter_px};
use crate::sheet::scene::{Anchor, Area, Scene, Spot, Words};
use crate::sheet::spread::SPACING_PX;
use crate::values::mapping::Mapping;
use crate::values::ticks::{Ticks, ticks};

/// Names at line ends take at most this share of the sheet.
const NAMES_SHARE_MAX: f64 = 0.3;
/// More panels side by side than this have their names in a legend.
const NAMED_COLUMNS_MAX: usize = 2;
/// Markers keep off the edges of their panel.
const MARKER_INSET_PX: f64 = 12.0;

/// A panel with its y axis decided.
struct Plan<'a> {
    panel: &'a Panel,
    rows: AbsentRows,
    /// Heights above and below the data that are kept for rows.
    rows_px: (f64, f64),
    y: Mapping,
    y_ticks: Ticks,
}

/// Lays out a line chart.
pub(crate) fn lay_out(heading: &Heading, size: Size, chart: &LineChart) -> Result<Scene, ChartError> {
    if chart.panels.is_empty() {
        return Err(ChartError::NoPanels);
    }
    let (mut scene, content) = frame::sheet(heading, size);
    let ranges = ranges(chart);
    let hidden = Hidden::of(&chart.panels, &ranges);
    let naming = naming(chart, &content, &hidden);
    let content = legend::draw(&mut scene, &entries(chart, naming, &hidden, content.width()), content);
    let grid = LineGrid::of(chart, content);
    let plans = plans(chart, &ranges, grid.plot_height());
    let gutters: Vec<f64> = plans.iter().map(|plan| gutter_px(&plan.y_ticks)).collect();
    let plots = grid.plots(&gutters, naming.room_px());
    if !grid.has_room(&plots) {
        return Err(ChartError::NoRoom { width_px: size.width_px, height_px: size.height_px });
    }
    draw_panels(&mut scene, chart, &plans, &plots, naming, &hidden);
    for (index, plan) in plans.iter().enumerate() {
        let area = grid.caption_area(&plots, &gutters, naming.room_px(), index);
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

/// Names stand at line ends where they fit; several panels side by side share a legend.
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
    let room_px = end_labels::room_px(&chart.panels, hidden);
    let fit_width = columns as f64 * room_px <= NAMES_SHARE_MAX * content.width();
    if columns <= NAMED_COLUMNS_MAX && fit_height && fit_width {
        Naming::AtEnds { room_px }
    } else {
        Naming::InLegend
    }
}

/// What the legend says: every name once if lines do not carry them, then the keys. A line that another hides in
/// all panels stands behind the name of that one.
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
        let is_seen =
            |series: &&Series| !series.label.is_empty() && hidden.always_under(&series.label).is_none();
        for mut entry in series().filter(is_seen).map(Entry::from) {
            let is_under = |name: &&str| hidden.always_under(name) == Some(entry.label.as_str());
            let under: Vec<&str> = names.iter().copied().filter(is_under).collect();
            if !under.is_empty() {
                entry.label = format!("{} {}", entry.label, hidden::words(&under, width_px / 2.0));
            }
            if !entries.contains(&entry) {
                entries.push(entry);
            }
        }
    }
    entries.extend(chart.keys.iter().map(Entry::from));
    entries
}

/// The y axis of every panel.
fn plans<'a>(chart: &'a LineChart, ranges: &[Mapping], plot_height: f64) -> Vec<Plan<'a>> {
    let panels = || chart.panels.iter().zip(ranges);
    let rows_of = |(panel, y): (&Panel, &Mapping)| AbsentRows::of(&panel.series, y.scale);
    let rows_px = |of: (&Panel, &Mapping)| rows_of(of).room_px(plot_height);
    // Panels that share their y axis give up the same heights, or equal values would not stand level.
    let most = |most: (f64, f64), room: (f64, f64)| (most.0.max(room.0), most.1.max(room.1));
    let shared_px = panels().map(rows_px).fold((0.0, 0.0), most);
    let plan = |(panel, y): (&'a Panel, &Mapping)| -> Plan<'a> {
        let (rows, y) = (rows_of((panel, y)), *y);
        let rows_px = if chart.shares_y { shared_px } else { rows.room_px(plot_height) };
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
        let ruling = Ruling {
            x_ticks: &x_ticks,
            y_ticks: &plan.y_ticks,
            has_x_labels: !is_stacked || index + 1 == plans.len(),
            has_y_labels: is_stacked || !chart.shares_y || index == 0,
            has_x_grid: true,
        };
        guides::draw_regions(scene, &chart.regions, &frame);
        frame.draw(scene, ruling);
        let obstacles = panel::draw(
            scene,
            plan.panel,
            &plan.rows,
            &frame,
            Place { index, naming, x_unit: &chart.x.unit, hidden },
        );
        drawn.push((frame, obstacles));
    }
    guides::label_regions(scene, &chart.regions, &drawn);
}

/// What the x axis measures, once, below the middle of all panels.
fn caption_x(scene: &mut Scene, chart: &LineChart, plots: &[Area], bottom: f64) {
    let centre = (plots[0].left + plots[plots.len() - 1].right) / 2.0;
    let caption =
        if chart.x.label.is_empty() { String::new() } else { chart.x.caption(x_range(chart).scale) };
    let words = Words::new(caption, Spot::new(centre, bottom - 4.0), LABEL_PX, SUBTITLE);
    scene.words(words.anchored(Anchor::Middle));
}
