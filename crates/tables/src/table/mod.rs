//! Reads CSV files exported by programs and spreadsheets.
//!
//! Fields are separated by commas, semicolons, tabs or vertical bars, and may be quoted. Title rows above the header,
//! empty rows and rules are skipped. The layout is detected from the start of the file, and the rows are then streamed.

mod decimals;
mod rows;

use std::io::Cursor;

pub use decimals::{DecimalMark, Decimals, Notation, NumberDoubt, SeenMarks};
use rows::Rows;
pub use rows::is_rule;

use super::lines::{LineError, Lines};

/// Separators between fields, the most likely first.
const SEPARATORS: [u8; 4] = [b',', b';', b'\t', b'|'];

/// The maximum number of rows above the header, such as titles or notes from the exporting program.
const ROWS_ABOVE_MAX: usize = 10;

/// A table with a header, read row by row.
pub struct Table {
    rows: Rows,
    names: Vec<String>,
    /// Number of columns up to the last one with a name. Spreadsheets add empty fields after it.
    width_min: usize,
    decimals: Decimals,
}

/// An error in the layout of a table.
#[derive(Debug)]
pub enum TableDefect {
    /// The next line could not be read.
    Line(LineError),
    /// The file has no rows.
    Empty,
    /// None of the first rows has the required column names.
    NoHeader {
        /// The fields of the likely header: the first row with the most fields.
        names: Vec<String>,
    },
    /// A quoted field is never closed.
    OpenQuote,
    /// A row and the header have different numbers of fields.
    WrongFieldCount {
        /// Fields in this row.
        found: usize,
        /// Fields in the header.
        expected: usize,
        /// Whether the file ends in the middle of this row.
        is_cut: bool,
    },
}

impl From<LineError> for TableDefect {
    fn from(error: LineError) -> Self {
        TableDefect::Line(error)
    }
}

/// The layout of a table.
struct Layout {
    separator: u8,
    /// Number of rows above the header.
    rows_above: usize,
}

impl Table {
    /// Finds the header and stops before the first row below it. `numbers_of` gets the fields of a row. If they are the
    /// header, it returns the columns that contain numbers, otherwise `None`.
    pub fn open(
        lines: &mut Lines<'_>,
        numbers_of: impl Fn(&[String]) -> Option<Vec<usize>>,
    ) -> Result<Table, TableDefect> {
        if !lines.advance()? {
            return Err(TableDefect::Empty);
        }
        lines.unread();
        let head = lines.take_head();
        let Some((layout, numbers)) = layout(&head, numbers_of) else {
            return Err(TableDefect::NoHeader { names: widest_row(&head) });
        };
        let decimals = decimals(&head, &layout, &numbers);
        let mut rows = Rows::new(layout.separator);
        for _ in 0..=layout.rows_above {
            rows.advance(lines)?;
        }
        let names = names(&rows);
        let width_min = names.iter().rposition(|name| !name.is_empty()).map_or(0, |last| last + 1);
        Ok(Table { rows, names, width_min, decimals })
    }

    /// The names of the columns; empty for a column without name.
    pub fn names(&self) -> &[String] {
        &self.names
    }

    /// The names that the header may have: each of the first rows, split at each possible separator, with its line.
    pub fn headers(lines: &mut Lines<'_>) -> Vec<(u64, Vec<String>)> {
        let head = lines.take_head();
        let split = |separator| {
            let (mut rows, mut lines) = (Rows::new(separator), lines_of(&head));
            let next = move || rows.advance(&mut lines).ok()?.then(|| (lines.line(), names(&rows)));
            std::iter::from_fn(next).take(ROWS_ABOVE_MAX + 1)
        };
        SEPARATORS.into_iter().flat_map(split).collect()
    }

    /// The number format of the table.
    pub fn decimals(&self) -> Decimals {
        self.decimals
    }

