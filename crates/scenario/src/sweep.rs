//! Sweep: a scenario at every combination of the values of its axes.

pub(super) mod axes;
pub(super) mod filter;
pub(super) mod keys;
pub(super) mod load;
pub(super) mod size;
pub(super) mod value;
