//! Takes a scenario file to estimates: replicates its runs, caches them, and computes their statistics.

pub mod analysis;
pub mod cache;
pub mod run;
