//! Reads the numbers in one column of a CSV file, for an empirical distribution.
//!
//! Unlike a trace, a column is held in memory, because samples are drawn from it at random. Numbers must be finite; the
//! caller checks anything else, such as the sign.

use std::io::BufRead;

use ceiling_core::quantities::closest;
use thiserror::Error;

use super::excerpt::{excerpt, fields};
use super::lines::{LINE_BYTES_MAX, LineError, Lines};
use super::source::{SourceError, decompressed};
use super::table::{NumberDoubt, Table, TableDefect, is_same_name};

/// The maximum number of rows. Without it, a small gzip file could expand to exhaust the memory.
const ROW_COUNT_MAX: usize = 30_000_000;

/// An error in a column, with its location.
#[derive(Debug, Error)]
#[error("{name}{}: {defect}", if *.line == 0 { String::new() } else { format!(", line {}", .line) })]
pub struct ColumnError {
    /// The name of the file, as given by the caller.
    pub name: String,
    /// The line, counted from 1; 0 if the error concerns the whole file.
    pub line: u64,
    /// The kind of error.
    pub defect: ColumnDefect,
}

/// The kind of a [`ColumnError`].
#[derive(Debug, Error)]
pub enum ColumnDefect {
    /// The file could not be read.
    #[error(transparent)]
    Source(SourceError),
    /// The file has no header and no rows.
    #[error("the file is empty")]
    EmptyFile,
    /// The column is not in the header.
    #[error("there is no column `{column}`")]
    MissingColumn {
        /// The requested column.
        column: String,
        /// The columns in the header.
        found: Vec<String>,
    },
    /// The column is not in the header, possibly because the header is not UTF-8.
    #[error("there is no column `{column}`, and the header is not valid UTF-8")]
    ForeignLetters {
        /// The requested column.
        column: String,
    },
    /// The header names the column twice.
    #[error("the column `{0}` appears twice")]
    RepeatedColumn(String),
    /// A row and the header have different numbers of fields.
    #[error("expected {}, found {found}", fields(*.expected))]
    WrongFieldCount {
        /// Fields in this row.
        found: usize,
        /// Fields in the header.
        expected: usize,
    },
    /// A quoted field is never closed.
    #[error("a double quote is opened and never closed")]
    OpenQuote,
    /// A field that is not a number.
    #[error("`{text}` in column `{column}` is not a number")]
    BrokenField {
        /// The requested column.
        column: String,
        /// The field as written.
        text: String,
    },
    /// A field that is infinity or NaN.
    #[error("`{text}` in column `{column}` is not finite")]
    NotFinite {
        /// The requested column.
        column: String,
        /// The field as written.
        text: String,
    },
    /// A row of totals, whose value is the sum of the rows above it.
    #[error("the row looks like a total: its value is the sum of the rows above it")]
    TotalRow,
    /// An ambiguous number, such as `1,234`.
    #[error("`{text}` in column `{column}` {doubt}")]
    DoubtfulNumber {
        /// The requested column.
        column: String,
        /// The field as written.
        text: String,
        /// The reason why it is ambiguous.
        doubt: NumberDoubt,
    },
    /// A line longer than the limit.
    #[error("the line is longer than {LINE_BYTES_MAX} bytes")]
    LineTooLong,
    /// The column has more rows than the limit.
    #[error("the column has more than {row_count_max} rows")]
    TooManyRows {
        /// The limit.
        row_count_max: usize,
    },
    /// The file has no rows, or every field of the column is empty.
    #[error("the column `{0}` contains no numbers")]
    NoNumbers(String),
}

impl ColumnError {
    /// A hint on how to fix the error.
    pub fn help(&self) -> String {
        match &self.defect {
            ColumnDefect::Source(error) => error.help(),
            ColumnDefect::MissingColumn { column, found } => missing_help(column, found),
            ColumnDefect::ForeignLetters { .. } => "save the file as UTF-8".to_string(),
            ColumnDefect::RepeatedColumn(_) => "rename one of them".to_string(),
            ColumnDefect::WrongFieldCount { .. } => {
                "put double quotes around a field that contains the separator or a line break".to_string()
            }
            ColumnDefect::OpenQuote => {
                "write a double quote inside a quoted field as `\"\"`, and check whether the file is \
                     truncated"
                    .to_string()
            }
            ColumnDefect::BrokenField { .. } | ColumnDefect::NotFinite { .. } => {
                "write a plain number without a unit, such as 6.08".to_string()
            }
            ColumnDefect::DoubtfulNumber { doubt, .. } => doubt.help(),
            ColumnDefect::TotalRow => "remove the row".to_string(),
            ColumnDefect::TooManyRows { .. } => {
                "use a random sample of the rows: a million are enough".to_string()
            }
            ColumnDefect::EmptyFile | ColumnDefect::NoNumbers(_) | ColumnDefect::LineTooLong => {
                "use a CSV file with a header line that names the columns, and then one row per line"
                    .to_string()
            }
        }
    }
}

/// Suggests the column with the most similar name, and lists all.
fn missing_help(column: &str, found: &[String]) -> String {
    match closest(column, found.iter().map(String::as_str)) {
        Some(near) => format!("did you mean `{near}`? the columns are {}", found.join(", ")),
        None => format!("the columns are {}", found.join(", ")),
    }
}

