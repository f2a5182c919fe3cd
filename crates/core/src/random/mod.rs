//! Addressed random draws and distributions, bit-identical on every machine.
//!
//! There is no shared generator state. The value of a draw depends only on its [`Address`], so adding an agent does not
//! change the draws of other agents, and all topologies get the same work. Every distribution maps **one** uniform
//! number to **one** value through its quantile function, so that draws can be correlated (by a copula) and compared
//! pairwise. Elementary functions come from `libm`, never from the platform. This module uses no files, clock or
//! threads.
//!
//! # Design
//!
//! - **No agent has a generator.** One ChaCha8 block at (seed, purpose, entity, index) supplies a task, step or
//!   arrival. ChaCha costs only 2.4 ns more per draw than xoshiro, but 320 bytes of generator state per agent would
//!   cost 40 % of the speed at 100,000 agents.
//! - **A custom block function** computes one block, whereas `rand_chacha` refills four. `ChaCha8Rng` is available at
//!   the same address for sequences, and tests check that both agree.
//! - **Sub-streams** under a task's key have disjoint counter ranges, listed in `stream.rs`.
//! - **Network jitter and loss** use a cheap counter-based hash, with one key per sender.

mod address;
mod chacha;
mod choice;
pub mod distribution;
mod flips;
mod mix;
pub(crate) mod queries;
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
pub use mix::{key_of_name, mixed};
pub use queries::{AnswerMix, QueryGenerator, QueryMix};
pub use rand_chacha::ChaCha8Rng;
pub use samplers::Samplers;
pub use special::{normal_cdf, normal_quantile};
pub use stream::{Stream, timer_entity};
pub use uniform::{UNIFORM_MAX, UNIFORM_MIN, uniform};
