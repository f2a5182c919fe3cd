//! Layout of horizontal bar charts with intervals.

mod layout;
mod notes;
mod range;
mod row;
mod row_labels;

pub(crate) use layout::lay_out;
