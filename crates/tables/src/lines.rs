//! Reads a file line by line into one reused buffer, so that memory use does not grow with the file.
//!
//! Blank lines are skipped, carriage returns and a byte order mark are removed, and a line above the size limit is an
//! error.

use std::borrow::Cow;
use std::io::{BufRead, Read};
use std::str::Utf8Error;

use super::source::{Source, SourceError};
use super::text::{decoded, windows_1252};

/// Size limit of a line, in bytes. It is large, since some fields hold whole prompts.
pub const LINE_BYTES_MAX: usize = 16 << 20;

/// An error while reading the next line.
#[derive(Debug)]
pub enum LineError {
    /// The file could not be read.
    Source(SourceError),
    /// The line does not end within [`LINE_BYTES_MAX`].
    TooLong,
}

/// The lines of a source, with access to the current one.
pub struct Lines<'bytes> {
    head: Vec<u8>,
    source: Source<'bytes>,
    buffer: Vec<u8>,
    /// The number of the line on which the text in the buffer begins.
    line: u64,
    /// Number of lines read so far.
    read_count: u64,
    is_unread: bool,
    is_terminated: bool,
}

impl<'bytes> Lines<'bytes> {
    /// Starts before the first line of `source`.
    pub fn new(source: Source<'bytes>) -> Self {
        let (head, source) = decoded(source);
        let buffer = Vec::new();
        Lines { head, source, buffer, line: 0, read_count: 0, is_unread: false, is_terminated: true }
    }

    /// The beginning of the text, for detecting its layout before the first line is read. It can be taken once.
    pub(crate) fn take_head(&mut self) -> Vec<u8> {
        std::mem::take(&mut self.head)
    }

    /// The number of the current line, or of the line at which reading failed.
    pub fn line(&self) -> u64 {
        self.line
    }

    /// Returns `true` if the current line has a line ending. Only the last line can lack one.
    pub fn is_terminated(&self) -> bool {
        self.is_terminated
    }

    /// Advances to the next non-blank line. Returns `false` at the end of the file.
    pub fn advance(&mut self) -> Result<bool, LineError> {
        if std::mem::take(&mut self.is_unread) {
            return Ok(true);
        }
        loop {
            let read = self.read_line();
            self.line = self.read_count;
            if !read? {
                return Ok(false);
            }
            if !self.buffer.trim_ascii().is_empty() {
                return Ok(true);
            }
        }
    }

    /// Like [`Lines::advance`], but returns a line above the size limit in several parts, and does not skip blank ones.
    /// [`Lines::is_terminated`] is `false` until the last part.
    pub fn advance_in_parts(&mut self) -> Result<bool, LineError> {
        if std::mem::take(&mut self.is_unread) {
            return Ok(true);
        }
        self.read_count -= u64::from(!self.is_terminated && !self.buffer.is_empty());
        let read = self.read_line();
        self.line = self.read_count;
        match read {
            Err(LineError::TooLong) => {
                self.is_terminated = self.buffer.ends_with(b"\n");
                Ok(true)
            }
            read => read,
        }
    }

    /// Advances to the next line, even if it is blank, to continue a quoted field. The line number stays at the start
    /// of the row. Returns `false` at the end of the file.
    pub(crate) fn continue_row(&mut self) -> Result<bool, LineError> {
        self.read_line()
    }

    /// Pushes the current line back: the next `advance` returns it again.
    pub fn unread(&mut self) {
        self.is_unread = true;
    }

    /// The bytes of the current line, without its end.
    pub fn bytes(&self) -> &[u8] {
        &self.buffer
    }

    /// The current line, without its end, if it is UTF-8.
    pub fn utf_8(&self) -> Result<&str, Utf8Error> {
        std::str::from_utf8(&self.buffer)
    }

