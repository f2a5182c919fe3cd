//! Random: seeds → addressed draws → distributions, the same bits on every machine.
//!
//! No generator has a state that draws advance. The value of a draw follows from its [`Address`] alone,
//! so adding an agent moves no other agent's numbers, and two topologies meet the same work. Every
//! distribution turns **one** uniform number into **one** value through its quantile function, so that
//! draws can be correlated (by a copula) and compared pairwise. Elementary functions come from `libm`,
//! never from the platform. No files, clock or threads.

mod address;
mod chacha;
mod choice;
pub mod distribution;
mod flips;
mod mix;
mod samplers;
pub mod special;
pub(crate) mod stream;
mod uniform;

pub use address::{Address, Block, Purpose};
pub use choice::{below, choose};
pub use distribution::{
    ColumnReader, Distribution, DistributionError, Measure, NoTables, PreparedTables, Sampler,
};
pub use flips::flips;
pub use mix::mixed;
pub use rand_chacha::ChaCha8Rng;
pub use samplers::Samplers;
pub use special::{normal_cdf, normal_quantile};
pub use uniform::{UNIFORM_MAX, UNIFORM_MIN, uniform};
