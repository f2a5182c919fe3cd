//! A grid of labeled tiles, for a result that is a name and not a number.

use crate::canvas::frame::{self, LABEL_PX, PANEL_TITLE_PX, TICK_PX};
use crate::canvas::scene::{Anchor, Area, Ink, Position, Scene, Text};
use crate::canvas::theme::{REGION, SUBTITLE, TICK, TITLE};
use crate::canvas::typography::{Weight, shorten, width_px};
use crate::description::{ChartError, Color, Heading, Size};
use crate::svg;

const TILE_WIDTH_PX: f64 = 180.0;
const TILE_HEIGHT_PX: f64 = 62.0;
const LINE_PX: f64 = 17.0;
const GAP_PX: f64 = 3.0;
/// The space above a panel for its title, and below it for its column labels.
const PANEL_MARGIN_PX: f64 = 30.0;
/// The space for the heading, the axis captions and the source.
const FRAME_PX: f64 = 235.0;
const WIDTH_PX_MIN: f64 = 1_000.0;
const SIDE_PX_MAX: f64 = 8_000.0;

/// Panels of tiles with the same rows and columns.
#[derive(Clone, Debug, PartialEq)]
pub struct TileChart {
    /// The texts around the panels.
    pub heading: Heading,
    /// The caption of the columns, and their labels from the left.
    pub columns: (String, Vec<String>),
    /// The caption of the rows, and their labels from the top.
    pub rows: (String, Vec<String>),
    /// Each panel's title and its tiles, row by row.
    pub panels: Vec<(String, Vec<Tile>)>,
}

/// One tile.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Tile {
    /// Gray if there is none.
    pub color: Option<Color>,
    /// The main text, in one or two lines.
    pub label: String,
    /// The line below it.
    pub detail: String,
}

impl TileChart {
    /// Renders the chart as SVG, at a size that fits its tiles.
    pub fn svg(&self) -> Result<String, ChartError> {
        Ok(svg::render(&self.lay_out()?, &self.heading.title))
    }

    fn lay_out(&self) -> Result<Scene, ChartError> {
        let [column_count, row_count, panel_count] =
            [self.columns.1.len(), self.rows.1.len(), self.panels.len()].map(|count| count as f64);
        let label_px = |label: &String| width_px(label, TICK_PX, Weight::Regular).min(TILE_WIDTH_PX);
        let gutter_px = self.rows.1.iter().map(label_px).fold(0.0, f64::max) + 10.0;
        let width = (gutter_px + 60.0 + column_count * TILE_WIDTH_PX).max(WIDTH_PX_MIN);
        let height = FRAME_PX + panel_count * (row_count * TILE_HEIGHT_PX + 2.0 * PANEL_MARGIN_PX);
        let size = Size { width_px: width as u32, height_px: height as u32 };
        if width.max(height) > SIDE_PX_MAX {
            return Err(ChartError::NoRoom { width_px: size.width_px, height_px: size.height_px });
        }
        let (mut scene, content) = frame::new_canvas(&self.heading, size);
        let (left, top) = (content.left + gutter_px, content.top + LABEL_PX);
        scene.text(Text::new(&self.rows.0, Position::new(content.left, top), LABEL_PX, SUBTITLE));
        let below = Position::new(left.midpoint(content.right), content.bottom - 4.0);
        scene.text(Text::new(&self.columns.0, below, LABEL_PX, SUBTITLE).anchored(Anchor::Middle));
        let panel_px = (content.bottom - LABEL_PX - top) / panel_count;
        for (index, (title, tiles)) in self.panels.iter().enumerate() {
            let top = top + index as f64 * panel_px + PANEL_MARGIN_PX;
            let plot =
                Area { left, right: content.right, top, bottom: top + panel_px - 2.0 * PANEL_MARGIN_PX };
            let title = shorten(title, PANEL_TITLE_PX, Weight::Semibold, plot.width());
            scene.text(Text::new(title, Position::new(left, top - 6.0), PANEL_TITLE_PX, TITLE).semibold());
            self.draw_panel(&mut scene, plot, tiles);
        }
        Ok(scene)
    }

    fn draw_panel(&self, scene: &mut Scene, plot: Area, tiles: &[Tile]) {
        let (columns, rows) = (&self.columns.1, &self.rows.1);
        let (width, height) = (plot.width() / columns.len() as f64, plot.height() / rows.len() as f64);
        let tick = |label: &str, x: f64, y: f64| {
            Text::new(
                shorten(label, TICK_PX, Weight::Regular, TILE_WIDTH_PX),
                Position::new(x, y),
                TICK_PX,
                TICK,
            )
        };
        for (index, label) in columns.iter().enumerate() {
            let x = plot.left + (index as f64 + 0.5) * width;
            scene.text(tick(label, x, plot.bottom + LINE_PX).anchored(Anchor::Middle));
        }
        for (index, label) in rows.iter().enumerate() {
            let y = plot.top + (index as f64 + 0.5) * height + 5.0;
            scene.text(tick(label, plot.left - 8.0, y).anchored(Anchor::End));
        }
        for (index, tile) in tiles.iter().enumerate() {
            let left = plot.left + (index % columns.len()) as f64 * width;
            let top = plot.top + (index / columns.len()) as f64 * height;
            tile.draw(
                scene,
                Area { left, right: left + width, top, bottom: top + height }.grown(-GAP_PX / 2.0),
            );
        }
    }
}

impl Tile {
    fn draw(&self, scene: &mut Scene, area: Area) {
        scene.fill_area(
            area,
            self.color.map_or(Ink::solid(REGION), |color| Ink::translucent(color.rgb(), 0.35)),
        );
        let (width, weight) =
            (area.width() - 8.0, if self.color.is_some() { Weight::Semibold } else { Weight::Regular });
        let lines: Vec<String> =
            self.label.lines().map(|line| shorten(line, TICK_PX, weight, width)).collect();
        let at = |line: usize| {
            let y = area.top.midpoint(area.bottom) + (line as f64 - lines.len() as f64 / 2.0) * LINE_PX + 5.0;
            Position::new(area.left.midpoint(area.right), y)
        };
        for (index, line) in lines.iter().enumerate() {
            let text = Text::new(line, at(index), TICK_PX, TITLE).anchored(Anchor::Middle);
            scene.text(if self.color.is_some() { text.semibold() } else { text });
        }
        let detail = shorten(&self.detail, TICK_PX - 1.5, Weight::Regular, width);
        scene.text(Text::new(detail, at(lines.len()), TICK_PX - 1.5, SUBTITLE).anchored(Anchor::Middle));
    }
}
