//! Computes the axis ranges and x ticks of a line chart.

use crate::canvas::panel_frame::fits_along_x;
use crate::description::{Axis, Guide, LineChart, Panel, Point, Scale};
use crate::values::extent::{Edge, extent};
use crate::values::mapping::Mapping;
use crate::values::ticks::{Ticks, ticks};

/// Returns a y range that includes the values and intervals of `panels`, and any guides that are close to them.
pub(crate) fn y_range(axis: &Axis, panels: &[Panel]) -> Mapping {
    let points = || panels.iter().flat_map(|panel| &panel.series).flat_map(|series| &series.points);
    let values: Vec<f64> = points().filter_map(Point::value).collect();
    // If no value is negative, an interval that crosses zero does not extend the axis below zero.
    let floor = if values.iter().any(|&value| value < 0.0) { f64::NEG_INFINITY } else { 0.0 };
    // Use a linear scale if no value is positive, even if an interval is: a log axis could show none of the values.
    let is_flat = !values.is_empty() && values.iter().all(|&value| value <= 0.0);
    let scale = if is_flat { Scale::Linear } else { axis.scale };
    let intervals = points().filter_map(Point::interval_drawn);
    let ends = intervals.flat_map(|(lower, upper)| [lower.max(floor), upper]);
    let all: Vec<f64> = values.iter().copied().chain(ends).collect();
    let guides = panels.iter().flat_map(|panel| &panel.guides);
    let heights: Vec<f64> = guides.filter_map(Guide::at_y).collect();
    extent(&Axis { scale, ..axis.clone() }, Edge::Y, &all, &heights)
}

/// The range of the x values of all panels.
pub(crate) fn x_range(chart: &LineChart) -> Mapping {
    let guides = chart.panels.iter().flat_map(|panel| &panel.guides);
    let guide_xs: Vec<f64> = guides.filter_map(Guide::at_x).collect();
    extent(&chart.x, Edge::X, &x_values(chart), &guide_xs)
}

/// Returns the x ticks. If all points have the same x value and the axis has no fixed range, that value is the only
/// tick.
pub(crate) fn x_ticks(chart: &LineChart, range: &Mapping, width_px: f64) -> Ticks {
    let values = x_values(chart);
    let candidates = ticks(range, &chart.x.unit, |ticks| fits_along_x(range, ticks, width_px));
    match values.first() {
        Some(&only) if chart.x.covers.is_none() && values.iter().all(|&value| value == only) => {
            Ticks::only(only, &chart.x.unit)
        }
        _ => candidates,
    }
}

fn x_values(chart: &LineChart) -> Vec<f64> {
    let points = chart.panels.iter().flat_map(|panel| &panel.series).flat_map(|series| &series.points);
    points.map(|point| point.x).filter(|x| x.is_finite()).collect()
}

impl Guide {
    fn at_x(&self) -> Option<f64> {
        match self {
            Self::Vertical { at, .. } => Some(*at),
            Self::Horizontal { .. } | Self::Limit { .. } => None,
        }
    }

    fn at_y(&self) -> Option<f64> {
        match self {
            Self::Horizontal { at, .. } | Self::Limit { at, .. } => Some(*at),
            Self::Vertical { .. } => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Body;
    use crate::samples::{edge_cases, realistic};

    /// A value outside the range would be drawn over the tick labels or over an adjacent panel.
    #[test]
    fn all_sample_values_are_within_their_axis_ranges() {
        for (name, chart) in realistic::all().into_iter().chain(edge_cases::all()) {
            let Body::Lines(lines) = chart.body else { continue };
            let x = x_range(&lines);
            for panel in &lines.panels {
                let y = y_range(&panel.y, std::slice::from_ref(panel));
                let can_show = |value: f64| y.scale == Scale::Linear || value > 0.0;
                for point in panel.series.iter().flat_map(|series| &series.points) {
                    assert!(x.contains(point.x), "{name}: {point:?} on {x:?}");
                    let is_inside = point.value().is_none_or(|value| !can_show(value) || y.contains(value));
                    assert!(is_inside, "{name}: {point:?} on {y:?}");
                }
            }
        }
    }
}
