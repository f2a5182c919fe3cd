//! Special functions for distributions and confidence intervals, bit-identical on every machine.
//!
//! They depend only on `libm`, and are tested against `statrs` and published values. The relative error is about 1e-12
//! or less unless a function documents otherwise.

mod beta;
mod gamma;
mod interpolation;
mod inversion;
mod normal;
mod stirling;
mod student;

pub(super) use beta::BetaQuantile;
pub use beta::{beta_lower, beta_upper};
pub(super) use gamma::GammaQuantile;
#[cfg(test)]
pub(crate) use gamma::gamma_lower;
pub use normal::{normal_cdf, normal_quantile};
pub use student::{student_cdf, student_quantile};
