//! A chart with one large panel, whose lines have notes and ceilings, above a row of small panels.

mod marks;
mod pens;

use self::pens::Pens;
use crate::canvas::frame::{self, LABEL_PX, PANEL_TITLE_PX};
use crate::canvas::legend::{self, Entry};
use crate::canvas::panel_frame::{
    AxisDisplay, PanelFrame, X_CAPTION_PX, X_TICKS_PX, fits_along_y, gutter_px,
};
use crate::canvas::placement::Obstacles;
use crate::canvas::scene::{Anchor, Area, Position, Scene, Text};
use crate::canvas::spread::{SPACING_PX, spread};
use crate::canvas::theme::{SUBTITLE, TITLE};
use crate::canvas::typography::{Weight, shorten, wrap};
use crate::description::{Axis, Heading, Key, LineChart, Panel, Series, Size};
use crate::lines::absent_rows::AbsentRows;
use crate::lines::guides;
use crate::lines::polylines::polylines;
use crate::lines::ranges::{x_range, x_ticks, y_range};
use crate::svg;
use crate::values::mapping::Mapping;
use crate::values::ticks::ticks;

const WIDE_PX: u32 = 1_000;
const NARROW_PX: u32 = 460;
const MAIN_HEIGHT_PX: f64 = 360.0;
const SMALL_HEIGHT_PX: f64 = 132.0;
/// The width of the notes to the right of the large panel.
const NOTES_PX: f64 = 340.0;
const NOTE_PX: f64 = LABEL_PX - 0.5;
const FOOTNOTE_PX: f64 = LABEL_PX - 2.0;
const GAP_PX: f64 = 22.0;

/// One large panel and several small ones over the same x axis.
#[derive(Clone, Debug, PartialEq)]
pub struct Overview {
    /// The texts around the panels.
    pub heading: Heading,
    /// The x axis of all panels.
    pub x: Axis,
    /// The large panel. Its series are those of `lines`.
    pub main: Panel,
    /// What the large panel says about each of its series, in their order.
    pub lines: Vec<OverviewLine>,
    /// What the notes of the lines rest on.
    pub footnote: String,
    /// The small panels.
    pub small: Vec<SmallPanel>,
    /// The legend entries for line styles.
    pub keys: Vec<Key>,
}

/// What the large panel says about a series.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct OverviewLine {
    /// The lines below its name.
    pub notes: Vec<String>,
    /// The x and the y value of its ceiling, if that is known.
    pub ceiling: Option<(f64, f64)>,
    /// What sets the plateau on which it ends, if it has one.
    pub law: Option<String>,
}

/// A panel in which only the reference lines have labels.
#[derive(Clone, Debug, PartialEq)]
pub struct SmallPanel {
    /// Its axis and its lines.
    pub panel: Panel,
    /// The indices of two series, and the label of the shaded area between them.
    pub gap: Option<([usize; 2], String)>,
}

impl From<Panel> for SmallPanel {
    fn from(panel: Panel) -> Self {
        SmallPanel { panel, gap: None }
    }
}

impl Overview {
    /// Renders the chart as SVG. A narrow chart, for a phone, has the notes below the large panel.
    pub fn svg(&self, is_narrow: bool) -> String {
        svg::render(&self.lay_out(is_narrow), &self.heading.title)
    }

    /// The height follows from the contents, so a first pass measures it.
    fn lay_out(&self, is_narrow: bool) -> Scene {
        let size = Size { width_px: if is_narrow { NARROW_PX } else { WIDE_PX }, height_px: 0 };
        let (_, missing_px) = self.draw(size, is_narrow);
        self.draw(Size { height_px: missing_px.ceil() as u32, ..size }, is_narrow).0
    }

    /// Returns the scene, and the height that `size` lacks.
    fn draw(&self, size: Size, is_narrow: bool) -> (Scene, f64) {
        let (mut scene, content) = frame::new_canvas(&self.heading, size);
        let content =
            legend::draw(&mut scene, &self.keys.iter().map(Entry::from).collect::<Vec<_>>(), content);
        let x = x_range(&self.lines_of(&self.main));
        let mut top = self.draw_main(&mut scene, content, x, is_narrow);
        let column_count = if is_narrow { 2 } else { self.small.len().max(2) };
        let width = (content.width() + GAP_PX) / column_count as f64;
        for row in self.small.chunks(column_count) {
            let lines = |small: &SmallPanel| caption(&small.panel, width - GAP_PX).len();
            let line_count = row.iter().map(lines).max().unwrap_or(0);
            let plot_top = top + GAP_PX + SPACING_PX * line_count as f64 + 12.0;
            for (index, SmallPanel { panel, gap }) in row.iter().enumerate() {
                let left = content.left + width * index as f64;
                draw_caption(&mut scene, panel, Position::new(left, top + GAP_PX), width - GAP_PX);
                let area = Area {
                    left,
                    right: left + width - GAP_PX,
                    top: plot_top,
                    bottom: plot_top + SMALL_HEIGHT_PX,
                };
                let (frame, mut obstacles) = self.draw_panel(&mut scene, panel, area, x);
                if let Some((indices, label)) = gap {
                    let pair = indices.map(|index| &panel.series[index]);
                    marks::gap(&mut scene, pair, label, &frame, &obstacles);
                }
                marks::reference_labels(&mut scene, panel, &frame, &mut obstacles);
            }
            top = plot_top + SMALL_HEIGHT_PX + X_TICKS_PX;
        }
        (scene, top + 6.0 - content.bottom)
    }

