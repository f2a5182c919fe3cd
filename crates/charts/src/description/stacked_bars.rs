//! Describes a stacked bar chart, which breaks totals down into parts for each category and topology.

use crate::description::{Color, Unit};

/// A stacked bar chart with one column of panels per topology and one row of panels per measure. The panels in a row
/// share their y range.
#[derive(Clone, Debug, PartialEq)]
pub struct StackedBars {
    /// The x-axis label, such as `agents N`.
    pub category_label: String,
    /// The categories from left to right, for example `10`, `30`, `100`.
    pub categories: Vec<String>,
    /// The parts from bottom to top.
    pub parts: Vec<Part>,
    /// The quantity that each row of panels shows, from top to bottom.
    pub measures: Vec<Measure>,
    /// One column per topology.
    pub panels: Vec<BarPanel>,
}

/// The quantity that a row of panels shows.
#[derive(Clone, Debug, PartialEq)]
pub struct Measure {
    /// The name of the quantity, such as `time per task`.
    pub label: String,
    /// The unit of the amounts.
    pub unit: Unit,
    /// Whether bars show absolute amounts or fractions of their total.
    pub heights: Heights,
    /// Whether the totals above the bars may omit their unit when space is short. The caption then shows the unit.
    pub may_share_unit: bool,
}

/// The meaning of a bar's height.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Heights {
    /// Bars show absolute amounts.
    #[default]
    Amounts,
    /// Bars are normalized to 100 %, and each total is printed above its bar.
    Shares,
}

/// A component that every bar has, such as queueing time at stations.
#[derive(Clone, Debug, PartialEq)]
pub struct Part {
    /// The label in the legend or next to the last bar.
    pub label: String,
    /// The part's color, usually a [`Color::Part`].
    pub color: Color,
    /// Whether the part is hatched. Hatching marks a subdivision of the part below, which has the same color.
    pub is_hatched: bool,
}

/// The bars of one topology.
#[derive(Clone, Debug, PartialEq)]
pub struct BarPanel {
    /// The topology's name.
    pub title: String,
    /// The topology's color, used for the title.
    pub color: Color,
    /// One row per measure, each with one bar per category.
    pub rows: Vec<Vec<Bar>>,
}

/// A stacked bar, or the reason why it is missing.
#[derive(Clone, Debug, PartialEq)]
pub enum Bar {
    /// One amount per part, in the order of the parts. Amounts that are negative or not finite count as zero.
    Amounts(Vec<f64>),
    /// There is no bar, for the given reason, such as `unstable`.
    Absent(String),
}

impl Part {
    /// Creates a part with the palette color at `index`.
    #[must_use]
    pub fn new(label: impl Into<String>, index: usize) -> Self {
        Self { label: label.into(), color: Color::Part(index), is_hatched: false }
    }

    /// Makes the part hatched.
    #[must_use]
    pub fn hatched(self) -> Self {
        Self { is_hatched: true, ..self }
    }
}

impl Measure {
    /// Creates a measure whose bars show absolute amounts.
    #[must_use]
    pub fn amounts(label: impl Into<String>, unit: Unit) -> Self {
        Self { label: label.into(), unit, heights: Heights::Amounts, may_share_unit: true }
    }

    /// Creates a measure whose bars are normalized to 100 %.
    #[must_use]
    pub fn shares(label: impl Into<String>, unit: Unit) -> Self {
        Self { label: label.into(), unit, heights: Heights::Shares, may_share_unit: false }
    }

    /// Sets [`Measure::may_share_unit`].
    #[must_use]
    pub fn with_shared_unit(self, is_allowed: bool) -> Self {
        Self { may_share_unit: is_allowed, ..self }
    }

    /// Returns the divisor that converts the amounts of a bar with this total to y values.
    pub(crate) fn whole(&self, total: f64) -> f64 {
        match self.heights {
            Heights::Amounts => 1.0,
            Heights::Shares => total,
        }
    }

    /// The unit of the y axis.
    pub(crate) fn height_unit(&self) -> Unit {
        match self.heights {
            Heights::Amounts => self.unit.clone(),
            Heights::Shares => Unit::Ratio,
        }
    }
}

impl Bar {
    /// Returns the amounts in the order of the parts, with negative and non-finite amounts replaced by zero.
    pub(crate) fn amounts_drawn(&self) -> Vec<f64> {
        let drawn = |amount: &f64| if amount.is_finite() { amount.max(0.0) } else { 0.0 };
        match self {
            Self::Amounts(amounts) => amounts.iter().map(drawn).collect(),
            Self::Absent(_) => Vec::new(),
        }
    }

    /// Returns the sum of the drawn amounts.
    pub(crate) fn total(&self) -> f64 {
        self.amounts_drawn().iter().sum()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nan_and_negative_amounts_count_as_zero() {
        assert_eq!(Bar::Amounts(vec![1.0, f64::NAN, -2.0, 3.0]).total(), 4.0);
    }
}
