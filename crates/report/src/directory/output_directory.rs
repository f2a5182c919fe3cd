//! Writes the files of a result directory as a unit. After an error, the previous files are still intact.
//!
//! The files are written to a hidden staging directory inside the target, and then renamed one by one. The target
//! itself is never replaced, because it may be a mount point or be watched by a server. Callers defer interrupts during
//! the write.
//!
//! If the process is killed during the renames, the files do not match `manifest.json`, and `ceiling compare` rejects
//! them.

use std::fs::File;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::time::Duration;
use std::{fs, io};

use ceiling_tables::reason;
use tempfile::NamedTempFile;

use super::manifest::{MANIFEST, displaced_manifest, stale_files};
use super::version::Unchanged;

/// A file in a result directory.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OutputFile {
    /// The file name, without a directory.
    pub name: String,
    /// The contents.
    pub bytes: Vec<u8>,
}

/// The directory for the results of one scenario.
#[derive(Clone, Debug)]
pub struct OutputDirectory {
    path: PathBuf,
}

/// An error while writing results.
#[derive(Debug, thiserror::Error)]
#[error("{}: {action}: {}", path.display(), reason(source))]
pub struct OutputError {
    path: PathBuf,
    action: &'static str,
    source: io::Error,
}

const CANNOT_CREATE: &str = "cannot create the directory";
const STAGING_PREFIX: &str = ".ceiling-";

/// A staging directory that is unchanged for this long is assumed to belong to a killed run. Writing takes seconds, but
/// a suspended process or a sleeping machine can stretch that to hours.
const ABANDONED_AFTER: Duration = Duration::from_secs(24 * 60 * 60);

/// Creates a temporary file in `directory`, to be renamed once it is complete.
///
/// # Errors
/// Fails if the file cannot be created.
pub fn new_file_in(directory: Option<&Path>) -> io::Result<NamedTempFile> {
    let directory = directory.filter(|directory| !directory.as_os_str().is_empty()).unwrap_or(Path::new("."));
    let mut builder = tempfile::Builder::new();
    // Results get the default permissions (subject to the umask), not the private ones of temporary files.
    #[cfg(unix)]
    builder.permissions(std::os::unix::fs::PermissionsExt::from_mode(0o666));
    builder.prefix(STAGING_PREFIX).tempfile_in(directory)
}

/// Whether `path` exists, even as a broken link.
fn entry_exists(path: &Path) -> bool {
    path.symlink_metadata().is_ok()
}

impl OutputError {
    /// A hint on how to fix the error.
    pub fn help(&self) -> &'static str {
        match self.source.kind() {
            io::ErrorKind::PermissionDenied | io::ErrorKind::ReadOnlyFilesystem => {
                "choose a writable directory with `--out DIR`"
            }
            io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded | io::ErrorKind::FileTooLarge => {
                "free some disk space, or choose a directory on another disk with `--out DIR`"
            }
            io::ErrorKind::NotADirectory | io::ErrorKind::AlreadyExists => {
                "part of the path is a file, not a directory; choose another path with `--out DIR`"
            }
            io::ErrorKind::IsADirectory => {
                "a directory has the name of a result file; move it, or choose another path with \
                     `--out DIR`"
            }
            io::ErrorKind::ResourceBusy => {
                "close the program that has a result file open, or choose another directory with `--out DIR`"
            }
            _ => "choose another directory with `--out DIR`",
        }
    }
}

impl OutputDirectory {
    /// Refers to the directory at `path`, which need not exist yet.
    pub fn new(path: impl Into<PathBuf>) -> Self {
        OutputDirectory { path: path.into() }
    }

    /// The path of the directory.
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Checks before a long run that the directory is writable. It creates nothing, not even the directory.
    ///
    /// # Errors
    /// Fails if the directory cannot be created or written to.
    pub fn probe(&self) -> Result<(), OutputError> {
        let Some(nearest) = self.path.ancestors().find(|path| entry_exists(path)) else {
            return self.probe_in(Path::new("."));
        };
        if !nearest.is_dir() {
            return Err(self.error(CANNOT_CREATE, io::ErrorKind::NotADirectory.into()));
        }
        self.probe_in(nearest)
    }

    /// Writes `files`, and removes the stale files of an earlier run. Unrelated files are untouched, and the directory
    /// keeps its owner, mode and inode. Results that differ from the saved ones only in the version keep that version.
    ///
    /// # Errors
    /// Fails if a file cannot be written, which leaves the previous files unchanged. Also fails if a file cannot be
    /// renamed or a stale one removed, which can leave a mix of old and new files.
    pub fn write(&self, files: &[OutputFile]) -> Result<(), OutputError> {
        let is_new = !entry_exists(&self.path);
        fs::create_dir_all(&self.path).map_err(|source| self.error(CANNOT_CREATE, source))?;
        let outcome = self.replace(files);
        if is_new && outcome.is_err() {
            // Remove the directory only if it is empty, because another process may have written to it.
            let _ = fs::remove_dir(&self.path);
        }
        outcome
    }

