//! Line runs: the pieces of a series between its gaps, in pixels.

use crate::description::{Point, Reading, Rgb, Scale, Series, Stroke};
use crate::sheet::panel_frame::PanelFrame;
use crate::sheet::scene::{Ink, Scene, Spot};
use crate::sheet::{dash, markers};

const SOLID_PX: f64 = 2.6;
const DASHED_PX: f64 = 1.9;
const UNSETTLED_PX: f64 = 1.6;
const BAND_OPACITY: f64 = 0.17;
/// So many bands upon each other are still told apart.
const BANDS_FULL: f64 = 4.0;

/// Points of a series between two gaps.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Run {
    pub(crate) spots: Vec<Spot>,
    /// Whether each spot is of something that did not come to rest.
    pub(super) are_unsettled: Vec<bool>,
    /// Top and bottom of the interval at each spot, where there is one.
    pub(super) intervals: Vec<Option<(f64, f64)>>,
}

/// The reason why a point has no value on the axis, as its row shows it.
pub(crate) fn note_of(point: &Point, scale: Scale) -> Option<&str> {
    match &point.reading {
        Reading::Absent(reason) if point.x.is_finite() => Some(reason),
        Reading::Value(y) | Reading::Unsettled(y) if scale == Scale::Log && y.is_finite() && *y <= 0.0 => {
            Some("zero")
        }
        _ => None,
    }
}

/// The series, cut at its gaps.
pub(crate) fn runs(series: &Series, frame: &PanelFrame) -> Vec<Run> {
    let mut runs = vec![Run::default()];
    for point in &series.points {
        match point.value().and_then(|y| frame.spot(point.x, y)) {
            Some(spot) => {
                let run = runs.last_mut().expect("there is always a run");
                run.spots.push(spot);
                run.are_unsettled.push(matches!(point.reading, Reading::Unsettled(_)));
                run.intervals.push(interval_px(point, frame));
            }
            None => runs.push(Run::default()),
        }
    }
    runs.retain(|run| !run.spots.is_empty());
    runs
}

/// An interval in pixels; what lies beyond the axis (below zero on a log axis) ends at its end.
fn interval_px(point: &Point, frame: &PanelFrame) -> Option<(f64, f64)> {
    let (lower, upper) = point.interval_drawn()?;
    let top = frame.y_px(frame.y.clamp(upper))?;
    let bottom = frame.y_px(frame.y.clamp(lower))?;
    Some((top, bottom))
}

/// Draws the intervals of a run: bands between neighbours, a whisker at a lone point. Where many lines have them, each
/// is paler: what lies beneath must be seen.
pub(crate) fn draw_intervals(scene: &mut Scene, run: &Run, rgb: Rgb, line_count: usize) {
    let opacity = BAND_OPACITY * (BANDS_FULL / line_count as f64).min(1.0);
    let mut stretch: Vec<(f64, f64, f64)> = Vec::new();
    for (spot, interval) in run.spots.iter().zip(&run.intervals) {
        match interval {
            Some((top, bottom)) => stretch.push((spot.x, *top, *bottom)),
            None => draw_stretch(scene, &std::mem::take(&mut stretch), rgb, opacity),
        }
    }
    draw_stretch(scene, &stretch, rgb, opacity);
}

fn draw_stretch(scene: &mut Scene, stretch: &[(f64, f64, f64)], rgb: Rgb, opacity: f64) {
    if let [(x, top, bottom)] = *stretch {
        return draw_whisker(scene, x, top, bottom, rgb);
    }
    let upper = stretch.iter().map(|&(x, top, _)| Spot::new(x, top));
    let lower = stretch.iter().rev().map(|&(x, _, bottom)| Spot::new(x, bottom));
    scene.fill(upper.chain(lower).collect(), Ink::translucent(rgb, opacity));
}

fn draw_whisker(scene: &mut Scene, x: f64, top: f64, bottom: f64, rgb: Rgb) {
    scene.line(Spot::new(x, top), Spot::new(x, bottom), Ink::solid(rgb), 1.4);
    for y in [top, bottom] {
        scene.line(Spot::new(x - 5.0, y), Spot::new(x + 5.0, y), Ink::solid(rgb), 1.4);
    }
}

/// Draws the line of a run, and its markers. A lone point gets a marker even in a series without them:
/// nothing else would show it.
pub(crate) fn draw_line(scene: &mut Scene, run: &Run, series: &Series) {
    let (rgb, width_px) = match series.stroke {
        Stroke::Solid => (series.colour.rgb(), SOLID_PX),
        // Darker than the simulated line, to be seen where both agree.
        Stroke::Dashed => (series.colour.formula_rgb(), DASHED_PX),
        Stroke::Dotted => (series.colour.rgb(), DASHED_PX),
    };
    for (stretch, is_unsettled) in stretches(run) {
        let (stroke, width_px) = match is_unsettled {
            true => (Stroke::Dashed, UNSETTLED_PX),
            false => (series.stroke, width_px),
        };
        for piece in dash::pieces(stretch, stroke) {
            scene.path(piece, Ink::solid(rgb), width_px);
        }
    }
    if series.has_markers || run.spots.len() == 1 {
        for (&spot, &is_unsettled) in run.spots.iter().zip(&run.are_unsettled) {
            match is_unsettled {
                true => markers::open(scene, spot, series.colour),
                false => markers::filled(scene, spot, series.colour),
            }
        }
    }
}

/// A run cut where the line to what did not come to rest begins and ends; neighbours share a spot.
fn stretches(run: &Run) -> Vec<(&[Spot], bool)> {
    let pieces: Vec<bool> = run.are_unsettled.windows(2).map(|pair| pair[0] || pair[1]).collect();
    let mut first = 0;
    let stretch = |alike: &[bool]| {
        let last = first + alike.len();
        let spots = &run.spots[first..=last];
        first = last;
        (spots, alike[0])
    };
    pieces.chunk_by(|one, next| one == next).map(stretch).collect()
}
