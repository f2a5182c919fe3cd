//! Store error: a run cache that cannot be written or read, and what to do about it.

use std::io;
use std::path::PathBuf;

use crate::report::reason;

/// A folder in which runs cannot be kept, or not be read.
#[derive(Debug, thiserror::Error)]
#[error("{}: finished runs cannot be {done}: {}", path.display(), reason(source))]
pub struct StoreError {
    pub(super) path: PathBuf,
    /// What cannot be done with finished runs: "kept" or "read".
    pub(super) done: &'static str,
    pub(super) source: io::Error,
}

impl StoreError {
    /// Whether the folder may not be written to, whatever room its disk has.
    pub fn is_forbidden(&self) -> bool {
        matches!(self.source.kind(), io::ErrorKind::PermissionDenied | io::ErrorKind::ReadOnlyFilesystem)
    }

    /// What to do about it.
    pub fn help(&self) -> &'static str {
        match self.source.kind() {
            io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded | io::ErrorKind::FileTooLarge => {
                "make room, or choose a folder on another disk with `--out DIR`"
            }
            io::ErrorKind::NotADirectory | io::ErrorKind::AlreadyExists => {
                "a file stands where a folder is needed: move it, or choose another place with `--out DIR`"
            }
            _ => "choose a folder that you may write to with `--out DIR`",
        }
    }
}
