//! An anti-aliasing rasterizer that computes the exact fraction of each pixel that polygons cover.
//!
//! For each pixel that it crosses, an edge adds the signed area to its right to an accumulation buffer. A running sum
//! along each row then gives the coverage. Polygons with the same winding add up, and those with the opposite winding
//! make holes.

use std::ops::Range;

/// An (x, y) position in image pixels.
pub(super) type Vertex = (f32, f32);

/// Coverage below this value is treated as rounding error.
const COVERAGE_MIN: f32 = 1.0 / 512.0;

/// An accumulation buffer for polygon coverage. Reading it clears it.
pub(super) struct Coverage {
    width: usize,
    height: usize,
    /// The change in coverage from each pixel to the next. Each row has `width + 2` entries.
    changes: Vec<f32>,
    /// For each row, the range of entries that have been modified.
    touched: Vec<Range<usize>>,
    rows: Range<usize>,
}

/// An empty range that is the identity for the union by `min` and `max`.
const UNTOUCHED: Range<usize> = Range { start: usize::MAX, end: 0 };

impl Coverage {
    pub(super) fn new(width: usize, height: usize) -> Self {
        let changes = vec![0.0; (width + 2) * height];
        Self { width, height, changes, touched: vec![UNTOUCHED; height], rows: UNTOUCHED }
    }

    /// Adds a closed polygon.
    pub(super) fn add(&mut self, corners: &[Vertex]) {
        let next = corners.iter().cycle().skip(1);
        for (from, to) in corners.iter().zip(next) {
            self.add_edge(*from, *to);
        }
    }

    /// Adds an edge, with its ends clamped to the image.
    fn add_edge(&mut self, from: Vertex, to: Vertex) {
        let within = |(x, y): Vertex| (x.clamp(0.0, self.width as f32), y.clamp(0.0, self.height as f32));
        let (from, to) = (within(from), within(to));
        let (sign, upper, lower) = if from.1 < to.1 { (1.0, from, to) } else { (-1.0, to, from) };
        if upper.1 >= lower.1 {
            return;
        }
        let slope = (lower.0 - upper.0) / (lower.1 - upper.1);
        let (first, end) = (upper.1 as usize, (lower.1.ceil() as usize).min(self.height));
        self.rows = self.rows.start.min(first)..self.rows.end.max(end);
        let mut x = upper.0;
        for row in first..end {
            let height = lower.1.min((row + 1) as f32) - upper.1.max(row as f32);
            let next = (x + slope * height).clamp(0.0, self.width as f32);
            self.add_to_row(row, x.min(next), x.max(next), sign * height);
            x = next;
        }
    }

    /// Adds the section of an edge that lies within one row, where it spans `left` to `right`.
    fn add_to_row(&mut self, row: usize, left: f32, right: f32, height: f32) {
        let first = left as usize;
        let end = (right.ceil() as usize).max(first + 1);
        let touched = &mut self.touched[row];
        *touched = touched.start.min(first)..touched.end.max(end + 1);
        let (left, right) = (left - first as f32, right - first as f32);
        // The horizontal distance by which `x` is to the right of the edge, averaged over the section.
        let passed = |x: f32| match x {
            _ if x <= left => 0.0,
            _ if x >= right => x - (left + right) / 2.0,
            _ => (x - left) * (x - left) / (2.0 * (right - left)),
        };
        let start = row * (self.width + 2);
        let mut before = 0.0;
        for (index, change) in self.changes[start + first..=start + end].iter_mut().enumerate() {
            let covered = height * (passed((index + 1) as f32) - passed(index as f32));
            *change += covered - before;
            before = covered;
        }
    }

    /// Calls `pixel` with the index and coverage of each covered pixel, and clears the buffer.
    pub(super) fn read(&mut self, mut pixel: impl FnMut(usize, f32)) {
        for row in std::mem::replace(&mut self.rows, UNTOUCHED) {
            let touched = std::mem::replace(&mut self.touched[row], UNTOUCHED);
            let start = row * (self.width + 2);
            let mut sum = 0.0;
            for column in touched {
                sum += std::mem::take(&mut self.changes[start + column]);
                let covered = sum.abs().min(1.0);
                if covered > COVERAGE_MIN && column < self.width {
                    pixel(row * self.width + column, covered);
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn covered(shapes: &[&[Vertex]]) -> Vec<f32> {
        let mut coverage = Coverage::new(4, 2);
        shapes.iter().for_each(|corners| coverage.add(corners));
        let mut pixels = vec![0.0; 8];
        coverage.read(|index, fraction| pixels[index] = fraction);
        pixels
    }

    const ALL: [Vertex; 4] = [(0.0, 0.0), (4.0, 0.0), (4.0, 2.0), (0.0, 2.0)];

    #[test]
    fn coverage_equals_the_covered_area_of_each_pixel() {
        let shape = [(0.5, 0.0), (2.25, 0.0), (2.25, 1.5), (0.5, 1.5)];
        assert_eq!(covered(&[&shape]), [0.5, 1.0, 0.25, 0.0, 0.25, 0.5, 0.125, 0.0]);
    }

    #[test]
    fn slanted_edge_partially_covers_the_pixels_it_crosses() {
        let triangle = [(0.0, 0.0), (4.0, 0.0), (0.0, 2.0)];
        assert_eq!(covered(&[&triangle]), [1.0, 1.0, 0.75, 0.25, 0.75, 0.25, 0.0, 0.0]);
    }

    #[test]
    fn polygon_with_opposite_winding_is_a_hole() {
        let hole = [(1.0, 0.0), (1.0, 1.0), (2.0, 1.0), (2.0, 0.0)];
        assert_eq!(covered(&[&ALL, &hole]), [1.0, 0.0, 1.0, 1.0, 1.0, 1.0, 1.0, 1.0]);
        assert_eq!(covered(&[&ALL, &ALL]), [1.0; 8]);
    }

    #[test]
    fn reading_clears_the_buffer() {
        let mut coverage = Coverage::new(4, 2);
        coverage.add(&ALL);
        coverage.read(|_, _| ());
        coverage.read(|index, fraction| panic!("pixel {index} is still covered: {fraction}"));
    }
}
