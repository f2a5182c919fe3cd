//! Reads the fields of tabular trace formats. Each field carries its column name for error messages.

use std::borrow::Cow;

use ceiling_tables::{Decimals, Lines, NumberDoubt, Table, TableDefect, excerpt, is_same_name, readings};

use super::error::TraceDefect;
use super::number::{digits_of, seconds_ns, tokens, whole};

/// A table with required columns, in any order and possibly among others.
pub(super) struct Columns<const COUNT: usize> {
    table: Table,
    names: [&'static str; COUNT],
    positions: [usize; COUNT],
}

impl<const COUNT: usize> Columns<COUNT> {
    /// Whether `first_line` names all columns.
    pub(super) fn are_in(first_line: &str, names: [&'static str; COUNT]) -> bool {
        readings(first_line).any(|found| positions(&found, names).is_some())
    }

    /// Finds the columns in the header; `None` if they are missing.
    pub(super) fn open(
        lines: &mut Lines<'static>,
        names: [&'static str; COUNT],
    ) -> Result<Option<Self>, TraceDefect> {
        let numbers_of = |found: &[String]| positions(found, names).map(|positions| positions.to_vec());
        let Some(table) = open_table(lines, numbers_of)? else { return Ok(None) };
        let positions = positions(table.names(), names);
        Ok(positions.map(|positions| Columns { table, names, positions }))
    }

    /// Advances to the next row. Returns `false` at the end of the file.
    pub(super) fn advance(&mut self, lines: &mut Lines<'static>) -> Result<bool, TraceDefect> {
        Ok(self.table.advance(lines)?)
    }

    /// The fields of the current row, one for each column.
    pub(super) fn fields(&self) -> [Field<'_>; COUNT] {
        std::array::from_fn(|index| Field::of(&self.table, self.names[index], Some(self.positions[index])))
    }
}

/// The positions of the `known` columns in `found`. Returns `None` unless each occurs exactly once.
fn positions<const COUNT: usize>(found: &[String], known: [&str; COUNT]) -> Option<[usize; COUNT]> {
    let mut positions = [0; COUNT];
    for (position, known) in positions.iter_mut().zip(known) {
        let mut same = (0..found.len()).filter(|index| is_same_name(&found[*index], known));
        *position = same.next()?;
        if same.next().is_some() {
            return None;
        }
    }
    Some(positions)
}

/// Opens the table whose header `numbers_of` accepts; `None` if there is no such header.
pub(super) fn open_table(
    lines: &mut Lines<'static>,
    numbers_of: impl Fn(&[String]) -> Option<Vec<usize>>,
) -> Result<Option<Table>, TraceDefect> {
    match Table::open(lines, numbers_of) {
        Ok(table) => Ok(Some(table)),
        Err(TableDefect::NoHeader { .. }) => Ok(None),
        Err(defect) => Err(defect.into()),
    }
}

/// A field of a row.
#[derive(Clone, Copy)]
pub(super) struct Field<'row> {
    /// The column's name, for messages.
    pub(super) column: &'static str,
    pub(super) text: &'row str,
    decimals: Decimals,
}

impl<'row> Field<'row> {
    /// The field of the current row at `position`; empty if there is no such column.
    pub(super) fn of(table: &'row Table, column: &'static str, position: Option<usize>) -> Self {
        let text = position.map_or("", |position| table.field(position));
        Field { column, text, decimals: table.decimals() }
    }

    /// `None` if the field is empty, otherwise the result of `read`.
    pub(super) fn optional<Value>(
        self,
        read: impl Fn(Self) -> Result<Value, TraceDefect>,
    ) -> Result<Option<Value>, TraceDefect> {
        if self.text.is_empty() { Ok(None) } else { read(self).map(Some) }
    }

    /// Parses seconds, and returns nanoseconds.
    pub(super) fn seconds_ns(self) -> Result<u64, TraceDefect> {
        seconds_ns(self.column, &self.number()?)
    }

    /// A whole number from 0 to `max`.
    pub(super) fn whole(self, max: u64) -> Result<u64, TraceDefect> {
        whole(self.column, &digits_of(&self.whole_number()?), max)
    }

    /// A count of tokens.
    pub(super) fn tokens(self) -> Result<u32, TraceDefect> {
        tokens(self.column, &digits_of(&self.whole_number()?))
    }

    /// The number with a decimal point and without thousands separators.
    pub(super) fn number(self) -> Result<Cow<'row, str>, TraceDefect> {
        self.checked(self.decimals.number(self.text))
    }

    fn whole_number(self) -> Result<Cow<'row, str>, TraceDefect> {
        self.checked(self.decimals.whole_number(self.text))
    }

    /// The error for a field that is not a date and time.
    pub(super) fn broken_stamp(self) -> TraceDefect {
        match self.text {
            "" => TraceDefect::EmptyField { column: self.column },
            text => TraceDefect::BrokenStamp { column: self.column, text: excerpt(text) },
        }
    }

    fn checked(self, number: Result<Cow<'row, str>, NumberDoubt>) -> Result<Cow<'row, str>, TraceDefect> {
        let (column, text) = (self.column, self.text);
        number.map_err(|doubt| TraceDefect::DoubtfulNumber { column, text: excerpt(text), doubt })
    }
}