    fn lines_of(&self, panel: &Panel) -> LineChart {
        LineChart::new(self.x.clone()).with_panels([panel.clone()])
    }

    /// Draws the large panel with its notes, and returns the y at which they end.
    fn draw_main(&self, scene: &mut Scene, content: Area, x: Mapping, is_narrow: bool) -> f64 {
        let notes_px = if is_narrow { content.width() } else { NOTES_PX - GAP_PX };
        let mut notes = self.notes(notes_px);
        let footnote = wrap(&self.footnote, FOOTNOTE_PX, Weight::Regular, notes_px);
        let footnote_px = SPACING_PX * footnote.len() as f64;
        let notes_height =
            footnote_px + SPACING_PX * notes.iter().map(|(_, lines)| lines.len()).sum::<usize>() as f64;
        let right = if is_narrow { content.right } else { content.right - NOTES_PX };
        let line_count =
            draw_caption(scene, &self.main, Position::new(content.left, content.top), right - content.left);
        let top = content.top + SPACING_PX * line_count as f64 + 12.0;
        let needed_px = notes_height - (top - content.top) - X_TICKS_PX - X_CAPTION_PX;
        let height = if is_narrow { 0.75 * MAIN_HEIGHT_PX } else { MAIN_HEIGHT_PX.max(needed_px) };
        let (frame, mut obstacles) =
            self.draw_panel(scene, &self.main, Area { top, bottom: top + height, right, ..content }, x);
        marks::ceilings(scene, self, &frame);
        marks::laws(scene, self, &frame, &mut obstacles);
        let bottom = frame.plot.bottom + X_TICKS_PX + X_CAPTION_PX;
        let below = Position::new(frame.plot.left.midpoint(frame.plot.right), bottom - 6.0);
        scene.text(Text::new(self.x.caption(x.scale), below, LABEL_PX, SUBTITLE).anchored(Anchor::Middle));
        let end_of =
            |series: &Series| polylines(series, &frame).last().and_then(|line| line.spots.last().copied());
        let end_y = |series: &Series| end_of(series).map_or(frame.plot.bottom, |end| end.y);
        // Lines that end together keep their order.
        let level =
            |series: &Series| self.main.series.iter().map(end_y).find(|y| (y - end_y(series)).abs() < 1.0);
        notes.sort_by_key(|(series, _)| level(series).map(|y| y as i64));
        let wanted = notes.iter().flat_map(|(series, lines)| {
            let first = if is_narrow { bottom } else { end_y(series) };
            (0..lines.len()).map(move |index| first + SPACING_PX * index as f64)
        });
        let wanted: Vec<f64> = wanted.collect();
        let (left, lowest, highest) = match is_narrow {
            true => (content.left, bottom + SPACING_PX, f64::MAX),
            false => (right + GAP_PX, content.top + 8.0, bottom - footnote_px),
        };
        let heights = spread(&wanted, SPACING_PX, lowest, highest);
        for (line, y) in notes.into_iter().flat_map(|(_, lines)| lines).zip(heights) {
            scene.text(Text { at: Position::new(left, y + 0.35 * LABEL_PX), ..line });
        }
        let end = if is_narrow { bottom + notes_height } else { bottom };
        for (index, line) in footnote.into_iter().rev().enumerate() {
            scene.text(Text::new(
                line,
                Position::new(left, end - SPACING_PX * index as f64),
                FOOTNOTE_PX,
                SUBTITLE,
            ));
        }
        end
    }

    /// Each series with the lines of its name and its notes, of which the last is empty.
    fn notes(&self, width_px: f64) -> Vec<(&Series, Vec<Text>)> {
        let at = Position::new(0.0, 0.0);
        let lines = |series: &Series, line: &OverviewLine| {
            let names = wrap(&series.label, LABEL_PX, Weight::Semibold, width_px).into_iter().take(3);
            let names = names.map(|name| Text::new(name, at, LABEL_PX, series.color.text_rgb()).semibold());
            let notes = line.notes.iter().flat_map(|note| wrap(note, NOTE_PX, Weight::Regular, width_px));
            names
                .chain(notes.chain([String::new()]).map(|note| Text::new(note, at, NOTE_PX, TITLE)))
                .collect()
        };
        self.main.series.iter().zip(&self.lines).map(|(series, line)| (series, lines(series, line))).collect()
    }

