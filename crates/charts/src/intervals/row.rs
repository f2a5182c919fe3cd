//! Draws one row of an interval bar chart: its bars with their intervals, marks and notes.

use crate::canvas::panel_frame::PanelFrame;
use crate::canvas::scene::{Anchor, Area, Ink, Position, Scene, Text};
use crate::canvas::theme::{SUBTITLE, TITLE, WHITE};
use crate::canvas::typography::{Weight, shorten};
use crate::canvas::{dash, markers, strokes};
use crate::description::{BarRow, IntervalBar, Reach, Scale, Stroke};
use crate::intervals::notes::{self, GAP_PX, NOTE_PX, Side};
use crate::intervals::range;
use crate::intervals::row_labels::{self, DETAILED_ROW_PX_MIN};

/// The fraction of a row's height that its bars fill.
const BARS_HEIGHT_RATIO: f64 = 0.72;
const BAR_PX_MAX: f64 = 30.0;
/// A bar must be at least as tall as its note.
const BAR_PX_MIN: f64 = 15.0;
/// The distance by which a mark extends above and below its bar.
const OVERHANG_PX: f64 = 3.0;
/// The sizes of the dot that replaces a bar on a log axis, and of the dotted line that leads to it.
const DOT_PX: f64 = 7.0;
const DOT_RIM_PX: f64 = 1.5;
const LEADER_PX: f64 = 1.3;
/// The opacity of a bar whose value is only a lower bound.
const BEYOND_OPACITY: f64 = 0.28;

/// A row with its position in the chart.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PlacedRow<'a> {
    pub(crate) row: &'a BarRow,
    pub(crate) area: Area,
    pub(crate) frame: PanelFrame,
}

impl PlacedRow<'_> {
    /// Returns `true` if the row is tall enough that its label and notes do not overlap adjacent ones.
    pub(crate) fn is_large_enough(&self) -> bool {
        let name_px = if self.row.detail.is_empty() { BAR_PX_MIN } else { DETAILED_ROW_PX_MIN };
        self.area.height() >= name_px && self.bar_px() >= BAR_PX_MIN
    }

    fn bar_px(&self) -> f64 {
        (self.area.height() * BARS_HEIGHT_RATIO / self.row.bars.len().max(1) as f64).min(BAR_PX_MAX)
    }

    /// Draws the row. Its label does not extend to the left of `margin`.
    pub(crate) fn draw(&self, scene: &mut Scene, margin: f64) {
        row_labels::draw(scene, self.row, self.area, margin);
        let height = self.bar_px();
        let middle = (self.area.top + self.area.bottom) / 2.0;
        let top = middle - height * self.row.bars.len() as f64 / 2.0;
        for (index, bar) in self.row.bars.iter().enumerate() {
            let top = top + height * index as f64;
            let area = Area { top, bottom: top + height, ..self.area };
            PlacedBar { bar, area, frame: &self.frame }.draw(scene);
        }
    }
}

/// A bar with its horizontal strip of the plot.
struct PlacedBar<'a> {
    bar: &'a IntervalBar,
    area: Area,
    frame: &'a PanelFrame,
}

