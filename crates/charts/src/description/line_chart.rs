//! Describes a line chart with one or more panels that share an x axis.

use crate::description::{Axis, Color, Key, Reading, Series};

/// Lines over a shared x axis.
#[derive(Clone, Debug, PartialEq)]
pub struct LineChart {
    /// The x axis that all panels share.
    pub x: Axis,
    /// The panels, in reading order.
    pub panels: Vec<Panel>,
    /// How several panels are arranged.
    pub arrangement: Arrangement,
    /// Whether all panels use the same y range, so that they can be compared directly.
    pub shares_y: bool,
    /// Shaded ranges of the x axis, such as the warm-up.
    pub regions: Vec<Region>,
    /// Has no effect. Coinciding lines are not offset; the label of the top line lists the lines that it hides.
    pub sets_apart: bool,
    /// Legend entries for line styles and bands, such as "closed form", drawn in gray above the plot.
    pub keys: Vec<Key>,
}

/// One plot of a line chart.
#[derive(Clone, Debug, PartialEq)]
pub struct Panel {
    /// The title, such as `p99`. Usually empty in a chart with a single panel.
    pub title: String,
    /// The panel's topology, if any. The title gets this color and its marker.
    pub color: Option<Color>,
    /// The y axis.
    pub y: Axis,
    /// The lines.
    pub series: Vec<Series>,
    /// Reference lines, such as a threshold of 80 % or a topology's ceiling.
    pub guides: Vec<Guide>,
}

/// How several panels are arranged.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Arrangement {
    /// In a column.
    #[default]
    Stacked,
    /// In a row.
    SideBySide,
}

/// A labeled reference line across a panel.
#[derive(Clone, Debug, PartialEq)]
pub enum Guide {
    /// A horizontal line at a y value.
    Horizontal {
        /// The y value.
        at: f64,
        /// The line's label.
        label: String,
        /// Usually [`Color::Guide`].
        color: Color,
    },
    /// A vertical line at an x value.
    Vertical {
        /// The x value.
        at: f64,
        /// The line's label.
        label: String,
        /// [`Color::Guide`], or the color of the topology that the line refers to.
        color: Color,
    },
    /// A horizontal line at a limit.
    Limit {
        /// The y value.
        at: f64,
        /// The line's label.
        label: String,
        /// [`Color::Guide`], or the color of the topology that the limit applies to.
        color: Color,
    },
}

/// A shaded range of the x axis.
#[derive(Clone, Debug, PartialEq)]
pub struct Region {
    /// The x value at which the region starts.
    pub lower: f64,
    /// The x value at which the region ends.
    pub upper: f64,
    /// The region's label.
    pub label: String,
}

impl LineChart {
    /// Creates a chart with no panels.
    #[must_use]
    pub fn new(x: Axis) -> Self {
        Self {
            x,
            panels: Vec::new(),
            arrangement: Arrangement::Stacked,
            shares_y: false,
            regions: Vec::new(),
            sets_apart: false,
            keys: Vec::new(),
        }
    }

    /// Sets the panels.
    #[must_use]
    pub fn with_panels(self, panels: impl IntoIterator<Item = Panel>) -> Self {
        Self { panels: panels.into_iter().collect(), ..self }
    }

    /// Arranges the panels in a row, with a shared y range.
    #[must_use]
    pub fn side_by_side(self) -> Self {
        Self { arrangement: Arrangement::SideBySide, shares_y: true, ..self }
    }

    /// Gives each panel its own y range.
    #[must_use]
    pub fn with_own_ranges(self) -> Self {
        Self { shares_y: false, ..self }
    }

    /// Sets [`LineChart::sets_apart`], which has no effect.
    #[must_use]
    pub fn set_apart(self, is_enabled: bool) -> Self {
        Self { sets_apart: is_enabled, ..self }
    }

    /// Sets the legend entries for line styles and bands.
    #[must_use]
    pub fn with_keys(self, keys: impl IntoIterator<Item = Key>) -> Self {
        Self { keys: keys.into_iter().collect(), ..self }
    }
}

impl Panel {
    /// Returns `true` if any point is neither zero nor [`Reading::Missing`].
    pub fn shows_something(&self) -> bool {
        let mut points = self.series.iter().flat_map(|series| &series.points);
        points.any(|point| {
            !matches!(point.reading, Reading::Value(0.0) | Reading::Unsettled(0.0) | Reading::Missing)
        })
    }

    /// Creates a panel with no series.
    #[must_use]
    pub fn new(title: impl Into<String>, y: Axis) -> Self {
        Self { title: title.into(), color: None, y, series: Vec::new(), guides: Vec::new() }
    }

    /// Assigns the panel to a topology, whose color and marker appear in the title.
    #[must_use]
    pub fn about(self, topology: Color) -> Self {
        Self { color: Some(topology), ..self }
    }

    /// Sets the series.
    #[must_use]
    pub fn with_series(self, series: impl IntoIterator<Item = Series>) -> Self {
        Self { series: series.into_iter().collect(), ..self }
    }

    /// Sets the reference lines.
    #[must_use]
    pub fn with_guides(self, guides: impl IntoIterator<Item = Guide>) -> Self {
        Self { guides: guides.into_iter().collect(), ..self }
    }
}

impl Guide {
    /// Creates a gray horizontal line.
    #[must_use]
    pub fn horizontal(at: f64, label: impl Into<String>) -> Self {
        Self::Horizontal { at, label: label.into(), color: Color::Guide }
    }

    /// Creates a gray limit line that applies to all series.
    #[must_use]
    pub fn limit(at: f64, label: impl Into<String>) -> Self {
        Self::Limit { at, label: label.into(), color: Color::Guide }
    }

    /// Creates a vertical line in the given color.
    #[must_use]
    pub fn vertical(at: f64, label: impl Into<String>, color: Color) -> Self {
        Self::Vertical { at, label: label.into(), color }
    }
}
