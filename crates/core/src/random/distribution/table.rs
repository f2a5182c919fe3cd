//! Empirical distributions that are read from a column of a file.
//!
//! This module does no I/O: a [`ColumnReader`] supplies the cells.

use super::error::DistributionError;
use super::sampler::Sampler;
use crate::quantities::{Kind, unit_scale};

/// The file and column of an empirical distribution, and how to interpret them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Table {
    /// The path of the file, as written in the scenario.
    pub file: String,
    /// The name of the column of values.
    pub column: String,
    /// The unit of the values, such as `"ms"`. `None` for plain numbers.
    pub unit: Option<String>,
    /// Whether a row is an observation or a quantile.
    pub form: TableForm,
    /// The name of the column of probabilities, for quantiles.
    pub probability_column: Option<String>,
    /// How empty cells are handled.
    pub empty: EmptyCells,
}

/// The meaning of a table's rows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum TableForm {
    /// Each row is an observed value. All rows are equally likely.
    #[default]
    Values,
    /// Each row is a probability and the quantile at that probability. The quantile function is linear between rows,
    /// and constant before the first row and after the last.
    Quantiles,
}

/// How empty cells are handled.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum EmptyCells {
    /// An empty cell is an error.
    #[default]
    Error,
    /// A row with an empty cell is skipped.
    Skip,
}

impl TableForm {
    /// The names used in scenarios, in the order of the variants.
    pub const NAMES: [&'static str; 2] = ["values", "quantiles"];

    /// The name used in scenarios.
    pub fn name(self) -> &'static str {
        Self::NAMES[self as usize]
    }
}

impl EmptyCells {
    /// The names used in scenarios, in the order of the variants.
    pub const NAMES: [&'static str; 2] = ["error", "skip"];

    /// The name used in scenarios.
    pub fn name(self) -> &'static str {
        Self::NAMES[self as usize]
    }
}

/// Supplies the cells of a column, from top to bottom and without the header. An empty cell is `None`. An error is a
/// lowercase message, optionally followed by [`crate::quantities::HELP_SEPARATOR`] and a hint.
///
/// Closures `|file: &str, column: &str| -> Result<Vec<Option<f64>>, String>` implement this trait.
pub trait ColumnReader {
    /// The cells of `column` in `file`. Both names are passed as written in the scenario.
    fn cells(&mut self, file: &str, column: &str) -> Result<Vec<Option<f64>>, String>;

    /// The reader's cache of samplers, if it has one. With a cache, a sweep sorts and stores each column only once.
    fn prepared(&mut self) -> Option<&mut PreparedTables> {
        None
    }
}

/// A cache of samplers, keyed by table and kind of quantity.
#[derive(Debug, Default)]
pub struct PreparedTables(pub(super) Vec<(Table, Kind, Sampler)>);

impl<F: FnMut(&str, &str) -> Result<Vec<Option<f64>>, String>> ColumnReader for F {
    fn cells(&mut self, file: &str, column: &str) -> Result<Vec<Option<f64>>, String> {
        self(file, column)
    }
}

/// A reader for callers without file access. It returns an error for every table.
#[derive(Clone, Copy, Debug, Default)]
pub struct NoTables;

impl ColumnReader for NoTables {
    fn cells(&mut self, _: &str, _: &str) -> Result<Vec<Option<f64>>, String> {
        Err("distributions cannot be read from files here".to_string())
    }
}

/// A probability and its quantile.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct QuantileRow {
    pub(super) probability: f64,
    pub(super) value: f64,
}

impl Table {
    /// The factor that converts the column's unit to base units.
    pub(super) fn scale(&self, kind: Kind) -> Result<f64, DistributionError> {
        let has_units = !kind.units().is_empty();
        match &self.unit {
            Some(unit) if has_units => unit_scale(unit, kind).map_err(DistributionError::Unit),
            Some(unit) => Err(DistributionError::NeedlessUnit { unit: unit.clone() }),
            None if has_units => Err(DistributionError::NoColumnUnit { kind }),
            None => Ok(1.0),
        }
    }

    /// The name of the probability column, or `None` if the rows are observations.
    pub(super) fn probabilities(&self) -> Result<Option<&str>, DistributionError> {
        match (self.form, &self.probability_column) {
            (TableForm::Values, None) => Ok(None),
            (TableForm::Quantiles, Some(column)) => Ok(Some(column)),
            (TableForm::Values, Some(_)) => Err(DistributionError::NeedlessProbabilities),
            (TableForm::Quantiles, None) => Err(DistributionError::NoProbabilities),
        }
    }

    /// The observed values in base units, sorted.
    pub(super) fn values(
        &self,
        kind: Kind,
        reader: &mut (impl ColumnReader + ?Sized),
    ) -> Result<Vec<f64>, DistributionError> {
        let scale = self.scale(kind)?;
        let mut values = Vec::new();
        for (row, cell) in self.cells(&self.column, reader)?.into_iter().enumerate() {
            if let Some(value) = self.checked_cell(&self.column, row, cell)? {
                values.push(value * scale);
            }
        }
        if values.is_empty() {
            return Err(DistributionError::NoRows { file: self.file.clone(), column: self.column.clone() });
        }
        values.sort_by(f64::total_cmp);
        Ok(values)
    }

    /// The quantiles in base units. Both columns must be in ascending order.
    pub(super) fn quantiles(
        &self,
        kind: Kind,
        probability_column: &str,
        reader: &mut (impl ColumnReader + ?Sized),
    ) -> Result<Vec<QuantileRow>, DistributionError> {
        let scale = self.scale(kind)?;
        let probabilities = self.cells(probability_column, reader)?;
        let values = self.cells(&self.column, reader)?;
        let mut rows: Vec<QuantileRow> = Vec::new();
        for (row, (probability, value)) in probabilities.into_iter().zip(values).enumerate() {
            let probability = self.checked_cell(probability_column, row, probability)?;
            let value = self.checked_cell(&self.column, row, value)?;
            let (Some(probability), Some(value)) = (probability, value) else { continue };
            let next = QuantileRow { probability, value: value * scale };
            let falls = |last: &QuantileRow| next.probability <= last.probability || next.value < last.value;
            if probability > 1.0 || rows.last().is_some_and(falls) {
                return Err(DistributionError::FallingQuantiles { file: self.file.clone(), row: row + 1 });
            }
            rows.push(next);
        }
        if rows.is_empty() {
            return Err(DistributionError::NoRows { file: self.file.clone(), column: self.column.clone() });
        }
        Ok(rows)
    }

    fn cells(
        &self,
        column: &str,
        reader: &mut (impl ColumnReader + ?Sized),
    ) -> Result<Vec<Option<f64>>, DistributionError> {
        reader.cells(&self.file, column).map_err(DistributionError::Unreadable)
    }

    /// Validates a cell and returns its number, or `None` for an empty cell that is skipped.
    fn checked_cell(
        &self,
        column: &str,
        row: usize,
        cell: Option<f64>,
    ) -> Result<Option<f64>, DistributionError> {
        let location = || (self.file.clone(), column.to_string(), row + 1);
        match cell {
            None if self.empty == EmptyCells::Skip => Ok(None),
            None => {
                let (file, column, row) = location();
                Err(DistributionError::EmptyCell { file, column, row })
            }
            Some(number) if number.is_finite() && number >= 0.0 => Ok(Some(number)),
            Some(number) => {
                let (file, column, row) = location();
                Err(DistributionError::BadCell { file, column, row, number })
            }
        }
    }
}
