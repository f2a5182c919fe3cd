//! The workspace's helpers for numbers: formats for tables, charts and messages, quantiles, and least squares.
//!
//! The source hash of the run cache does not cover this crate, so the code that computes a run must not call it.
//!
//! This crate is internal to the workspace and may change in any release.

mod count;
mod digits;
mod least_squares;
mod percent;
mod quantile;
mod rate_unit;

pub use count::{counted, counted_as, counted_ungrouped};
pub use digits::{
    THREE_DIGITS, decimals, fixed, price, rounded, short, significant, trimmed, with_separators,
};
pub use least_squares::{
    dot, least_squares_slope, nonnegative_least_squares, nonnegative_pairs, solve_normal_equations,
};
pub use percent::{exact_percent, percent, rough_percent};
pub use quantile::{nearest_rank, nearest_rank_index, upper_median, upper_quantile};
pub use rate_unit::RateUnit;
