//! Flattens the curves of a glyph into closed polygons.

use ttf_parser::{Face, GlyphId, OutlineBuilder};

use crate::image::Point;

/// The number of line segments that approximate a curve. A few are enough, because glyphs are small.
const CURVE_SEGMENTS: u8 = 5;

/// Returns the polygons of a glyph, in em.
pub(crate) fn contours(font: &Face<'_>, glyph: GlyphId, units_per_em: f64) -> Vec<Vec<Point>> {
    let mut pen = Pen { units_per_em, ..Pen::default() };
    font.outline_glyph(glyph, &mut pen);
    pen.closed
}

#[derive(Default)]
struct Pen {
    units_per_em: f64,
    /// Where the open polygon starts.
    start: Point,
    /// Where its last curve ends.
    at: Point,
    /// Its corners after the start.
    open: Vec<Point>,
    closed: Vec<Vec<Point>>,
}

impl Pen {
    fn in_em(&self, x: f32, y: f32) -> Point {
        (f64::from(x) / self.units_per_em, f64::from(y) / self.units_per_em)
    }

    /// `curve` takes the point at which it starts, and a parameter from 0 to 1.
    fn follow(&mut self, to: Point, curve: impl Fn(Point, f64) -> Point) {
        let from = std::mem::replace(&mut self.at, to);
        self.open.extend(
            (1..=CURVE_SEGMENTS).map(|step| curve(from, f64::from(step) / f64::from(CURVE_SEGMENTS))),
        );
    }
}

impl OutlineBuilder for Pen {
    fn move_to(&mut self, x: f32, y: f32) {
        self.start = self.in_em(x, y);
        self.at = self.start;
    }

    fn line_to(&mut self, x: f32, y: f32) {
        self.at = self.in_em(x, y);
        self.open.push(self.at);
    }

    fn quad_to(&mut self, x1: f32, y1: f32, x: f32, y: f32) {
        let bend = self.in_em(x1, y1);
        let to = self.in_em(x, y);
        self.follow(to, |from, t| quadratic(from, bend, to, t));
    }

    fn curve_to(&mut self, x1: f32, y1: f32, x2: f32, y2: f32, x: f32, y: f32) {
        let first = self.in_em(x1, y1);
        let second = self.in_em(x2, y2);
        let to = self.in_em(x, y);
        self.follow(to, |from, t| {
            between(quadratic(from, first, second, t), quadratic(first, second, to, t), t)
        });
    }

    fn close(&mut self) {
        self.open.push(self.start);
        self.closed.push(std::mem::take(&mut self.open));
    }
}

fn quadratic(from: Point, bend: Point, to: Point, t: f64) -> Point {
    between(between(from, bend, t), between(bend, to, t), t)
}

fn between((x, y): Point, (to_x, to_y): Point, t: f64) -> Point {
    (x + (to_x - x) * t, y + (to_y - y) * t)
}