/// Reads every cell of `column` from plain or gzipped CSV, in the order of the rows. An empty cell is `None`. `name` is
/// the name of the file in errors.
///
/// # Errors
/// If the file cannot be read, if there is no such column, if a field is not a finite number, or if the column has no
/// numbers.
pub fn read_cells(
    name: &str,
    reader: impl BufRead + Send,
    column: &str,
) -> Result<Vec<Option<f64>>, ColumnError> {
    let at = |line: u64, defect: ColumnDefect| ColumnError { name: name.to_string(), line, defect };
    let source = decompressed(reader).map_err(|error| at(0, ColumnDefect::Source(error)))?;
    let mut lines = Lines::new(source);
    let cells = cells(&mut lines, column, ROW_COUNT_MAX).map_err(|defect| at(lines.line(), defect))?;
    if cells.iter().all(Option::is_none) {
        return Err(at(0, ColumnDefect::NoNumbers(column.to_string())));
    }
    Ok(cells)
}

/// Reads the cells of `column`. Fails if there are more than `row_count_max`.
fn cells(
    lines: &mut Lines<'_>,
    column: &str,
    row_count_max: usize,
) -> Result<Vec<Option<f64>>, ColumnDefect> {
    let numbers_of =
        |names: &[String]| Some(positions(names, column)).filter(|positions| !positions.is_empty());
    let mut table = match Table::open(lines, numbers_of) {
        Ok(table) => table,
        Err(TableDefect::NoHeader { .. }) if lines.utf_8().is_err() => {
            return Err(ColumnDefect::ForeignLetters { column: column.to_string() });
        }
        Err(TableDefect::NoHeader { names }) => {
            let found = names.iter().map(|name| excerpt(name)).collect();
            return Err(ColumnDefect::MissingColumn { column: column.to_string(), found });
        }
        Err(defect) => return Err(defect.into()),
    };
    let [position] = positions(table.names(), column)[..] else {
        return Err(ColumnDefect::RepeatedColumn(column.to_string()));
    };
    let mut cells = Vec::new();
    let mut sum = 0.0;
    while table.advance(lines)? {
        if cells.len() == row_count_max {
            return Err(ColumnDefect::TooManyRows { row_count_max });
        }
        let cell = number(column, &table, position)?;
        if cells.len() > 1 && cell.is_some_and(|value| is_total(value, sum, &table)) {
            return Err(ColumnDefect::TotalRow);
        }
        sum += cell.unwrap_or(0.0);
        cells.push(cell);
    }
    Ok(cells)
}

/// Whether the current row is a row of totals, as spreadsheets have below a table. It must have both the sum and a word
/// such as "total": either alone may be a coincidence.
fn is_total(value: f64, sum: f64, table: &Table) -> bool {
    const WORDS: [&str; 4] = ["total", "sum", "gesamt", "somme"];
    let is_sum = sum > 0.0 && (value / sum - 1.0).abs() < 1e-6;
    let is_named = |field: &str| WORDS.iter().any(|word| field.to_lowercase().starts_with(word));
    is_sum && (0..table.names().len()).any(|column| is_named(table.field(column)))
}

/// The positions of `column` among the names. If none matches exactly, case and spaces are ignored.
fn positions(names: &[String], column: &str) -> Vec<usize> {
    let positions = |is_it: &dyn Fn(&str) -> bool| -> Vec<usize> {
        (0..names.len()).filter(|index| is_it(&names[*index])).collect()
    };
    let exact = positions(&|name| name == column);
    if exact.is_empty() { positions(&|name| is_same_name(name, column)) } else { exact }
}

/// The number of the current row at `position`; `None` if the cell is empty.
fn number(column: &str, table: &Table, position: usize) -> Result<Option<f64>, ColumnDefect> {
    let text = table.field(position);
    if text.is_empty() {
        return Ok(None);
    }
    let number = table.decimals().number(text).map(|plain| plain.parse::<f64>());
    if let Ok(Ok(value)) = number
        && value.is_finite()
    {
        return Ok(Some(value));
    }
    let (column, text) = (column.to_string(), excerpt(text));
    Err(match number {
        Err(doubt) => ColumnDefect::DoubtfulNumber { column, text, doubt },
        Ok(Ok(_)) => ColumnDefect::NotFinite { column, text },
        Ok(Err(_)) => ColumnDefect::BrokenField { column, text },
    })
}

impl From<TableDefect> for ColumnDefect {
    fn from(defect: TableDefect) -> Self {
        match defect {
            TableDefect::Line(LineError::Source(error)) => ColumnDefect::Source(error),
            TableDefect::Line(LineError::TooLong) => ColumnDefect::LineTooLong,
            TableDefect::Empty | TableDefect::NoHeader { .. } => ColumnDefect::EmptyFile,
            TableDefect::OpenQuote => ColumnDefect::OpenQuote,
            TableDefect::WrongFieldCount { found, expected, .. } => {
                ColumnDefect::WrongFieldCount { found, expected }
            }
        }
    }
}

#[cfg(test)]
mod tests;