    /// Advances to the next non-empty row. Returns `false` at the end of the file.
    pub fn advance(&mut self, lines: &mut Lines<'_>) -> Result<bool, TableDefect> {
        if !self.rows.advance(lines)? {
            return Ok(false);
        }
        let (found, expected) = (self.rows.field_count(), self.names.len());
        let is_too_long = (expected..found).any(|index| !self.rows.field(index).is_empty());
        if found < self.width_min || is_too_long {
            let is_cut = found < expected && !lines.is_terminated();
            return Err(TableDefect::WrongFieldCount { found, expected, is_cut });
        }
        Ok(true)
    }

    /// The field of the current row in a column; empty if there is no such column.
    pub fn field(&self, column: usize) -> &str {
        self.rows.field(column)
    }
}

/// Whether `written` names the column `known`, ignoring case and treating spaces like underscores.
pub fn is_same_name(written: &str, known: &str) -> bool {
    let folded = |name: &str| name.to_lowercase().replace([' ', '\u{a0}'], "_");
    written == known || folded(written) == folded(known)
}

/// Splits `line` into fields once for each possible separator.
pub fn readings(line: &str) -> impl Iterator<Item = Vec<String>> {
    SEPARATORS.into_iter().filter_map(move |separator| {
        let mut rows = Rows::new(separator);
        let has_row = rows.advance(&mut lines_of(line.as_bytes())).unwrap_or(false);
        has_row.then(|| names(&rows))
    })
}

/// Finds the header at the top of `head`, and returns the layout and the columns that contain numbers.
fn layout(head: &[u8], numbers_of: impl Fn(&[String]) -> Option<Vec<usize>>) -> Option<(Layout, Vec<usize>)> {
    SEPARATORS.into_iter().find_map(|separator| {
        let (mut rows, mut lines) = (Rows::new(separator), lines_of(head));
        (0..=ROWS_ABOVE_MAX).find_map(|rows_above| {
            // An error means that `head` ends within a quoted field, which ends the search.
            rows.advance(&mut lines).ok().filter(|has_row| *has_row)?;
            let names = names(&rows);
            let numbers = numbers_of(&names)?;
            // A single column has no separators, so a comma is a decimal mark.
            let separator = if names.len() == 1 { b';' } else { separator };
            Some((Layout { separator, rows_above }, numbers))
        })
    })
}

/// The number format of the columns `numbers`, detected from the rows in `head`.
fn decimals(head: &[u8], layout: &Layout, numbers: &[usize]) -> Decimals {
    let (mut rows, mut lines) = (Rows::new(layout.separator), lines_of(head));
    let mut texts: Vec<String> = Vec::new();
    let mut row_count = 0;
    while let Ok(true) = rows.advance(&mut lines) {
        if row_count > layout.rows_above {
            texts.extend(numbers.iter().map(|column| rows.field(*column).to_owned()));
        }
        row_count += 1;
    }
    Decimals::of(layout.separator, texts.iter().map(String::as_str))
}

/// The first row at the top of `head` with the most fields, which is probably the header.
fn widest_row(head: &[u8]) -> Vec<String> {
    let mut widest: Vec<String> = Vec::new();
    let filled_count = |names: &[String]| names.iter().filter(|name| !name.is_empty()).count();
    for separator in SEPARATORS {
        let (mut rows, mut lines) = (Rows::new(separator), lines_of(head));
        for _ in 0..=ROWS_ABOVE_MAX {
            if !matches!(rows.advance(&mut lines), Ok(true)) {
                break;
            }
            // Count only non-empty fields, because a title row may be padded with separators.
            let row = names(&rows);
            if filled_count(&row) > filled_count(&widest) {
                widest = row;
            }
        }
    }
    widest
}

fn names(rows: &Rows) -> Vec<String> {
    rows.fields().map(str::to_owned).collect()
}

fn lines_of(text: &[u8]) -> Lines<'_> {
    Lines::new(Box::new(Cursor::new(text)))
}
