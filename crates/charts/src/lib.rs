//! Charts: from the description of a figure to SVG text or PNG bytes, by pure functions.
//!
//! Three stages, each its own type: a [`Chart`] describes the figure in values and units; a scene (private) has the
//! position of every line and letter in pixels; painters write it as SVG or as PNG. Both show the same picture, and
//! tests can look for cut or overlapping text without reading an image.
//!
//! Folders, each using only those before it: `description` (the charts that callers describe), `values` (axes, ticks
//! and number formats), `sheet` (the page and its elements), `lines`, `bars`, `intervals` and `map` (layouts), `paint`
//! (SVG and PNG).
//!
//! The kit knows nothing of the simulator. Callers bring numbers in base units (seconds, ratios, plain
//! counts), address colours by a topology's place in its registry, and word the title. The same chart
//! gives the same bytes: no dates, no fonts of the machine, no elementary functions of the platform.
//!
//! ```
//! use ceiling_charts::*;
//!
//! let hub = Series::new("central_hub", Colour::Topology(0))
//!     .with_points([(10.0, 2.1), (100.0, 2.2), (1000.0, 7.8)].map(|(x, y)| Point::at(x, y)));
//! let panel = Panel::new("p50", Axis::log("time per task", Unit::Seconds)).with_series([hub]);
//! let chart = Chart::lines(
//!     Heading::new("The hub's latency turns at 257 agents", "think 2 s, service 7 ms", "seed 1"),
//!     LineChart::new(Axis::log("agents N", Unit::Count)).with_panels([panel]),
//! );
//! assert!(render_svg(&chart).unwrap().starts_with("<svg"));
//! ```

mod bars;
mod description;
mod intervals;
mod lines;
mod map;
mod paint;
#[cfg(test)]
mod samples;
mod sheet;
mod values;

pub use description::*;
use paint::{png_image, svg_text};
use sheet::scene::Scene;

/// Draws a chart as SVG text of the chart's nominal size; the same chart gives the same bytes.
pub fn render_svg(chart: &Chart) -> Result<String, ChartError> {
    svg_text::render(&lay_out(chart)?, &chart.heading.title)
}

/// Draws a chart as a PNG of twice the chart's nominal size; the same chart gives the same bytes.
pub fn render_png(chart: &Chart) -> Result<Vec<u8>, ChartError> {
    png_image::render(&lay_out(chart)?)
}

/// The letters of a text that are in no embedded font, each once: a PNG has boxes for them. In an SVG the viewer's
/// fonts are used.
pub fn lacking_letters(text: &str) -> String {
    sheet::typography::lacking(text).into_iter().collect()
}

/// A value in the words of a chart: `250 ms`, `1.5k`, `80 %`.
pub fn worded(value: f64, unit: &Unit) -> String {
    values::quantity::wording(value, unit)
}

/// Lays out a chart, without drawing it.
fn lay_out(chart: &Chart) -> Result<Scene, ChartError> {
    match &chart.body {
        Body::Lines(lines) => lines::lay_out(&chart.heading, chart.size, lines),
        Body::Bars(bars) => bars::lay_out(&chart.heading, chart.size, bars),
        Body::Intervals(bars) => intervals::lay_out(&chart.heading, chart.size, bars),
        Body::Map(map) => map::lay_out(&chart.heading, chart.size, map),
    }
}
