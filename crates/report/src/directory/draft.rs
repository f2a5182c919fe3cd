//! The new contents of one file, complete on the disk and ready to take its name.

use std::fs::{self, File, Metadata};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::time::Duration;

use tempfile::TempPath;

use super::file::{is_stream, or_current};

const PREFIX: &str = ".ceiling-";
const SUFFIX: &str = ".draft";

/// Paths that refer to stdout.
const STDOUT: [&str; 3] = ["/dev/stdout", "/dev/fd/1", "/proc/self/fd/1"];

/// A draft of this age belongs to a killed process. Writing takes seconds, but a suspended process or a sleeping machine
/// can stretch that to hours, and a lock does not reach the other machines of a network file system.
const ABANDONED_AFTER: Duration = Duration::from_secs(24 * 60 * 60);

/// What happens to a link at the path of a draft.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Link {
    /// The file that it leads to gets the new contents.
    Followed,
    /// A new file takes its place, and the file that it leads to is unchanged.
    Replaced,
}

pub(super) struct Draft<'b> {
    path: PathBuf,
    bytes: &'b [u8],
    /// The temporary file, or `None` if `path` must be written in place.
    copy: Option<TempPath>,
}

impl<'b> Draft<'b> {
    /// Prepares `bytes` for `path`. An existing file keeps its mode. Only its owner can read a new one that `is_private`.
    pub(super) fn of(path: &Path, bytes: &'b [u8], link: Link, is_private: bool) -> io::Result<Self> {
        if is_stream(path) && link == Link::Followed {
            return Ok(Draft { path: path.to_owned(), bytes, copy: None });
        }
        let follows = link == Link::Followed;
        let path = match follows && path.is_symlink() {
            true => target_of(path)?,
            false => path.to_owned(),
        };
        let old = path.symlink_metadata().ok().filter(Metadata::is_file);
        let is_shared = follows && old.as_ref().is_some_and(has_other_names);
        let copy = match (!is_shared).then(|| temporary_copy(&path, bytes, old.as_ref(), is_private)) {
            // The directory is not writable, but the file may be.
            Some(Err(error)) if old.is_some() && is_of_directory(&error) => None,
            copy => copy.transpose()?,
        };
        if copy.is_none() {
            // Detect a permission error before any file changes.
            File::options().write(true).open(&path)?;
        }
        Ok(Draft { path, bytes, copy })
    }

    /// Removes the drafts that killed processes have left next to this one. Their age is measured against this draft, so
    /// only the file system's clock matters.
    pub(super) fn remove_abandoned(&self) {
        let modified = |path: &Path| path.symlink_metadata().and_then(|metadata| metadata.modified()).ok();
        let Some(now) = self.copy.as_deref().and_then(modified) else { return };
        let is_old = |path: &Path| {
            modified(path).is_some_and(|then| now.duration_since(then).is_ok_and(|age| age > ABANDONED_AFTER))
        };
        for entry in fs::read_dir(directory_of(&self.path)).into_iter().flatten().flatten() {
            let name = entry.file_name().to_string_lossy().into_owned();
            if name.starts_with(PREFIX) && name.ends_with(SUFFIX) && is_old(&entry.path()) {
                // A leftover hidden file is harmless.
                let _ = fs::remove_file(entry.path());
            }
        }
    }

    /// Gives the file its new contents. A closed pipe counts as success.
    pub(super) fn commit(self) -> io::Result<()> {
        if let Some(copy) = self.copy {
            let Err(error) = copy.persist(&self.path).map_err(io::Error::from) else { return Ok(()) };
            let is_mount_point = self.path.is_file() && !self.path.is_symlink() && is_of_directory(&error);
            if !is_mount_point {
                return Err(error);
            }
        }
        match write_in_place(&self.path, self.bytes) {
            Err(error) if error.kind() == io::ErrorKind::BrokenPipe => Ok(()),
            written => written,
        }
    }
}

/// The file that a symbolic link leads to, which need not exist.
fn target_of(link: &Path) -> io::Result<PathBuf> {
    match link.canonicalize() {
        Err(error) if error.kind() == io::ErrorKind::NotFound => {
            let next = directory_of(link).join(link.read_link()?);
            if next.is_symlink() { target_of(&next) } else { Ok(next) }
        }
        target => target,
    }
}

fn directory_of(path: &Path) -> &Path {
    or_current(path.parent().unwrap_or(path))
}

#[cfg(unix)]
fn has_other_names(metadata: &Metadata) -> bool {
    std::os::unix::fs::MetadataExt::nlink(metadata) > 1
}

#[cfg(not(unix))]
fn has_other_names(_metadata: &Metadata) -> bool {
    false
}

/// Whether the error concerns the directory, so that writing the file in place might still work.
fn is_of_directory(error: &io::Error) -> bool {
    use io::ErrorKind::{CrossesDevices, PermissionDenied, ReadOnlyFilesystem, ResourceBusy};
    matches!(error.kind(), PermissionDenied | ReadOnlyFilesystem | ResourceBusy | CrossesDevices)
}

fn temporary_copy(
    path: &Path,
    bytes: &[u8],
    old: Option<&Metadata>,
    is_private: bool,
) -> io::Result<TempPath> {
    let mut options = File::options();
    options.write(true).create_new(true);
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, if is_private { 0o600 } else { 0o666 });
    #[cfg(not(unix))]
    let _ = is_private;
    // Unlike `tempfile_in`, this leaves the name of the draft out of an error.
    let mut builder = tempfile::Builder::new();
    let made = builder.prefix(PREFIX).suffix(SUFFIX).make_in(directory_of(path), |path| options.open(path));
    let (mut file, copy) = made?.into_parts();
    if let Some(old) = old {
        // Not every file system has modes.
        let _ = file.set_permissions(old.permissions());
    }
    file.write_all(bytes)?;
    file.sync_all()?;
    Ok(copy)
}

fn write_in_place(path: &Path, bytes: &[u8]) -> io::Result<()> {
    if STDOUT.iter().any(|stdout| path == Path::new(stdout)) {
        // Reopening stdout would overwrite it from the start if it is redirected to a file.
        let mut stdout = io::stdout().lock();
        return stdout.write_all(bytes).and_then(|()| stdout.flush());
    }
    File::options().write(true).truncate(true).open(path)?.write_all(bytes)
}
