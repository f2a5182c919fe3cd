//! Compares the answers of `ceiling find` and `ceiling run` with queueing theory.

mod arrival_rates;
mod bottlenecks;
mod closed_hub;
mod steady_load;
