//! The top-level description of a chart, and the errors that rendering can return.

use crate::description::{BarRow, IntervalBars, LineChart, MapChart, StackedBars, Timeline};

/// A chart: its heading, size and content.
#[derive(Clone, Debug, PartialEq)]
pub struct Chart {
    /// The title, subtitle and source line.
    pub heading: Heading,
    /// The nominal size. An SVG has this size, and a PNG has twice the width and height.
    pub size: Size,
    /// The chart type and its data.
    pub body: Body,
}

/// The type of a chart, with its data.
#[derive(Clone, Debug, PartialEq)]
pub enum Body {
    /// Lines over a shared x axis, in one panel or several.
    Lines(LineChart),
    /// Stacked bars over categories, one panel per topology.
    Bars(StackedBars),
    /// Horizontal bars with intervals, one row per topology or parameter.
    Intervals(IntervalBars),
    /// A heat map over two parameters, one panel per topology.
    Map(Box<MapChart>),
}

/// The text above and below the plot.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Heading {
    /// A sentence that states the chart's finding or question.
    pub title: String,
    /// The scenario settings that a reader needs to interpret the chart.
    pub subtitle: String,
    /// The origin of the data: program version, scenario and seed. It should not contain a date.
    pub source: String,
}

/// The nominal size of a chart, in CSS pixels.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Size {
    /// Width in pixels.
    pub width_px: u32,
    /// Height in pixels.
    pub height_px: u32,
}

/// Why a chart could not be drawn.
#[derive(Debug, thiserror::Error)]
pub enum ChartError {
    /// There is no panel to draw.
    #[error("the chart has no panels")]
    NoPanels,
    /// The heading, legend and axes leave too little space for the plot.
    #[error("the chart does not fit in {width_px} by {height_px} pixels")]
    NoRoom {
        /// The requested width.
        width_px: u32,
        /// The requested height.
        height_px: u32,
    },
    /// A panel does not have one row per measure, one bar per category, or one amount per part in each bar.
    #[error("panel {panel:?} has {found} {what}, expected {expected}")]
    UnevenBars {
        /// The panel's title.
        panel: String,
        /// The item that was counted: `rows`, `bars` or `parts`.
        what: &'static str,
        /// The actual count.
        found: usize,
        /// The count that the chart requires.
        expected: usize,
    },
    /// A heat map panel does not have exactly one cell for each combination of row and column.
    #[error("panel {panel:?} has {found} cells, expected {expected}")]
    UnevenCells {
        /// The panel's title.
        panel: String,
        /// The actual number of cells.
        found: usize,
        /// The number of rows times the number of columns.
        expected: usize,
    },
    /// The SVG from which a PNG is drawn is invalid.
    #[error("drawing failed: {0}")]
    Drawing(String),
    /// The PNG encoder failed.
    #[error("PNG encoding failed")]
    Encoding(#[from] png::EncodingError),
}

impl Chart {
    /// Creates a line chart of size [`Size::SLIDE`].
    #[must_use]
    pub fn lines(heading: Heading, lines: LineChart) -> Self {
        Self { heading, size: Size::SLIDE, body: Body::Lines(lines) }
    }

    /// Creates a stacked bar chart of size [`Size::SLIDE`].
    #[must_use]
    pub fn bars(heading: Heading, bars: StackedBars) -> Self {
        Self { heading, size: Size::SLIDE, body: Body::Bars(bars) }
    }

    /// Creates an interval bar chart that is tall enough for its rows.
    #[must_use]
    pub fn intervals(heading: Heading, bars: IntervalBars) -> Self {
        let size = Size::for_rows(&bars);
        Self { heading, size, body: Body::Intervals(bars) }
    }

    /// Creates a heat map that is tall enough for its rows of panels.
    #[must_use]
    pub fn map(heading: Heading, map: MapChart) -> Self {
        let size = Size::for_maps(map.panels.len());
        Self { heading, size, body: Body::Map(Box::new(map)) }
    }

    /// Creates a timeline: stacked panels over simulated time. Its height grows with the number of panels.
    #[must_use]
    pub fn timeline(heading: Heading, timeline: Timeline) -> Self {
        let size = Size::for_stacked(timeline.panels.len());
        Self { heading, size, body: Body::Lines(timeline.into_lines()) }
    }

    /// Sets the size.
    #[must_use]
    pub fn with_size(self, size: Size) -> Self {
        Self { size, ..self }
    }
}

impl Heading {
    /// Creates a heading. Empty strings take up no space in the chart.
    #[must_use]
    pub fn new(title: impl Into<String>, subtitle: impl Into<String>, source: impl Into<String>) -> Self {
        Self { title: title.into(), subtitle: subtitle.into(), source: source.into() }
    }
}

impl Size {
    /// Fits on a 16:9 slide, below the slide's title.
    pub const SLIDE: Self = Self { width_px: 960, height_px: 560 };

    /// Wide enough for several panels side by side.
    pub const WIDE: Self = Self { width_px: 1200, height_px: 560 };

    /// Widens the chart if `panel_count` exceeds ten, so that the titles of side-by-side panels fit.
    #[must_use]
    pub fn with_room_for(self, panel_count: usize) -> Self {
        let width_px =
            if panel_count > 10 { self.width_px.max(160 * panel_count as u32) } else { self.width_px };
        Self { width_px, ..self }
    }

    /// Returns a size that fits `panel_count` heat map panels in a grid.
    #[must_use]
    pub fn for_maps(panel_count: usize) -> Self {
        let columns = MapChart::column_count(panel_count);
        let rows = u32::try_from(panel_count.div_ceil(columns).max(1)).unwrap_or(1);
        let width_px = if columns == 1 { Self::SLIDE.width_px } else { Self::WIDE.width_px };
        Self { width_px, height_px: 360 + 230 * rows }
    }

    /// Returns a size that fits the rows of `bars`.
    #[must_use]
    pub fn for_rows(bars: &IntervalBars) -> Self {
        let rows_px: u32 = bars.rows.iter().map(BarRow::preferred_height_px).sum();
        Self { width_px: 960, height_px: (230 + rows_px).max(340) }
    }

    /// Returns a size that fits `panel_count` stacked panels.
    #[must_use]
    pub fn for_stacked(panel_count: usize) -> Self {
        let panels = u32::try_from(panel_count.max(2)).unwrap_or(2);
        Self { width_px: 960, height_px: 200 + 180 * panels }
    }
}
