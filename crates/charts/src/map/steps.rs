//! Computes the centers and edges of a heat map's rows or columns.
//!
//! Each row or column is located at its value and extends halfway to its neighbors, on the scale of the axis. The first
//! and the last extend outward by the same distance as inward.

use crate::description::Scale;

/// The positions of a heat map's rows or columns, from 0 at one end of the axis to 1 at the other.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Steps {
    /// The position of each row's or column's value.
    pub(crate) centers: Vec<f64>,
    /// The start of each row or column, followed by the end of the last one.
    pub(crate) edges: Vec<f64>,
}

impl Steps {
    /// Computes the positions for `values`, which must be in ascending order.
    pub(crate) fn at(values: &[f64], scale: Scale) -> Self {
        let is_log = scale == Scale::Log && values.iter().all(|&value| value > 0.0);
        let along = |&value: &f64| if is_log { libm::log10(value) } else { value };
        let positions: Vec<f64> = values.iter().map(along).collect();
        let mut edges: Vec<f64> = positions.windows(2).map(|pair| (pair[0] + pair[1]) / 2.0).collect();
        let outer = |position: Option<&f64>, edge: Option<&f64>, otherwise: f64| match (position, edge) {
            (Some(position), Some(edge)) => 2.0 * position - edge,
            (Some(position), None) => position + otherwise,
            _ => otherwise,
        };
        let (lower, upper) =
            (outer(positions.first(), edges.first(), -0.5), outer(positions.last(), edges.last(), 0.5));
        edges.insert(0, lower);
        edges.push(upper);
        let normalize = |position: &f64| (position - lower) / (upper - lower);
        Self {
            centers: positions.iter().map(normalize).collect(),
            edges: edges.iter().map(normalize).collect(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cells_meet_half_way_on_a_log_axis() {
        let steps = Steps::at(&[10.0, 100.0, 1000.0], Scale::Log);
        let expected = [0.0, 1.0 / 3.0, 2.0 / 3.0, 1.0];
        assert!(steps.edges.iter().zip(expected).all(|(edge, wanted)| (edge - wanted).abs() < 1e-12));
        assert!((steps.centers[1] - 0.5).abs() < 1e-12);
    }

    #[test]
    fn uneven_values_make_uneven_cells() {
        assert_eq!(Steps::at(&[0.0, 2.0, 8.0], Scale::Linear).edges, [0.0, 0.16666666666666666, 0.5, 1.0]);
    }

    #[test]
    fn a_single_value_takes_the_whole_axis() {
        let steps = Steps::at(&[5.0], Scale::Log);
        assert_eq!(steps.edges, [0.0, 1.0]);
        assert!((steps.centers[0] - 0.5).abs() < 1e-12);
    }
}
