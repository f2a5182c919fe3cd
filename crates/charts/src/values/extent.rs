//! Computes the range of an axis from the values that it must show.
//!
//! A range always includes all of its data, because a point clamped to the edge would look like a plateau. A test
//! checks this for the sample line charts.

use crate::description::{Axis, Scale};
use crate::values::mapping::Mapping;

/// The padding beyond the outermost data, as a fraction of the data range.
const PADDING: f64 = 0.06;
/// The minimum ratio of the ends of a log axis, which is enough for two ticks of the 1-2-5 sequence.
const LOG_RATIO_MIN: f64 = 6.0;
/// The largest factor by which a guide may extend the axis. A guide that is farther out is shown as an arrow at the
/// edge.
const GUIDE_STRETCH_MAX: f64 = 1.7;

/// The orientation of an axis, which determines its padding.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Edge {
    /// A horizontal axis. Its range ends exactly at the data.
    X,
    /// A vertical axis. Its range is padded, and includes zero if it is linear.
    Y,
}

/// Returns a range that includes all `values`, and any `guides` that are close to them.
pub(crate) fn extent(axis: &Axis, edge: Edge, values: &[f64], guides: &[f64]) -> Mapping {
    let values: Vec<f64> = values.iter().copied().filter(|value| value.is_finite()).collect();
    let is_log = axis.scale == Scale::Log && (values.is_empty() || values.iter().any(|&value| value > 0.0));
    let data = if is_log { log_range(axis, edge, &values) } else { linear_range(axis, edge, &values) };
    guides.iter().fold(data, |range, &guide| stretched(range, &data, guide))
}

fn log_range(axis: &Axis, edge: Edge, values: &[f64]) -> Mapping {
    let covered = axis.covers.into_iter().flat_map(|(lowest, highest)| [lowest, highest]);
    let positive = values.iter().copied().chain(covered).filter(|&value| value > 0.0);
    let (lowest, highest) = ends(positive).unwrap_or((1.0, 10.0));
    let missing = libm::sqrt((LOG_RATIO_MIN / (highest / lowest)).max(1.0));
    let (lower, upper) = (lowest / missing, highest * missing);
    let pad = match edge {
        Edge::X => 1.0,
        Edge::Y => libm::pow(upper / lower, PADDING),
    };
    Mapping { scale: Scale::Log, lower: lower / pad, upper: upper * pad }
}

fn linear_range(axis: &Axis, edge: Edge, values: &[f64]) -> Mapping {
    let zero = (edge == Edge::Y).then_some(0.0);
    let covered = axis.covers.into_iter().flat_map(|(lowest, highest)| [lowest, highest]);
    let fixed = ends(covered.chain(zero));
    let (lowest, highest) = ends(values.iter().copied().chain(fixed.into_iter().flat_map(<[f64; 2]>::from)))
        .unwrap_or((0.0, 1.0));
    let (lowest, highest) = if lowest == highest { widened(lowest) } else { (lowest, highest) };
    // Pad only the ends that come from the data. Zero and the bounds in `Axis::covers` stay exact.
    let padding = if edge == Edge::Y { (highest - lowest) * PADDING } else { 0.0 };
    let is_fixed = |end: f64| fixed.is_some_and(|(lower, upper)| end == lower || end == upper);
    let lower = if is_fixed(lowest) { lowest } else { lowest - padding };
    let upper = if is_fixed(highest) { highest } else { highest + padding };
    Mapping { scale: Scale::Linear, lower, upper }
}

/// Returns a non-empty range around a single value.
fn widened(value: f64) -> (f64, f64) {
    if value == 0.0 { (0.0, 1.0) } else { (value - value.abs() / 2.0, value + value.abs() / 2.0) }
}

/// Extends `range` to include `guide`, unless that would compress the data too much.
fn stretched(range: Mapping, data: &Mapping, guide: f64) -> Mapping {
    let Some(position) = data.position(guide).filter(|_| !range.contains(guide)) else { return range };
    let length = if position > 1.0 { position } else { 1.0 - position };
    if length > GUIDE_STRETCH_MAX {
        return range;
    }
    let padding = (guide - data.clamp(guide)).abs() * 0.1;
    match (range.scale, position > 1.0) {
        (_, true) => Mapping { upper: range.upper.max(guide + padding), ..range },
        (Scale::Linear, false) => Mapping { lower: range.lower.min(guide - padding), ..range },
        (Scale::Log, false) => Mapping { lower: range.lower.min(guide / 1.1), ..range },
    }
}

fn ends(values: impl Iterator<Item = f64>) -> Option<(f64, f64)> {
    values.fold(None, |ends, value| match ends {
        None => Some((value, value)),
        Some((lowest, highest)) => Some((value.min(lowest), value.max(highest))),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::description::Unit;

    fn log() -> Axis {
        Axis::log("", Unit::Count)
    }

    fn linear() -> Axis {
        Axis::linear("", Unit::Count)
    }

    #[test]
    fn range_includes_all_values() {
        let values = [3.0, -7.5, 1e9, 0.0, 2e-6];
        for edge in [Edge::X, Edge::Y] {
            let range = extent(&linear(), edge, &values, &[]);
            assert!(values.iter().all(|&value| range.contains(value)));
            let range = extent(&log(), edge, &values, &[]);
            assert!(values.iter().filter(|&&value| value > 0.0).all(|&value| range.contains(value)));
        }
    }

    #[test]
    fn a_linear_y_axis_starts_at_zero() {
        assert_eq!(extent(&linear(), Edge::Y, &[80.0, 100.0], &[]).lower, 0.0);
    }

    #[test]
    fn axis_covering_zero_to_one_is_not_padded() {
        let range = extent(&linear().covering(0.0, 1.0), Edge::Y, &[0.3, 0.9], &[]);
        assert_eq!((range.lower, range.upper), (0.0, 1.0));
    }

    #[test]
    fn equal_values_still_span_a_range() {
        for axis in [log(), linear()] {
            for value in [0.0, 5.0] {
                let range = extent(&axis, Edge::X, &[value, value], &[]);
                assert!(range.lower < range.upper, "{range:?}");
            }
        }
    }

    #[test]
    fn log_axis_with_only_zeros_falls_back_to_linear() {
        assert_eq!(extent(&log(), Edge::Y, &[0.0, 0.0], &[]).scale, Scale::Linear);
    }

    #[test]
    fn a_guide_nearby_widens_the_axis() {
        assert!(extent(&linear(), Edge::Y, &[10.0], &[12.0]).contains(12.0));
    }

    #[test]
    fn a_guide_far_away_does_not_squeeze_the_data() {
        assert!(!extent(&linear(), Edge::Y, &[10.0], &[1200.0]).contains(1200.0));
    }
}
