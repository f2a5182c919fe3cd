//! Samplers: prepares the distributions of a table, and collects their errors.

use super::{ColumnReader, Distribution, DistributionError, Measure, NoTables, Sampler};
use crate::kernel::SimDuration;

/// Makes the distributions of one table of a scenario ready to be drawn from.
pub struct Samplers<'a> {
    reader: &'a mut dyn ColumnReader,
    /// Path of the table within the scenario.
    path: String,
    errors: Vec<(String, DistributionError)>,
}

impl<'a> Samplers<'a> {
    /// For the distributions of the table at `path`, with their files read by `reader`.
    pub fn of_table(path: impl Into<String>, reader: &'a mut dyn ColumnReader) -> Self {
        Samplers { reader, path: path.into(), errors: Vec::new() }
    }

    /// Prepares the distribution under `key`. If that fails, the error is collected and a constant of zero is
    /// returned: a scenario with errors is never run, but the rest of it is still checked.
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