    /// The current line, without its end. If it is not UTF-8 it is decoded as Windows-1252, in which every byte is
    /// valid. Numbers and separators are the same in all code pages, so results do not depend on this.
    pub fn text(&self) -> Cow<'_, str> {
        self.utf_8().map_or_else(|_| windows_1252(&self.buffer), Cow::Borrowed)
    }

    /// Reads the next line into the buffer, even if it is blank. Returns `false` at the end of the file.
    fn read_line(&mut self) -> Result<bool, LineError> {
        self.buffer.clear();
        let mut bounded = self.source.by_ref().take(LINE_BYTES_MAX as u64 + 1);
        let read =
            bounded.read_until(b'\n', &mut self.buffer).map_err(|error| LineError::Source(error.into()));
        if !matches!(read, Ok(0)) {
            self.read_count += 1;
        }
        if read? == 0 {
            return Ok(false);
        }
        if self.buffer.len() > LINE_BYTES_MAX {
            return Err(LineError::TooLong);
        }
        self.is_terminated = self.buffer.pop_if(|byte| *byte == b'\n').is_some();
        self.buffer.pop_if(|byte| *byte == b'\r');
        Ok(true)
    }
}

#[cfg(test)]
mod tests {
    use std::io::{self, BufReader};

    use super::*;

    /// A reader that generates the same row repeatedly.
    struct EndlessRow {
        left_bytes: u64,
    }

    impl Read for EndlessRow {
        fn read(&mut self, target: &mut [u8]) -> io::Result<usize> {
            let row = b"2023-11-16 18:17:03.9799600,4808,10\r\n";
            let size = row.len().min(target.len()).min(self.left_bytes as usize);
            target[..size].copy_from_slice(&row[..size]);
            self.left_bytes -= size as u64;
            Ok(size)
        }
    }

    #[test]
    fn a_200_megabyte_trace_does_not_grow_the_buffer() {
        let source = BufReader::new(EndlessRow { left_bytes: 200_000_000 });
        let mut lines = Lines::new(Box::new(source));
        while lines.advance().unwrap() {}
        assert!(lines.buffer.capacity() < 256, "the buffer grew to {} bytes", lines.buffer.capacity());
    }

    #[test]
    fn an_endless_line_is_rejected_at_the_size_limit() {
        let mut lines = Lines::new(Box::new(BufReader::new(io::repeat(b'7'))));
        assert!(matches!(lines.advance(), Err(LineError::TooLong)));
    }

    #[test]
    fn a_long_line_can_be_read_in_parts() {
        let text = [vec![b'7'; LINE_BYTES_MAX + 10], b"\nnext".to_vec()].concat();
        let (mut lines, mut parts) = (Lines::new(Box::new(&text[..])), Vec::new());
        while lines.advance_in_parts().unwrap() {
            parts.push((lines.line(), lines.bytes().len(), lines.is_terminated()));
        }
        assert_eq!(parts, [(1, LINE_BYTES_MAX + 1, false), (1, 9, true), (2, 4, false)]);
    }

    #[test]
    fn a_late_line_may_be_in_utf_8_or_in_windows_1252() {
        for last in ["5 µs, 3 €".as_bytes(), b"5 \xb5s, 3 \x80"] {
            let text = ["1,2\n".repeat(100_000).as_bytes(), last].concat();
            let mut lines = Lines::new(Box::new(&text[..]));
            while lines.advance().unwrap() && lines.is_terminated() {}
            assert_eq!(lines.text(), "5 µs, 3 €");
        }
    }

    #[test]
    fn an_unread_line_is_returned_again() {
        let mut lines = Lines::new(Box::new(&b"first\nsecond"[..]));
        lines.advance().unwrap();
        lines.unread();
        lines.advance().unwrap();
        assert_eq!(lines.text(), "first");
    }

    #[test]
    fn blank_lines_are_skipped_but_counted() {
        let mut lines = Lines::new(Box::new(&b"\xef\xbb\xbf\r\n\n \nfourth\r\n"[..]));
        lines.advance().unwrap();
        assert_eq!((&*lines.text(), lines.line()), ("fourth", 4));
    }
}
