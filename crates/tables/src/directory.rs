//! Lists the files in directory trees, for recordings that consist of many files.

use std::path::{Path, PathBuf};
use std::{fs, io};

/// Replaces each directory in `paths` by the files below it, recursively and sorted by name. Skips the hidden entries
/// of directories.
///
/// # Errors
/// Returns the path and the error if a directory cannot be read.
pub fn files_below(paths: &[PathBuf]) -> Result<Vec<PathBuf>, (PathBuf, io::Error)> {
    let is_hidden =
        |path: &Path| path.file_name().is_some_and(|name| name.to_string_lossy().starts_with('.'));
    let mut files = Vec::new();
    for path in paths {
        if !path.is_dir() {
            files.push(path.clone());
            continue;
        }
        let entries = fs::read_dir(path).map_err(|error| (path.clone(), error))?;
        let mut below: Vec<PathBuf> = entries.flatten().map(|entry| entry.path()).collect();
        below.retain(|path| !is_hidden(path));
        below.sort();
        files.extend(files_below(&below)?);
    }
    Ok(files)
}
