//! Folder: writes the files of a result all together: after an error, all old ones are there.
//!
//! They are written to a hidden folder inside the target first, and then renamed one by one. The target itself is never
//! replaced, since it may be a mount point, or be watched by servers and containers. Callers delay interrupts
//! meanwhile.

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::time::Duration;

use tempfile::NamedTempFile;

use super::manifest::{MANIFEST, displaced_manifest, stale_files};

/// A file of a result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OutputFile {
    /// Its name, without a folder.
    pub name: String,
    /// Its content.
    pub bytes: Vec<u8>,
}

/// Where the results of one scenario go.
#[derive(Clone, Debug)]
pub struct OutputFolder {
    path: PathBuf,
}

/// Results that could not be written.
#[derive(Debug, thiserror::Error)]
#[error("{}: {action}: {}", path.display(), reason(source))]
pub struct OutputError {
    path: PathBuf,
    action: &'static str,
    source: io::Error,
}

const CANNOT_MAKE: &str = "cannot make the folder";
const STAGING_PREFIX: &str = ".ceiling-";

/// How long nothing must have changed in a hidden folder until it counts as left by a run that was killed. Writing takes
/// seconds; a process that was stopped meanwhile, or a machine that slept, may need hours.
const ABANDONED_AFTER: Duration = Duration::from_secs(24 * 60 * 60);

/// A temporary file in `folder`, to be renamed when it is complete.
///
/// # Errors
/// If it cannot be made.
pub fn new_file_in(folder: Option<&Path>) -> io::Result<NamedTempFile> {
    let folder = folder.filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."));
    let mut builder = tempfile::Builder::new();
    // Everybody may read a result, as far as the umask lets them.
    #[cfg(unix)]
    builder.permissions(std::os::unix::fs::PermissionsExt::from_mode(0o666));
    builder.prefix(STAGING_PREFIX).tempfile_in(folder)
}

/// Whether `path` exists, even as a broken link.
fn names_something(path: &Path) -> bool {
    path.symlink_metadata().is_ok()
}

/// The system's message for an error, without its number.
pub fn reason(error: &io::Error) -> String {
    let text = error.to_string();
    let words = text.split(" (os error").next().unwrap_or(&text);
    words.to_lowercase()
}

impl OutputError {
    /// What to do about it.
    pub fn help(&self) -> &'static str {
        match self.source.kind() {
            io::ErrorKind::PermissionDenied | io::ErrorKind::ReadOnlyFilesystem => {
                "choose a folder that you may write to with `--out DIR`"
            }
            io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded | io::ErrorKind::FileTooLarge => {
                "make room, or choose a folder on another disk with `--out DIR`; the files from before are kept"
            }
            io::ErrorKind::NotADirectory | io::ErrorKind::AlreadyExists => {
                "a file stands where a folder is needed: choose another with `--out DIR`"
            }
            io::ErrorKind::IsADirectory => {
                "a folder stands where a file belongs: move it, or choose another place with `--out DIR`"
            }
            _ => "choose another folder with `--out DIR`; the files from before are kept",
        }
    }
}

impl OutputFolder {
    /// The folder at `path`, which need not exist yet.
    pub fn new(path: impl Into<PathBuf>) -> Self {
        OutputFolder { path: path.into() }
    }

    /// Where it is.
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Tests whether it can be written to, before a long run. Nothing is left behind, not even the folder.
    ///
    /// # Errors
    /// If it cannot.
    pub fn probe(&self) -> Result<(), OutputError> {
        let Some(nearest) = self.path.ancestors().find(|path| names_something(path)) else {
            return self.probe_in(Path::new("."));
        };
        if !nearest.is_dir() {
            return Err(self.error(CANNOT_MAKE, io::ErrorKind::NotADirectory.into()));
        }
        self.probe_in(nearest)
    }

