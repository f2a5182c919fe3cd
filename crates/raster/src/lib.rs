//! The work for each character and pixel of a chart: the embedded fonts, and a rasterizer that writes PNG.
//!
//! It is separate from the layout of charts, which is far more code and needs no optimization.
//!
//! This crate is internal to the workspace and may change in any release.

mod coverage;
mod font;
mod image;
mod outline;

pub use font::{Weight, unsupported_chars, width_px};
pub use image::{Image, Point};
