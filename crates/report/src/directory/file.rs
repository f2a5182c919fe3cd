//! The contents of an output file, and plain operations on paths.

use std::fs::{self, OpenOptions};
use std::io::{self, Write};
use std::path::Path;

/// A file to write.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OutputFile {
    /// The name of the file in its directory.
    pub name: String,
    /// The contents.
    pub bytes: Vec<u8>,
}

impl OutputFile {
    /// A file with this name and these contents.
    pub fn new(name: impl Into<String>, bytes: impl Into<Vec<u8>>) -> OutputFile {
        OutputFile { name: name.into(), bytes: bytes.into() }
    }

    /// The file at `path`.
    pub fn at(path: &Path, bytes: impl Into<Vec<u8>>) -> OutputFile {
        OutputFile::new(name_of(path), bytes)
    }
}

pub(super) fn name_of(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

/// Whether `path` is a pipe, a device, or an open stream of this process, even one that is redirected to a file.
pub fn is_stream(path: &Path) -> bool {
    ["/dev/stdout", "/dev/stderr", "/dev/fd", "/proc/self/fd"].iter().any(|name| path.starts_with(name))
        || fs::metadata(path).is_ok_and(|metadata| !metadata.is_file() && !metadata.is_dir())
}

/// Whether both paths lead to the same existing file.
pub fn is_same_file(path: &Path, other: &Path) -> bool {
    #[cfg(unix)]
    let identity = |path: &Path| {
        use std::os::unix::fs::MetadataExt;
        fs::metadata(path).ok().map(|metadata| (metadata.dev(), metadata.ino()))
    };
    #[cfg(not(unix))]
    let identity = |path: &Path| path.canonicalize().ok();
    identity(path).is_some_and(|one| Some(one) == identity(other))
}

/// Whether `path` exists, even as a broken link.
pub(super) fn entry_exists(path: &Path) -> bool {
    path.symlink_metadata().is_ok()
}

/// `directory`, or `.` for the empty parent of a bare file name.
pub(super) fn or_current(directory: &Path) -> &Path {
    if directory.as_os_str().is_empty() { Path::new(".") } else { directory }
}

/// Appends `text` to the file at `path`, creating it if necessary. Several programs may append to the same file.
///
/// # Errors
/// Fails if the file cannot be written.
pub fn append_to_file(path: &Path, text: &str) -> io::Result<()> {
    OpenOptions::new().create(true).append(true).open(path)?.write_all(text.as_bytes())
}

/// Returns the size of the file at `path` in bytes, or 0 if it does not exist.
pub fn byte_count(path: &Path) -> u64 {
    fs::metadata(path).map_or(0, |metadata| metadata.len())
}
