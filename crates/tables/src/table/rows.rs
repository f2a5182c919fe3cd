//! Splits lines into fields at separators outside double quotes.

use csv_core::{ReadRecordResult, Reader, ReaderBuilder, Terminator};

use super::super::lines::{LINE_BYTES_MAX, Lines};
use super::TableDefect;

/// The rows of a text, with access to the current one.
pub(super) struct Rows {
    reader: Reader,
    /// Buffer with the concatenated fields of the current row.
    text: Vec<u8>,
    text_size: usize,
    /// Buffer with the end of each field in `text`.
    ends: Vec<usize>,
    field_count: usize,
}

impl Rows {
    /// Starts before the first row.
    pub(super) fn new(separator: u8) -> Self {
        // `take` adds a line feed to each line, so only that ends a row.
        let terminator = Terminator::Any(b'\n');
        let reader = ReaderBuilder::new().delimiter(separator).terminator(terminator).build();
        Rows { reader, text: vec![0; 256], text_size: 0, ends: vec![0; 16], field_count: 0 }
    }

    /// Advances to the next row that has a non-empty field. Returns `false` at the end of the file.
    pub(super) fn advance(&mut self, lines: &mut Lines<'_>) -> Result<bool, TableDefect> {
        while lines.advance()? {
            if matches!(lines.bytes().first(), Some(b'+' | b'-' | b'|' | b'=')) && is_rule(&lines.text()) {
                continue;
            }
            (self.text_size, self.field_count) = (0, 0);
            while !self.take(lines.text().as_bytes()) {
                // The line ended within quotes, so its field continues on the next line.
                if self.text_size > LINE_BYTES_MAX || !lines.continue_row()? {
                    return Err(TableDefect::OpenQuote);
                }
            }
            if self.fields().any(|field| !field.is_empty()) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Number of fields of the current row.
    pub(super) fn field_count(&self) -> usize {
        self.field_count
    }

    /// A field of the current row, trimmed; empty if there is no such field.
    pub(super) fn field(&self, index: usize) -> &str {
        let Some(end) = self.ends[..self.field_count].get(index) else { return "" };
        let start = index.checked_sub(1).map_or(0, |before| self.ends[before]);
        let text = std::str::from_utf8(&self.text[start..*end]);
        unquoted(text.expect("UTF-8 that is split at ASCII separators and quotes stays UTF-8"))
    }

    /// All fields of the current row.
    pub(super) fn fields(&self) -> impl Iterator<Item = &str> {
        (0..self.field_count).map(|index| self.field(index))
    }

    /// Parses a line, and returns whether the row ends with it.
    fn take(&mut self, line: &[u8]) -> bool {
        // The parser would take an empty line for the end of the text.
        (!line.is_empty() && self.take_chunk(line)) || self.take_chunk(b"\n")
    }

    fn take_chunk(&mut self, mut chunk: &[u8]) -> bool {
        loop {
            let (text, ends) = (&mut self.text[self.text_size..], &mut self.ends[self.field_count..]);
            let (result, taken, text_size, field_count) = self.reader.read_record(chunk, text, ends);
            chunk = &chunk[taken..];
            self.text_size += text_size;
            self.field_count += field_count;
            match result {
                ReadRecordResult::OutputFull => self.text.resize(self.text.len() * 2, 0),
                ReadRecordResult::OutputEndsFull => self.ends.resize(self.ends.len() * 2, 0),
                ReadRecordResult::InputEmpty => return false,
                ReadRecordResult::Record | ReadRecordResult::End => return true,
            }
        }
    }
}

/// Whether a line only draws a border or underlines a header, such as `+----+----+` or `├────┼────┤`.
pub fn is_rule(line: &str) -> bool {
    let is_drawn = |one: char| "+-=|: ".contains(one) || ('─'..='╿').contains(&one);
    line.chars().all(is_drawn) && (line.contains("--") || line.contains(['=', '─', '━', '═', '╌']))
}

/// Trims `field` and removes its quotes, which the CSV parser keeps if a space precedes them.
fn unquoted(field: &str) -> &str {
    let field = field.trim();
    field.strip_prefix('"').and_then(|inside| inside.strip_suffix('"')).unwrap_or(field)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Formats each row of `text` as its starting line number and its fields joined by `|`.
    fn rows(separator: u8, text: &str) -> Result<Vec<String>, TableDefect> {
        let mut lines = Lines::new(Box::new(text.as_bytes()));
        let mut rows = Rows::new(separator);
        let mut found = Vec::new();
        while rows.advance(&mut lines)? {
            found.push(format!("{}: {}", lines.line(), rows.fields().collect::<Vec<&str>>().join("|")));
        }
        Ok(found)
    }

    #[test]
    fn fields_are_split_at_separators_outside_quotes() {
        assert_eq!(rows(b';', "a; b ;\"c;\"\"d\"\"\"\n1,5;;2").unwrap(), ["1: a|b|c;\"d\"", "2: 1,5||2"]);
        assert_eq!(rows(b',', "1, \"2\" ,3\r\n").unwrap(), ["1: 1|2|3"]);
    }

    #[test]
    fn a_quoted_field_can_span_lines() {
        let text = "a,\"one\n\ntwo\",b\nc,d,e\n";
        assert_eq!(rows(b',', text).unwrap(), ["1: a|one\n\ntwo|b", "4: c|d|e"]);
    }

    #[test]
    fn empty_rows_are_skipped() {
        assert_eq!(rows(b';', "\n;;;\n \"\" ; \na;b\n;;\n\n").unwrap(), ["4: a|b"]);
    }

    #[test]
    fn an_unclosed_quote_is_an_error() {
        assert!(matches!(rows(b',', "a,b\n1,\"2\n3,4\n"), Err(TableDefect::OpenQuote)));
    }

    #[test]
    fn buffers_grow_for_long_rows() {
        let text = format!("{}\n{}", "x,".repeat(500), "y".repeat(5_000));
        let found = rows(b',', &text).unwrap();
        assert_eq!((found[0].len(), found[1].len()), (3 + 1_000, 3 + 5_000));
    }
}
