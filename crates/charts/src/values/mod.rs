//! Axis ranges, ticks and number formatting, independent of pixels.

pub(crate) mod extent;
pub(crate) mod mapping;
pub(crate) mod quantity;
pub(crate) mod ticks;
