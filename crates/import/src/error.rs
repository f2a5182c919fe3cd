//! Error: why a record cannot be imported, and what to do about it.

use ceiling_core::quantities::did_you_mean;
use ceiling_tables::internal::LINE_BYTES_MAX;
use ceiling_tables::internal::LineError;
use ceiling_tables::internal::TableDefect;
use ceiling_tables::internal::excerpt;
use thiserror::Error;

use super::formats::{DOCUMENT_BYTES_MAX, NamedColumn, job_column_names};

/// Why a record cannot be imported.
#[derive(Debug, Error)]
#[non_exhaustive]
pub enum ImportError {
    /// A file cannot be read, or is in no format that is known.
    #[error("{file}: {message}")]
    File {
        /// Its name.
        file: String,
        /// What is wrong.
        message: String,
        /// What to do about it.
        help: String,
    },
    /// Nothing that was read tells of finished work.
    #[error("nothing of what was read tells how long work takes: {counts}")]
    NothingUsed {
        /// What became of it.
        counts: String,
    },
    /// So little of what was read can be used that a scenario of it would mislead.
    #[error("hardly anything of what was read can be used: {counts}")]
    HardlyUsed {
        /// What became of it.
        counts: String,
    },
    /// The scenario that was made of it cannot be run.
    #[error("the scenario that was made of it cannot be run: {0}")]
    Scenario(String),
    /// The times that the forecast draws from cannot be written.
    #[error("cannot write a temporary file for the forecast: {0}")]
    TemporaryFile(String),
}

impl ImportError {
    /// What to do about it.
    pub fn help(&self) -> Option<&str> {
        match self {
            ImportError::File { help, .. } => Some(help),
            ImportError::NothingUsed { .. } => Some("a job or span needs a beginning and an end"),
            ImportError::HardlyUsed { .. } => {
                Some("correct what most of it lacks, or name other columns, such as `--column ended=DONE`")
            }
            ImportError::Scenario(_) => None,
            ImportError::TemporaryFile(_) => Some("make room, or name another folder for it in `TMPDIR`"),
        }
    }

    pub(super) fn of_line(file: &str, error: LineError) -> Self {
        let (message, help) = match error {
            LineError::Source(error) => (error.to_string(), error.help()),
            LineError::TooLong => (
format!("a line is longer than {} MiB, or a JSON document longer than {} MiB", LINE_BYTES_MAX >> 20, DOCUMENT_BYTES_MAX >> 20),
"spread JSON over lines with `python3 -m json.tool FILE > lines.json`; export a larger document \
                 as several files".to_owned(),
            ),
        };
        ImportError::File { file: file.to_owned(), message, help }
    }

    pub(super) fn of_table(file: &str, defect: TableDefect, named: &[NamedColumn]) -> Self {
        let (message, help) = match defect {
            TableDefect::Line(error) => return ImportError::of_line(file, error),
            TableDefect::Empty => {
                ("the file is empty".to_owned(), "give a log with at least one job".to_owned())
            }
            TableDefect::OpenQuote => (
                "a double quote is opened and never closed".to_owned(),
                "close it, or remove it; the file may also have been cut".to_owned(),
            ),
            TableDefect::WrongFieldCount { found, expected, .. } => (
                format!("a row has {found} fields where the header has {expected}"),
                "a field that holds a separator stands in double quotes".to_owned(),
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
                        "this is no job log: no column tells when jobs began or ended ({})",
                        names.join(", ")
                    ),
                    format!(
                        "name them, such as `--column started=BEGAN --column ended=DONE`; known are {known}"
                    ),
                )
            }
        };
        ImportError::File { file: file.to_owned(), message, help }
    }
}

/// The first column that was named and is not there.
fn missing<'n>(names: &[String], named: &'n [NamedColumn]) -> Option<&'n str> {
    let is_there = |name: &str| names.iter().any(|own| own.trim().eq_ignore_ascii_case(name.trim()));
    named.iter().map(|(_, name)| name.as_str()).find(|name| !is_there(name))
}