    /// Writes `files`, and removes those of an earlier run. Other files stay, and so do the folder's owner, mode and
    /// identity.
    ///
    /// # Errors
    /// If anything cannot be written; then the old files are as they were.
    pub fn write(&self, files: &[OutputFile]) -> Result<(), OutputError> {
        let is_new = !names_something(&self.path);
        fs::create_dir_all(&self.path).map_err(|source| self.error(CANNOT_MAKE, source))?;
        let outcome = self.replace(files);
        if is_new && outcome.is_err() {
            // Removes the folder only if it is empty: another process may have written to it.
            let _ = fs::remove_dir(&self.path);
        }
        outcome
    }

    /// Writes everything to a folder inside first, so that renaming takes an instant. The manifest is renamed last:
    /// with its hashes readers can check whether the files belong together.
    fn replace(&self, files: &[OutputFile]) -> Result<(), OutputError> {
        if files.iter().any(|file| self.path.join(&file.name).is_dir()) {
            return Err(self.error("cannot replace the results", io::ErrorKind::IsADirectory.into()));
        }
        let staging = tempfile::Builder::new().prefix(STAGING_PREFIX).tempdir_in(&self.path);
        let staging = staging.map_err(|source| self.error("cannot write to the folder", source))?;
        self.remove_abandoned(staging.path());
        let displaced = displaced_manifest(&self.path, files);
        for file in files.iter().chain(&displaced) {
            write_through(&staging.path().join(&file.name), &file.bytes)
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
                    return Err(self.error("cannot remove a result of before", source));
                }
                _ => (),
            }
        }
        Ok(())
    }

    /// Removes the hidden folders of runs that were killed while they wrote. Those of others that are writing now stay:
    /// they are told apart by their age, which any file system knows, and which the one that holds them measures for
    /// all machines. So `own`, which was made just now, says how late it is.
    fn remove_abandoned(&self, own: &Path) {
        for entry in fs::read_dir(&self.path).into_iter().flatten().flatten() {
            let is_staging = entry.file_name().to_string_lossy().starts_with(STAGING_PREFIX);
            if is_staging && unchanged_for(&entry.path(), own).is_ok_and(|age| age > ABANDONED_AFTER) {
                // Errors are ignored: the folder is hidden and does no harm.
                let _ = fs::remove_dir_all(entry.path());
            }
        }
    }

    /// Tests whether `folder` can be written to, with a file without a name, of which a kill leaves nothing behind.
    fn probe_in(&self, folder: &Path) -> Result<(), OutputError> {
        let action = if folder == self.path { "cannot write to the folder" } else { CANNOT_MAKE };
        tempfile::tempfile_in(folder).map(drop).map_err(|source| self.error(action, source))
    }

    fn error(&self, action: &'static str, source: io::Error) -> OutputError {
        OutputError { path: self.path.clone(), action, source }
    }
}

/// How long neither a folder nor a file in it had been changed when `newest` was made.
fn unchanged_for(folder: &Path, newest: &Path) -> io::Result<Duration> {
    let mut changed_at = fs::metadata(folder)?.modified()?;
    for file in fs::read_dir(folder)? {
        changed_at = changed_at.max(file?.metadata()?.modified()?);
    }
    Ok(fs::metadata(newest)?.modified()?.duration_since(changed_at).unwrap_or_default())
}

