//! Reads the JSON documents of a file one at a time. A document may be on one line, span several lines, or be an
//! element of a top-level array.

use ceiling_tables::{LineError, Lines};
use serde::de::IgnoredAny;
use serde_json::Value;

use super::portions::{Portion, joined, portions};
use crate::read::repair::{json_of, repaired_json};

/// The maximum size of a document, in bytes. The whole text of a document is held in memory.
pub(super) const DOCUMENT_BYTES_MAX: usize = 512 << 20;
/// The most values that are parsed at once. Each takes up to 100 bytes.
pub(super) const VALUE_COUNT_MAX: usize = 10_000_000;
/// Documents larger than this are parsed in portions.
pub(super) const PORTION_BYTES_MAX: usize = 1 << 20;
/// An integer with this many digits may not fit into 64 bits.
const LONG_DIGIT_COUNT: usize = 20;

pub(super) struct Documents<'bytes> {
    lines: Lines<'bytes>,
    /// The current line, and the number of its bytes that have been consumed.
    line: Vec<u8>,
    at: usize,
    /// The number of the line on which the current document starts.
    first_line: u64,
    /// The text of the current large document, and its remaining portions.
    large: Vec<u8>,
    portions: std::vec::IntoIter<Portion>,
}

pub(super) enum Next {
    Document(Value),
    Broken(Broken),
    End,
}

/// Text that is no usable document.
pub(super) struct Broken {
    pub(super) line: u64,
    pub(super) flaw: Flaw,
}

pub(super) enum Flaw {
    /// The parser's description of the error. It quotes nothing.
    Syntax(String),
    Truncated,
    NotJson,
    /// A backslash and an `n` stand between two documents.
    EscapedLineBreak,
    TooLarge,
}

impl Broken {
    /// Whether the rest of the file cannot be read.
    pub(super) fn is_fatal(&self) -> bool {
        matches!(self.flaw, Flaw::TooLarge | Flaw::EscapedLineBreak)
    }
}

impl<'bytes> Documents<'bytes> {
    pub(super) fn new(lines: Lines<'bytes>) -> Self {
        let portions = Vec::new().into_iter();
        Documents { lines, line: Vec::new(), at: 0, first_line: 0, large: Vec::new(), portions }
    }

    /// The number of the line on which the latest document starts.
    pub(super) fn line(&self) -> u64 {
        self.first_line
    }

    pub(super) fn advance(&mut self) -> Result<Next, LineError> {
        if let Some(portion) = self.next_portion() {
            return Ok(portion);
        }
        self.large = Vec::new();
        let mut text = Vec::new();
        let mut scanner = Scanner::default();
        loop {
            if self.at == self.line.len() {
                let starts_line = self.lines.is_terminated();
                if !self.lines.advance_in_parts()? {
                    return Ok(if text.is_empty() { Next::End } else { self.unfinished(&text) });
                }
                if text.is_empty()
                    && let Some(document) = whole(self.lines.bytes())
                {
                    self.first_line = self.lines.line();
                    return Ok(Next::Document(document));
                }
                self.line = self.lines.bytes().to_vec();
                self.at = 0;
                if self.lines.is_terminated() {
                    self.line.push(b'\n');
                }
                if starts_line && scanner.is_truncated_before(&self.line) {
                    return Ok(self.unfinished(&text));
                }
            }
            if text.is_empty() {
                self.first_line = self.lines.line();
            }
            let from = self.at;
            while self.at < self.line.len() {
                self.at += 1;
                match scanner.step(self.line[self.at - 1]) {
                    Step::Within => (),
                    Step::Ends => {
                        text.extend_from_slice(&self.line[from..self.at]);
                        return Ok(self.begin(text));
                    }
                    // Skip the rest of the line, which is not JSON either.
                    Step::NotJson => {
                        let is_escaped = from > 0 && self.line[from..].starts_with(b"\\n{");
                        self.at = self.line.len();
                        let flaw = if is_escaped { Flaw::EscapedLineBreak } else { Flaw::NotJson };
                        return Ok(self.broken(flaw));
                    }
                }
            }
            if text.len() + self.line.len() > DOCUMENT_BYTES_MAX || scanner.comma_count > VALUE_COUNT_MAX {
                return Ok(self.broken(Flaw::TooLarge));
            }
            if !scanner.open.is_empty() {
                text.extend_from_slice(&self.line[from..]);
            }
        }
    }

