//! Reads a CSV file as text fields that are addressed by column name.

use std::path::Path;

use csv::{Reader, StringRecord};

use super::unreadable;
use crate::cli::terminal::exit::Failure;

/// A table of results.
#[derive(PartialEq)]
pub(super) struct Table {
    header: StringRecord,
    records: Vec<StringRecord>,
}

/// A row of a `Table`.
#[derive(Clone, Copy)]
pub(super) struct Row<'a> {
    header: &'a StringRecord,
    record: &'a StringRecord,
}

impl Table {
    pub(super) fn read(path: &Path) -> Result<Table, Failure> {
        let bytes = std::fs::read(path).map_err(|error| unreadable(path, &error))?;
        Self::of_csv(&bytes).map_err(|error| Failure::invalid(format!("{}: {error}", path.display())))
    }

    pub(super) fn of_csv(bytes: &[u8]) -> Result<Table, csv::Error> {
        let mut reader = Reader::from_reader(bytes);
        Ok(Table { header: reader.headers()?.clone(), records: reader.records().collect::<Result<_, _>>()? })
    }

    pub(super) fn rows(&self) -> impl ExactSizeIterator<Item = Row<'_>> {
        self.records.iter().map(|record| Row { header: &self.header, record })
    }

    pub(super) fn row(&self, index: usize) -> Option<Row<'_>> {
        self.records.get(index).map(|record| Row { header: &self.header, record })
    }
}

impl<'a> Row<'a> {
    /// The value in `column`. Empty if the column is absent, because result files omit columns without values.
    pub(super) fn field(self, column: &str) -> &'a str {
        let index = self.header.iter().position(|name| name == column);
        index.and_then(|index| self.record.get(index)).unwrap_or_default()
    }

    /// Each column with its value.
    pub(super) fn fields(self) -> impl Iterator<Item = (&'a str, &'a str)> {
        self.header.iter().zip(self.record)
    }

    /// Describes the first column in which the two rows differ.
    pub(super) fn difference(self, other: Row<'_>) -> Option<String> {
        let columns = self.header.iter().chain(other.header);
        let mut columns = columns.filter(|column| self.field(column) != other.field(column));
        let value = |text: &str| if text.is_empty() { "empty".to_owned() } else { text.to_owned() };
        columns.next().map(|column| {
            format!("{column} is {}, but was {}", value(self.field(column)), value(other.field(column)))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn table(text: &str) -> Table {
        Table::of_csv(text.as_bytes()).expect("it is a table")
    }

    #[test]
    fn an_absent_column_equals_an_empty_one() {
        let (new, old) = (table("a,b\n1,2\n"), table("c,b,a\n,2,1\n"));
        assert_eq!(new.row(0).and_then(|row| row.difference(old.row(0)?)), None);
    }

    #[test]
    fn the_first_difference_is_reported() {
        let (new, old) = (table("a,b\n1,2\n"), table("a,b,c\n1,2.5,3\n"));
        let difference = new.row(0).and_then(|row| row.difference(old.row(0)?));
        assert_eq!(difference.as_deref(), Some("b is 2, but was 2.5"));
        let difference = table("a\n1\n").row(0).and_then(|row| row.difference(old.row(0)?));
        assert_eq!(difference.as_deref(), Some("b is empty, but was 2.5"));
    }
}
