//! The reasons why one file cannot be read. A message never quotes the file, whose text may be a prompt.

use std::fmt::Display;
use std::io::ErrorKind;

use ceiling_tables::source::SourceError;
use ceiling_tables::{LINE_BYTES_MAX, LineError, TableDefect};

use super::documents::{Broken, DOCUMENT_BYTES_MAX, Flaw, VALUE_COUNT_MAX};
use crate::error::ImportError;

pub(super) type FileResult<T = ()> = Result<T, FileError>;

/// An error without the name of its file.
#[derive(Debug)]
pub(super) struct FileError {
    pub(super) message: String,
    pub(super) help: String,
    /// Whether the file may be skipped in a directory.
    pub(super) is_skippable: bool,
    /// Whether it seems to be no recording at all.
    pub(super) is_foreign: bool,
}

impl FileError {
    pub(super) fn new(message: impl Into<String>, help: impl Into<String>) -> FileError {
        FileError { message: message.into(), help: help.into(), is_skippable: false, is_foreign: false }
    }

    pub(super) fn foreign(message: impl Into<String>, help: impl Into<String>) -> FileError {
        FileError { is_foreign: true, ..FileError::unreadable(message, help) }
    }

    /// The error of a file that may have data, in a form that cannot be read.
    pub(super) fn unreadable(message: impl Into<String>, help: impl Into<String>) -> FileError {
        FileError::new(message, help).skippable()
    }

    pub(super) fn skippable(self) -> FileError {
        FileError { is_skippable: true, ..self }
    }

    /// The error of a container, such as "the zip archive".
    pub(super) fn damaged(container: &str) -> FileError {
        FileError::new(format!("{container} is truncated or damaged"), DAMAGED_HELP)
    }

    /// Starts the message with a `context`, such as "line 3".
    pub(super) fn after(self, context: &str) -> FileError {
        FileError { message: format!("{context}: {}", self.message), ..self }
    }

    pub(super) fn at_line(self, line: u64) -> FileError {
        self.after(&format!("line {line}"))
    }

    pub(super) fn at(self, file: impl Display) -> ImportError {
        ImportError::File { file: file.to_string(), message: self.message, help: self.help }
    }
}

const DAMAGED_HELP: &str = "unpack the file with its own tool, or download it again";

impl From<SourceError> for FileError {
    fn from(error: SourceError) -> FileError {
        match &error {
            SourceError::Unreadable(cause) if cause.kind() == ErrorKind::Other => {
                FileError::new(cause.to_string(), DAMAGED_HELP)
            }
            SourceError::Unreadable(cause) if cause.kind() == ErrorKind::Unsupported => {
                FileError::unreadable(error.to_string(), "unpack the file, or save its data as JSON or CSV")
            }
            _ => FileError::new(error.to_string(), error.help()),
        }
    }
}

impl From<LineError> for FileError {
    fn from(error: LineError) -> FileError {
        match error {
            LineError::Source(error) => error.into(),
            LineError::TooLong => FileError::new(
                format!("a row is longer than {} MiB", LINE_BYTES_MAX >> 20),
                "export the table without its longest columns, such as inputs and outputs",
            ),
        }
    }
}

impl From<TableDefect> for FileError {
    fn from(defect: TableDefect) -> FileError {
        match defect {
            TableDefect::Line(error) => error.into(),
            TableDefect::Empty | TableDefect::NoHeader { .. } => {
                FileError::new("the table has no header", "put the names of the columns in its first row")
            }
            TableDefect::OpenQuote => FileError::new(
                "a double quote is opened and never closed",
                "close or remove the quote, and check whether the file is truncated",
            ),
            TableDefect::WrongFieldCount { found, expected, .. } => FileError::new(
                format!("a row has {found} fields where the header has {expected}"),
                "put double quotes around any field that contains the separator",
            ),
        }
    }
}

impl From<Broken> for FileError {
    fn from(Broken { line, flaw }: Broken) -> FileError {
        let (cause, help) = match flaw {
            Flaw::Syntax(cause) => (format!("invalid JSON: {cause}"), "correct that line"),
            Flaw::Truncated => (
                "the JSON document that starts here has no end; it is truncated".into(),
                "export the file again",
            ),
            Flaw::NotJson => ("expected a JSON object".to_owned(), "write one JSON object per line"),
            Flaw::EscapedLineBreak => (
                "JSON documents are separated by the two characters `\\n` instead of a line break".to_owned(),
                "make the exporter write a real line break, or repair the file: sed 's/}\\\\n{/}\\n{/g'",
            ),
            Flaw::TooLarge => {
                let mib = DOCUMENT_BYTES_MAX >> 20;
                let millions = VALUE_COUNT_MAX / 1_000_000;
                let limit = format!(
                    "{mib} MiB, and about {millions} million values outside its list of spans or jobs"
                );
                let help = "export the data as JSON lines, as several files, or with fewer details";
                (format!("the JSON document is too large: the limit is {limit}"), help)
            }
        };
        FileError::new(cause, help).at_line(line)
    }
}