    /// Stages all files first, so that replacing them takes only a few renames. The manifest is renamed last, and
    /// readers can use its hashes to check that the files belong together.
    fn replace(&self, files: &[OutputFile]) -> Result<(), OutputError> {
        for file in files {
            check_replaceable(&self.path.join(&file.name))
                .map_err(|source| self.error("cannot replace the results", source))?;
        }
        let staging = tempfile::Builder::new().prefix(STAGING_PREFIX).tempdir_in(&self.path);
        let staging = staging.map_err(|source| self.error("cannot write to the directory", source))?;
        self.remove_abandoned(staging.path());
        let displaced = displaced_manifest(&self.path, files);
        let unchanged = Unchanged::among(files, &self.path);
        for file in files.iter().chain(&displaced) {
            write_and_sync(&staging.path().join(&file.name), unchanged.bytes_of(file))
                .map_err(|source| self.error("cannot write the results", source))?;
        }
        let stale = stale_files(&self.path, files);
        let (manifest, others): (Vec<_>, Vec<_>) = files.iter().partition(|file| file.name == MANIFEST);
        for file in others.into_iter().chain(&displaced).chain(manifest) {
            let (from, to) = (staging.path().join(&file.name), self.path.join(&file.name));
            fs::rename(from, to).map_err(|source| self.error("cannot replace the results", source))?;
        }
        for name in stale {
            match fs::remove_file(self.path.join(name)) {
                Err(source) if source.kind() != io::ErrorKind::NotFound => {
                    return Err(self.error("cannot remove a stale result file", source));
                }
                _ => (),
            }
        }
        Ok(())
    }

    /// Removes the staging directories of runs that were killed while writing.
    ///
    /// They are recognized by age, so the directories of concurrent writers survive. Age is measured against `own`,
    /// which was just created, so only the file system's clock matters, even if several machines share it.
    fn remove_abandoned(&self, own: &Path) {
        for entry in fs::read_dir(&self.path).into_iter().flatten().flatten() {
            let is_staging = entry.file_name().to_string_lossy().starts_with(STAGING_PREFIX);
            if is_staging && unchanged_for(&entry.path(), own).is_ok_and(|age| age > ABANDONED_AFTER) {
                // Ignore errors: a leftover hidden directory is harmless.
                let _ = fs::remove_dir_all(entry.path());
            }
        }
    }

    /// Checks that `directory` is writable. It uses an unnamed file, so a killed process leaves nothing.
    fn probe_in(&self, directory: &Path) -> Result<(), OutputError> {
        let action = if directory == self.path { "cannot write to the directory" } else { CANNOT_CREATE };
        tempfile::tempfile_in(directory).map(drop).map_err(|source| self.error(action, source))
    }

    fn error(&self, action: &'static str, source: io::Error) -> OutputError {
        OutputError { path: self.path.clone(), action, source }
    }
}

/// Fails if a rename to `path` would fail, so that no file is replaced then.
fn check_replaceable(path: &Path) -> io::Result<()> {
    /// The error of Windows for a file that another program, such as a spreadsheet, holds open.
    const SHARING_VIOLATION: i32 = 32;
    if path.is_dir() {
        return Err(io::ErrorKind::IsADirectory.into());
    }
    let open_error = || File::options().write(true).open(path).err()?.raw_os_error();
    if cfg!(windows) && open_error() == Some(SHARING_VIOLATION) {
        return Err(io::ErrorKind::ResourceBusy.into());
    }
    Ok(())
}

/// The time from the last change to `directory` or any file in it until `newest` was modified.
fn unchanged_for(directory: &Path, newest: &Path) -> io::Result<Duration> {
    let mut changed_at = fs::metadata(directory)?.modified()?;
    for file in fs::read_dir(directory)? {
        changed_at = changed_at.max(file?.metadata()?.modified()?);
    }
    Ok(fs::metadata(newest)?.modified()?.duration_since(changed_at).unwrap_or_default())
}

