//! Errors in the parameters or data of a distribution, with hints.

use std::error::Error;
use std::fmt;

use super::family::Family;
use super::zipf::ITEMS_MAX;
use crate::quantities::{Kind, QuantityError, split_help, with_help};

/// An error in the parameters or data of a distribution. It displays as one line: the message and the help, separated
/// by [`crate::quantities::HELP_SEPARATOR`].
#[derive(Clone, Debug, PartialEq)]
pub enum DistributionError {
    /// The lower bound is greater than the upper bound.
    LowerAboveUpper {
        /// The lower bound, as text.
        lower: String,
        /// The upper bound, as text.
        upper: String,
    },
    /// The coefficient of variation is out of range for the family.
    CvOutOfRange {
        /// The family.
        family: Family,
        /// The given coefficient of variation.
        cv: f64,
    },
    /// A shape parameter is outside the numerically supported range.
    ShapeOutOfRange {
        /// The key.
        key: &'static str,
        /// The given value.
        shape: f64,
    },
    /// The lists of probabilities and means are empty or differ in length.
    PhaseCounts {
        /// The number of probabilities.
        probability_count: usize,
        /// The number of means.
        mean_count: usize,
    },
    /// The probabilities do not add up to 1.
    ProbabilitySum {
        /// The sum of the probabilities.
        sum: f64,
    },
    /// A Zipf distribution has more than [`ITEMS_MAX`] items.
    TooManyItems {
        /// The given number of items.
        items: u32,
    },
    /// The list of values is empty.
    NoValues,
    /// The column's unit is invalid for the quantity.
    Unit(QuantityError),
    /// The column has no unit, but the quantity needs one.
    NoColumnUnit {
        /// The expected kind of quantity.
        kind: Kind,
    },
    /// The column has a unit, but the quantity is a plain number.
    NeedlessUnit {
        /// The given unit.
        unit: String,
    },
    /// A table of quantiles has no probability column.
    NoProbabilities,
    /// A table of observations has a probability column.
    NeedlessProbabilities,
    /// The file or the column cannot be read. Contains the reader's error message.
    Unreadable(String),
    /// A cell is empty.
    EmptyCell {
        /// The file.
        file: String,
        /// The column.
        column: String,
        /// The row number, starting at 1 and not counting the header.
        row: usize,
    },
    /// A cell is negative or not finite.
    BadCell {
        /// The file.
        file: String,
        /// The column.
        column: String,
        /// The row number, starting at 1 and not counting the header.
        row: usize,
        /// The value of the cell.
        number: f64,
    },
    /// The column contains no numbers.
    NoRows {
        /// The file.
        file: String,
        /// The column.
        column: String,
    },
    /// The quantiles are out of order, or a probability is above 1.
    FallingQuantiles {
        /// The file.
        file: String,
        /// The row number, starting at 1 and not counting the header.
        row: usize,
    },
}

impl DistributionError {
    /// The error message, in lowercase and without a final period.
    pub fn message(&self) -> String {
        match self {
            Self::LowerAboveUpper { lower, upper } => {
                format!("`lower` ({lower}) is greater than `upper` ({upper})")
            }
            Self::CvOutOfRange { family, cv } => {
                format!("`cv` of {cv} is out of range for `{}`", family.name())
            }
            Self::ShapeOutOfRange { key, shape } => format!("`{key}` of {shape} is out of range"),
            Self::PhaseCounts { probability_count, mean_count } => {
                format!("`probabilities` has length {probability_count} and `means` has length {mean_count}")
            }
            Self::ProbabilitySum { sum } => format!("the probabilities add up to {sum} instead of 1"),
            Self::TooManyItems { items } => format!("`items` of {items} is too large"),
            Self::NoValues => "`values` is empty".to_string(),
            Self::Unit(error) => error.message(),
            Self::NoColumnUnit { kind } => format!("the column has no unit, but {} needs one", kind.noun()),
            Self::NeedlessUnit { unit } => format!("unexpected unit `{unit}`: this column takes no unit"),
            Self::NoProbabilities => "a table of quantiles needs `probability_column`".to_string(),
            Self::NeedlessProbabilities => {
                "`probability_column` is only valid for a table of quantiles".to_string()
            }
            Self::Unreadable(text) => split_help(text).0.to_string(),
            Self::EmptyCell { file, column, row } => {
                format!("row {row} of column `{column}` in {file} is empty")
            }
            Self::BadCell { file, column, row, number } => {
                format!("row {row} of column `{column}` in {file} has the invalid value {number}")
            }
            Self::NoRows { file, column } => format!("column `{column}` in {file} contains no numbers"),
            Self::FallingQuantiles { file, row } => {
                format!("row {row} of {file} has an out-of-order quantile or a probability above 1")
            }
        }
    }

    /// A hint on how to fix the error.
    pub fn help(&self) -> Option<String> {
        let help = match self {
            Self::LowerAboveUpper { .. } => "swap the two bounds",
            Self::CvOutOfRange { family: Family::Hyperexponential, .. } => {
                "use a `cv` of at least 1, or use `gamma` for a lower one"
            }
            Self::CvOutOfRange { .. } => "use a `cv` of 0, or one from 0.001 to 30",
            Self::ShapeOutOfRange { .. } => "use a value from 0.001 to 1e6",
            Self::PhaseCounts { .. } => "give one mean for each probability, and at least one of each",
            Self::ProbabilitySum { .. } => "adjust them so that their sum is within 1e-9 of 1",
            Self::TooManyItems { .. } => return Some(format!("use at most {ITEMS_MAX} items")),
            Self::NoValues => "give at least one value",
            Self::Unit(error) => return Some(error.help()),
            Self::NoColumnUnit { kind } => {
                let example = kind.likely_units().first().copied().unwrap_or_default();
                return Some(format!("add the unit of the column, such as unit = \"{example}\""));
            }
            Self::NeedlessUnit { .. } => "remove `unit`",
            Self::NoProbabilities => {
                "set `probability_column` to the name of the column with the probabilities"
            }
            Self::NeedlessProbabilities => "add form = \"quantiles\", or remove `probability_column`",
            Self::Unreadable(text) => return split_help(text).1.map(str::to_string),
            Self::EmptyCell { .. } => "add empty = \"skip\" to skip rows with empty cells",
            Self::BadCell { .. } => "values must be finite and non-negative",
            Self::NoRows { .. } => "add at least one row with a number",
            Self::FallingQuantiles { .. } => {
                "probabilities must increase from row to row and be at most 1, and values must not \
                     decrease"
            }
        };
        Some(help.to_string())
    }
}

impl fmt::Display for DistributionError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.help() {
            Some(help) => formatter.write_str(&with_help(self.message(), help)),
            None => formatter.write_str(&self.message()),
        }
    }
}

impl Error for DistributionError {}
