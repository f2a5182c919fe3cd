//! Why files cannot be written, and what to do about it.

use std::io::{self, ErrorKind};
use std::path::PathBuf;

use ceiling_numbers::counted;
use ceiling_tables::reason;

use super::file_type::FileType;

/// An error of a [`Destination`](super::destination::Destination).
#[derive(Debug, thiserror::Error)]
pub enum OutputError {
    /// The file exists, and the user has not allowed replacing it.
    #[error("{} already exists", .0.display())]
    Exists(PathBuf),
    /// The file has the name of an output, but the user has not named it, and it is not an earlier output.
    #[error("refusing to overwrite {}, which ceiling does not recognize as its own", .0.display())]
    Foreign(PathBuf),
    /// Several files are foreign: this one, and this many others.
    #[error("refusing to overwrite {} and {}, which ceiling does not recognize as its own", .0.display(), counted(*.1, "other file"))]
    SeveralForeign(PathBuf, usize),
    /// The user has named a file of another type.
    #[error("refusing to overwrite {}, which is not {}", .0.display(), .1.description())]
    WrongType(PathBuf, FileType),
    /// The file is also an input.
    #[error("{} is an input, and the results could overwrite it", .0.display())]
    Input(PathBuf),
    /// The output directory is not usable.
    #[error("{}: {action}: {}", path.display(), reason(source))]
    Directory {
        /// The directory.
        path: PathBuf,
        /// What has failed.
        action: &'static str,
        /// The underlying error.
        source: io::Error,
    },
    /// A file cannot be written.
    #[error("cannot write {}: {}", .0.display(), reason(.1))]
    File(PathBuf, #[source] io::Error),
}

impl OutputError {
    /// The kind of the underlying error. A collision with an existing file is `AlreadyExists`.
    pub fn kind(&self) -> ErrorKind {
        match self {
            OutputError::Directory { source, .. } | OutputError::File(_, source) => source.kind(),
            _ => ErrorKind::AlreadyExists,
        }
    }

    /// A hint on how to fix the error. `option` chooses the output, as `--out DIR` does.
    pub fn help(&self, option: Option<&str>) -> String {
        let with = option.map(|option| format!(" with `{option}`")).unwrap_or_default();
        let other = if option.is_some() { format!("another path{with}") } else { "another name".to_owned() };
        match (self, self.kind()) {
            (OutputError::Exists(_), _) => format!("choose {other}, or overwrite it with `--force`"),
            (OutputError::Foreign(_), _) if option.is_none() => "move the file away".to_owned(),
            (OutputError::Foreign(_) | OutputError::WrongType(..), _) => {
                format!("choose {other}, or move the file away")
            }
            (OutputError::SeveralForeign(..), _) => format!("choose {other}, or move the files away"),
            (OutputError::Input(_), _) => format!("choose {other}, or rename the file"),
            (_, ErrorKind::StorageFull | ErrorKind::QuotaExceeded | ErrorKind::FileTooLarge) => {
                format!("free some disk space, or choose a path on another disk{with}")
            }
            (_, ErrorKind::ResourceBusy) => {
                format!("close the program that has the file open, or choose {other}")
            }
            (_, ErrorKind::WouldBlock) => format!("wait until that process has ended, or choose {other}"),
            (OutputError::Directory { .. }, ErrorKind::NotADirectory) => {
                format!("part of the path is a file, not a directory; choose {other}")
            }
            (OutputError::Directory { .. }, _) => format!("choose a writable directory{with}"),
            (OutputError::File(..), _) => format!("choose a writable path{with}"),
        }
    }
}

impl From<OutputError> for io::Error {
    fn from(error: OutputError) -> io::Error {
        match error {
            OutputError::Directory { source, .. } | OutputError::File(_, source) => source,
            collision => io::Error::new(ErrorKind::AlreadyExists, collision),
        }
    }
}
