//! Encodes a scene as SVG or PNG.
//!
//! SVG uses plotters. PNG uses `ceiling-raster`, because the plotters backend does not anti-alias filled shapes, and
//! takes over half of a short run's time.

mod painter;
pub(crate) mod png_image;
pub(crate) mod svg;
