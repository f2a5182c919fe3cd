//! File: writes a file, or several that belong together, completely or not at all, or appends to one.

use std::fs::{self, OpenOptions};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use tempfile::NamedTempFile;

use super::{OutputFile, new_file_in};

/// Names of the standard output.
const STDOUT: [&str; 3] = ["/dev/stdout", "/dev/fd/1", "/proc/self/fd/1"];

/// Writes `bytes` to the file at `path`, and replaces an existing one. Links, pipes, devices and files that are mounted
/// into a container are written through, not replaced. A closed pipe is success: its reader had enough.
///
/// # Errors
/// If it cannot be written. An existing file stays as it was, unless it was written through.
pub fn write_file(path: &Path, bytes: &[u8]) -> io::Result<()> {
    match write_or_replace(path, bytes) {
        Err(error) if error.kind() == io::ErrorKind::BrokenPipe => Ok(()),
        outcome => outcome,
    }
}

fn write_or_replace(path: &Path, bytes: &[u8]) -> io::Result<()> {
    if STDOUT.iter().any(|stdout| path == Path::new(stdout)) {
        // Opened a second time, it would be written from its beginning.
        let mut stdout = io::stdout().lock();
        return stdout.write_all(bytes).and_then(|()| stdout.flush());
    }
    Staged::of(path.to_owned(), bytes)?.commit()
}

impl OutputFile {
    /// Writes the file at `path` with `companions` beside it, and removes the `stale` ones. All are complete on the disk
    /// before any is replaced. That at `path` goes first and comes last, so it never stands beside those of another.
    #[cfg(feature = "files")]
    pub fn write_beside(
        companions: &[OutputFile],
        path: &Path,
        bytes: &[u8],
        stale: &[PathBuf],
    ) -> Result<(), (PathBuf, io::Error)> {
        let all = companions.iter().map(|file| (path.with_file_name(&file.name), &file.bytes[..]));
        let all = all.chain([(path.to_owned(), bytes)]);
        let staged = all.map(|(path, bytes)| Staged::of(path.clone(), bytes).map_err(|error| (path, error)));
        let staged: Vec<Staged> = staged.collect::<Result<_, _>>()?;
        withdraw(path).map_err(|error| (path.to_owned(), error))?;
        for path in stale {
            let _ = fs::remove_file(path);
        }
        staged.into_iter().try_for_each(|mut file| file.commit().map_err(|error| (file.path, error)))
    }
}

/// A file that is ready to take its place.
struct Staged<'b> {
    path: PathBuf,
    bytes: &'b [u8],
    /// `None` if it has to be written through.
    copy: Option<NamedTempFile>,
}

impl<'b> Staged<'b> {
    fn of(path: PathBuf, bytes: &'b [u8]) -> io::Result<Self> {
        let old = path.symlink_metadata().ok();
        let copy = old.as_ref().is_none_or(is_only_a_name).then(|| copy_beside(&path, bytes, old.as_ref()));
        let copy = match copy {
            // It is in a folder that may not be changed.
            Some(Err(error)) if old.is_some() && is_of_the_folder(&error) => None,
            copy => copy.transpose()?,
        };
        // A refusal has to come before anything is changed. A pipe cannot be tried: its reader would see its end.
        if copy.is_none() && (path.is_file() || path.is_dir() || !path.exists()) {
            OpenOptions::new().write(true).open(&path)?;
        }
        Ok(Staged { path, bytes, copy })
    }

    fn commit(&mut self) -> io::Result<()> {
        let Some(copy) = self.copy.take() else { return write_to(&self.path, self.bytes) };
        match copy.persist(&self.path).map_err(io::Error::from) {
            // It is a disk of its own.
            Err(error) if self.path.exists() && is_of_the_folder(&error) => write_to(&self.path, self.bytes),
            outcome => outcome.map(drop),
        }
    }
}

/// Removes a file, or empties one that has to be written through.
#[cfg(feature = "files")]
fn withdraw(path: &Path) -> io::Result<()> {
    let is_removed =
        path.symlink_metadata().is_ok_and(|old| is_only_a_name(&old)) && fs::remove_file(path).is_ok();
    if is_removed || !path.is_file() { Ok(()) } else { write_to(path, b"") }
}