    /// Passes over the next document without parsing it, if it is exactly the next line, and `take` accepts that line.
    pub(super) fn take_line(&mut self, take: impl FnOnce(&[u8]) -> bool) -> Result<bool, LineError> {
        let is_between_lines = self.line[self.at..].trim_ascii().is_empty() && self.lines.is_terminated();
        if !is_between_lines || self.portions.len() > 0 || !self.lines.advance_in_parts()? {
            return Ok(false);
        }
        let line = self.lines.bytes();
        let is_document =
            line.starts_with(b"{") && line.ends_with(b"}") && self.lines.is_terminated() && take(line);
        self.first_line = self.lines.line();
        if !is_document {
            self.lines.unread();
            self.at = self.line.len();
        }
        Ok(is_document)
    }

    /// Parses a complete document, or the first portion if the document is large.
    fn begin(&mut self, mut text: Vec<u8>) -> Next {
        text.drain(..text.iter().position(|byte| *byte == b'{').unwrap_or(0));
        if text.len() <= PORTION_BYTES_MAX {
            return self.parsed(&text);
        }
        text.shrink_to_fit();
        if let Err(error) = serde_json::from_slice::<IgnoredAny>(&text) {
            let Some(repaired) = repaired_json(&text) else { return self.invalid(&error) };
            drop(text);
            return self.begin(repaired);
        }
        self.portions = portions(&text, PORTION_BYTES_MAX).into_iter();
        self.large = text;
        self.next_portion().unwrap_or(Next::End)
    }

    fn next_portion(&mut self) -> Option<Next> {
        let portion = self.portions.next()?;
        Some(self.parsed(&joined(&self.large, &portion)))
    }

    fn parsed(&self, text: &[u8]) -> Next {
        if has_more_values(text, VALUE_COUNT_MAX) {
            return self.broken(Flaw::TooLarge);
        }
        // Text in another encoding than UTF-8 keeps its structure and its numbers.
        value_of(&String::from_utf8_lossy(text)).map_or_else(|error| self.invalid(&error), Next::Document)
    }

    /// The reason why a document has no end: a missing quote or bracket, or else a truncation.
    fn unfinished(&self, text: &[u8]) -> Next {
        match serde_json::from_slice::<IgnoredAny>(text.trim_ascii_end()) {
            Err(error) if error.is_syntax() => self.invalid(&error),
            _ => self.broken(Flaw::Truncated),
        }
    }

    fn invalid(&self, error: &serde_json::Error) -> Next {
        let cause = error.to_string().replace(&format!(" at line {}", error.line()), " at");
        let line = self.first_line + (error.line() as u64).max(1) - 1;
        Next::Broken(Broken { line, flaw: Flaw::Syntax(cause) })
    }

    fn broken(&self, flaw: Flaw) -> Next {
        Next::Broken(Broken { line: self.first_line, flaw })
    }
}

/// Tracks nesting and quoting while scanning JSON text.
#[derive(Debug, Default)]
pub(super) struct Scanner {
    /// The brackets and braces that are still open.
    open: Vec<u8>,
    is_quoted: bool,
    is_escaped: bool,
    /// The last byte outside a string that is not whitespace.
    last: u8,
    /// The commas since the latest object has started. No portion can split them.
    comma_count: usize,
}

pub(super) enum Step {
    /// The byte is inside a document or between two documents.
    Within,
    Ends,
    NotJson,
}

impl Scanner {
    /// Returns `true` if the scanner is directly inside the outermost bracket, and not inside a string.
    pub(super) fn is_outermost(&self) -> bool {
        self.open.len() == 1 && !self.is_quoted
    }

    pub(super) fn step(&mut self, byte: u8) -> Step {
        if self.is_quoted {
            self.is_quoted = self.is_escaped || byte != b'"';
            self.is_escaped = !self.is_escaped && byte == b'\\';
            return Step::Within;
        }
        if !byte.is_ascii_whitespace() {
            self.last = byte;
        }
        match byte {
            b'"' if !self.open.is_empty() => self.is_quoted = true,
            // Ignore the brackets and commas of a top-level array.
            b'[' | b']' | b',' if self.open.is_empty() => (),
            b',' => self.comma_count += 1,
            b'[' => self.open.push(byte),
            b'{' => {
                self.comma_count = 0;
                self.open.push(byte);
            }
            b'}' | b']' => {
                self.open.pop();
                return if self.open.is_empty() { Step::Ends } else { Step::Within };
            }
            _ if self.open.is_empty() && !byte.is_ascii_whitespace() => return Step::NotJson,
            _ => (),
        }
        Step::Within
    }

