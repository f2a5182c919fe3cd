//! The result of layout: the position of every line, shape and label, in nominal pixels.

use crate::canvas::theme::WHITE;
use crate::canvas::typography::{Weight, width_px};
use crate::description::Rgb;

/// A chart that has been laid out but not yet rendered. The background is white, and later marks cover earlier ones.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Scene {
    pub(crate) width_px: u32,
    pub(crate) height_px: u32,
    pub(crate) marks: Vec<Mark>,
}

/// A drawing primitive.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Mark {
    /// A polyline.
    Path { points: Vec<Position>, ink: Ink, width_px: f64 },
    /// A filled polygon.
    Fill { points: Vec<Position>, ink: Ink },
    /// A filled circle.
    Disc { center: Position, radius_px: f64, ink: Ink },
    /// A line of text.
    Text(Text),
}

/// A point in nominal pixels. The y axis points down.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Position {
    pub(crate) x: f64,
    pub(crate) y: f64,
}

/// An axis-aligned rectangle.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Area {
    pub(crate) left: f64,
    pub(crate) top: f64,
    pub(crate) right: f64,
    pub(crate) bottom: f64,
}

/// A color with an opacity.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Ink {
    pub(crate) rgb: Rgb,
    pub(crate) opacity: f64,
}

/// A single line of text.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Text {
    pub(crate) text: String,
    /// The anchor, on the baseline.
    pub(crate) at: Position,
    pub(crate) anchor: Anchor,
    pub(crate) size_px: f64,
    pub(crate) weight: Weight,
    pub(crate) rgb: Rgb,
}

/// The horizontal alignment of text relative to its anchor point.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Anchor {
    Start,
    Middle,
    End,
}

impl Scene {
    pub(crate) fn new(width_px: u32, height_px: u32) -> Self {
        Self { width_px, height_px, marks: Vec::new() }
    }

    pub(crate) fn path(&mut self, points: Vec<Position>, ink: Ink, width_px: f64) {
        if points.len() >= 2 {
            self.marks.push(Mark::Path { points, ink, width_px });
        }
    }

    pub(crate) fn line(&mut self, from: Position, to: Position, ink: Ink, width_px: f64) {
        self.path(vec![from, to], ink, width_px);
    }

    pub(crate) fn fill(&mut self, points: Vec<Position>, ink: Ink) {
        if points.len() >= 3 {
            self.marks.push(Mark::Fill { points, ink });
        }
    }

    pub(crate) fn fill_area(&mut self, area: Area, ink: Ink) {
        self.fill(area.corners().to_vec(), ink);
    }

    pub(crate) fn disc(&mut self, center: Position, radius_px: f64, ink: Ink) {
        self.marks.push(Mark::Disc { center, radius_px, ink });
    }

    /// Adds text, unless it is empty.
    pub(crate) fn text(&mut self, mut label: Text) {
        if !label.text.is_empty() {
            // Control characters would break the single line, and most of them are invalid in XML.
            label.text = label.text.replace(char::is_control, " ");
            self.marks.push(Mark::Text(label));
        }
    }

    /// Adds text on a translucent white background that fades the lines beneath it.
    pub(crate) fn text_on_white(&mut self, label: Text) {
        if !label.text.is_empty() {
            self.fill_area(label.area().grown(2.0), Ink::translucent(WHITE, 0.82));
            self.text(label);
        }
    }
}

impl Text {
    /// Creates left-aligned text of regular weight.
    pub(crate) fn new(text: impl Into<String>, at: Position, size_px: f64, rgb: Rgb) -> Self {
        Self { text: text.into(), at, anchor: Anchor::Start, size_px, weight: Weight::Regular, rgb }
    }

    pub(crate) fn anchored(self, anchor: Anchor) -> Self {
        Self { anchor, ..self }
    }

    pub(crate) fn semibold(self) -> Self {
        Self { weight: Weight::Semibold, ..self }
    }

    /// Returns the bounding box of the text, from ascenders to descenders.
    pub(crate) fn area(&self) -> Area {
        let width = width_px(&self.text, self.size_px, self.weight);
        let left = match self.anchor {
            Anchor::Start => self.at.x,
            Anchor::Middle => self.at.x - width / 2.0,
            Anchor::End => self.at.x - width,
        };
        let (ascent, descent) = (0.75 * self.size_px, 0.2 * self.size_px);
        Area { left, top: self.at.y - ascent, right: left + width, bottom: self.at.y + descent }
    }
}

impl Position {
    pub(crate) fn new(x: f64, y: f64) -> Self {
        Self { x, y }
    }

    pub(crate) fn moved(self, dx: f64, dy: f64) -> Self {
        Self { x: self.x + dx, y: self.y + dy }
    }
}

impl Ink {
    pub(crate) fn solid(rgb: Rgb) -> Self {
        Self { rgb, opacity: 1.0 }
    }

    pub(crate) fn translucent(rgb: Rgb, opacity: f64) -> Self {
        Self { rgb, opacity }
    }
}

impl Area {
    pub(crate) fn width(&self) -> f64 {
        self.right - self.left
    }

    pub(crate) fn height(&self) -> f64 {
        self.bottom - self.top
    }

    pub(crate) fn corners(&self) -> [Position; 4] {
        let Self { left, top, right, bottom } = *self;
        [
            Position::new(left, top),
            Position::new(right, top),
            Position::new(right, bottom),
            Position::new(left, bottom),
        ]
    }

    pub(crate) fn grown(&self, by: f64) -> Self {
        Self { left: self.left - by, top: self.top - by, right: self.right + by, bottom: self.bottom + by }
    }

    /// The area with its upper and lower edge moved inwards.
    pub(crate) fn inset_y(&self, by: f64) -> Self {
        Self { top: self.top + by, bottom: self.bottom - by, ..*self }
    }

    pub(crate) fn overlaps(&self, other: &Self) -> bool {
        self.left < other.right
            && other.left < self.right
            && self.top < other.bottom
            && other.top < self.bottom
    }

    pub(crate) fn encloses(&self, other: &Self) -> bool {
        self.left <= other.left
            && self.right >= other.right
            && self.top <= other.top
            && self.bottom >= other.bottom
    }
}