fn write_through(path: &Path, bytes: &[u8]) -> io::Result<()> {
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
        let entries = fs::read_dir(path).expect("the folder is there").flatten();
        let mut names: Vec<String> =
            entries.map(|entry| entry.file_name().to_string_lossy().into_owned()).collect();
        names.sort();
        names
    }

    #[test]
    fn new_files_take_the_place_of_old_ones_and_nothing_else_is_left() {
        let parent = tempfile::tempdir().expect("a temporary folder");
        let folder = OutputFolder::new(parent.path().join("deep/results"));
        folder.write(&[file("runs.csv", "old"), file("links.svg", "old")]).expect("a first time");
        folder.write(&[file("runs.csv", "new"), file("links.svg", "new")]).expect("a second time");
        assert_eq!(fs::read_to_string(folder.path().join("runs.csv")).expect("it is there"), "new");
        assert_eq!(names(folder.path()), ["links.svg", "runs.csv"]);
        assert_eq!(names(&parent.path().join("deep")), ["results"]);
    }

    #[test]
    fn a_foreign_file_stays() {
        let parent = tempfile::tempdir().expect("a temporary folder");
        fs::write(parent.path().join("notes.txt"), "mine").expect("a file of somebody's");
        let folder = OutputFolder::new(parent.path());
        folder.write(&[file("runs.csv", "new")]).expect("it can be written");
        assert_eq!(names(parent.path()), ["notes.txt", "runs.csv"]);
    }

    /// A file, and the manifest that lists it.
    fn with_manifest(files: &[&str]) -> Vec<OutputFile> {
        let hashes: Vec<String> = files.iter().map(|name| format!("\"{name}\": \"\"")).collect();
        let manifest = format!("{{ \"files_blake3\": {{ {} }} }}", hashes.join(", "));
        let files = files.iter().map(|name| file(name, "text"));
        files.chain([file(MANIFEST, &manifest)]).collect()
    }

    #[test]
    fn what_an_earlier_run_left_and_this_one_does_not_make_is_removed() {
        let parent = tempfile::tempdir().expect("a temporary folder");
        let folder = OutputFolder::new(parent.path());
        folder.write(&with_manifest(&["runs.csv", "verdicts.csv"])).expect("a first time");
        fs::write(parent.path().join("notes.txt"), "mine").expect("a file of somebody's");
        folder.write(&with_manifest(&["runs.csv"])).expect("a second time");
        assert_eq!(names(parent.path()), ["manifest.json", "notes.txt", "runs.csv"]);
    }

    #[test]
    fn what_another_command_left_stays() {
        let parent = tempfile::tempdir().expect("a temporary folder");
        let folder = OutputFolder::new(parent.path());
        folder.write(&with_manifest(&["runs.csv", "verdicts.csv"])).expect("one command");
        folder.write(&with_manifest(&["ceilings.csv"])).expect("another");
        assert_eq!(
            names(parent.path()),
            ["ceilings.csv", "manifest.json", "runs.csv", "runs_manifest.json", "verdicts.csv"]
        );
        folder.write(&with_manifest(&["runs.csv"])).expect("the first one again");
        assert_eq!(names(parent.path()), ["ceilings.csv", "manifest.json", "runs.csv"]);
    }

    #[cfg(unix)]
    #[test]
    fn a_folder_stays_the_same_one() {
        use std::os::unix::fs::MetadataExt;
        let parent = tempfile::tempdir().expect("a temporary folder");
        let folder = OutputFolder::new(parent.path().join("results"));
        let identity = || fs::metadata(folder.path()).expect("it is there").ino();
        folder.write(&with_manifest(&["runs.csv"])).expect("a first time");
        let before = identity();
        folder.write(&with_manifest(&["runs.csv"])).expect("a second time");
        assert_eq!(identity(), before);
    }

    /// A hidden folder with a file, both last changed so long ago.
    #[cfg(unix)]
    fn staging(folder: &Path, name: &str, age: Duration) {
        let staging = folder.join(name);
        fs::create_dir_all(&staging).expect("a folder of ours");
        let now = fs::metadata(&staging).and_then(|made| made.modified()).expect("it was made just now");
        fs::write(staging.join("runs.csv"), "half").expect("the folder is ours");
        for path in [staging.join("runs.csv"), staging] {
            let place = File::open(path).expect("it is there");
            place.set_modified(now - age).expect("it is ours");
        }
    }

    #[cfg(unix)]
    #[test]
    fn only_what_was_left_long_ago_is_removed() {
        let parent = tempfile::tempdir().expect("a temporary folder");
        let hour = Duration::from_secs(3600);
        staging(parent.path(), ".ceiling-killed", 30 * hour);
        staging(parent.path(), ".ceiling-stopped", 20 * hour);
        staging(parent.path(), ".ceiling-at-work", Duration::ZERO);
        OutputFolder::new(parent.path()).write(&[file("runs.csv", "new")]).expect("it can be written");
        assert_eq!(names(parent.path()), [".ceiling-at-work", ".ceiling-stopped", "runs.csv"]);
    }

    #[test]
    fn two_runs_may_write_into_one_folder_at_once() {
        let parent = tempfile::tempdir().expect("a temporary folder");
        let folder = OutputFolder::new(parent.path().join("results"));
        let files: Vec<OutputFile> = (0..20).map(|number| file(&format!("{number}.csv"), "text")).collect();
        let begin = std::sync::Barrier::new(2);
        let write = || {
            begin.wait();
            (0..20).try_for_each(|_| folder.write(&files))
        };
        let outcomes = std::thread::scope(|scope| {
            let runs = [scope.spawn(write), scope.spawn(write)];
            runs.map(|run| run.join().expect("it does not panic").map_err(|error| error.to_string()))
        });
        assert_eq!(outcomes, [Ok(()), Ok(())]);
        assert_eq!(names(folder.path()).len(), files.len(), "and nothing else is left");
    }

    #[test]
    fn a_probe_leaves_nothing_behind() {
        let parent = tempfile::tempdir().expect("a temporary folder");
        OutputFolder::new(parent.path().join("deep/results")).probe().expect("it could be written");
        assert_eq!(names(parent.path()), [""; 0]);
    }

    #[test]
    fn a_folder_in_a_files_place_is_found_before_anything_is_replaced() {
        let parent = tempfile::tempdir().expect("a temporary folder");
        let folder = OutputFolder::new(parent.path());
        fs::write(parent.path().join("runs.csv"), "old").expect("a result of before");
        fs::create_dir(parent.path().join("summary.csv")).expect("a folder of somebody's");
        let error = folder.write(&[file("runs.csv", "new"), file("summary.csv", "new")]);
        assert!(
            error.expect_err("there is a folder").help().contains("a folder stands where a file belongs")
        );
        assert_eq!(fs::read_to_string(parent.path().join("runs.csv")).expect("it is there"), "old");
    }

    #[cfg(unix)]
    #[test]
    fn a_link_to_a_folder_stays_one() {
        let parent = tempfile::tempdir().expect("a temporary folder");
        let (real, link) = (parent.path().join("disk/real"), parent.path().join("results"));
        fs::create_dir_all(&real).expect("a folder elsewhere");
        std::os::unix::fs::symlink(&real, &link).expect("a link to it");
        let folder = OutputFolder::new(&link);
        folder.write(&[file("runs.csv", "old")]).expect("a first time");
        folder.write(&[file("runs.csv", "new")]).expect("a second time");
        assert!(link.is_symlink());
        assert_eq!(fs::read_to_string(real.join("runs.csv")).expect("it is there"), "new");
        assert_eq!(names(parent.path()), ["disk", "results"]);
    }

    #[cfg(unix)]
    #[test]
    fn new_results_may_be_read_by_whoever_could_read_the_old_ones() {
        use std::os::unix::fs::PermissionsExt;
        let parent = tempfile::tempdir().expect("a temporary folder");
        let folder = OutputFolder::new(parent.path().join("results"));
        folder.write(&[file("runs.csv", "old")]).expect("a first time");
        fs::set_permissions(folder.path(), fs::Permissions::from_mode(0o750)).expect("they are ours");
        folder.write(&[file("runs.csv", "new")]).expect("a second time");
        let mode = fs::metadata(folder.path()).expect("it is there").permissions().mode();
        assert_eq!(mode & 0o777, 0o750);
    }

    #[test]
    fn a_file_where_the_folder_should_be_is_an_error_that_says_so() {
        let parent = tempfile::tempdir().expect("a temporary folder");
        let path = parent.path().join("results");
        fs::write(&path, "a file").expect("a file of somebody's");
        let error = OutputFolder::new(&path).probe().expect_err("it is no folder");
        assert!(error.to_string().ends_with("cannot make the folder: not a directory"), "{error}");
        assert!(error.help().contains("a file stands where a folder is needed"));
    }
}
