//! Reads the rows of a table, and finds the columns and the numbers of a load test in them.

use ceiling_tables::{Lines, Table, TableDefect};

use crate::read::clock::Clock;
use crate::read::record::{LeftOut, Record};

pub(crate) struct Rows<'bytes> {
    pub(crate) table: Table,
    pub(crate) lines: Lines<'bytes>,
}

impl Rows<'_> {
    /// Advances to the next row, skipping rows with too few or too many fields.
    pub(crate) fn advance(&mut self, record: &mut Record) -> Result<bool, TableDefect> {
        self.advance_with(record, |_, _, _| ())
    }

    /// Like [`Rows::advance`]. `on_skipped` gets the text and the number of each line that is skipped.
    pub(super) fn advance_with(
        &mut self,
        record: &mut Record,
        on_skipped: impl Fn(&str, u64, &mut Record),
    ) -> Result<bool, TableDefect> {
        while record.refusal.is_none() {
            match self.table.advance(&mut self.lines) {
                Err(TableDefect::WrongFieldCount { .. }) => {
                    record.first_unreadable.get_or_insert_with(|| format!("line {}", self.lines.line()));
                    record.skip_entry(LeftOut::Unreadable);
                    on_skipped(&self.lines.text(), self.lines.line(), record);
                }
                advanced => return advanced,
            }
        }
        Ok(false)
    }

    /// Like [`column`]. A missing column gets the index `usize::MAX`, whose fields are empty.
    pub(super) fn column(&self, wanted: &str) -> usize {
        column(self.table.names(), wanted).unwrap_or(usize::MAX)
    }

    /// Like [`Rows::column`], for the first of several names.
    pub(crate) fn column_among(&self, wanted: &[&str]) -> usize {
        column_among(self.table.names(), wanted).unwrap_or(usize::MAX)
    }

    /// Parses a field in the table's notation. No number of a load test is negative.
    pub(super) fn decimal(&self, index: usize) -> Option<f64> {
        self.decimal_in(self.table.field(index))
    }

    /// Parses a field that a tool writes without decimals, so that an ambiguous mark separates thousands.
    pub(super) fn whole(&self, index: usize) -> Option<f64> {
        self.whole_in(self.table.field(index))
    }

    pub(super) fn time_ns(&self, index: usize, clock: &Clock) -> Option<i64> {
        let text = self.table.field(index);
        Some(clock.read(&self.table.decimals().number(text).unwrap_or(text.into()))?.ns)
    }

    fn decimal_in(&self, text: &str) -> Option<f64> {
        let number = self.table.decimals().number(text).ok()?.parse::<f64>().ok();
        number.filter(|number| number.is_finite() && *number >= 0.0)
    }

    pub(super) fn whole_in(&self, text: &str) -> Option<f64> {
        let decimal = self.decimal_in(text);
        match decimal.filter(|number| number.fract() == 0.0) {
            None if text.rsplit_once([',', '.'])?.1.len() == 3 => {
                Some(text.replace([',', '.'], "").parse::<u64>().ok()? as f64)
            }
            _ => decimal,
        }
    }
}

/// The index of the first of the `wanted` columns that exists.
pub(crate) fn column_among(names: &[String], wanted: &[&str]) -> Option<usize> {
    wanted.iter().find_map(|wanted| column(names, wanted))
}

/// The index of the column `wanted`, which has only lowercase letters and digits.
pub(crate) fn column(names: &[String], wanted: &str) -> Option<usize> {
    let is_wanted = |name: &String| {
        name.bytes().filter(u8::is_ascii_alphanumeric).map(|one| one.to_ascii_lowercase()).eq(wanted.bytes())
    };
    names.iter().position(is_wanted)
}
