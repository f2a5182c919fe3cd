//! Converts the encoding and line endings of a file to UTF-8 with line feeds.
//!
//! A byte order mark states the encoding. The bytes of a file without one pass unchanged, and lone carriage returns,
//! which old programs write, become line feeds.

use std::borrow::Cow;
use std::io::{self, BufReader, Cursor, Read};

use encoding_rs::WINDOWS_1252;
use encoding_rs_io::DecodeReaderBytesBuilder;

use super::source::{BUFFER_BYTES, Source, SourceError};

/// Size of the beginning of a file from which its layout is detected.
const HEAD_BYTES: u64 = 64 * 1024;

/// The text of a file in memory, whether UTF-8 or UTF-16; `None` if it is in another encoding.
pub fn text_of(bytes: &[u8]) -> Option<String> {
    String::from_utf8(decode(bytes).ok()?).ok()
}

/// Converts a file in memory. The result is UTF-8, unless the file is in a code page or binary.
///
/// # Errors
/// If the file is UTF-16 without a byte order mark.
pub fn decode(bytes: &[u8]) -> Result<Vec<u8>, SourceError> {
    let mut text = Vec::new();
    decoded(Box::new(bytes)).1.read_to_end(&mut text)?;
    Ok(text)
}

/// Reads bytes as Windows-1252, in which every byte is valid.
pub fn windows_1252(bytes: &[u8]) -> Cow<'_, str> {
    WINDOWS_1252.decode_without_bom_handling(bytes).0
}

/// Converts `source`. Returns a copy of its first lines, and a reader for the whole text.
pub(super) fn decoded(source: Source<'_>) -> (Vec<u8>, Source<'_>) {
    let utf_8 = DecodeReaderBytesBuilder::new().utf8_passthru(true).strip_bom(true).build(source);
    let mut rest: Source<'_> = Box::new(BufReader::with_capacity(BUFFER_BYTES, utf_8));
    let mut head = Vec::new();
    if let Err(error) = rest.by_ref().take(HEAD_BYTES).read_to_end(&mut head) {
        rest = failing(error);
    }
    if is_unmarked_utf_16(&head) {
        return (Vec::new(), failing(io::Error::other(SourceError::UnmarkedUtf16)));
    }
    if head.contains(&b'\r') && !head.contains(&b'\n') {
        end_with_line_feeds(&mut head);
        rest = Box::new(BufReader::with_capacity(BUFFER_BYTES, LineFeeds(rest)));
    }
    (whole_lines(&head).to_vec(), Box::new(Cursor::new(head).chain(rest)))
}

/// Whether the first characters alternate with zero bytes. A binary file also has zero bytes in pairs.
fn is_unmarked_utf_16(head: &[u8]) -> bool {
    matches!(head, [b'\t'..=255, 0, b'\t'..=255, 0, ..] | [0, b'\t'..=255, 0, b'\t'..=255, ..])
        && !head.as_chunks().0.contains(&[0, 0])
}

/// `head` without its last line, if that may be incomplete.
fn whole_lines(head: &[u8]) -> &[u8] {
    let is_all = head.len() < HEAD_BYTES as usize;
    match head.iter().rposition(|byte| *byte == b'\n') {
        Some(end) if !is_all => &head[..=end],
        _ => head,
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

fn failing(error: io::Error) -> Source<'static> {
    Box::new(BufReader::with_capacity(1, FailingReader(Some(error))))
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
    fn a_byte_order_mark_states_the_encoding_and_is_removed() {
        let marked = format!("\u{feff}{TEXT}");
        assert_eq!(text_of(&utf_16_of(&marked, u16::to_le_bytes)), TEXT);
        assert_eq!(text_of(&utf_16_of(&marked, u16::to_be_bytes)), TEXT);
        assert_eq!(text_of(marked.as_bytes()), TEXT);
        assert_eq!(text_of(TEXT.as_bytes()), TEXT);
    }

    #[test]
    fn utf_16_without_a_byte_order_mark_is_an_error() {
        for to_bytes in [u16::to_le_bytes, u16::to_be_bytes] {
            assert!(matches!(decode(&utf_16_of(TEXT, to_bytes)), Err(SourceError::UnmarkedUtf16)));
        }
    }

    #[test]
    fn code_pages_and_binary_files_pass_unchanged() {
        for bytes in [&b"\xb5s,Gr\xf6\xdfe\n"[..], b"a\0b\0\0\0"] {
            assert_eq!(decode(bytes).unwrap(), bytes);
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
