//! Layout of line charts and timelines.

mod absent_rows;
mod end_labels;
mod grid;
mod guides;
mod hidden;
mod layout;
mod overview;
mod panel;
mod polylines;
mod ranges;

pub(crate) use layout::lay_out;
pub use overview::{Overview, OverviewLine, SmallPanel};
