//! An anti-aliasing rasterizer that computes the exact fraction of each pixel that polygons cover.
//!
//! For each pixel that it crosses, an edge adds the signed area to its right to an accumulation buffer. A running sum
//! along each row then gives the coverage. Polygons with the same winding add up, and those with the opposite winding
//! make holes.
//!
//! The buffer has one row, and the edges wait in sections until their row is read. A buffer for the whole image would
//! take longer to allocate than a chart takes to draw.

use std::ops::Range;

/// An (x, y) position in image pixels.
pub(super) type Vertex = (f32, f32);

/// Coverage below this value is treated as rounding error.
const COVERAGE_MIN: f32 = 1.0 / 512.0;

/// The polygons of one shape. Reading their coverage removes them.
pub(super) struct Coverage {
    width: usize,
    height: usize,
    /// For each row, the sections of the edges that cross it.
    sections: Vec<Vec<Section>>,
    /// The rows that may have sections.
    rows: Range<usize>,
    /// The change in coverage from each pixel of a row to the next. It has `width + 2` entries.
    changes: Vec<f32>,
}

/// The section of an edge that lies within one row.
struct Section {
    left: f32,
    right: f32,
    /// Negative if the edge points up.
    height: f32,
}

/// An empty range that is the identity for the union by `min` and `max`.
const UNTOUCHED: Range<usize> = Range { start: usize::MAX, end: 0 };

impl Coverage {
    pub(super) fn new(width: usize, height: usize) -> Self {
        let sections = (0..height).map(|_| Vec::new()).collect();
        Self { width, height, sections, rows: UNTOUCHED, changes: vec![0.0; width + 2] }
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
        let (first, end) = (upper.1 as usize, rounded_up(lower.1).min(self.height));
        self.rows = self.rows.start.min(first)..self.rows.end.max(end);
        let mut x = upper.0;
        for row in first..end {
            let height = lower.1.min((row + 1) as f32) - upper.1.max(row as f32);
            let next = (x + slope * height).clamp(0.0, self.width as f32);
            self.sections[row].push(Section { left: x.min(next), right: x.max(next), height: sign * height });
            x = next;
        }
    }

    /// Calls `span` with the indices of each run of pixels that have the same coverage, and with that coverage.
    pub(super) fn read(&mut self, mut span: impl FnMut(Range<usize>, f32)) {
        for row in std::mem::replace(&mut self.rows, UNTOUCHED) {
            let mut touched = UNTOUCHED;
            for section in self.sections[row].drain(..) {
                let columns = section.add_to(&mut self.changes);
                touched = touched.start.min(columns.start)..touched.end.max(columns.end);
            }

            let start = row * self.width;
            let mut sum = 0.0;
            while !touched.is_empty() {
                let first = touched.start;
                sum += std::mem::take(&mut self.changes[first]);
                touched.start += 1 + leading_zero_count(&self.changes[first + 1..touched.end]);
                let covered = sum.abs().min(1.0);
                if covered > COVERAGE_MIN && first < self.width {
                    span(start + first..start + touched.start.min(self.width), covered);
                }
            }
        }
    }
}

impl Section {
    /// Adds the section to the `changes` of its row, and returns the entries that it has modified.
    fn add_to(&self, changes: &mut [f32]) -> Range<usize> {
        let first = self.left as usize;
        let columns = first..rounded_up(self.right).max(first + 1) + 1;
        let left = self.left - first as f32;
        let right = self.right - first as f32;
        // The horizontal distance by which `x` is to the right of the edge, averaged over the section.
        let passed = |x: f32| match x {
            _ if x <= left => 0.0,
            _ if x >= right => x - (left + right) / 2.0,
            _ => (x - left) * (x - left) / (2.0 * (right - left)),
        };
        let mut before = 0.0;
        let mut x = 0.0;
        for change in &mut changes[columns.clone()] {
            let covered = self.height * (passed(x + 1.0) - passed(x));
            *change += covered - before;
            before = covered;
            x += 1.0;
        }
        columns
    }
}

/// Rounds up a coordinate, which is never negative. `f32::ceil` is a library call on x86-64.
fn rounded_up(coordinate: f32) -> usize {
    let whole = coordinate as u32;
    whole as usize + usize::from((whole as f32) < coordinate)
}

fn leading_zero_count(changes: &[f32]) -> usize {
    // Most of a row lies between two edges. A whole block is tested with a few vector instructions.
    let is_zero = |block: &&[f32; 16]| block.iter().fold(0, |bits, change| bits | change.to_bits()) == 0;
    let skipped = 16 * changes.as_chunks::<16>().0.iter().take_while(is_zero).count();
    changes[skipped..].iter().position(|change| *change != 0.0).map_or(changes.len(), |index| skipped + index)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn covered(shapes: &[&[Vertex]]) -> Vec<f32> {
        let mut coverage = Coverage::new(4, 2);
        shapes.iter().for_each(|corners| coverage.add(corners));
        let mut pixels = vec![0.0; 8];
        coverage.read(|span, fraction| pixels[span].fill(fraction));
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
        coverage.read(|span, fraction| panic!("pixels {span:?} are still covered: {fraction}"));
    }
}
