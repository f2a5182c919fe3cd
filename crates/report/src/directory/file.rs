//! Writes a file, or a group of related files, atomically. Also appends to files.

use std::fs::{self, OpenOptions};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use tempfile::NamedTempFile;

use super::output_directory::{OutputFile, new_file_in};
#[cfg(feature = "files")]
use super::version::Unchanged;
use super::version::saved_if_same;

/// Paths that refer to stdout.
const STDOUT: [&str; 3] = ["/dev/stdout", "/dev/fd/1", "/proc/self/fd/1"];

/// Writes `bytes` to `path`, replacing any existing file atomically. Links, pipes, devices and files that are mounted
/// into a container are written in place instead. A closed pipe counts as success. A page, plan or chart that differs
/// from the saved one only in the version keeps that version.
///
/// # Errors
/// Fails if the file cannot be written. An existing file is then unchanged, unless it was written in place.
pub fn write_file(path: &Path, bytes: &[u8]) -> io::Result<()> {
    match write_or_replace(path, bytes) {
        Err(error) if error.kind() == io::ErrorKind::BrokenPipe => Ok(()),
        outcome => outcome,
    }
}

fn write_or_replace(path: &Path, bytes: &[u8]) -> io::Result<()> {
    if STDOUT.iter().any(|stdout| path == Path::new(stdout)) {
        // Reopening stdout would overwrite it from the start if it is redirected to a file.
        let mut stdout = io::stdout().lock();
        return stdout.write_all(bytes).and_then(|()| stdout.flush());
    }
    let saved = saved_if_same(path, bytes);
    Staged::of(path.to_owned(), saved.as_deref().unwrap_or(bytes))?.commit()
}

impl OutputFile {
    /// Writes the file at `path` and its `companions` in the same directory, and removes the `stale` files.
    ///
    /// All files are staged before any is replaced. The file at `path` is removed first and written last, so it never
    /// appears together with the companions of another run. Files that differ only in the version keep it.
    #[cfg(feature = "files")]
    pub fn write_beside(
        companions: &[OutputFile],
        path: &Path,
        bytes: &[u8],
        stale: &[PathBuf],
    ) -> Result<(), (PathBuf, io::Error)> {
        let unchanged = Unchanged::among(companions, path.parent().unwrap_or(Path::new("")));
        let saved = saved_if_same(path, bytes);
        let all = companions.iter().map(|file| (path.with_file_name(&file.name), unchanged.bytes_of(file)));
        let all = all.chain([(path.to_owned(), saved.as_deref().unwrap_or(bytes))]);
        let staged = all.map(|(path, bytes)| Staged::of(path.clone(), bytes).map_err(|error| (path, error)));
        let staged: Vec<Staged> = staged.collect::<Result<_, _>>()?;
        remove_or_truncate(path).map_err(|error| (path.to_owned(), error))?;
        for path in stale {
            let _ = fs::remove_file(path);
        }
        staged.into_iter().try_for_each(|mut file| file.commit().map_err(|error| (file.path, error)))
    }
}

/// A file that is ready to be moved to `path`.
struct Staged<'b> {
    path: PathBuf,
    bytes: &'b [u8],
    /// The temporary file, or `None` if the target must be written in place.
    copy: Option<NamedTempFile>,
}

impl<'b> Staged<'b> {
    fn of(path: PathBuf, bytes: &'b [u8]) -> io::Result<Self> {
        let old = path.symlink_metadata().ok();
        let copy =
            old.as_ref().is_none_or(is_replaceable).then(|| temporary_copy(&path, bytes, old.as_ref()));
        let copy = match copy {
            // The directory is not writable, but the file may be.
            Some(Err(error)) if old.is_some() && is_directory_error(&error) => None,
            copy => copy.transpose()?,
        };
        // Detect a permission error before anything changes. Pipes are not probed, because their reader would see EOF.
        if copy.is_none() && (path.is_file() || path.is_dir() || !path.exists()) {
            OpenOptions::new().write(true).open(&path)?;
        }
        Ok(Staged { path, bytes, copy })
    }

    fn commit(&mut self) -> io::Result<()> {
        let Some(copy) = self.copy.take() else { return write_in_place(&self.path, self.bytes) };
        match copy.persist(&self.path).map_err(io::Error::from) {
            // The file is a mount point.
            Err(error) if self.path.exists() && is_directory_error(&error) => {
                write_in_place(&self.path, self.bytes)
            }
            outcome => outcome.map(drop),
        }
    }
}

