//! The files of a result directory that belong to the program, according to its manifests.

use std::fs;
use std::path::{Path, PathBuf};

use serde_json::Value;

use super::file::OutputFile;
use super::file_type::{FileType, is_png};
use super::manifest::{HASHED, MANIFEST, OTHERS, RUNS, RUNS_MANIFEST, TIMING, file_hashes};
use super::recorded::{is_hash_of, text};

/// The manifests in a directory. One that is damaged has no lists.
#[derive(Debug, Default)]
pub(super) struct Listing {
    directory: PathBuf,
    latest: Option<Value>,
    /// The manifest of `ceiling run`, if another command has written since.
    displaced: Option<Value>,
}

impl Listing {
    pub(super) fn of(directory: &Path) -> Listing {
        let read = |name: &str| {
            let path = Some(directory.join(name)).filter(|path| FileType::Manifest.is_recognized_at(path))?;
            Some(serde_json::from_str(&text(&path).ok()?).unwrap_or_default())
        };
        Listing { directory: directory.to_owned(), latest: read(MANIFEST), displaced: read(RUNS_MANIFEST) }
    }

    /// Whether a manifest lists `name`. A manifest without its lists has the tables of any command. Its charts are
    /// recognized by their footer.
    pub(super) fn has(&self, name: &str) -> bool {
        let is_fixed = |manifest: &Value| match FileType::of_result(name) {
            FileType::Table if name == TIMING => manifest.get(OTHERS).is_none(),
            FileType::Table => manifest.get(HASHED).is_none(),
            _ => false,
        };
        let has = |manifest: &Value| names(manifest).any(|listed| listed == name) || is_fixed(manifest);
        self.latest.iter().chain(&self.displaced).any(has)
    }

    /// If files with these names would replace the manifest of `ceiling run` but not its tables, returns that manifest under
    /// the name [`RUNS_MANIFEST`].
    pub(super) fn displaced_by(&self, names: &[&str]) -> Option<OutputFile> {
        self.latest.as_ref()?[HASHED]
            .get(RUNS)
            .filter(|_| names.contains(&MANIFEST) && !names.contains(&RUNS))?;
        Some(OutputFile::new(RUNS_MANIFEST, fs::read(self.directory.join(MANIFEST)).ok()?))
    }

    /// The files that an earlier run of the same command wrote, and that `files` do not replace. A table must be unchanged,
    /// but a chart has no hash. A manifest without the list of charts has those among `fixed_names`.
    pub(super) fn stale(&self, files: &[OutputFile], fixed_names: &[&str]) -> Vec<PathBuf> {
        let file = |name: &str| files.iter().find(|file| file.name == name);
        let (old, old_name) = match &self.displaced {
            Some(_) if file(RUNS).is_some() => (&self.displaced, RUNS_MANIFEST),
            _ => (&self.latest, MANIFEST),
        };
        let new = file(MANIFEST).and_then(|file| serde_json::from_slice::<Value>(&file.bytes).ok());
        // The first table identifies the command.
        let (Some(old), Some(new)) = (old, new) else { return Vec::new() };
        if names(old).next() != names(&new).next() {
            return Vec::new();
        }
        let unlisted = fixed_names.iter().copied().filter(|name| {
            let file_type = FileType::of_result(name);
            old.get(OTHERS).is_none()
                && matches!(file_type, FileType::Chart | FileType::Image)
                && file_type.is_recognized_at(&self.directory.join(name))
        });
        // An edited manifest may have paths that lead out of the directory.
        let is_plain = |name: &&str| Path::new(name).file_name().is_some_and(|only| only == *name);
        let unchanged =
            names(old).chain(unlisted).filter(is_plain).filter(|name| self.is_unchanged(old, name));
        let stale = unchanged.chain([old_name]).filter(|name| file(name).is_none());
        stale.map(|name| self.directory.join(name)).collect()
    }

    fn is_unchanged(&self, manifest: &Value, name: &str) -> bool {
        let path = self.directory.join(name);
        match (file_hashes(manifest).find(|(hashed, _)| *hashed == name), FileType::of_result(name)) {
            (Some((_, hash)), _) => path.is_file() && text(&path).is_ok_and(|text| is_hash_of(hash, &text)),
            (None, FileType::Chart) => FileType::Chart.is_recognized_at(&path),
            (None, FileType::Image) => is_png(&path),
            (None, _) => false,
        }
    }
}

/// The names that `manifest` lists, starting with its tables.
fn names(manifest: &Value) -> impl Iterator<Item = &str> {
    let tables = manifest[HASHED].as_object().into_iter().flatten().map(|(name, _)| name.as_str());
    tables.chain(manifest[OTHERS].as_array().into_iter().flatten().filter_map(Value::as_str))
}
