//! Oracles for the command: the answers of `ceiling find` and `ceiling run` against queueing theory.

mod answers;
mod capacities;
mod ceiling;
mod steady_load;
