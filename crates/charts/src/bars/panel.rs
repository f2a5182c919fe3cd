//! Draws one panel of a stacked bar chart: the bars of one topology for one measure.

use crate::canvas::panel_frame::{PanelFrame, fits_along_x};
use crate::canvas::scene::{Anchor, Area, Ink, Position, Scene, Text};
use crate::canvas::theme::{SUBTITLE, TICK, TITLE, WHITE};
use crate::canvas::typography::{Weight, shorten, width_px};
use crate::canvas::{hatching, markers};
use crate::description::{Bar, Color, Measure, Scale, StackedBars, Unit};
use crate::values::mapping::Mapping;
use crate::values::quantity::{self, DisplayUnit};
use crate::values::ticks::{Tick, Ticks};

/// The width of a bar as a fraction of its category's slot.
const BAR_WIDTH_RATIO: f64 = 0.7;
const BAR_PX_MAX: f64 = 72.0;
const TOTAL_PX: f64 = 12.5;
const NOTE_PX: f64 = 13.5;
/// The distance from the top of a bar to the baseline of a note above its total.
const ABOVE_TOTAL_PX: f64 = 22.0;
/// The width of the white line between segments. Segments no taller than `SEPARATED_PX_MIN` do not get one.
const SEPARATOR_PX: f64 = 1.0;
const SEPARATED_PX_MIN: f64 = 4.0;

/// The bars of one topology for one measure, with the frame that positions them.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PlacedBars<'a> {
    pub(crate) chart: &'a StackedBars,
    pub(crate) measure: &'a Measure,
    pub(crate) color: Color,
    pub(crate) bars: &'a [Bar],
    pub(crate) frame: PanelFrame,
}

/// The rectangle that represents one part in one bar.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Segment {
    /// An index into `StackedBars::parts`.
    pub(crate) part: usize,
    pub(crate) area: Area,
}

/// Returns the x range, in which each category has a width of 1.
pub(crate) fn x_range(chart: &StackedBars) -> Mapping {
    Mapping { scale: Scale::Linear, lower: 0.0, upper: chart.categories.len().max(1) as f64 }
}

/// Returns a tick for every nth category, with the smallest n at which the labels do not overlap.
pub(crate) fn category_ticks(chart: &StackedBars, frame: &PanelFrame) -> Ticks {
    let tick = |(index, label): (usize, &String)| Tick { value: index as f64 + 0.5, label: label.clone() };
    let every = |step: usize| chart.categories.iter().enumerate().step_by(step).map(tick).collect::<Vec<_>>();
    let count = chart.categories.len().max(1);
    let fits = |step: &usize| fits_along_x(&frame.x, &every(*step), frame.inner.width());
    let step = (1..count).find(fits).unwrap_or(count);
    Ticks { major: every(step), minor: Vec::new() }
}

