//! Converts the encoding and line endings of a file to UTF-8 with line feeds.
//!
//! UTF-16 is recognized by its byte order mark, or by the zero bytes in its ASCII characters. Lone carriage returns,
//! which old programs write, become line feeds. Anything else passes unchanged; Windows code pages are decoded later,
//! line by line.

use std::io::{self, BufReader, Cursor, Read};

use encoding_rs::{Encoding, UTF_16BE, UTF_16LE};
use encoding_rs_io::DecodeReaderBytesBuilder;

use super::source::{BUFFER_BYTES, Source};

/// Size of the beginning of a file from which its layout is detected.
const HEAD_BYTES: u64 = 64 * 1024;

/// U+FEFF in UTF-8: some programs put it before the first character of a file.
const BYTE_ORDER_MARK: &[u8] = b"\xef\xbb\xbf";

/// Converts `source`. Returns a copy of its first lines, and a reader for the whole text.
pub(super) fn decoded(source: Source<'_>) -> (Vec<u8>, Source<'_>) {
    let (start, rest) = split_start(source, 4);
    let encoding = utf_16(&start);
    let mut source: Source<'_> = Box::new(Cursor::new(start).chain(rest));
    if encoding.is_some() {
        let utf_8 = DecodeReaderBytesBuilder::new().encoding(encoding).build(source);
        source = Box::new(BufReader::with_capacity(BUFFER_BYTES, utf_8));
    }
    let (mut head, mut rest) = split_start(source, HEAD_BYTES);
    if head.starts_with(BYTE_ORDER_MARK) {
        head.drain(..BYTE_ORDER_MARK.len());
    }
    if head.contains(&b'\r') && !head.contains(&b'\n') {
        end_with_line_feeds(&mut head);
        rest = Box::new(BufReader::with_capacity(BUFFER_BYTES, LineFeeds(rest)));
    }
    (whole_lines(&head).to_vec(), Box::new(Cursor::new(head).chain(rest)))
}

/// The text of a file in memory, whether UTF-8 or UTF-16; `None` if it is in another encoding.
pub fn text_of(bytes: &[u8]) -> Option<String> {
    let (_, mut source) = decoded(Box::new(bytes));
    let mut text = String::new();
    source.read_to_string(&mut text).ok()?;
    Some(text)
}

/// `head` without its last line, if that may be incomplete.
fn whole_lines(head: &[u8]) -> &[u8] {
    let is_all = head.len() + BYTE_ORDER_MARK.len() < HEAD_BYTES as usize;
    match head.iter().rposition(|byte| *byte == b'\n') {
        Some(end) if !is_all => &head[..=end],
        _ => head,
    }
}

/// The first `size` bytes, and a reader for the rest. If reading fails, the rest returns the error.
fn split_start(mut source: Source<'_>, size: u64) -> (Vec<u8>, Source<'_>) {
    let mut start = Vec::new();
    match source.by_ref().take(size).read_to_end(&mut start) {
        Ok(_) => (start, source),
        Err(error) => (start, Box::new(BufReader::with_capacity(1, FailingReader(Some(error))))),
    }
}

/// Detects UTF-16 and its byte order from the first bytes of a file.
pub fn utf_16(start: &[u8]) -> Option<&'static Encoding> {
    match *start {
        [0xff, 0xfe, ..] => Some(UTF_16LE),
        [0xfe, 0xff, ..] => Some(UTF_16BE),
        [1..=255, 0, 1..=255, 0, ..] => Some(UTF_16LE),
        [0, 1..=255, 0, 1..=255, ..] => Some(UTF_16BE),
        _ => None,
    }
}

/// Replaces carriage returns by line feeds.
fn end_with_line_feeds(bytes: &mut [u8]) {
    bytes.iter_mut().filter(|byte| **byte == b'\r').for_each(|byte| *byte = b'\n');
}

/// A reader that replaces carriage returns by line feeds.
struct LineFeeds<'bytes>(Source<'bytes>);

impl Read for LineFeeds<'_> {
    fn read(&mut self, target: &mut [u8]) -> io::Result<usize> {
        let size = self.0.read(target)?;
        end_with_line_feeds(&mut target[..size]);
        Ok(size)
    }
}

/// A reader that returns an error once, and then the end.
struct FailingReader(Option<io::Error>);

impl Read for FailingReader {
    fn read(&mut self, _: &mut [u8]) -> io::Result<usize> {
        self.0.take().map_or(Ok(0), Err)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "größe,2\r\nб,3\n";

    fn text_of(bytes: &[u8]) -> String {
        let (head, mut source) = decoded(Box::new(bytes));
        let mut text = String::new();
        source.read_to_string(&mut text).unwrap();
        assert!(text.as_bytes().starts_with(&head));
        text
    }

    fn utf_16_of(text: &str, to_bytes: fn(u16) -> [u8; 2]) -> Vec<u8> {
        text.encode_utf16().flat_map(to_bytes).collect()
    }

    #[test]
    fn utf_16_is_converted_with_or_without_a_byte_order_mark() {
        let marked = format!("\u{feff}{TEXT}");
        for text in [TEXT, &marked] {
            assert_eq!(text_of(&utf_16_of(text, u16::to_le_bytes)), TEXT);
            assert_eq!(text_of(&utf_16_of(text, u16::to_be_bytes)), TEXT);
            assert_eq!(text_of(text.as_bytes()), TEXT);
        }
    }

    #[test]
    fn lone_carriage_returns_are_converted_throughout_the_file() {
        let line = "0.5,1\r";
        let text = text_of(line.repeat(20_000).as_bytes());
        assert_eq!(text, "0.5,1\n".repeat(20_000));
    }

    #[test]
    fn empty_and_very_short_input_is_unchanged() {
        for text in ["", "a", "a\0", "7\n"] {
            assert_eq!(text_of(text.as_bytes()), text);
        }
    }
}
