//! Computes contour lines on a grid of values with the marching squares algorithm.
//!
//! Values are interpolated linearly on the displayed scale, which means geometrically on a log scale. Contours run only
//! between cell centers, and skip any square that has a corner without a value.

/// A grid edge that a contour crosses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Crossing {
    /// The edge between `column` and the next column, in `row`.
    InRow { row: usize, column: usize },
    /// The edge between `row` and the next row, in `column`.
    InColumn { row: usize, column: usize },
}

/// Grid values in row-major order, already transformed to the displayed scale.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Grid<'a> {
    pub(crate) columns: usize,
    pub(crate) values: &'a [Option<f64>],
}

impl Grid<'_> {
    /// Returns the contours at `level`, as lists of fractional (column, row) coordinates.
    pub(crate) fn lines(&self, level: f64) -> Vec<Vec<(f64, f64)>> {
        let rows = self.values.len() / self.columns.max(1);
        let mut segments = Vec::new();
        for row in 0..rows.saturating_sub(1) {
            for column in 0..self.columns.saturating_sub(1) {
                segments.extend(self.segments_in(row, column, level).unwrap_or_default());
            }
        }
        let chains = joined(segments);
        let coordinates = |crossing: Crossing| self.coordinates(crossing, level);
        chains.into_iter().map(|chain| chain.into_iter().filter_map(coordinates).collect()).collect()
    }

    fn value(&self, row: usize, column: usize) -> Option<f64> {
        self.values.get(row * self.columns + column).copied().flatten()
    }

    /// Returns the contour segments in one grid square, or `None` if a corner has no value.
    fn segments_in(&self, row: usize, column: usize, level: f64) -> Option<Vec<(Crossing, Crossing)>> {
        let corners = [
            self.value(row, column)?,
            self.value(row, column + 1)?,
            self.value(row + 1, column + 1)?,
            self.value(row + 1, column)?,
        ];
        let sides = [
            Crossing::InRow { row, column },
            Crossing::InColumn { row, column: column + 1 },
            Crossing::InRow { row: row + 1, column },
            Crossing::InColumn { row, column },
        ];
        let is_above = corners.map(|corner| corner >= level);
        let is_crossed = |side: &usize| is_above[*side] != is_above[(side + 1) % 4];
        let crossed: Vec<usize> = (0..4).filter(is_crossed).collect();
        let segment = |from: usize, to: usize| (sides[from], sides[to]);
        Some(match crossed.as_slice() {
            [from, to] => vec![segment(*from, *to)],
            // Resolve the ambiguous saddle case by the mean of the four corners.
            [_, _, _, _] => {
                let is_middle_above = corners.iter().sum::<f64>() / 4.0 >= level;
                if is_middle_above == is_above[0] {
                    vec![segment(0, 1), segment(2, 3)]
                } else {
                    vec![segment(3, 0), segment(1, 2)]
                }
            }
            _ => Vec::new(),
        })
    }

    fn coordinates(&self, crossing: Crossing, level: f64) -> Option<(f64, f64)> {
        let fraction = |from: f64, to: f64| (level - from) / (to - from);
        Some(match crossing {
            Crossing::InRow { row, column } => {
                let fraction = fraction(self.value(row, column)?, self.value(row, column + 1)?);
                (column as f64 + fraction, row as f64)
            }
            Crossing::InColumn { row, column } => {
                let fraction = fraction(self.value(row, column)?, self.value(row + 1, column)?);
                (column as f64, row as f64 + fraction)
            }
        })
    }
}

/// Joins segments that have an end in common into maximal chains.
fn joined(mut segments: Vec<(Crossing, Crossing)>) -> Vec<Vec<Crossing>> {
    let mut chains = Vec::new();
    while let Some((from, to)) = segments.pop() {
        let mut chain = vec![from, to];
        extend(&mut chain, &mut segments);
        chain.reverse();
        extend(&mut chain, &mut segments);
        chains.push(chain);
    }
    chains
}

/// Extends `chain` with the segments that continue it, removing them from `segments`.
fn extend(chain: &mut Vec<Crossing>, segments: &mut Vec<(Crossing, Crossing)>) {
    while let Some(&end) = chain.last() {
        let Some(index) = segments.iter().position(|(from, to)| *from == end || *to == end) else { return };
        let (from, to) = segments.swap_remove(index);
        chain.push(if from == end { to } else { from });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lines(columns: usize, values: &[f64], level: f64) -> Vec<Vec<(f64, f64)>> {
        let values: Vec<Option<f64>> =
            values.iter().map(|&value| Some(value).filter(|v| !v.is_nan())).collect();
        Grid { columns, values: &values }.lines(level)
    }

    #[test]
    fn slope_has_one_contour_across_all_rows() {
        let found = lines(3, &[0.0, 1.0, 2.0, 0.0, 1.0, 2.0, 0.0, 1.0, 2.0], 1.5);
        assert_eq!(found.len(), 1);
        let mut line = found[0].clone();
        line.sort_by(|one, other| one.1.total_cmp(&other.1));
        assert_eq!(line, [(1.5, 0.0), (1.5, 1.0), (1.5, 2.0)]);
    }

    #[test]
    fn peak_has_a_closed_contour() {
        let found = lines(3, &[0.0, 0.0, 0.0, 0.0, 2.0, 0.0, 0.0, 0.0, 0.0], 1.0);
        assert_eq!(found.len(), 1);
        assert_eq!((found[0].len(), found[0].first()), (5, found[0].last()));
    }

    #[test]
    fn saddle_is_resolved_by_the_mean_of_its_corners() {
        // The two high corners are connected, so a contour cuts off each low corner.
        let found = lines(2, &[4.0, 0.0, 0.0, 4.0], 1.0);
        assert_eq!(found.len(), 2);
        for line in found {
            let (x, y) = (line[0].0 + line[1].0, line[0].1 + line[1].1);
            assert!((x > 1.0) != (y > 1.0), "{line:?}");
        }
    }

    #[test]
    fn contours_skip_squares_with_a_missing_value() {
        let found = lines(3, &[0.0, 1.0, 2.0, 0.0, 1.0, f64::NAN], 0.5);
        assert_eq!(found.len(), 1, "left of the gap");
        assert!(lines(3, &[0.0, 1.0, 2.0, 0.0, 1.0, f64::NAN], 1.5).is_empty());
    }

    #[test]
    fn level_above_all_values_has_no_contour() {
        assert!(lines(2, &[0.0, 1.0, 2.0, 3.0], 5.0).is_empty());
    }
}
