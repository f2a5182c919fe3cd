//! Replaces a file or a group of files as a unit. Every command and the Python package write through [`Destination::write`].
//!
//! An existing file is replaced only in these cases, and never if it is an input:
//!
//! - A manifest in its directory lists it, even if it has changed since. Repeating a command repairs its results.
//! - The user has named it, and it has the right type.
//! - No manifest covers it, but its contents show that the program wrote it: a page, or the companions of an import.
//!
//! All files are complete on the disk before the first takes its name. Writers take turns, and callers defer interrupts.
//! The directory itself is never replaced, because it may be a mount point or be watched by a server. If the process is
//! killed during the renames, the files do not match their manifest, and `ceiling compare` rejects them.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use ceiling_experiment::run::Study;

use super::draft::{Draft, Link};
use super::file::{OutputFile, entry_exists, is_same_file, is_stream, name_of, or_current};
use super::file_type::FileType;
use super::listing::Listing;
use super::lock::{is_open_elsewhere, lock};
use super::manifest::MANIFEST;
use super::output_error::OutputError;
use super::version::Unchanged;

/// The data of a plan.
pub const PLAN: &str = "plan.json";

/// The page of a plan.
pub const PLAN_PAGE: &str = "plan.html";

const CANNOT_CREATE: &str = "cannot create the directory";
const CANNOT_WRITE: &str = "cannot write to the directory";

/// Where a command writes, and the files that it may write there.
#[derive(Clone, Debug)]
pub struct Destination {
    directory: PathBuf,
    layout: Layout,
    outputs: Vec<Output>,
    inputs: Vec<PathBuf>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Layout {
    /// One file, with its path if the user has named it, and its companions.
    File(Option<PathBuf>),
    /// A directory with a manifest.
    Results,
    /// A directory with `plan.json`, which stands for a manifest.
    Plan,
}

#[derive(Clone, Debug)]
struct Output {
    name: String,
    file_type: FileType,
    existing: Existing,
}

/// What happens to an existing file that belongs to the program, or that the user has named.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Existing {
    /// It is an error.
    Refused,
    /// It stays unless there is a new one.
    Replaced,
    /// It is removed unless there is a new one, because it describes the other files. [`Destination::check`] expects none.
    Outdated,
}

impl Existing {
    /// The treatment of a file that only `--force` replaces.
    pub fn replaced_if(is_forced: bool) -> Existing {
        if is_forced { Existing::Replaced } else { Existing::Refused }
    }
}

impl Destination {
    /// The file at `path`, which the user has named.
    pub fn file(path: &Path, file_type: FileType, existing: Existing) -> Destination {
        let directory = path.parent().unwrap_or(path);
        Destination::new(directory, Layout::File(Some(path.to_owned()))).with(
            name_of(path),
            file_type,
            existing,
        )
    }

    /// The file at `path`, whose name the program has chosen.
    pub fn default_file(path: &Path, file_type: FileType) -> Destination {
        let directory = path.parent().unwrap_or(path);
        Destination::new(directory, Layout::File(None)).with(name_of(path), file_type, Existing::Replaced)
    }

    /// A result directory. [`Destination::check`] examines the manifest and `names`.
    pub fn results(directory: impl Into<PathBuf>, names: impl IntoIterator<Item = String>) -> Destination {
        let mut destination = Destination::new(directory, Layout::Results);
        let names = [MANIFEST.to_owned()].into_iter().chain(names);
        destination.outputs = names.map(|name| destination.output(&name)).collect();
        destination
    }

    /// The directory of a plan.
    pub fn plan(directory: impl Into<PathBuf>) -> Destination {
        let destination = Destination::new(directory, Layout::Plan);
        destination.with(PLAN, FileType::Plan, Existing::Replaced).with(
            PLAN_PAGE,
            FileType::Page,
            Existing::Replaced,
        )
    }

    fn new(directory: impl Into<PathBuf>, layout: Layout) -> Destination {
        Destination { directory: directory.into(), layout, outputs: Vec::new(), inputs: Vec::new() }
    }

    /// Adds a file whose `name`, relative to the directory, the program has chosen.
    #[must_use]
    pub fn with(mut self, name: impl Into<String>, file_type: FileType, existing: Existing) -> Destination {
        self.outputs.push(Output { name: name.into(), file_type, existing });
        self
    }

    /// Protects files that the command reads.
    #[must_use]
    pub fn with_inputs(mut self, inputs: impl IntoIterator<Item = PathBuf>) -> Destination {
        self.inputs.extend(inputs);
        self
    }

