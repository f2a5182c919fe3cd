//! Parameter sweeps, which run a scenario with each combination of the values of their axes.

pub(super) mod axes;
pub(super) mod filter;
pub(crate) mod input_ranges;
pub(super) mod keys;
pub(super) mod load;
pub(super) mod size;
pub(super) mod value;