/// Whether a file can be replaced without a loss: it is a regular file with a single name.
#[cfg(unix)]
fn is_only_a_name(metadata: &fs::Metadata) -> bool {
    use std::os::unix::fs::MetadataExt;
    metadata.is_file() && metadata.nlink() == 1
}

#[cfg(not(unix))]
fn is_only_a_name(metadata: &fs::Metadata) -> bool {
    metadata.is_file()
}

/// Whether an error concerns the folder, so that the file itself might still be written through.
fn is_of_the_folder(error: &io::Error) -> bool {
    matches!(
        error.kind(),
        io::ErrorKind::PermissionDenied | io::ErrorKind::ResourceBusy | io::ErrorKind::CrossesDevices
    )
}

fn copy_beside(path: &Path, bytes: &[u8], old: Option<&fs::Metadata>) -> io::Result<NamedTempFile> {
    let mut file = new_file_in(path.parent())?;
    file.write_all(bytes)?;
    if let Some(old) = old {
        file.as_file().set_permissions(old.permissions())?;
    }
    Ok(file)
}

fn write_to(path: &Path, bytes: &[u8]) -> io::Result<()> {
    OpenOptions::new().write(true).truncate(true).open(path)?.write_all(bytes)
}

/// Appends `text` to the file at `path`, which need not exist yet. It is for files to which several programs append.
///
/// # Errors
/// If it cannot be written.
pub fn append_to_file(path: &Path, text: &str) -> io::Result<()> {
    OpenOptions::new().create(true).append(true).open(path)?.write_all(text.as_bytes())
}

/// How many bytes the file at `path` has; none if it is not there.
pub fn byte_count(path: &Path) -> u64 {
    fs::metadata(path).map_or(0, |metadata| metadata.len())
}

#[cfg(all(test, unix))]
mod tests {
    use std::os::unix::fs::{MetadataExt, PermissionsExt, symlink};

    use super::*;

    #[test]
    fn a_companion_that_cannot_be_written_leaves_all_as_they_were() {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let [main, first, second] = ["main", "first", "second"].map(|name| folder.path().join(name));
        let file = |name: &str, text: &str| OutputFile { name: name.to_owned(), bytes: text.into() };
        OutputFile::write_beside(&[file("first", "old")], &main, b"old", &[]).expect("they can be written");
        fs::create_dir(&second).expect("a folder in the way");
        let outcome =
            OutputFile::write_beside(&[file("first", "new"), file("second", "new")], &main, b"new", &[]);
        assert_eq!(outcome.expect_err("it is in the way").0, second);
        assert_eq!([main, first].map(|path| fs::read_to_string(path).expect("it is there")), ["old", "old"]);
        assert_eq!(fs::read_dir(folder.path()).expect("it is there").count(), 3);
    }

    #[test]
    fn a_link_and_a_file_with_two_names_are_written_to() {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let [real, link, twin] = ["real", "link", "twin"].map(|name| folder.path().join(name));
        fs::write(&real, "a longer text of before").expect("a file");
        symlink("real", &link).expect("a link to it");
        write_file(&link, b"new").expect("it can be written");
        assert!(link.is_symlink());
        assert_eq!(fs::read(&real).expect("it is there"), b"new");
        fs::hard_link(&real, &twin).expect("a second name");
        write_file(&twin, b"newer").expect("it can be written");
        assert_eq!(fs::read(&real).expect("it is there"), b"newer");
    }

    #[test]
    fn a_file_is_replaced_and_keeps_its_mode() {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let path = folder.path().join("report.md");
        fs::write(&path, "old").expect("a file");
        fs::set_permissions(&path, fs::Permissions::from_mode(0o640)).expect("it is ours");
        let identity = || fs::metadata(&path).expect("it is there").ino();
        let before = identity();
        write_file(&path, b"new").expect("it can be written");
        assert_ne!(identity(), before, "whoever reads the old one reads it to its end");
        assert_eq!(fs::metadata(&path).expect("it is there").permissions().mode() & 0o777, 0o640);
        assert_eq!(fs::read_dir(folder.path()).expect("it is there").count(), 1);
    }
}
