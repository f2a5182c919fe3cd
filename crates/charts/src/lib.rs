//! Renders charts as SVG text or PNG bytes, using pure functions.
//!
//! Rendering has three stages. The caller describes a [`Chart`] in data values and units. Layout turns it into a
//! private scene, which has the pixel position of every line and label. The scene is written as SVG, and
//! `resvg` draws the PNG from that SVG. As a result, both formats look the same, and tests can check for clipped or
//! overlapping text without decoding an image.
//!
//! Each module depends only on those listed before it: `description` (the public chart types), `values` (axis ranges,
//! ticks and number formats), `canvas` (the scene and shared drawing elements), `lines`, `bars`, `intervals` and `map`
//! (layouts), `svg` and `png_image` (output).
//!
//! This crate does not depend on the simulator. Callers pass numbers in base units (seconds, ratios, counts), select
//! colors by topology index, and write the title. An SVG is reproducible byte for byte, because it uses no dates,
//! system fonts or platform math functions. So is a PNG on one platform.
//!
//! ```
//! use ceiling_charts::*;
//!
//! let hub = Series::new("central_hub", Color::Topology(0))
//!     .with_points([(10.0, 2.1), (100.0, 2.2), (1000.0, 7.8)].map(|(x, y)| Point::at(x, y)));
//! let panel = Panel::new("p50", Axis::log("time per task", Unit::Seconds)).with_series([hub]);
//! let chart = Chart::lines(
//!     Heading::new("Hub latency rises sharply at 257 agents", "think 2 s, service 7 ms", "seed 1"),
//!     LineChart::new(Axis::log("agents N", Unit::Count)).with_panels([panel]),
//! );
//! assert!(render_svg(&chart).unwrap().starts_with("<svg"));
//! ```

mod bars;
mod canvas;
mod description;
mod intervals;
mod lines;
mod map;
mod png_image;
#[cfg(test)]
mod samples;
mod svg;
mod tiles;
mod values;

use canvas::scene::Scene;
pub use description::*;
pub use lines::{Overview, OverviewLine, SmallPanel};
pub use tiles::{Tile, TileChart};

/// Renders a chart as SVG text at its nominal size. The output is deterministic.
pub fn render_svg(chart: &Chart) -> Result<String, ChartError> {
    Ok(svg::render(&lay_out(chart)?, &chart.heading.title))
}

/// Returns a rendered chart as it would be if its source line began with `replacement` instead of `start`.
pub fn svg_with_source_start(rendered: &str, start: &str, replacement: &str) -> String {
    svg::with_source_start(rendered, start, replacement)
}

/// Draws the SVG of a chart as a PNG at twice its nominal size. The output is deterministic.
pub fn render_png(svg: &str) -> Result<Vec<u8>, ChartError> {
    png_image::render(svg)
}

/// Whether two rendered PNGs differ at most in their source lines.
pub fn is_same_png_above_source(one: &[u8], other: &[u8]) -> bool {
    png_image::above_source(one).is_some_and(|one| Some(one) == png_image::above_source(other))
}

/// Returns the distinct characters of `text` that no embedded font covers. A PNG shows them as boxes, while an SVG
/// falls back to the viewer's fonts.
pub fn lacking_letters(text: &str) -> String {
    canvas::font::unsupported_chars(text).into_iter().collect()
}

/// Formats a value as charts do: `250 ms`, `1.5k`, `80 %`.
pub fn worded(value: f64, unit: &Unit) -> String {
    values::quantity::format_value(value, unit)
}

fn lay_out(chart: &Chart) -> Result<Scene, ChartError> {
    match &chart.body {
        Body::Lines(lines) => lines::lay_out(&chart.heading, chart.size, lines),
        Body::Bars(bars) => bars::lay_out(&chart.heading, chart.size, bars),
        Body::Intervals(bars) => intervals::lay_out(&chart.heading, chart.size, bars),
        Body::Map(map) => map::lay_out(&chart.heading, chart.size, map),
    }
}
