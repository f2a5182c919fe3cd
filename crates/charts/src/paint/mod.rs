//! Encodes a scene as SVG or PNG.
//!
//! SVG uses plotters. PNG uses a custom rasterizer, because the plotters backend does not anti-alias filled shapes, and
//! takes over half of a short run's time.

mod coverage;
mod painter;
pub(crate) mod png_image;
pub(crate) mod svg;
