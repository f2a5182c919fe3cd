//! Builds the samplers for a scenario table, and collects their errors.

use super::{ColumnReader, Distribution, DistributionError, Measure, NoTables, Sampler};
use crate::kernel::SimDuration;

/// Builds the samplers for the distributions in one table of a scenario.
pub struct Samplers<'a> {
    reader: &'a mut dyn ColumnReader,
    /// Path of the table within the scenario.
    path: String,
    errors: Vec<(String, DistributionError)>,
}

impl<'a> Samplers<'a> {
    /// Creates a builder for the table at `path`. Empirical distributions are read through `reader`.
    pub fn of_table(path: impl Into<String>, reader: &'a mut dyn ColumnReader) -> Self {
        Samplers { reader, path: path.into(), errors: Vec::new() }
    }

    /// Builds the sampler for the distribution under `key`. On failure, records the error and returns the constant
    /// zero, so that the rest of the scenario can still be checked. A scenario with errors is never run.
    pub fn make<Q: Measure>(&mut self, key: &str, distribution: &Distribution<Q>) -> Sampler {
        distribution.sampler(self.reader).unwrap_or_else(|error| {
            self.errors.push((format!("{}.{key}", self.path), error));
            Distribution::Constant(SimDuration::ZERO)
                .sampler(&mut NoTables)
                .expect("a constant needs no table")
        })
    }

    /// All errors, each with the path of its distribution.
    pub fn into_errors(self) -> Vec<(String, DistributionError)> {
        self.errors
    }
}