impl PlacedBars<'_> {
    /// Draws the bars, their totals and the notes for missing bars.
    pub(crate) fn draw(&self, scene: &mut Scene, totals: Option<&Totals>) {
        for index in 0..self.bars.len() {
            for segment in self.segments(index) {
                self.draw_segment(scene, segment);
            }
        }
        if let Some(totals) = totals {
            self.draw_totals(scene, totals);
        }
        self.draw_missing_bars(scene);
    }

    /// Draws a segment, with a white line between it and the segment below.
    fn draw_segment(&self, scene: &mut Scene, segment: Segment) {
        let Area { left, right, bottom, .. } = segment.area;
        let part = &self.chart.parts[segment.part];
        scene.fill_area(segment.area, Ink::solid(part.color.rgb()));
        if part.is_hatched {
            hatching::lines(scene, segment.area, Ink::translucent(TITLE, 0.55), false);
        }
        if segment.area.height() > SEPARATED_PX_MIN && bottom < self.frame.plot.bottom {
            scene.line(
                Position::new(left, bottom),
                Position::new(right, bottom),
                Ink::solid(WHITE),
                SEPARATOR_PX,
            );
        }
    }

    /// Returns the segments of a bar from bottom to top, skipping parts of zero height.
    pub(crate) fn segments(&self, index: usize) -> Vec<Segment> {
        let bar = &self.bars[index];
        let center = self.center_px(index as f64 + 0.5);
        let half = (self.slot_px() * BAR_WIDTH_RATIO).min(BAR_PX_MAX) / 2.0;
        let whole = self.measure.whole(bar.total());
        let mut below = 0.0;
        let mut segments = Vec::new();
        for (part, amount) in bar.amounts_drawn().into_iter().enumerate() {
            let above = below + amount;
            let edges = self.frame.y_px(below / whole).zip(self.frame.y_px(above / whole));
            if let Some((bottom, top)) = edges.filter(|_| amount > 0.0) {
                let area = Area { left: center - half, right: center + half, top, bottom };
                segments.push(Segment { part, area });
            }
            below = above;
        }
        segments
    }

    fn center_px(&self, x: f64) -> f64 {
        self.frame.x_px(x).unwrap_or(self.frame.plot.left)
    }

    fn slot_px(&self) -> f64 {
        self.frame.inner.width() / self.frame.x.upper
    }

    /// Returns `true` if every bar's total fits within the width of its slot.
    fn fit_totals(&self, totals: &Totals) -> bool {
        let width = |bar: &Bar| width_px(&totals.format(bar), TOTAL_PX, Weight::Regular);
        self.bars.iter().all(|bar| width(bar) <= self.slot_px() - 4.0)
    }

    /// Draws each bar's total above the bar.
    fn draw_totals(&self, scene: &mut Scene, totals: &Totals) {
        for (index, bar) in self.bars.iter().enumerate() {
            let top = self.segments(index).last().map_or(self.frame.plot.bottom, |segment| segment.area.top);
            let at = Position::new(self.center_px(index as f64 + 0.5), top - 5.0);
            let label = Text::new(totals.format(bar), at, TOTAL_PX, TICK);
            scene.text(label.anchored(Anchor::Middle));
        }
    }

    /// Marks missing bars. Adjacent bars that are missing for the same reason get a single note.
    fn draw_missing_bars(&self, scene: &mut Scene) {
        let mut from = 0;
        while from < self.bars.len() {
            let Bar::Absent(reason) = &self.bars[from] else {
                from += 1;
                continue;
            };
            let same = self.bars[from..].iter().take_while(|bar| **bar == self.bars[from]).count();
            self.draw_missing_note(scene, from..from + same, reason);
            from += same;
        }
    }

    fn draw_missing_note(&self, scene: &mut Scene, indices: std::ops::Range<usize>, reason: &str) {
        let plot = self.frame.plot;
        for index in indices.clone() {
            let at = Position::new(self.center_px(index as f64 + 0.5), plot.bottom - 12.0);
            markers::open(scene, at, self.color);
        }
        let reason = shorten(reason, NOTE_PX, Weight::Regular, plot.width());
        let half = width_px(&reason, NOTE_PX, Weight::Regular) / 2.0;
        let center = self.center_px((indices.start + indices.end) as f64 / 2.0);
        let clamped_x = center.min(plot.right - half).max(plot.left + half);
        let at = Position::new(clamped_x, self.note_px(clamped_x - half, clamped_x + half));
        scene.text(Text::new(reason, at, NOTE_PX, SUBTITLE).anchored(Anchor::Middle));
    }

    /// Returns the baseline for a note that spans `left` to `right`, above the markers and any bars in that span.
    fn note_px(&self, left: f64, right: f64) -> f64 {
        let is_in_the_way = |segment: &Segment| segment.area.left < right && left < segment.area.right;
        let segments = (0..self.bars.len()).flat_map(|index| self.segments(index));
        let tops = segments.filter(is_in_the_way).map(|segment| segment.area.top - ABOVE_TOTAL_PX);
        let above_markers = self.frame.plot.bottom - 25.0;
        tops.fold(above_markers, f64::min).max(self.frame.plot.top + NOTE_PX)
    }
}

/// The format of the totals above the bars of a row.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Totals {
    /// Each total has its own unit.
    Measured(Unit),
    /// All totals use this unit, which appears in the caption, and this number of digits.
    In(DisplayUnit, usize),
}

impl Totals {
    /// Returns the most detailed format in which all totals fit, or `None` if no format fits.
    pub(crate) fn of(row: &[PlacedBars<'_>], measure: &Measure) -> Option<Totals> {
        let highest = row.iter().flat_map(|placed| placed.bars).map(Bar::total).fold(0.0, f64::max);
        let mut candidates = vec![Totals::Measured(measure.unit.clone())];
        if measure.may_share_unit {
            let shared = DisplayUnit::fitting(highest, &measure.unit);
            candidates.extend([3, 2].map(|digits| Totals::In(shared, digits)));
        }
        candidates.into_iter().find(|totals| row.iter().all(|placed| placed.fit_totals(totals)))
    }

    fn format(&self, bar: &Bar) -> String {
        match (bar, self) {
            (Bar::Absent(_), _) => String::new(),
            (Bar::Amounts(_), Totals::Measured(unit)) => quantity::measured(bar.total(), unit),
            (Bar::Amounts(_), Totals::In(shared, digits)) => shared.number(bar.total(), *digits),
        }
    }
}
