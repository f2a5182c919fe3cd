//! Splits a series at its gaps into polylines in pixel coordinates, and draws them.

use crate::canvas::panel_frame::PanelFrame;
use crate::canvas::scene::{Ink, Position, Scene};
use crate::canvas::{dash, markers};
use crate::description::{Point, Reading, Rgb, Scale, Series, Stroke};

const SOLID_PX: f64 = 2.6;
const DASHED_PX: f64 = 1.9;
const UNSETTLED_PX: f64 = 1.6;
const BAND_OPACITY: f64 = 0.17;
/// The number of overlapping bands that remain distinguishable at `BAND_OPACITY`.
const OVERLAPPING_BANDS_MAX: f64 = 4.0;

/// Consecutive points of a series without a gap.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Polyline {
    pub(crate) spots: Vec<Position>,
    /// For each point, whether it is a `Reading::Unsettled`.
    pub(super) are_unsettled: Vec<bool>,
    /// For each point, the top and bottom of its interval, if any.
    pub(super) intervals: Vec<Option<(f64, f64)>>,
}

/// Returns the label for a point that gets an open marker instead of a position on the y axis.
pub(crate) fn note_of(point: &Point, scale: Scale) -> Option<&str> {
    match &point.reading {
        Reading::Absent(reason) if point.x.is_finite() => Some(reason),
        Reading::Value(y) | Reading::Unsettled(y) if scale == Scale::Log && y.is_finite() && *y <= 0.0 => {
            Some("zero")
        }
        _ => None,
    }
}

/// Splits a series at its gaps.
pub(crate) fn polylines(series: &Series, frame: &PanelFrame) -> Vec<Polyline> {
    let mut polylines = vec![Polyline::default()];
    for point in &series.points {
        match point.value().and_then(|y| frame.spot(point.x, y)) {
            Some(spot) => {
                let polyline = polylines.last_mut().expect("the list starts with one polyline");
                polyline.spots.push(spot);
                polyline.are_unsettled.push(matches!(point.reading, Reading::Unsettled(_)));
                polyline.intervals.push(interval_px(point, frame));
            }
            None => polylines.push(Polyline::default()),
        }
    }
    polylines.retain(|polyline| !polyline.spots.is_empty());
    polylines
}

/// Returns a point's interval in pixels, clamped to the axis range (for example, a negative bound on a log axis).
fn interval_px(point: &Point, frame: &PanelFrame) -> Option<(f64, f64)> {
    let (lower, upper) = point.interval_drawn()?;
    let top = frame.y_px(frame.y.clamp(upper))?;
    let bottom = frame.y_px(frame.y.clamp(lower))?;
    Some((top, bottom))
}

/// Draws intervals as bands between adjacent points, or as a whisker at an isolated point. Bands get paler as
/// `line_count` grows, so that overlapping ones stay visible.
pub(crate) fn draw_intervals(scene: &mut Scene, polyline: &Polyline, rgb: Rgb, line_count: usize) {
    let opacity = BAND_OPACITY * (OVERLAPPING_BANDS_MAX / line_count as f64).min(1.0);
    let mut section: Vec<(f64, f64, f64)> = Vec::new();
    for (spot, interval) in polyline.spots.iter().zip(&polyline.intervals) {
        match interval {
            Some((top, bottom)) => section.push((spot.x, *top, *bottom)),
            None => draw_band(scene, &std::mem::take(&mut section), rgb, opacity),
        }
    }
    draw_band(scene, &section, rgb, opacity);
}

fn draw_band(scene: &mut Scene, section: &[(f64, f64, f64)], rgb: Rgb, opacity: f64) {
    if let [(x, top, bottom)] = *section {
        return draw_whisker(scene, x, top, bottom, rgb);
    }
    let upper = section.iter().map(|&(x, top, _)| Position::new(x, top));
    let lower = section.iter().rev().map(|&(x, _, bottom)| Position::new(x, bottom));
    scene.fill(upper.chain(lower).collect(), Ink::translucent(rgb, opacity));
}

fn draw_whisker(scene: &mut Scene, x: f64, top: f64, bottom: f64, rgb: Rgb) {
    scene.line(Position::new(x, top), Position::new(x, bottom), Ink::solid(rgb), 1.4);
    for y in [top, bottom] {
        scene.line(Position::new(x - 5.0, y), Position::new(x + 5.0, y), Ink::solid(rgb), 1.4);
    }
}

/// Draws a polyline and its markers. An isolated point always gets a marker, because it would otherwise be invisible.
pub(crate) fn draw_line(scene: &mut Scene, polyline: &Polyline, series: &Series) {
    let (rgb, width_px) = match series.stroke {
        Stroke::Solid => (series.color.rgb(), SOLID_PX),
        // Darker than the simulated line, so that it stays visible where the two coincide.
        Stroke::Dashed => (series.color.formula_rgb(), DASHED_PX),
        Stroke::Dotted => (series.color.rgb(), DASHED_PX),
    };
    draw_styled(scene, polyline, series, (rgb, series.stroke, width_px));
}

/// Like [`draw_line`], with another color, stroke and width for the settled sections.
pub(super) fn draw_styled(
    scene: &mut Scene,
    polyline: &Polyline,
    series: &Series,
    (rgb, stroke, width_px): (Rgb, Stroke, f64),
) {
    for (section, is_unsettled) in sections(polyline) {
        let (stroke, width_px) = match is_unsettled {
            true => (Stroke::Dashed, UNSETTLED_PX),
            false => (stroke, width_px),
        };
        for dash in dash::split(section, stroke) {
            scene.path(dash, Ink::solid(rgb), width_px);
        }
    }
    if series.has_markers || polyline.spots.len() == 1 {
        for (&spot, &is_unsettled) in polyline.spots.iter().zip(&polyline.are_unsettled) {
            match is_unsettled {
                true => markers::open(scene, spot, series.color),
                false => markers::filled(scene, spot, series.color),
            }
        }
    }
}

/// Splits a polyline into sections, each flagged with whether its segments touch an unsettled point. Adjacent sections
/// have their end point in common.
fn sections(polyline: &Polyline) -> Vec<(&[Position], bool)> {
    let segment_flags: Vec<bool> = polyline.are_unsettled.windows(2).map(|pair| pair[0] || pair[1]).collect();
    let mut first = 0;
    let section = |group: &[bool]| {
        let last = first + group.len();
        let spots = &polyline.spots[first..=last];
        first = last;
        (spots, group[0])
    };
    segment_flags.chunk_by(|one, next| one == next).map(section).collect()
}
