//! Addressed random draws and distributions, bit-identical on every machine.
//!
//! There is no shared generator state. The value of a draw depends only on its [`Address`], so adding an agent does not
//! change the draws of other agents, and all topologies get the same work. Every distribution maps **one** uniform
//! number to **one** value through its quantile function, so that draws can be correlated (by a copula) and compared
//! pairwise. Elementary functions come from `libm`, never from the platform. This module uses no files, clock or
//! threads.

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
