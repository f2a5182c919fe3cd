//! Positions the notes at the ends of bars, and shortens the axis to make space for them.

use crate::canvas::panel_frame::PanelFrame;
use crate::canvas::scene::Area;
use crate::canvas::typography::{Weight, shorten, width_px};
use crate::description::{IntervalBar, IntervalBars, Reach};
use crate::intervals::range;

pub(crate) const NOTE_PX: f64 = 14.0;
/// The gap between a note and the bar, interval or mark that precedes it.
pub(crate) const GAP_PX: f64 = 9.0;
/// The width of an open marker or an arrowhead.
const MARKER_PX: f64 = 18.0;
/// The largest fraction of the plot width that is reserved for notes.
const WIDTH_RATIO_MAX: f64 = 0.5;

/// The direction in which a bar extends from the baseline.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Side {
    Left,
    Right,
}

impl Side {
    pub(crate) fn of(bar: &IntervalBar, frame: &PanelFrame) -> Self {
        match bar.reach {
            Reach::To { value, .. } if value < range::base(&frame.x) => Self::Left,
            _ => Self::Right,
        }
    }
}

/// Returns `frame` with its axis shortened to make space for the notes.
pub(crate) fn reserve_space(chart: &IntervalBars, frame: PanelFrame) -> PanelFrame {
    let needed_px = |side: Side| {
        let bars = chart.rows.iter().flat_map(|row| &row.bars);
        let notes = bars.filter(|bar| Side::of(bar, &frame) == side && !bar.note.is_empty());
        let needed = notes.map(|bar| {
            offset_px(bar) + width_px(&bar.note, NOTE_PX, Weight::Regular) - free_px(bar, side, &frame)
        });
        needed.fold(0.0, f64::max)
    };
    let (left, right) = (needed_px(Side::Left), needed_px(Side::Right));
    let both = (left + right).max(1.0);
    let scale = (frame.plot.width() * WIDTH_RATIO_MAX / both).min(1.0);
    let Area { left: from, right: to, .. } = frame.plot;
    PanelFrame { inner: Area { left: from + left * scale, right: to - right * scale, ..frame.plot }, ..frame }
}

/// Returns the distance from the end of a bar to its note: a gap, plus the marker or arrowhead if the bar has no value.
fn offset_px(bar: &IntervalBar) -> f64 {
    match bar.reach {
        Reach::To { value, .. } if value.is_finite() => GAP_PX,
        _ => GAP_PX + MARKER_PX,
    }
}

/// Estimates the free space next to a bar after the axis is shortened, as half of the space before shortening.
fn free_px(bar: &IntervalBar, side: Side, frame: &PanelFrame) -> f64 {
    let end = end_px(bar, side, frame);
    let free = match side {
        Side::Left => end - frame.plot.left,
        Side::Right => frame.plot.right - end,
    };
    free * WIDTH_RATIO_MAX
}

/// Returns the x position that a bar's note must clear: the end of the bar, its interval and any marks in the way.
pub(crate) fn end_px(bar: &IntervalBar, side: Side, frame: &PanelFrame) -> f64 {
    let base = frame.x_px(range::base(&frame.x)).unwrap_or(frame.plot.left);
    let ends = match bar.reach {
        Reach::To { value, interval } => std::iter::once(value)
            .chain(interval.into_iter().flat_map(|(lower, upper)| [lower, upper]))
            .collect(),
        Reach::Beyond(_) | Reach::Absent => Vec::new(),
    };
    let marks = bar.marks.iter().copied().filter(|&mark| frame.x.contains(mark));
    let to_px = |value| frame.x_px(frame.x.clamp(value));
    let outer = match side {
        Side::Left => f64::min,
        Side::Right => f64::max,
    };
    let end = ends.into_iter().filter_map(to_px).fold(base, outer);
    let reach_px = width_px(&bar.note, NOTE_PX, Weight::Regular) + offset_px(bar) + GAP_PX;
    marks.filter_map(to_px).filter(|mark| (mark - end).abs() <= reach_px).fold(end, outer)
}

/// Returns the bar's note, shortened to fit in the plot.
pub(crate) fn fitting(bar: &IntervalBar, side: Side, frame: &PanelFrame) -> String {
    let end = end_px(bar, side, frame);
    let available_px = match side {
        Side::Left => end - frame.plot.left,
        Side::Right => frame.plot.right - end,
    };
    shorten(&bar.note, NOTE_PX, Weight::Regular, available_px - GAP_PX)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::description::{Axis, BarRow, Color, Scale, Unit};
    use crate::values::mapping::Mapping;

    fn frame_of(bar: &IntervalBar) -> PanelFrame {
        let chart =
            IntervalBars::new(Axis::linear("", Unit::Count)).with_rows([BarRow::new("", [bar.clone()])]);
        let plot = Area { left: 0.0, top: 0.0, right: 800.0, bottom: 100.0 };
        let y = Mapping { scale: Scale::Linear, lower: 0.0, upper: 1.0 };
        reserve_space(&chart, PanelFrame { plot, inner: plot, x: range::x_range(&chart), y })
    }

    #[test]
    fn note_starts_at_the_axis_end_for_an_unbounded_interval() {
        let bar = IntervalBar::to(5.0, Color::Topology(0)).with_interval(1.0, f64::INFINITY).with_note("5");
        let frame = frame_of(&bar);
        assert_eq!(end_px(&bar, Side::Right, &frame), frame.inner.right);
    }

    #[test]
    fn axis_is_shortened_so_that_the_note_fits() {
        let bar = IntervalBar::to(5.0, Color::Topology(0)).with_note("5 ± 1, limited by hub CPU");
        assert_eq!(fitting(&bar, Side::Right, &frame_of(&bar)), bar.note);
    }
}