    /// Draws the axes and the lines. `area` includes the labels of the y axis.
    fn draw_panel(
        &self,
        scene: &mut Scene,
        panel: &Panel,
        area: Area,
        x: Mapping,
    ) -> (PanelFrame, Obstacles) {
        let y = y_range(&panel.y, std::slice::from_ref(panel));
        let rows = AbsentRows::of(&panel.series, y.scale);
        let (above_px, below_px) = rows.reserved_px(area.height());
        let y_ticks =
            ticks(&y, &panel.y.unit, |ticks| fits_along_y(&y, ticks, area.height() - above_px - below_px));
        let plot = Area { left: area.left + gutter_px(&y_ticks), ..area };
        let inner = Area { top: plot.top + above_px, bottom: plot.bottom - below_px, ..plot };
        let frame = PanelFrame { plot, inner, x, y };
        let x_ticks = &x_ticks(&self.lines_of(&self.main), &x, inner.width());
        frame.draw(
            scene,
            AxisDisplay {
                x_ticks,
                y_ticks: &y_ticks,
                has_x_labels: true,
                has_y_labels: true,
                has_x_grid: true,
            },
        );
        guides::draw_lines(scene, &panel.guides, &frame);
        let mut obstacles = Obstacles::default();
        Pens::of(&self.main, x).draw(scene, panel, &frame, &mut obstacles);
        rows.draw(scene, &panel.series, &frame, &mut obstacles);
        guides::label(scene, &panel.guides, &frame, &mut obstacles);
        (frame, obstacles)
    }
}

/// A panel's title, and the label of its y axis.
fn caption(panel: &Panel, width_px: f64) -> Vec<Text> {
    let at = Position::new(0.0, 0.0);
    let title = shorten(&panel.title, PANEL_TITLE_PX, Weight::Semibold, width_px);
    let labels = wrap(&panel.y.label, NOTE_PX, Weight::Regular, width_px).into_iter();
    let title = Text::new(title, at, PANEL_TITLE_PX, TITLE).semibold();
    [title].into_iter().chain(labels.map(|label| Text::new(label, at, NOTE_PX, SUBTITLE))).collect()
}

/// Returns the number of lines.
fn draw_caption(scene: &mut Scene, panel: &Panel, top_left: Position, width_px: f64) -> usize {
    let lines = caption(panel, width_px);
    for (index, line) in lines.iter().enumerate() {
        scene.text(Text { at: top_left.moved(0.0, 12.0 + SPACING_PX * index as f64), ..line.clone() });
    }
    lines.len()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::canvas::scene::Mark;
    use crate::description::{Color, Point, Unit};

    fn overview(line_count: usize) -> Overview {
        let series = |index: usize| {
            let points = [10.0, 100.0, 1e4].map(|x: f64| Point::at(x, x.min(50.0 * (index / 2 + 1) as f64)));
            Series::new("a topology with a rather long name ".repeat(2), Color::Topology(index))
                .with_points(points)
        };
        let panel = Panel::new(
            "Title",
            Axis::log("a label that needs more than one line in a small panel", Unit::Count),
        )
        .with_series((0..line_count).map(series));
        let notes = vec!["40 tasks/s (1 to 90), 40 agents".to_owned(); 3];
        let line =
            OverviewLine { notes, ceiling: Some((40.0, 40.0)), law: Some("1 core ÷ 24 ms".to_owned()) };
        Overview {
            heading: Heading::new("A finding that is too long for one line ".repeat(3), "subtitle", "source"),
            x: Axis::log("agents", Unit::Count),
            main: panel.clone(),
            lines: vec![line; line_count],
            footnote: "a footnote of several lines ".repeat(4),
            small: vec![panel.into(); 4],
            keys: Vec::new(),
        }
    }

    #[test]
    fn no_text_is_clipped_or_overlaps() {
        for (line_count, is_narrow) in [(1, false), (6, false), (1, true), (6, true)] {
            let scene = overview(line_count).lay_out(is_narrow);
            let canvas =
                Area { left: 0.0, top: 0.0, right: scene.width_px.into(), bottom: scene.height_px.into() };
            let text_of = |mark: &Mark| if let Mark::Text(text) = mark { Some(text.clone()) } else { None };
            let texts: Vec<Text> = scene.marks.iter().filter_map(text_of).collect();
            for (index, text) in texts.iter().enumerate() {
                assert!(canvas.encloses(&text.area()), "{text:?}");
                let covered = texts[..index].iter().find(|other| other.area().overlaps(&text.area()));
                assert_eq!(covered, None, "{text:?}");
            }
        }
    }
}
