//! Result folder: the manifest and the tables that a command has left, as text.

use std::collections::BTreeMap;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use serde_json::Value;

use super::ResultsError;
use super::manifest::{HASHED, MANIFEST, OTHERS};
use super::recorded::{DAMAGED, is_hash_of, text};

/// The tables that pages show.
const TABLES: [&str; 3] = ["summary.csv", "ceilings.csv", "verdicts.csv"];

/// The chart with which a page opens.
const FIGURE: &str = "ceiling.svg";

/// The results of one command.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct ResultFolder {
    /// `manifest.json`.
    pub manifest: Value,
    /// What the tables hold, by the names of their files.
    pub tables: BTreeMap<String, String>,
    /// `ceiling.svg`, if the command drew it.
    pub(crate) figure: Option<String>,
}

/// The results of `ceiling run` and `ceiling find` in `folder`, or in each of its folders, sorted.
///
/// # Errors
/// If there are none, or if a file is damaged.
pub fn result_folders(folder: &Path) -> Result<Vec<ResultFolder>, ResultsError> {
    if folder.join(MANIFEST).is_file() {
        return result_folder(folder).map(|only| vec![only]);
    }
    let missing = || ResultsError::Missing { path: folder.to_owned() };
    let entries = fs::read_dir(folder).map_err(|source| match source.kind() {
        io::ErrorKind::NotFound | io::ErrorKind::NotADirectory => missing(),
        _ => ResultsError::Unreadable { path: folder.to_owned(), source },
    })?;
    let folders: Vec<PathBuf> = entries.flatten().map(|entry| entry.path()).collect();
    // A search at several values of a sweep leaves a folder for each.
    let within = folders.iter().filter(|path| !path.join(MANIFEST).is_file());
    let within = within.flat_map(|path| fs::read_dir(path).into_iter().flatten().flatten());
    let within: Vec<PathBuf> = within.map(|entry| entry.path()).collect();
    let mut folders: Vec<PathBuf> = folders.into_iter().chain(within).collect();
    folders.retain(|path| path.join(MANIFEST).is_file());
    folders.sort();
    let read = folders.iter().map(|path| result_folder(path));
    // Other commands leave folders, too.
    let read: Vec<ResultFolder> =
        read.filter(|read| !matches!(read, Err(ResultsError::Missing { .. }))).collect::<Result<_, _>>()?;
    if read.is_empty() { Err(missing()) } else { Ok(read) }
}

fn result_folder(folder: &Path) -> Result<ResultFolder, ResultsError> {
    let path = folder.join(MANIFEST);
    let manifest: Value = serde_json::from_str(&text(&path)?)
        .map_err(|error| ResultsError::Invalid { path, what: error.to_string() })?;
    let mut tables = BTreeMap::new();
    for name in TABLES {
        let Some(hash) = manifest[HASHED][name].as_str() else { continue };
        let path = folder.join(name);
        let table = text(&path)?;
        if !is_hash_of(hash, &table) {
            return Err(ResultsError::Invalid { path, what: DAMAGED.to_owned() });
        }
        tables.insert(name.to_owned(), table);
    }
    if tables.is_empty() {
        return Err(ResultsError::Missing { path: folder.to_owned() });
    }
    let is_listed = manifest[OTHERS].as_array().is_some_and(|names| names.contains(&FIGURE.into()));
    let figure = is_listed.then(|| fs::read_to_string(folder.join(FIGURE)).ok()).flatten();
    Ok(ResultFolder { manifest, tables, figure })
}
