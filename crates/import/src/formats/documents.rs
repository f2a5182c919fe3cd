//! Reads the JSON documents of a file one at a time. A document may be on one line, span several lines, or be an
//! element of a top-level array.

use ceiling_tables::internal::LineError;
use ceiling_tables::internal::Lines;
use serde::de::IgnoredAny;
use serde_json::Value;

use super::otlp_line;
use super::portions::{Portion, joined, portions};

/// The maximum size of a document, in bytes. The whole text of a document is held in memory.
pub(crate) const DOCUMENT_BYTES_MAX: usize = 512 << 20;
/// Documents larger than this are parsed in portions.
const PORTION_BYTES_MAX: usize = 1 << 20;

/// A streaming reader of JSON documents.
pub(super) struct Documents<'l, 'bytes> {
    lines: &'l mut Lines<'bytes>,
    /// The current line, and the number of its bytes that have been consumed.
    line: Vec<u8>,
    at: usize,
    /// The text of the current large document, and its remaining portions.
    large: Vec<u8>,
    portions: std::vec::IntoIter<Portion>,
}

/// The result of reading the next document.
#[derive(Debug)]
pub(super) enum Next {
    /// A parsed document.
    Document(Value),
    /// Invalid or truncated JSON.
    Broken,
    /// The end of the file.
    End,
}

impl<'l, 'bytes> Documents<'l, 'bytes> {
    pub(super) fn new(lines: &'l mut Lines<'bytes>) -> Self {
        Documents { lines, line: Vec::new(), at: 0, large: Vec::new(), portions: Vec::new().into_iter() }
    }

    /// Reads the next document.
    pub(super) fn advance(&mut self) -> Result<Next, LineError> {
        if let Some(portion) = self.next_portion() {
            return Ok(portion);
        }
        self.large = Vec::new();
        let mut text: Vec<u8> = Vec::new();
        let mut scanner = Scanner::default();
        loop {
            if self.at == self.line.len() {
                if !self.lines.advance()? {
                    return Ok(if text.is_empty() { Next::End } else { Next::Broken });
                }
                let line = self.lines.text();
                if let Some(document) = whole(&line).filter(|_| scanner.open.is_empty()) {
                    return Ok(Next::Document(document));
                }
                self.line = line.into_owned().into_bytes();
                self.line.push(b'\n');
                self.at = 0;
                if scanner.is_truncated_before(&self.line) {
                    return Ok(Next::Broken);
                }
            }
            let from = self.at;
            while self.at < self.line.len() {
                let byte = self.line[self.at];
                self.at += 1;
                match scanner.step(byte) {
                    Step::Within => (),
                    Step::Ends => {
                        text.extend_from_slice(&self.line[from..self.at]);
                        return Ok(self.begin(text));
                    }
                    // Skip the rest of the line, which is not JSON either.
                    Step::NotJson => {
                        self.at = self.line.len();
                        return Ok(Next::Broken);
                    }
                }
            }
            if !scanner.open.is_empty() {
                text.extend_from_slice(&self.line[from..]);
            }
            if text.len() > DOCUMENT_BYTES_MAX {
                return Err(LineError::TooLong);
            }
        }
    }

    /// Parses a complete document, or the first portion if the document is large.
    fn begin(&mut self, mut text: Vec<u8>) -> Next {
        text.drain(..text.iter().position(|byte| *byte == b'{').unwrap_or(0));
        if text.len() <= PORTION_BYTES_MAX {
            return parsed(&text);
        }
        if serde_json::from_slice::<IgnoredAny>(&text).is_err() {
            return Next::Broken;
        }
        text.shrink_to_fit();
        self.portions = portions(&text, PORTION_BYTES_MAX).into_iter();
        self.large = text;
        self.next_portion().unwrap_or(Next::Broken)
    }

    fn next_portion(&mut self) -> Option<Next> {
        let portion = self.portions.next()?;
        Some(if portion.len() == 1 { parsed(&self.large) } else { parsed(&joined(&self.large, portion)) })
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
}

/// The effect of one byte on the scan.
pub(super) enum Step {
    /// The byte is inside a document or between two documents.
    Within,
    /// The byte ends a document.
    Ends,
    /// The byte starts text that is not JSON.
    NotJson,
}

impl Scanner {
    /// Returns `true` if the scanner is directly inside the outermost bracket, and not inside a string.
    pub(super) fn is_outermost(&self) -> bool {
        self.open.len() == 1 && !self.is_quoted
    }

    pub(super) fn step(&mut self, byte: u8) -> Step {
        if self.is_quoted {
            (self.is_quoted, self.is_escaped) =
                (self.is_escaped || byte != b'"', !self.is_escaped && byte == b'\\');
            return Step::Within;
        }
        if !byte.is_ascii_whitespace() {
            self.last = byte;
        }
        match byte {
            b'"' if !self.open.is_empty() => self.is_quoted = true,
            // Ignore the brackets and commas of a top-level array.
            b'[' | b']' | b',' if self.open.is_empty() => (),
            b'{' | b'[' => self.open.push(byte),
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

/// The document of a line that is exactly one. Most lines are, and they need no scan.
fn whole(line: &str) -> Option<Value> {
    let is_candidate = line.len() <= PORTION_BYTES_MAX && line.starts_with('{') && line.ends_with('}');
    is_candidate.then(|| otlp_line::parsed(line).or_else(|| serde_json::from_str(line).ok()))?
}

fn parsed(text: &[u8]) -> Next {
    serde_json::from_slice(text).map_or(Next::Broken, Next::Document)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn documents(text: &str) -> Vec<String> {
        let mut lines = Lines::new(Box::new(text.as_bytes()));
        let mut documents = Documents::new(&mut lines);
        let mut found = Vec::new();
        loop {
            match documents.advance().expect("memory can be read") {
                Next::Document(value) => found.push(value.to_string()),
                Next::Broken => found.push("broken".to_owned()),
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
