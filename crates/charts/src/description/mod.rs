//! The public types that describe a chart in terms of data values and units, independent of layout.

mod axis;
mod chart;
mod color;
mod interval_bars;
mod key;
mod line_chart;
mod map_chart;
mod series;
mod stacked_bars;
mod timeline;

pub use axis::{Axis, Scale, Unit};
pub use chart::{Body, Chart, ChartError, Heading, Size};
pub use color::{Color, Rgb};
pub use interval_bars::{BarRow, IntervalBar, IntervalBars, Reach};
pub use key::{Key, Sample};
pub use line_chart::{Arrangement, Guide, LineChart, Panel, Region};
pub use map_chart::{CellMark, MapCell, MapChart, MapPanel};
pub use series::{Point, Reading, Series, Stroke};
pub use stacked_bars::{Bar, BarPanel, Heights, Measure, Part, StackedBars};
pub use timeline::Timeline;