    /// Protects the scenario of `study` and the files that it reads.
    #[must_use]
    pub fn with_inputs_of(self, study: &Study) -> Destination {
        let files = study.files.iter().map(|file| study.place(&file.name));
        self.with_inputs(files.chain([study.path().to_owned()]))
    }

    /// The directory of the files.
    pub fn directory(&self) -> &Path {
        &self.directory
    }

    /// Checks before the work starts that every output can be written. It creates nothing, not even the directory.
    ///
    /// # Errors
    /// Fails if the directory is not writable, or if an existing file must not be replaced.
    pub fn check(&self) -> Result<(), OutputError> {
        self.probe()?;
        if !or_current(&self.directory).is_dir() {
            return Ok(());
        }
        let _lock = self.lock()?;
        let (listing, mut names) = (self.listing(), self.names());
        let displaced = listing.displaced_by(&names);
        names.extend(displaced.iter().map(|file| file.name.as_str()));
        // A list of the possible names may repeat one.
        let mut seen = BTreeSet::new();
        names.retain(|name| seen.insert(*name));
        let mut errors = names.iter().filter_map(|name| self.permit(name, &listing).err());
        let Some(first) = errors.next() else { return Ok(()) };
        match (first, errors.filter(|error| matches!(error, OutputError::Foreign(_))).count()) {
            (OutputError::Foreign(path), count @ 1..) => Err(OutputError::SeveralForeign(path, count)),
            (first, _) => Err(first),
        }
    }

    /// Writes `files`, creates their directories, and removes the stale files of an earlier run. Files that differ from the
    /// saved ones only in the version keep that version. The last file takes its name first, so that a manifest at the end
    /// lists the others even after a kill.
    ///
    /// # Errors
    /// Fails as [`Destination::check`] does, or if a file cannot be written. The existing files are then unchanged, unless
    /// the file system has failed during the renames.
    pub fn write(&self, files: &[OutputFile]) -> Result<(), OutputError> {
        self.probe()?;
        let missing: Vec<&Path> = self.directory.ancestors().take_while(|path| !entry_exists(path)).collect();
        self.replace(files).inspect_err(|_| {
            // This removes only empty directories, because another process may have written to them.
            missing.iter().for_each(|directory| _ = fs::remove_dir(directory));
        })
    }

    fn replace(&self, files: &[OutputFile]) -> Result<(), OutputError> {
        fs::create_dir_all(&self.directory).map_err(|source| self.unusable(CANNOT_CREATE, source))?;
        let _lock = self.lock()?;
        let listing = self.listing();
        let names: Vec<&str> = files.iter().map(|file| file.name.as_str()).collect();
        let displaced = listing.displaced_by(&names);
        let all: Vec<&OutputFile> = files.iter().chain(&displaced).collect();
        let links =
            all.iter().map(|file| self.permit(&file.name, &listing)).collect::<Result<Vec<_>, _>>()?;
        let unchanged = Unchanged::among(files, &self.directory);
        let mut drafts = Vec::new();
        for (file, link) in all.into_iter().zip(links) {
            let path = self.path_of(&file.name);
            let is_private = self.output(&file.name).file_type == FileType::Router;
            let draft = fs::create_dir_all(path.parent().unwrap_or(&self.directory))
                .and_then(|()| Draft::of(&path, unchanged.bytes_of(file), link, is_private));
            drafts.push((draft.map_err(|source| OutputError::File(path.clone(), source))?, path));
        }
        if let Some((draft, _)) = drafts.first() {
            draft.remove_abandoned();
        }
        // Where names ignore case, a stale file may have the name of a new one, so it goes first.
        for path in self.stale(files, &listing) {
            match fs::remove_file(&path) {
                Err(source) if source.kind() != io::ErrorKind::NotFound => {
                    return Err(OutputError::File(path, source));
                }
                _ => (),
            }
        }
        let mut drafts = drafts.into_iter().rev();
        drafts.try_for_each(|(draft, path)| draft.commit().map_err(|source| OutputError::File(path, source)))
    }

