//! Reads the manifest and the tables of a result directory as text, for the HTML page.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::{fs, io};

use serde_json::Value;

use super::file::OutputFile;
use super::manifest::{CHARTS, HASHED, MANIFEST, OTHERS};
use super::recorded::{DAMAGED, ResultsError, is_hash_of, text};
use crate::data::models::MODELS;

/// The summary of a run.
const SUMMARY: &str = "summary.csv";

/// The tables that the page needs, but that a repository may not commit.
const UNCOMMITTED_TABLES: [&str; 2] = [SUMMARY, MODELS];

/// The tables that the page shows.
const TABLES: [&str; 4] = [SUMMARY, "ceilings.csv", "verdicts.csv", MODELS];

/// The tables that the page shows if they are there. A repository may not commit them.
const OPTIONAL_TABLES: [&str; 2] = ["timeline.csv", "evaluations.csv"];

/// The chart that the page shows first.
const OVERVIEW_CHART: &str = "ceiling.svg";

/// The same chart for a narrow screen.
pub(crate) const NARROW_CHART: &str = "ceiling_narrow.svg";

/// The chart of a topology that does not recover from a stall.
const RECOVERY_CHART: &str = "recovery.svg";

/// The results of one command.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct ResultDirectory {
    /// `manifest.json`.
    pub manifest: Value,
    /// The CSV text of each table, by file name.
    pub tables: BTreeMap<String, String>,
    /// `ceiling.svg`, if the command drew it.
    pub(crate) figure: Option<String>,
    /// `ceiling_narrow.svg`, if it is there.
    pub(crate) narrow_figure: Option<String>,
    /// `recovery.svg`, if it is there.
    pub(crate) recovery_figure: Option<String>,
}

impl ResultDirectory {
    /// The directory that `files` make.
    pub fn of_files(files: &[OutputFile]) -> ResultDirectory {
        let text = |name: &str| {
            let file = files.iter().find(|file| file.name == name)?;
            Some(String::from_utf8_lossy(&file.bytes).into_owned())
        };
        let tables = TABLES.into_iter().chain(OPTIONAL_TABLES);
        ResultDirectory {
            manifest: text(MANIFEST).and_then(|text| serde_json::from_str(&text).ok()).unwrap_or_default(),
            tables: tables.filter_map(|name| Some((name.to_owned(), text(name)?))).collect(),
            figure: text(OVERVIEW_CHART),
            narrow_figure: text(NARROW_CHART),
            recovery_figure: text(RECOVERY_CHART),
        }
    }
}

/// The result directories under a path, and the files that their manifests list but that are missing.
#[derive(Debug, Default)]
pub struct DirectoryScan {
    /// The directories that have all their tables.
    pub directories: Vec<ResultDirectory>,
    /// The path of each missing `summary.csv` or `models.csv`. These directories are not in `directories`.
    pub missing_summaries: Vec<PathBuf>,
    /// The path of each missing `ceiling.svg`. These directories are still in `directories`.
    pub missing_figures: Vec<PathBuf>,
}

/// Reads the results of `ceiling run` and `ceiling find` in `directory`, or in its subdirectories in sorted order. Lists
/// the missing summaries.
///
/// # Errors
/// If there are no results, if another table is missing, or if a file is damaged.
pub fn scan_result_directories(directory: &Path) -> Result<DirectoryScan, ResultsError> {
    let mut scan = DirectoryScan::default();
    if directory.join(MANIFEST).is_file() {
        return scan.add(directory).map(|()| scan);
    }
    let missing = || ResultsError::Missing { path: directory.to_owned() };
    let entries = fs::read_dir(directory).map_err(|source| match source.kind() {
        io::ErrorKind::NotFound | io::ErrorKind::NotADirectory => missing(),
        _ => ResultsError::Unreadable { path: directory.to_owned(), source },
    })?;
    let directories: Vec<PathBuf> = entries.flatten().map(|entry| entry.path()).collect();
    // A search over a sweep writes one subdirectory per combination.
    let within = directories.iter().filter(|path| !path.join(MANIFEST).is_file());
    let within = within.flat_map(|path| fs::read_dir(path).into_iter().flatten().flatten());
    let within: Vec<PathBuf> = within.map(|entry| entry.path()).collect();
    let mut directories: Vec<PathBuf> = directories.into_iter().chain(within).collect();
    directories.retain(|path| path.join(MANIFEST).is_file());
    directories.sort();
    for path in &directories {
        match scan.add(path) {
            // Skip the directories of other commands, which have none of these tables.
            Ok(()) | Err(ResultsError::Missing { .. }) => (),
            Err(error) => return Err(error),
        }
    }
    if scan.directories.is_empty() && scan.missing_summaries.is_empty() { Err(missing()) } else { Ok(scan) }
}

impl DirectoryScan {
    fn add(&mut self, directory: &Path) -> Result<(), ResultsError> {
        let path = directory.join(MANIFEST);
        let manifest: Value = serde_json::from_str(&text(&path)?)
            .map_err(|error| ResultsError::Invalid { path, what: error.to_string() })?;
        let is_missing = |name: &&str| manifest[HASHED][name].is_string() && !directory.join(name).exists();
        let missing = UNCOMMITTED_TABLES.into_iter().find(is_missing);
        let mut tables = BTreeMap::new();
        for name in TABLES.into_iter().filter(|name| !(UNCOMMITTED_TABLES.contains(name) && is_missing(name)))
        {
            let Some(hash) = manifest[HASHED][name].as_str() else { continue };
            tables.insert(name.to_owned(), verified_text(directory.join(name), Some(hash))?);
        }
        if let Some(name) = missing {
            self.missing_summaries.push(directory.join(name));
            return Ok(());
        }
        // `explain` writes the table of models too, but the page cannot show its results.
        if tables.keys().all(|name| name == MODELS) {
            return Err(ResultsError::Missing { path: directory.to_owned() });
        }
        for name in OPTIONAL_TABLES.into_iter().filter(|name| directory.join(name).exists()) {
            let Some(hash) = manifest[HASHED][name].as_str() else { continue };
            tables.insert(name.to_owned(), verified_text(directory.join(name), Some(hash))?);
        }
        let mut figure = None;
        if manifest[OTHERS].as_array().is_some_and(|names| names.contains(&OVERVIEW_CHART.into())) {
            let path = directory.join(OVERVIEW_CHART);
            if path.exists() {
                figure = Some(verified_text(path, manifest[CHARTS][OVERVIEW_CHART].as_str())?);
            } else {
                self.missing_figures.push(path);
            }
        }
        let optional = |name: &str| {
            let hash = manifest[CHARTS][name].as_str().filter(|_| directory.join(name).exists());
            hash.map(|_| verified_text(directory.join(name), hash)).transpose()
        };
        let (narrow_figure, recovery_figure) = (optional(NARROW_CHART)?, optional(RECOVERY_CHART)?);
        self.directories.push(ResultDirectory { manifest, tables, figure, narrow_figure, recovery_figure });
        Ok(())
    }
}

/// Reads a file, and rejects it if it does not match `hash`.
fn verified_text(path: PathBuf, hash: Option<&str>) -> Result<String, ResultsError> {
    let text = text(&path)?;
    if hash.is_some_and(|hash| !is_hash_of(hash, &text)) {
        return Err(ResultsError::Invalid { path, what: DAMAGED.to_owned() });
    }
    Ok(text)
}
