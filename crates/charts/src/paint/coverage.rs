//! Coverage: how much of each pixel some shapes cover, exactly, for edges without steps.
//!
//! Each edge adds, to the pixels that it crosses, the share of them that is right of it; a running sum along a row is
//! then the covered share. Shapes with the same orientation add up, those with the opposite one are holes.

use std::ops::Range;

/// A place in pixels of the image.
pub(super) type Place = (f32, f32);

/// Smaller shares of a pixel are rounding errors.
const LEAST: f32 = 1.0 / 512.0;

/// A buffer in which shapes are added up. It is empty again once it is read.
pub(super) struct Coverage {
    width: usize,
    height: usize,
    /// Changes from pixel to pixel, two more to a row than it has pixels.
    changes: Vec<f32>,
    /// Which of them each row has.
    touched: Vec<Range<usize>>,
    rows: Range<usize>,
}

/// A range that begins and ends with whatever is added first.
const UNTOUCHED: Range<usize> = Range { start: usize::MAX, end: 0 };

impl Coverage {
    pub(super) fn new(width: usize, height: usize) -> Self {
        let changes = vec![0.0; (width + 2) * height];
        Self { width, height, changes, touched: vec![UNTOUCHED; height], rows: UNTOUCHED }
    }

    /// Adds a closed shape.
    pub(super) fn add(&mut self, corners: &[Place]) {
        let next = corners.iter().cycle().skip(1);
        for (from, to) in corners.iter().zip(next) {
            self.add_edge(*from, *to);
        }
    }

    /// Adds an edge; what lies beyond the sheet is moved to its rim.
    fn add_edge(&mut self, from: Place, to: Place) {
        let within = |(x, y): Place| (x.clamp(0.0, self.width as f32), y.clamp(0.0, self.height as f32));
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

    /// Adds a piece of an edge that stays within a row, between two places along it.
    fn add_to_row(&mut self, row: usize, left: f32, right: f32, height: f32) {
        let first = left as usize;
        let end = (right.ceil() as usize).max(first + 1);
        let touched = &mut self.touched[row];
        *touched = touched.start.min(first)..touched.end.max(end + 1);
        let (left, right) = (left - first as f32, right - first as f32);
        // How much lies between the edge and a place, on average over the piece.
        let passed = |place: f32| match place {
            _ if place <= left => 0.0,
            _ if place >= right => place - (left + right) / 2.0,
            _ => (place - left) * (place - left) / (2.0 * (right - left)),
        };
        let start = row * (self.width + 2);
        let mut before = 0.0;
        for (index, change) in self.changes[start + first..=start + end].iter_mut().enumerate() {
            let covered = height * (passed((index + 1) as f32) - passed(index as f32));
            *change += covered - before;
            before = covered;
        }
    }

    /// Passes every covered pixel with its share to `pixel`, and clears the buffer.
    pub(super) fn read(&mut self, mut pixel: impl FnMut(usize, f32)) {
        for row in std::mem::replace(&mut self.rows, UNTOUCHED) {
            let touched = std::mem::replace(&mut self.touched[row], UNTOUCHED);
            let start = row * (self.width + 2);
            let mut sum = 0.0;
            for column in touched {
                sum += std::mem::take(&mut self.changes[start + column]);
                let covered = sum.abs().min(1.0);
                if covered > LEAST && column < self.width {
                    pixel(row * self.width + column, covered);
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn covered(shapes: &[&[Place]]) -> Vec<f32> {
        let mut coverage = Coverage::new(4, 2);
        shapes.iter().for_each(|corners| coverage.add(corners));
        let mut pixels = vec![0.0; 8];
        coverage.read(|index, share| pixels[index] = share);
        pixels
    }

    const ALL: [Place; 4] = [(0.0, 0.0), (4.0, 0.0), (4.0, 2.0), (0.0, 2.0)];

    #[test]
    fn a_pixel_is_covered_by_as_much_of_a_shape_as_lies_in_it() {
        let shape = [(0.5, 0.0), (2.25, 0.0), (2.25, 1.5), (0.5, 1.5)];
        assert_eq!(covered(&[&shape]), [0.5, 1.0, 0.25, 0.0, 0.25, 0.5, 0.125, 0.0]);
    }

    #[test]
    fn a_slanted_edge_divides_the_pixels_that_it_passes() {
        let triangle = [(0.0, 0.0), (4.0, 0.0), (0.0, 2.0)];
        assert_eq!(covered(&[&triangle]), [1.0, 1.0, 0.75, 0.25, 0.75, 0.25, 0.0, 0.0]);
    }

    #[test]
    fn a_shape_that_turns_the_other_way_is_a_hole() {
        let hole = [(1.0, 0.0), (1.0, 1.0), (2.0, 1.0), (2.0, 0.0)];
        assert_eq!(covered(&[&ALL, &hole]), [1.0, 0.0, 1.0, 1.0, 1.0, 1.0, 1.0, 1.0]);
        assert_eq!(covered(&[&ALL, &ALL]), [1.0; 8]);
    }

    #[test]
    fn what_was_read_is_forgotten() {
        let mut coverage = Coverage::new(4, 2);
        coverage.add(&ALL);
        coverage.read(|_, _| ());
        coverage.read(|index, share| panic!("pixel {index} is still covered: {share}"));
    }
}
