//! Layout of heat maps with contour lines.

mod cells;
mod color_bar;
mod contour;
mod contour_lines;
mod grid;
mod layout;
mod ramp;
mod steps;

pub(crate) use layout::lay_out;
