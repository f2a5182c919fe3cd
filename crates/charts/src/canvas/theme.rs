//! The colors of text, axes and other elements that do not represent data.

use crate::description::Rgb;

/// The background.
pub(crate) const WHITE: Rgb = Rgb(0xFF, 0xFF, 0xFF);
/// Titles.
pub(crate) const TITLE: Rgb = Rgb(0x16, 0x1A, 0x20);
/// Subtitles, captions and part labels.
pub(crate) const SUBTITLE: Rgb = Rgb(0x4A, 0x50, 0x5A);
/// Tick labels.
pub(crate) const TICK: Rgb = Rgb(0x4A, 0x50, 0x5A);
/// The source line and minor notes.
pub(crate) const SOURCE: Rgb = Rgb(0x76, 0x7C, 0x86);
/// Grid lines.
pub(crate) const GRID: Rgb = Rgb(0xE4, 0xE7, 0xEB);
/// Axis lines and tick marks.
pub(crate) const AXIS: Rgb = Rgb(0x8A, 0x90, 0x9A);
/// Shaded regions.
pub(crate) const REGION: Rgb = Rgb(0xEE, 0xF0, 0xF3);
