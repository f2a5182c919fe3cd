//! Distributions of durations, sizes and numbers, as written in a scenario.
//!
//! `think = "1 s"` is a constant, and `think = { lognormal = { mean = "9.75 s", cv = 1.25 } }` varies. A
//! [`Distribution`] holds the parameters. [`Distribution::sampler`] validates them and returns a [`Sampler`], which
//! draws values. The parameter `cv` is the coefficient of variation: the standard deviation divided by the mean.

mod deserialize;
mod error;
mod family;
mod hyperexponential;
mod measure;
mod parameters;
mod preparation;
mod sampler;
mod schema;
mod serialize;
mod table;
#[cfg(test)]
mod tests;
mod zipf;

pub use error::DistributionError;
pub use family::{Family, Form};
pub use measure::Measure;
pub use sampler::Sampler;
pub use table::{ColumnReader, EmptyCells, NoTables, PreparedTables, Table, TableForm};
pub use zipf::{ITEMS_MAX, ZipfTable};

use crate::quantities::{Count, Number, Positive, Share};

/// A distribution of durations, sizes or plain numbers.
#[derive(Clone, Debug, PartialEq)]
pub enum Distribution<Q> {
    /// A constant, written as the value itself: `"1 s"`.
    Constant(Q),
    /// All values between two bounds are equally likely: `{ uniform = { lower = "1 s", upper = "3 s" } }`.
    Uniform {
        /// The smallest value.
        lower: Q,
        /// The largest value, not below `lower`.
        upper: Q,
    },
    /// Memoryless, with a cv of 1: `{ exponential = { mean = "1 s" } }`.
    Exponential {
        /// The mean.
        mean: Q,
    },
    /// Lognormal, given by mean and cv: `{ lognormal = { mean = "9.75 s", cv = 1.25 } }`.
    Lognormal {
        /// The mean.
        mean: Q,
        /// The coefficient of variation.
        cv: Number,
    },
    /// Lognormal, given by median and sigma: `{ lognormal = { median = "6.08 s", sigma = 0.97 } }`.
    LognormalByMedian {
        /// The median.
        median: Q,
        /// The standard deviation of the logarithm.
        sigma: Number,
    },
    /// Bursty for a cv above 1, and regular for a cv below 1: `{ gamma = { mean = "1 s", cv = 13 } }`.
    Gamma {
        /// The mean.
        mean: Q,
        /// The coefficient of variation: 0, or from 0.001 to 30. The shape is 1/cv².
        cv: Number,
    },
    /// Lifetimes with an increasing or decreasing failure rate: `{ weibull = { scale = "1 s", shape = 0.7 } }`.
    Weibull {
        /// The quantile at 1 − 1/e, about 63 %.
        scale: Q,
        /// A shape above 1 models aging, and a shape below 1 gives a heavy tail.
        shape: Positive,
    },
    /// A power law above `scale`: `{ pareto = { scale = "1 s", shape = 2.5 } }`.
    Pareto {
        /// The smallest value.
        scale: Q,
        /// The tail exponent. The mean is finite only above 1, and the variance only above 2.
        shape: Positive,
    },
    /// A mixture of two exponentials that contribute equally to the mean (*balanced means*): `{ hyperexponential = {
    /// mean = "1 s", cv = 3 } }`.
    Hyperexponential {
        /// The mean.
        mean: Q,
        /// The coefficient of variation, at least 1.
        cv: Number,
    },
    /// A mixture of exponentials:
    /// `{ hyperexponential = { probabilities = [0.9, 0.1], means = ["1 s", "20 s"] } }`.
    HyperexponentialByPhases {
        /// The probability of each phase. They must add up to 1.
        probabilities: Vec<Share>,
        /// The mean of each phase.
        means: Vec<Q>,
    },
    /// `unit` times a rank r from 1 to `items`, whose probability is proportional to r^−exponent:
    /// `{ zipf = { items = 1000, exponent = 1.1, unit = "1 KiB" } }`.
    Zipf {
        /// The largest rank, at most [`ITEMS_MAX`].
        items: Count,
        /// The skew. At 0, all ranks are equally likely.
        exponent: Number,
        /// The value of rank 1.
        unit: Q,
    },
    /// Between 0 and `scale`: `{ beta = { alpha = 9, beta = 1, scale = 1 } }`.
    Beta {
        /// The weight of the upper end, from 0.001 to 1e6.
        alpha: Positive,
        /// The weight of the lower end, from 0.001 to 1e6.
        beta: Positive,
        /// The largest value.
        scale: Q,
    },
    /// Observed values, all equally likely: `{ empirical = { values = ["1 s", "4 s", "2 s"] } }`.
    Values(Vec<Q>),
    /// A column of a file: `{ empirical = { file = "calls.csv", column = "api_time", unit = "s" } }`.
    Table(Table),
}

impl<Q> Distribution<Q> {
    /// The family of the distribution.
    pub fn family(&self) -> Family {
        match self {
            Self::Constant(_) => Family::Constant,
            Self::Uniform { .. } => Family::Uniform,
            Self::Exponential { .. } => Family::Exponential,
            Self::Lognormal { .. } | Self::LognormalByMedian { .. } => Family::Lognormal,
            Self::Gamma { .. } => Family::Gamma,
            Self::Weibull { .. } => Family::Weibull,
            Self::Pareto { .. } => Family::Pareto,
            Self::Hyperexponential { .. } | Self::HyperexponentialByPhases { .. } => Family::Hyperexponential,
            Self::Zipf { .. } => Family::Zipf,
            Self::Beta { .. } => Family::Beta,
            Self::Values(_) | Self::Table(_) => Family::Empirical,
        }
    }

    /// The table that the distribution is read from, if any.
    pub fn table(&self) -> Option<&Table> {
        match self {
            Self::Table(table) => Some(table),
            _ => None,
        }
    }
}
