//! The error for a run cache that cannot be written or read.

use std::io;
use std::path::PathBuf;

use ceiling_tables::reason;

/// A directory in which runs cannot be cached, or from which they cannot be read.
#[derive(Debug, thiserror::Error)]
#[error("{}: finished runs cannot be {done}: {}", path.display(), reason(source))]
pub struct StoreError {
    pub(super) path: PathBuf,
    /// The failed operation, as a participle: "cached" or "read".
    pub(super) done: &'static str,
    pub(super) source: io::Error,
}

impl StoreError {
    /// Returns `true` if the cause is missing permission or a read-only file system.
    pub fn is_forbidden(&self) -> bool {
        matches!(self.source.kind(), io::ErrorKind::PermissionDenied | io::ErrorKind::ReadOnlyFilesystem)
    }

    /// A hint on how to fix the error.
    pub fn help(&self) -> &'static str {
        match self.source.kind() {
            io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded | io::ErrorKind::FileTooLarge => {
                "free some disk space, or choose a directory on another disk with `--out DIR`"
            }
            io::ErrorKind::NotADirectory | io::ErrorKind::AlreadyExists => {
                "part of the path is a file, not a directory; move it, or choose another path with \
                     `--out DIR`"
            }
            _ => "choose a writable directory with `--out DIR`",
        }
    }
}