/// Removes a file, or truncates it if it must be written in place.
#[cfg(feature = "files")]
fn remove_or_truncate(path: &Path) -> io::Result<()> {
    let is_removed =
        path.symlink_metadata().is_ok_and(|old| is_replaceable(&old)) && fs::remove_file(path).is_ok();
    if is_removed || !path.is_file() { Ok(()) } else { write_in_place(path, b"") }
}

/// Returns `true` for a regular file without other hard links, which a rename can replace safely.
#[cfg(unix)]
fn is_replaceable(metadata: &fs::Metadata) -> bool {
    use std::os::unix::fs::MetadataExt;
    metadata.is_file() && metadata.nlink() == 1
}

#[cfg(not(unix))]
fn is_replaceable(metadata: &fs::Metadata) -> bool {
    metadata.is_file()
}

/// Returns `true` if the error concerns the directory, so that writing the file in place might still work.
fn is_directory_error(error: &io::Error) -> bool {
    matches!(
        error.kind(),
        io::ErrorKind::PermissionDenied | io::ErrorKind::ResourceBusy | io::ErrorKind::CrossesDevices
    )
}

fn temporary_copy(path: &Path, bytes: &[u8], old: Option<&fs::Metadata>) -> io::Result<NamedTempFile> {
    let mut file = new_file_in(path.parent())?;
    file.write_all(bytes)?;
    if let Some(old) = old {
        file.as_file().set_permissions(old.permissions())?;
    }
    Ok(file)
}

fn write_in_place(path: &Path, bytes: &[u8]) -> io::Result<()> {
    OpenOptions::new().write(true).truncate(true).open(path)?.write_all(bytes)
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

#[cfg(all(test, unix))]
mod tests {
    use std::os::unix::fs::{MetadataExt, PermissionsExt, symlink};

    use super::*;

    #[test]
    fn a_companion_that_cannot_be_written_leaves_all_files_unchanged() {
        let directory = tempfile::tempdir().expect("a temporary directory");
        let [main, first, second] = ["main", "first", "second"].map(|name| directory.path().join(name));
        let file = |name: &str, text: &str| OutputFile { name: name.to_owned(), bytes: text.into() };
        OutputFile::write_beside(&[file("first", "old")], &main, b"old", &[]).expect("the write succeeds");
        fs::create_dir(&second).expect("a directory with the name of a file");
        let outcome =
            OutputFile::write_beside(&[file("first", "new"), file("second", "new")], &main, b"new", &[]);
        assert_eq!(outcome.expect_err("the directory blocks the write").0, second);
        assert_eq!(
            [main, first].map(|path| fs::read_to_string(path).expect("the path exists")),
            ["old", "old"]
        );
        assert_eq!(fs::read_dir(directory.path()).expect("the path exists").count(), 3);
    }

    #[test]
    fn symlinks_and_hard_links_are_written_in_place() {
        let directory = tempfile::tempdir().expect("a temporary directory");
        let [real, link, twin] = ["real", "link", "twin"].map(|name| directory.path().join(name));
        fs::write(&real, "a longer text of before").expect("a file");
        symlink("real", &link).expect("a symlink");
        write_file(&link, b"new").expect("the write succeeds");
        assert!(link.is_symlink());
        assert_eq!(fs::read(&real).expect("the path exists"), b"new");
        fs::hard_link(&real, &twin).expect("a hard link");
        write_file(&twin, b"newer").expect("the write succeeds");
        assert_eq!(fs::read(&real).expect("the path exists"), b"newer");
    }

    #[test]
    fn a_file_is_replaced_and_keeps_its_mode() {
        let directory = tempfile::tempdir().expect("a temporary directory");
        let path = directory.path().join("report.md");
        fs::write(&path, "old").expect("a file");
        fs::set_permissions(&path, fs::Permissions::from_mode(0o640)).expect("the test owns the path");
        let identity = || fs::metadata(&path).expect("the path exists").ino();
        let before = identity();
        write_file(&path, b"new").expect("the write succeeds");
        assert_ne!(identity(), before, "the file is replaced, so readers of the old one are not disturbed");
        assert_eq!(fs::metadata(&path).expect("the path exists").permissions().mode() & 0o777, 0o640);
        assert_eq!(fs::read_dir(directory.path()).expect("the path exists").count(), 1);
    }
}
