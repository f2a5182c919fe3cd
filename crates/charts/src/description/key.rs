//! Legend entries that explain a line style, band or marker rather than a color.

use crate::description::{CellMark, Stroke};

/// A legend entry that explains a line style, band or marker, in any color.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Key {
    /// The text of the entry, such as `closed form`.
    pub label: String,
    /// The symbol to draw next to the label.
    pub sample: Sample,
}

/// The symbol of a legend entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sample {
    /// A stroke style.
    Line(Stroke),
    /// A solid line with a marker at each point.
    MarkedLine,
    /// The translucent band.
    Band,
    /// The open marker of a point without a value.
    OpenMarker,
    /// The dashed line and hollow marker of a [`super::Reading::Unsettled`] value.
    UnsettledLine,
    /// The whisker of an interval.
    Interval,
    /// The vertical line that marks a value on a bar.
    Stroke,
    /// The mark on a heat map cell.
    Cell(CellMark),
}

impl Key {
    /// Creates a legend entry.
    #[must_use]
    pub fn new(label: impl Into<String>, sample: Sample) -> Self {
        Self { label: label.into(), sample }
    }
}