impl PlacedBar<'_> {
    fn draw(&self, scene: &mut Scene) {
        match self.bar.reach {
            Reach::To { value, interval } => match self.frame.x_px(value) {
                Some(end) => self.draw_to(scene, end, interval),
                None => self.draw_absence(scene),
            },
            Reach::Beyond(_) => self.draw_beyond(scene),
            Reach::Absent => self.draw_absence(scene),
        }
    }

    fn base_px(&self) -> f64 {
        self.frame.x_px(range::base(&self.frame.x)).unwrap_or(self.frame.plot.left)
    }

    fn middle(&self) -> f64 {
        (self.area.top + self.area.bottom) / 2.0
    }

    fn draw_to(&self, scene: &mut Scene, end: f64, interval: Option<(f64, f64)>) {
        let base = self.base_px();
        match self.frame.x.scale {
            Scale::Linear => {
                let area = Area { left: base.min(end), right: base.max(end), ..self.area };
                scene.fill_area(area.inset_y(1.0), Ink::solid(self.bar.color.rgb()));
            }
            // Readers compare bar lengths as ratios, which is wrong on a log axis. Draw a dotted line instead.
            Scale::Log => {
                let (from, to) = (Position::new(base, self.middle()), Position::new(end, self.middle()));
                for dash in dash::split(&[from, to], Stroke::Dotted) {
                    scene.path(dash, Ink::solid(self.bar.color.rgb()), LEADER_PX);
                }
            }
        }
        let x_px = |value: f64| self.frame.x_px(self.frame.x.clamp(value));
        self.draw_marks(scene);
        if self.frame.x.scale == Scale::Log {
            let dot = Position::new(end, self.middle());
            scene.disc(dot, DOT_PX + DOT_RIM_PX, Ink::solid(WHITE));
            scene.disc(dot, DOT_PX, Ink::solid(self.bar.color.rgb()));
        }
        if let Some((from, to)) = interval.and_then(|(lower, upper)| x_px(lower).zip(x_px(upper))) {
            strokes::whisker(scene, from, to, self.middle());
        }
        self.draw_note(scene);
    }

    /// Draws a lower bound as a pale arrow that reaches the edge of the plot, with the note on top of it.
    fn draw_beyond(&self, scene: &mut Scene) {
        let (base, edge) = (self.base_px(), self.frame.plot.right);
        let half = (self.area.height() / 2.0).min(edge - base);
        let area = Area { left: base, right: edge - half, ..self.area }.inset_y(1.0);
        let ink = Ink::translucent(self.bar.color.rgb(), BEYOND_OPACITY);
        let tip = Position::new(edge, self.middle());
        let [left_top, right_top, right_bottom, left_bottom] = area.corners();
        scene.fill(vec![left_top, right_top, tip, right_bottom, left_bottom], ink);
        self.draw_marks(scene);
        let from = self.marks_end(base) + GAP_PX;
        let note = shorten(&self.bar.note, NOTE_PX, Weight::Regular, edge - half - from);
        let at = Position::new(from, self.middle() + 0.35 * NOTE_PX);
        scene.text(Text::new(note, at, NOTE_PX, TITLE));
    }

    fn draw_absence(&self, scene: &mut Scene) {
        let at = Position::new(self.base_px() + 8.0, self.middle());
        let from = self.marks_end(at.x) + GAP_PX;
        markers::open(scene, at, self.bar.color);
        self.draw_marks(scene);
        let note = shorten(&self.bar.note, NOTE_PX, Weight::Regular, self.frame.plot.right - from);
        let at = Position::new(from, self.middle() + 0.35 * NOTE_PX);
        scene.text(Text::new(note, at, NOTE_PX, SUBTITLE));
    }

    /// Returns the larger of `from` and the x position of the rightmost visible mark.
    fn marks_end(&self, from: f64) -> f64 {
        let marks = self.bar.marks.iter().copied().filter(|&mark| self.frame.x.contains(mark));
        marks.filter_map(|mark| self.frame.x_px(mark)).fold(from, f64::max)
    }

    /// Draws each mark as a vertical line across the bar, skipping marks outside the axis range.
    fn draw_marks(&self, scene: &mut Scene) {
        for mark in self.bar.marks.iter().copied().filter(|&mark| self.frame.x.contains(mark)) {
            if let Some(x) = self.frame.x_px(mark) {
                strokes::across(scene, x, self.area.inset_y(-OVERHANG_PX));
            }
        }
    }

    fn draw_note(&self, scene: &mut Scene) {
        let side = Side::of(self.bar, self.frame);
        let end = notes::end_px(self.bar, side, self.frame);
        let (x, anchor) = match side {
            Side::Left => (end - GAP_PX, Anchor::End),
            Side::Right => (end + GAP_PX, Anchor::Start),
        };
        let note = notes::fitting(self.bar, side, self.frame);
        let at = Position::new(x, self.middle() + 0.35 * NOTE_PX);
        scene.text(Text::new(note, at, NOTE_PX, TITLE).anchored(anchor));
    }
}