    /// Returns `true` if the current document is truncated, because `line` cannot continue it.
    fn is_truncated_before(&self, line: &[u8]) -> bool {
        let Some(innermost) = self.open.last() else { return false };
        let begins_object = line.first() == Some(&b'{');
        let can_be_value = matches!(self.last, b'[' | b':') || self.last == b',' && *innermost == b'[';
        self.is_quoted || begins_object && !can_be_value
    }
}

/// Whether a JSON text has more than `count_max` values. A key, a list and an object count as several, by their memory.
pub fn has_more_values(text: &[u8], count_max: usize) -> bool {
    let mut scanner = Scanner::default();
    let mut count = 0;
    let exceeds = |byte: &u8| {
        scanner.step(*byte);
        count += match byte {
            _ if scanner.is_quoted => 0,
            b',' => 1,
            b':' => 2,
            b'[' | b'{' => 3,
            _ => 0,
        };
        count > count_max
    };
    3 * text.len() > count_max && text.iter().any(exceeds)
}

/// The document of a line that is exactly one. Most lines are, and they need no scan.
fn whole(line: &[u8]) -> Option<Value> {
    let is_candidate = line.len() <= PORTION_BYTES_MAX && line.starts_with(b"{") && line.ends_with(b"}");
    if !is_candidate {
        return None;
    }
    value_of(std::str::from_utf8(line).ok()?).ok()
}

/// Parses JSON. An integer of more than 64 bits, such as a trace ID, becomes a string, so that it is not rounded.
fn value_of(text: &str) -> serde_json::Result<Value> {
    let is_long = |digits: &[u8]| digits.len() >= LONG_DIGIT_COUNT && digits[0].is_ascii_digit();
    let runs = || text.as_bytes().chunk_by(|one, other| one.is_ascii_digit() && other.is_ascii_digit());
    if !runs().any(is_long) {
        return serde_json::from_str(text).or_else(|_| json_of(text.as_bytes()));
    }
    let mut scanner = Scanner::default();
    let mut quoted = Vec::with_capacity(text.len());
    let mut runs = runs().peekable();
    while let Some(run) = runs.next() {
        let is_integer = is_long(run) && !scanner.is_quoted && scanner.last == b':';
        let quote: &[u8] =
            if is_integer && !matches!(runs.peek(), Some([b'.' | b'e' | b'E'])) { b"\"" } else { b"" };
        [quote, run, quote].iter().for_each(|part| quoted.extend_from_slice(part));
        scanner.step(run[0]);
    }
    json_of(&quoted)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn documents(text: &str) -> Vec<String> {
        let mut documents = Documents::new(Lines::new(Box::new(text.as_bytes())));
        let mut found = Vec::new();
        loop {
            match documents.advance().expect("memory can be read") {
                Next::Document(value) => found.push(value.to_string()),
                Next::Broken(_) => found.push("broken".to_owned()),
                Next::End => return found,
            }
        }
    }

    #[test]
    fn documents_are_found_however_they_are_laid_out() {
        let expected = [r#"{"a":1}"#, r#"{"b":["]}",{"c":2}]}"#];
        for text in [
            "{\"a\":1}\n{\"b\":[\"]}\",{\"c\":2}]}\n",
            "{\n  \"a\": 1\n}\n{\n  \"b\": [\n    \"]}\",\n    {\"c\": 2}\n  ]\n}",
            "[{\"a\":1},{\"b\":[\"]}\",{\"c\":2}]}]",
            "[\n  {\"a\":1},\n  {\"b\":[\"]}\",{\"c\":2}]}\n]\n",
        ] {
            assert_eq!(documents(text), expected, "{text}");
        }
    }

    #[test]
    fn a_long_integer_keeps_its_digits() {
        let long = "1".repeat(37);
        let text = format!(r#"{{"a": {long},"b":"x:{long}","c":0.{long}}}"#);
        assert_eq!(documents(&text), [format!(r#"{{"a":"{long}","b":"x:{long}","c":0.1111111111111111}}"#)]);
    }

    #[test]
    fn invalid_json_does_not_hide_later_documents() {
        assert_eq!(
            documents("{\"a\":1}\nsome words\n{\"a\":2}\n{\"a\":"),
            [r#"{"a":1}"#, "broken", r#"{"a":2}"#, "broken"]
        );
        // Lines that are truncated at various positions.
        for cut in ["{\"b\":\"te", "{\"b\":[1,2", "{\"b\":1,", "{\"b\":{\"c\":3}"] {
            assert_eq!(
                documents(&format!("{{\"a\":1}}\n{cut}\n{{\"a\":2}}\n")),
                [r#"{"a":1}"#, "broken", r#"{"a":2}"#],
                "{cut}"
            );
        }
    }
}
