//! Paint: from a scene to a file's bytes.

mod coverage;
mod painter;
pub(crate) mod png_image;
pub(crate) mod svg_text;
