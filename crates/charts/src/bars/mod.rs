//! Layout of stacked bar charts.

mod layout;
mod panel;
mod part_labels;

pub(crate) use layout::lay_out;
