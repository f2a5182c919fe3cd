//! Documents: the JSON values of a file one by one, whether each stands on a line, spans several, or is part of an array
//! that is the whole file.

use ceiling_tables::internal::LineError;
use ceiling_tables::internal::Lines;
use serde::de::IgnoredAny;
use serde_json::Value;

use super::portions::{Portion, joined, portions};

/// Largest document, in bytes: its text is in memory as a whole.
pub(crate) const DOCUMENT_BYTES_MAX: usize = 512 << 20;
/// A larger one is parsed in portions.
const PORTION_BYTES_MAX: usize = 1 << 20;

/// The documents of a file.
pub(super) struct Documents<'l, 'bytes> {
    lines: &'l mut Lines<'bytes>,
    /// The present line, and how much of it was read.
    line: Vec<u8>,
    at: usize,
    /// The text of a large document, and its portions that are still to come.
    large: Vec<u8>,
    portions: std::vec::IntoIter<Portion>,
}

/// What comes next.
#[derive(Debug)]
pub(super) enum Next {
    /// A value.
    Document(Value),
    /// Text that is no JSON value, or one that does not end.
    Broken,
    /// The end of the file.
    End,
}

impl<'l, 'bytes> Documents<'l, 'bytes> {
    pub(super) fn new(lines: &'l mut Lines<'bytes>) -> Self {
        Documents { lines, line: Vec::new(), at: 0, large: Vec::new(), portions: Vec::new().into_iter() }
    }

    /// The next document.
    pub(super) fn advance(&mut self) -> Result<Next, LineError> {
        if let Some(portion) = self.next_portion() {
            return Ok(portion);
        }
        self.large = Vec::new();
        let mut text: Vec<u8> = Vec::new();
        let mut place = Place::default();
        loop {
            if self.at == self.line.len() {
                if !self.lines.advance()? {
                    return Ok(if text.is_empty() { Next::End } else { Next::Broken });
                }
                self.line = self.lines.text().into_owned().into_bytes();
                self.line.push(b'\n');
                self.at = 0;
                if place.is_cut_before(&self.line) {
                    return Ok(Next::Broken);
                }
            }
            let from = self.at;
            while self.at < self.line.len() {
                let byte = self.line[self.at];
                self.at += 1;
                match place.step(byte) {
                    Step::Within => (),
                    Step::Ends => {
                        text.extend_from_slice(&self.line[from..self.at]);
                        return Ok(self.begin(text));
                    }
                    // The rest of the line is none, either.
                    Step::Words => {
                        self.at = self.line.len();
                        return Ok(Next::Broken);
                    }
                }
            }
            if !place.open.is_empty() {
                text.extend_from_slice(&self.line[from..]);
            }
            if text.len() > DOCUMENT_BYTES_MAX {
                return Err(LineError::TooLong);
            }
        }
    }

    /// A document, or the first portion of a large one.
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

/// Where in a document the text is.
#[derive(Debug, Default)]
pub(super) struct Place {
    /// What was opened and not closed yet.
    open: Vec<u8>,
    is_quoted: bool,
    is_escaped: bool,
    /// The last sign that is no space.
    last: u8,
}

/// What a sign does.
pub(super) enum Step {
    /// It stands in a document, or between two.
    Within,
    /// It ends one.
    Ends,
    /// It begins something that is none.
    Words,
}

impl Place {
    /// Whether it is among the members of the document itself, and in none of them.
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
            // What is around the whole file, and between its documents.
            b'[' | b']' | b',' if self.open.is_empty() => (),
            b'{' | b'[' => self.open.push(byte),
            b'}' | b']' => {
                self.open.pop();
                return if self.open.is_empty() { Step::Ends } else { Step::Within };
            }
            _ if self.open.is_empty() && !byte.is_ascii_whitespace() => return Step::Words,
            _ => (),
        }
        Step::Within
    }

    /// Whether the document was cut, since what follows on the next line cannot belong to it.
    fn is_cut_before(&self, line: &[u8]) -> bool {
        let Some(innermost) = self.open.last() else { return false };
        let begins_object = line.first() == Some(&b'{');
        let can_be_value = matches!(self.last, b'[' | b':') || self.last == b',' && *innermost == b'[';
        self.is_quoted || begins_object && !can_be_value
    }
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
    fn what_is_broken_hides_nothing_behind_it() {
        assert_eq!(
            documents("{\"a\":1}\nsome words\n{\"a\":2}\n{\"a\":"),
            [r#"{"a":1}"#, "broken", r#"{"a":2}"#, "broken"]
        );
        // Lines that were cut at any place.
        for cut in ["{\"b\":\"te", "{\"b\":[1,2", "{\"b\":1,", "{\"b\":{\"c\":3}"] {
            assert_eq!(
                documents(&format!("{{\"a\":1}}\n{cut}\n{{\"a\":2}}\n")),
                [r#"{"a":1}"#, "broken", r#"{"a":2}"#],
                "{cut}"
            );
        }
    }
}
