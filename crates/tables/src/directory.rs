//! Lists the files in directory trees.

use std::io;
use std::path::{Path, PathBuf};

use walkdir::WalkDir;

/// Replaces each directory in `paths` by the files below it, recursively and sorted by name. Skips the hidden entries
/// of directories, and links to a directory that is being listed.
///
/// # Errors
/// Returns the path and the error if a directory cannot be read.
pub fn files_below(paths: &[PathBuf]) -> Result<Vec<PathBuf>, (PathBuf, io::Error)> {
    let is_hidden =
        |path: &Path| path.file_name().is_some_and(|name| name.as_encoded_bytes().starts_with(b"."));
    let mut files = Vec::new();
    for root in paths {
        if !root.is_dir() {
            files.push(root.clone());
            continue;
        }
        let walk = WalkDir::new(root).min_depth(1).follow_links(true).sort_by_file_name();
        for entry in walk.into_iter().filter_entry(|entry| !is_hidden(entry.path())) {
            match entry {
                Ok(entry) if entry.file_type().is_dir() => (),
                Ok(entry) => files.push(entry.into_path()),
                Err(error) => {
                    let path = error.path().unwrap_or(root).to_owned();
                    match error.into_io_error() {
                        Some(error) if path.is_dir() => return Err((path, error)),
                        // A broken link fails only if the caller opens it.
                        Some(_) if !is_hidden(&path) => files.push(path),
                        _ => (),
                    }
                }
            }
        }
    }
    Ok(files)
}

#[cfg(all(test, unix))]
mod tests {
    use std::fs;
    use std::os::unix::fs::symlink;

    use super::*;

    #[test]
    fn each_file_is_listed_once_in_spite_of_a_link_to_its_directory() {
        let root = tempfile::tempdir().expect("a temporary directory");
        let path = |name: &str| root.path().join(name);
        for name in ["b/2.json", "a.json", ".git/config", "b/1.json"] {
            fs::create_dir_all(path(name).parent().expect("a directory")).expect("the test owns the path");
            fs::write(path(name), "").expect("the test owns the path");
        }
        symlink("..", path("b/up")).expect("a link");
        symlink("nothing", path(".#a.json")).expect("the lock of an editor");
        let files = files_below(&[root.path().to_owned()]).expect("the directory is readable");
        assert_eq!(files, ["a.json", "b/1.json", "b/2.json"].map(path));
    }
}
