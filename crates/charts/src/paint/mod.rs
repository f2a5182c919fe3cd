//! Encodes a scene as SVG or PNG.

mod coverage;
mod painter;
pub(crate) mod png_image;
pub(crate) mod svg;