fn write_and_sync(path: &Path, bytes: &[u8]) -> io::Result<()> {
    let mut file = File::create(path)?;
    file.write_all(bytes)?;
    file.sync_all()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn file(name: &str, text: &str) -> OutputFile {
        OutputFile { name: name.to_owned(), bytes: text.as_bytes().to_vec() }
    }

    fn names(path: &Path) -> Vec<String> {
        let entries = fs::read_dir(path).expect("the directory exists").flatten();
        let mut names: Vec<String> =
            entries.map(|entry| entry.file_name().to_string_lossy().into_owned()).collect();
        names.sort();
        names
    }

    #[test]
    fn new_files_replace_old_ones_without_leftovers() {
        let parent = tempfile::tempdir().expect("a temporary directory");
        let directory = OutputDirectory::new(parent.path().join("deep/results"));
        directory
            .write(&[file("runs.csv", "old"), file("links.svg", "old")])
            .expect("the first write succeeds");
        directory
            .write(&[file("runs.csv", "new"), file("links.svg", "new")])
            .expect("the second write succeeds");
        assert_eq!(fs::read_to_string(directory.path().join("runs.csv")).expect("the path exists"), "new");
        assert_eq!(names(directory.path()), ["links.svg", "runs.csv"]);
        assert_eq!(names(&parent.path().join("deep")), ["results"]);
    }

    #[test]
    fn unrelated_files_are_preserved() {
        let parent = tempfile::tempdir().expect("a temporary directory");
        fs::write(parent.path().join("notes.txt"), "mine").expect("an unrelated file");
        let directory = OutputDirectory::new(parent.path());
        directory.write(&[file("runs.csv", "new")]).expect("the write succeeds");
        assert_eq!(names(parent.path()), ["notes.txt", "runs.csv"]);
    }

    /// The named files, and a manifest that lists them.
    fn with_manifest(files: &[&str]) -> Vec<OutputFile> {
        let hashes: Vec<String> = files.iter().map(|name| format!("\"{name}\": \"\"")).collect();
        let manifest = format!("{{ \"files_blake3\": {{ {} }} }}", hashes.join(", "));
        let files = files.iter().map(|name| file(name, "text"));
        files.chain([file(MANIFEST, &manifest)]).collect()
    }

    #[test]
    fn stale_files_of_an_earlier_run_are_removed() {
        let parent = tempfile::tempdir().expect("a temporary directory");
        let directory = OutputDirectory::new(parent.path());
        directory.write(&with_manifest(&["runs.csv", "verdicts.csv"])).expect("the first write succeeds");
        fs::write(parent.path().join("notes.txt"), "mine").expect("an unrelated file");
        directory.write(&with_manifest(&["runs.csv"])).expect("the second write succeeds");
        assert_eq!(names(parent.path()), ["manifest.json", "notes.txt", "runs.csv"]);
    }

    #[test]
    fn files_of_another_command_are_preserved() {
        let parent = tempfile::tempdir().expect("a temporary directory");
        let directory = OutputDirectory::new(parent.path());
        directory.write(&with_manifest(&["runs.csv", "verdicts.csv"])).expect("the first write succeeds");
        directory.write(&with_manifest(&["ceilings.csv"])).expect("the second write succeeds");
        assert_eq!(
            names(parent.path()),
            ["ceilings.csv", "manifest.json", "runs.csv", "runs_manifest.json", "verdicts.csv"]
        );
        directory.write(&with_manifest(&["runs.csv"])).expect("the third write succeeds");
        assert_eq!(names(parent.path()), ["ceilings.csv", "manifest.json", "runs.csv"]);
    }

    #[cfg(unix)]
    #[test]
    fn the_directory_keeps_its_inode() {
        use std::os::unix::fs::MetadataExt;
        let parent = tempfile::tempdir().expect("a temporary directory");
        let directory = OutputDirectory::new(parent.path().join("results"));
        let identity = || fs::metadata(directory.path()).expect("the path exists").ino();
        directory.write(&with_manifest(&["runs.csv"])).expect("the first write succeeds");
        let before = identity();
        directory.write(&with_manifest(&["runs.csv"])).expect("the second write succeeds");
        assert_eq!(identity(), before);
    }

    /// Creates a staging directory with one file, both last modified `age` ago.
    #[cfg(unix)]
    fn staging(directory: &Path, name: &str, age: Duration) {
        let staging = directory.join(name);
        fs::create_dir_all(&staging).expect("a staging directory");
        let now = fs::metadata(&staging).and_then(|made| made.modified()).expect("the directory exists");
        fs::write(staging.join("runs.csv"), "half").expect("the test owns the path");
        for path in [staging.join("runs.csv"), staging] {
            let handle = File::open(path).expect("the path exists");
            handle.set_modified(now - age).expect("the test owns the path");
        }
    }

    #[cfg(unix)]
    #[test]
    fn only_old_staging_directories_are_removed() {
        let parent = tempfile::tempdir().expect("a temporary directory");
        let hour = Duration::from_secs(3600);
        staging(parent.path(), ".ceiling-killed", 30 * hour);
        staging(parent.path(), ".ceiling-stopped", 20 * hour);
        staging(parent.path(), ".ceiling-at-work", Duration::ZERO);
        OutputDirectory::new(parent.path()).write(&[file("runs.csv", "new")]).expect("the write succeeds");
        assert_eq!(names(parent.path()), [".ceiling-at-work", ".ceiling-stopped", "runs.csv"]);
    }

    #[test]
    fn two_runs_can_write_to_one_directory_concurrently() {
        let parent = tempfile::tempdir().expect("a temporary directory");
        let directory = OutputDirectory::new(parent.path().join("results"));
        let files: Vec<OutputFile> = (0..20).map(|number| file(&format!("{number}.csv"), "text")).collect();
        let begin = std::sync::Barrier::new(2);
        let write = || {
            begin.wait();
            (0..20).try_for_each(|_| directory.write(&files))
        };
        let outcomes = std::thread::scope(|scope| {
            let runs = [scope.spawn(write), scope.spawn(write)];
            runs.map(|run| run.join().expect("it does not panic").map_err(|error| error.to_string()))
        });
        assert_eq!(outcomes, [Ok(()), Ok(())]);
        assert_eq!(names(directory.path()).len(), files.len(), "and nothing else is left");
    }

    #[test]
    fn probing_creates_no_files() {
        let parent = tempfile::tempdir().expect("a temporary directory");
        OutputDirectory::new(parent.path().join("deep/results")).probe().expect("the write succeeds");
        assert_eq!(names(parent.path()), [""; 0]);
    }

    #[test]
    fn a_directory_named_like_a_result_file_fails_before_anything_is_replaced() {
        let parent = tempfile::tempdir().expect("a temporary directory");
        let directory = OutputDirectory::new(parent.path());
        fs::write(parent.path().join("runs.csv"), "old").expect("an old result");
        fs::create_dir(parent.path().join("summary.csv")).expect("a directory with the name of a file");
        let error = directory.write(&[file("runs.csv", "new"), file("summary.csv", "new")]);
        assert!(
            error
                .expect_err("the directory blocks the write")
                .help()
                .contains("a directory has the name of a result file")
        );
        assert_eq!(fs::read_to_string(parent.path().join("runs.csv")).expect("the path exists"), "old");
    }

    #[cfg(windows)]
    #[test]
    fn a_file_that_another_program_holds_fails_before_anything_is_replaced() {
        use std::os::windows::fs::OpenOptionsExt;
        let parent = tempfile::tempdir().expect("a temporary directory");
        let directory = OutputDirectory::new(parent.path());
        directory.write(&[file("runs.csv", "old"), file("summary.csv", "old")]).expect("the write succeeds");
        let held = File::options().read(true).share_mode(0).open(parent.path().join("summary.csv"));
        let _held = held.expect("the path exists");
        let error = directory.write(&[file("runs.csv", "new"), file("summary.csv", "new")]);
        assert!(error.expect_err("the open file blocks the write").help().contains("close the program"));
        assert_eq!(fs::read_to_string(parent.path().join("runs.csv")).expect("the path exists"), "old");
    }

    #[cfg(unix)]
    #[test]
    fn a_symlink_to_the_directory_is_preserved() {
        let parent = tempfile::tempdir().expect("a temporary directory");
        let (real, link) = (parent.path().join("disk/real"), parent.path().join("results"));
        fs::create_dir_all(&real).expect("the link target");
        std::os::unix::fs::symlink(&real, &link).expect("a symlink");
        let directory = OutputDirectory::new(&link);
        directory.write(&[file("runs.csv", "old")]).expect("the first write succeeds");
        directory.write(&[file("runs.csv", "new")]).expect("the second write succeeds");
        assert!(link.is_symlink());
        assert_eq!(fs::read_to_string(real.join("runs.csv")).expect("the path exists"), "new");
        assert_eq!(names(parent.path()), ["disk", "results"]);
    }

    #[cfg(unix)]
    #[test]
    fn the_directory_keeps_its_permissions() {
        use std::os::unix::fs::PermissionsExt;
        let parent = tempfile::tempdir().expect("a temporary directory");
        let directory = OutputDirectory::new(parent.path().join("results"));
        directory.write(&[file("runs.csv", "old")]).expect("the first write succeeds");
        fs::set_permissions(directory.path(), fs::Permissions::from_mode(0o750))
            .expect("the test owns the path");
        directory.write(&[file("runs.csv", "new")]).expect("the second write succeeds");
        let mode = fs::metadata(directory.path()).expect("the path exists").permissions().mode();
        assert_eq!(mode & 0o777, 0o750);
    }

    #[test]
    fn a_file_at_the_output_path_is_reported() {
        let parent = tempfile::tempdir().expect("a temporary directory");
        let path = parent.path().join("results");
        fs::write(&path, "a file").expect("an unrelated file");
        let error = OutputDirectory::new(&path).probe().expect_err("the path is a file");
        assert!(error.to_string().ends_with("cannot create the directory: not a directory"), "{error}");
        assert!(error.help().contains("part of the path is a file, not a directory"));
    }
}
