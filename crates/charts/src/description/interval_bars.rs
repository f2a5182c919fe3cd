//! Describes a horizontal bar chart with error bars, used for ceilings and for signed changes (a tornado chart).

use crate::description::{Axis, Color, Key, Part};

/// Horizontal bars, each with an interval around its value. Bars start at zero, so negative values extend to the left.
/// On a logarithmic axis, where bar lengths would mislead, values are drawn as dots.
#[derive(Clone, Debug, PartialEq)]
pub struct IntervalBars {
    /// The value axis.
    pub x: Axis,
    /// Legend entries for the bar colors, for rows that have several bars.
    pub parts: Vec<Part>,
    /// Legend entries for intervals and marks.
    pub keys: Vec<Key>,
    /// The rows from top to bottom.
    pub rows: Vec<BarRow>,
}

/// A labeled row of one or more bars.
#[derive(Clone, Debug, PartialEq)]
pub struct BarRow {
    /// The label to the left of the bars.
    pub label: String,
    /// Smaller text below the label. May be empty.
    pub detail: String,
    /// The row's topology, if any. The label gets this color and its marker.
    pub color: Option<Color>,
    /// The bars, from top to bottom.
    pub bars: Vec<IntervalBar>,
}

/// A bar with optional marks and a note.
#[derive(Clone, Debug, PartialEq)]
pub struct IntervalBar {
    /// The bar's color.
    pub color: Color,
    /// The bar's value.
    pub reach: Reach,
    /// Values to mark with a vertical line across the bar, such as a closed-form prediction.
    pub marks: Vec<f64>,
    /// The text at the end of the bar, such as `212 ± 3, hub`. May be empty.
    pub note: String,
}

/// The value of a bar: known, bounded from below, or missing.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Reach {
    /// A known value.
    To {
        /// The value, in the axis's unit.
        value: f64,
        /// The lower and upper bounds of the interval around the value.
        interval: Option<(f64, f64)>,
    },
    /// Only a lower bound is known. The bar extends to the edge of the plot and ends in an arrow.
    Beyond(f64),
    /// There is no value. The bar's note gives the reason.
    Absent,
}

impl IntervalBars {
    /// Creates a chart with the given value axis and no rows.
    #[must_use]
    pub fn new(x: Axis) -> Self {
        Self { x, parts: Vec::new(), keys: Vec::new(), rows: Vec::new() }
    }

    /// Sets the rows.
    #[must_use]
    pub fn with_rows(self, rows: impl IntoIterator<Item = BarRow>) -> Self {
        Self { rows: rows.into_iter().collect(), ..self }
    }

    /// Sets the legend entries for the bar colors.
    #[must_use]
    pub fn with_parts(self, parts: impl IntoIterator<Item = Part>) -> Self {
        Self { parts: parts.into_iter().collect(), ..self }
    }

    /// Sets the legend entries for intervals and marks.
    #[must_use]
    pub fn with_keys(self, keys: impl IntoIterator<Item = Key>) -> Self {
        Self { keys: keys.into_iter().collect(), ..self }
    }
}

impl BarRow {
    /// Creates a row that does not belong to a topology.
    #[must_use]
    pub fn new(label: impl Into<String>, bars: impl IntoIterator<Item = IntervalBar>) -> Self {
        let (label, bars) = (label.into(), bars.into_iter().collect());
        Self { label, detail: String::new(), color: None, bars }
    }

    /// Creates a topology's row, with one bar and a label in the bar's color.
    #[must_use]
    pub fn about(label: impl Into<String>, bar: IntervalBar) -> Self {
        let color = Some(bar.color);
        Self { color, ..Self::new(label, [bar]) }
    }

    /// Returns the preferred height of the row, which fits its label and the note of each bar.
    pub(crate) fn preferred_height_px(&self) -> u32 {
        let bars = u32::try_from(self.bars.len()).unwrap_or(u32::MAX / 64);
        if bars > 1 { 18 + 20 * bars } else { 56 }
    }

    /// Sets the smaller text below the label.
    #[must_use]
    pub fn with_detail(self, detail: impl Into<String>) -> Self {
        Self { detail: detail.into(), ..self }
    }
}

impl IntervalBar {
    /// Creates a bar that ends at `value`.
    #[must_use]
    pub fn to(value: f64, color: Color) -> Self {
        Self::reaching(Reach::To { value, interval: None }, color)
    }

    /// Creates a bar for a value that is only known to be at least `searched_to`.
    #[must_use]
    pub fn beyond(searched_to: f64, color: Color) -> Self {
        Self::reaching(Reach::Beyond(searched_to), color)
    }

    /// Creates a placeholder for a missing value, with `reason` as its note.
    #[must_use]
    pub fn absent(reason: impl Into<String>, color: Color) -> Self {
        Self::reaching(Reach::Absent, color).with_note(reason)
    }

    fn reaching(reach: Reach, color: Color) -> Self {
        Self { color, reach, marks: Vec::new(), note: String::new() }
    }

    /// Sets the interval around the value. Has no effect unless the bar is a [`Reach::To`].
    #[must_use]
    pub fn with_interval(self, lower: f64, upper: f64) -> Self {
        let reach = match self.reach {
            Reach::To { value, .. } => Reach::To { value, interval: Some((lower, upper)) },
            other => other,
        };
        Self { reach, ..self }
    }

    /// Sets the text at the end of the bar.
    #[must_use]
    pub fn with_note(self, note: impl Into<String>) -> Self {
        Self { note: note.into(), ..self }
    }

    /// Sets the values to mark with a vertical line across the bar.
    #[must_use]
    pub fn with_marks(self, marks: impl IntoIterator<Item = f64>) -> Self {
        Self { marks: marks.into_iter().collect(), ..self }
    }

    /// Returns the values that the axis must include: the bar's value and the finite bounds of its interval.
    pub fn values_drawn(&self) -> Vec<f64> {
        match self.reach {
            Reach::To { value, interval } if value.is_finite() => {
                let ends = interval.into_iter().flat_map(|(lower, upper)| [lower, upper]);
                std::iter::once(value).chain(ends.filter(|end| end.is_finite())).collect()
            }
            _ => Vec::new(),
        }
    }

    /// Returns the lower bound and the marks, which the axis includes only if they are close to the data.
    pub(crate) fn values_nearby(&self) -> Vec<f64> {
        let searched_to = match self.reach {
            Reach::Beyond(searched_to) => Some(searched_to),
            Reach::To { .. } | Reach::Absent => None,
        };
        searched_to.into_iter().chain(self.marks.iter().copied()).filter(|value| value.is_finite()).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nan_bar_does_not_affect_the_axis_range() {
        let bar = IntervalBar::to(f64::NAN, Color::Topology(0)).with_interval(1.0, 2.0);
        assert_eq!(bar.values_drawn(), [0.0; 0]);
    }
}
