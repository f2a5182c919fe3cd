//! Import errors and their help texts.

use ceiling_core::quantities::did_you_mean;
use ceiling_tables::internal::LINE_BYTES_MAX;
use ceiling_tables::internal::LineError;
use ceiling_tables::internal::TableDefect;
use ceiling_tables::internal::excerpt;
use thiserror::Error;

use super::formats::{DOCUMENT_BYTES_MAX, NamedColumn, job_column_names};

/// The reason why an import failed.
#[derive(Debug, Error)]
#[non_exhaustive]
pub enum ImportError {
    /// A file cannot be read, or has an unknown format.
    #[error("{file}: {message}")]
    File {
        /// The name of the file.
        file: String,
        /// The description of the problem.
        message: String,
        /// Advice on how to fix it.
        help: String,
    },
    /// The input contains no finished work.
    #[error("the input contains no finished work with a duration: {counts}")]
    NothingUsed {
        /// The numbers of entries that were read, used and skipped, as text.
        counts: String,
    },
    /// So few entries are usable that a scenario based on them would be misleading.
    #[error("too few entries in the input are usable: {counts}")]
    HardlyUsed {
        /// The numbers of entries that were read, used and skipped, as text.
        counts: String,
    },
    /// The generated scenario cannot be run.
    #[error("the generated scenario cannot be run: {0}")]
    Scenario(String),
    /// Unused, because the backtest needs no temporary file. The variant remains for compatibility.
    #[error("cannot write a temporary file for the forecast: {0}")]
    TemporaryFile(String),
}

impl ImportError {
    /// Returns advice on how to fix the error.
    pub fn help(&self) -> Option<&str> {
        match self {
            ImportError::File { help, .. } => Some(help),
            ImportError::NothingUsed { .. } => {
                Some("make sure that each job or span has a start time and an end time")
            }
            ImportError::HardlyUsed { .. } => {
                Some("fix the skipped entries, or select other columns, such as `--column ended=DONE`")
            }
            ImportError::Scenario(_) => None,
            ImportError::TemporaryFile(_) => {
                Some("free some disk space, or set `TMPDIR` to another directory")
            }
        }
    }

    pub(super) fn of_line(file: &str, error: LineError) -> Self {
        let (message, help) = match error {
            LineError::Source(error) => (error.to_string(), error.help()),
            LineError::TooLong => (
format!(
                    "a line is longer than {} MiB, or a JSON document is larger than {} MiB",
                    LINE_BYTES_MAX >> 20,
                    DOCUMENT_BYTES_MAX >> 20
                ),
"break the JSON into lines with `python3 -m json.tool FILE > lines.json`, or export a larger document \
     as several files".to_owned(),
            ),
        };
        ImportError::File { file: file.to_owned(), message, help }
    }

    pub(super) fn of_table(file: &str, table_error: TableDefect, named: &[NamedColumn]) -> Self {
        let (message, help) = match table_error {
            TableDefect::Line(error) => return ImportError::of_line(file, error),
            TableDefect::Empty => {
                ("the file is empty".to_owned(), "use a log with at least one job".to_owned())
            }
            TableDefect::OpenQuote => (
                "a double quote is opened and never closed".to_owned(),
                "close or remove the quote, and check whether the file is truncated".to_owned(),
            ),
            TableDefect::WrongFieldCount { found, expected, .. } => (
                format!("a row has {found} fields where the header has {expected}"),
                "put double quotes around any field that contains the separator".to_owned(),
            ),
            TableDefect::NoHeader { names } if missing(&names, named).is_some() => {
                let missing = missing(&names, named).unwrap_or_default();
                let names: Vec<&str> =
                    names.iter().map(String::as_str).filter(|name| !name.is_empty()).collect();
                (format!("there is no column `{}`", excerpt(missing)), did_you_mean(missing, &names))
            }
            TableDefect::NoHeader { names } => {
                let names = names.iter().filter(|name| !name.is_empty());
                let names: Vec<String> = names.map(|name| excerpt(name)).collect();
                let known = job_column_names().join(", ");
                (
                    format!(
                        "the file is not a job log: none of its columns ({}) is recognized as a start \
                             or end time",
                        names.join(", ")
                    ),
                    format!(
                        "map the columns, such as `--column started=BEGAN --column ended=DONE`; you \
                             can map {known}"
                    ),
                )
            }
        };
        ImportError::File { file: file.to_owned(), message, help }
    }
}

/// Returns the first header name given with `--column` that the file does not have.
fn missing<'n>(names: &[String], named: &'n [NamedColumn]) -> Option<&'n str> {
    let exists = |name: &str| names.iter().any(|header| header.trim().eq_ignore_ascii_case(name.trim()));
    named.iter().map(|(_, name)| name.as_str()).find(|name| !exists(name))
}
