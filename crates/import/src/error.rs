//! Import errors and their help texts.

use std::fmt::Display;

use thiserror::Error;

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
    /// No format has the given name.
    #[error("{0}")]
    UnknownFormat(String),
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
    /// Unused, because the backtest needs no temporary file. The documentation of 0.6.0 shows the variant.
    #[error("cannot write a temporary file for the forecast: {0}")]
    TemporaryFile(String),
    /// Queries have no column with the given name.
    #[error("unknown column `{0}`; queries have embedding, text and label")]
    UnknownQueryColumn(String),
}

impl ImportError {
    pub(crate) fn file(file: impl Display, message: impl Display, help: &str) -> ImportError {
        ImportError::File { file: file.to_string(), message: message.to_string(), help: help.to_owned() }
    }

    /// Returns advice on how to fix the error.
    pub fn help(&self) -> Option<&str> {
        Some(match self {
            Self::File { help, .. } => help,
            Self::NothingUsed { .. } => {
                "make sure that each job or span has a start and an end or a duration; in a table, name their columns, as in `--column started=timestamp --column duration=latency_ms`"
            }
            Self::HardlyUsed { .. } => {
                "fix the skipped entries, or select other columns, such as `--column ended=DONE`"
            }
            Self::TemporaryFile(_) => "free some disk space, or set `TMPDIR` to another directory",
            Self::Scenario(_) | Self::UnknownFormat(_) | Self::UnknownQueryColumn(_) => return None,
        })
    }
}