    /// Decides whether the output `name` may be written, and what happens to a link in its place.
    fn permit(&self, name: &str, listing: &Listing) -> Result<Link, OutputError> {
        let (output, path) = (self.output(name), self.path_of(name));
        let is_named = self.named_path(name).is_some();
        if !entry_exists(&path) || is_named && is_stream(&path) {
            return Ok(Link::Followed);
        }
        if self.is_input(&path) {
            return Err(OutputError::Input(path));
        }
        if path.is_dir() {
            return Err(OutputError::File(path, io::ErrorKind::IsADirectory.into()));
        }
        let is_listed = listing.has(name);
        if !is_named && !is_listed && !self.is_recognized(&output) {
            return Err(OutputError::Foreign(path));
        }
        if is_named && path.exists() && !output.file_type.is_type_of(&path) {
            return Err(OutputError::WrongType(path, output.file_type));
        }
        if output.existing == Existing::Refused {
            return Err(OutputError::Exists(path));
        }
        if cfg!(windows)
            && File::options().write(true).open(&path).is_err_and(|error| is_open_elsewhere(&error))
        {
            return Err(OutputError::File(path, io::ErrorKind::ResourceBusy.into()));
        }
        // A link among results may lead into a backup, or into the store of a version control system.
        Ok(if self.layout == Layout::Results { Link::Replaced } else { Link::Followed })
    }

    /// Whether the contents of `output` show that it belongs here. Apart from a page, a file in a directory without a
    /// manifest or a plan is the user's copy.
    fn is_recognized(&self, output: &Output) -> bool {
        let is_in_own_directory = match self.layout {
            Layout::File(_) => true,
            Layout::Results => FileType::Manifest.is_recognized_at(&self.directory.join(MANIFEST)),
            Layout::Plan => FileType::Plan.is_recognized_at(&self.directory.join(PLAN)),
        };
        (is_in_own_directory || output.file_type == FileType::Page)
            && output.file_type.is_recognized_at(&self.path_of(&output.name))
    }

    fn stale(&self, files: &[OutputFile], listing: &Listing) -> Vec<PathBuf> {
        let outdated = self.outputs.iter().filter(|output| {
            output.existing == Existing::Outdated
                && files.iter().all(|file| file.name != output.name)
                && self.is_recognized(output)
        });
        let outdated = outdated.map(|output| self.path_of(&output.name));
        outdated.chain(listing.stale(files, &self.names())).filter(|path| !self.is_input(path)).collect()
    }

    /// Checks that the directory can be created and written to. It uses an unnamed file, so a killed process leaves nothing.
    fn probe(&self) -> Result<(), OutputError> {
        // An existing file may be writable in place.
        if matches!(self.layout, Layout::File(_))
            && self.names().iter().all(|name| self.path_of(name).exists())
        {
            return Ok(());
        }
        let nearest = self.directory.ancestors().find(|path| entry_exists(path)).unwrap_or(Path::new("."));
        if !nearest.is_dir() {
            return Err(self.unusable(CANNOT_CREATE, io::ErrorKind::NotADirectory.into()));
        }
        let action = if nearest == self.directory { CANNOT_WRITE } else { CANNOT_CREATE };
        tempfile::tempfile_in(nearest).map(drop).map_err(|source| self.unusable(action, source))
    }

    /// A pipe may wait for its reader, so it must not keep other writers from its directory.
    fn lock(&self) -> Result<Option<File>, OutputError> {
        if matches!(&self.layout, Layout::File(Some(path)) if is_stream(path)) {
            return Ok(None);
        }
        let directory = or_current(&self.directory);
        let locked =
            |source| OutputError::Directory { path: directory.to_owned(), action: CANNOT_WRITE, source };
        lock(directory).map_err(locked)
    }

    fn listing(&self) -> Listing {
        if self.layout == Layout::Results { Listing::of(&self.directory) } else { Listing::default() }
    }

    /// The names of the files that may be written.
    fn names(&self) -> Vec<&str> {
        let expected = self.outputs.iter().filter(|output| output.existing != Existing::Outdated);
        expected.map(|output| output.name.as_str()).collect()
    }

    fn output(&self, name: &str) -> Output {
        self.outputs.iter().find(|output| output.name == name).cloned().unwrap_or_else(|| Output {
            name: name.to_owned(),
            file_type: FileType::of_result(name),
            existing: Existing::Replaced,
        })
    }

    /// The path that the user has given for the output `name`.
    fn named_path(&self, name: &str) -> Option<&Path> {
        let Layout::File(Some(path)) = &self.layout else { return None };
        (name_of(path) == name).then_some(path)
    }

    fn path_of(&self, name: &str) -> PathBuf {
        self.named_path(name).map_or_else(|| self.directory.join(name), Path::to_owned)
    }

    fn is_input(&self, path: &Path) -> bool {
        self.inputs.iter().any(|input| is_same_file(path, input))
    }

    /// The error for the directory, or for the file if the user has asked for one.
    fn unusable(&self, action: &'static str, source: io::Error) -> OutputError {
        match self.layout {
            Layout::File(_) => OutputError::File(self.path_of(&self.outputs[0].name), source),
            _ => OutputError::Directory { path: self.directory.clone(), action, source },
        }
    }
}
