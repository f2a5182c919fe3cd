//! Checks the project's source conventions that the compiler and Clippy cannot enforce.

mod layers;
mod paths;
mod strategies;

use std::fs;
use std::path::{Path, PathBuf};

use ceiling_testing::in_repository;

/// A Rust file of the package.
struct SourceFile {
    /// The path in the repository, such as `crates/core/src/kernel/time.rs`.
    name: String,
    text: String,
}

impl SourceFile {
    /// Returns `true` if the file is below one of `directories`.
    fn is_in(&self, directories: &[&str]) -> bool {
        directories.iter().any(|directory| self.name.starts_with(directory))
    }

    /// Returns the lines that are not comments, with line numbers that start at 1.
    fn code(&self) -> impl Iterator<Item = (usize, &str)> {
        let numbered = self.text.lines().enumerate().map(|(index, line)| (index + 1, line));
        numbered.filter(|(_, line)| !line.trim_start().starts_with("//"))
    }

    /// Counts the lines before the file's test module.
    fn line_count_without_tests(&self) -> usize {
        let text = self.text.split("\n#[cfg(test)]\nmod tests {\n").next().unwrap_or_default();
        text.lines().count()
    }
}

/// Returns every Rust file under the given directories, sorted by path.
fn files(directories: &[&str]) -> Vec<SourceFile> {
    let root = in_repository("");
    let paths = directories.iter().flat_map(|directory| rust_files(&root.join(directory)));
    let name =
        |path: &Path| path.strip_prefix(&root).expect("the path is under the root").display().to_string();
    let mut files: Vec<SourceFile> = paths
        .map(|path| SourceFile {
            name: name(&path).replace('\\', "/"),
            text: fs::read_to_string(&path).expect("source is UTF-8"),
        })
        .collect();
    files.sort_by(|one, other| one.name.cmp(&other.name));
    assert!(!files.is_empty(), "no source files in {directories:?}");
    files
}

fn rust_files(directory: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(directory).expect("the directory exists");
    entries
        .map(|entry| entry.expect("an entry can be read").path())
        .flat_map(|path| if path.is_dir() { rust_files(&path) } else { vec![path] })
        .filter(|path| path.extension().is_some_and(|extension| extension == "rs"))
        .collect()
}

/// Returns the source files of the libraries and the command, excluding the helper crates of build scripts and tests.
fn sources() -> Vec<SourceFile> {
    let is_source = |file: &SourceFile| {
        file.name.contains("src/") && !file.is_in(&["crates/source_hash/", "crates/testing/"])
    };
    files(&["src", "crates"]).into_iter().filter(is_source).collect()
}

fn assert_none(violations: impl IntoIterator<Item = String>) {
    let violations: Vec<String> = violations.into_iter().collect();
    assert!(violations.is_empty(), "{}", violations.join("\n"));
}

/// Returns every line of source code for which `is_wrong` is true.
fn lines_where(is_wrong: impl Fn(&SourceFile, &str) -> bool) -> Vec<String> {
    let mut lines = Vec::new();
    for file in sources() {
        let wrong = file.code().filter(|(_, line)| is_wrong(&file, line));
        lines.extend(wrong.map(|(number, line)| format!("{}:{number}: {}", file.name, line.trim())));
    }
    lines
}

/// Returns every line of source code that contains one of `patterns`, except in files for which `is_exempt` is true.
fn lines_with(patterns: &[&str], is_exempt: impl Fn(&SourceFile) -> bool) -> Vec<String> {
    lines_where(|file, line| !is_exempt(file) && patterns.iter().any(|pattern| line.contains(pattern)))
}

#[test]
fn every_file_starts_with_a_module_comment() {
    let files = files(&["src", "crates", "tests", "benches", "examples", "python/src"]);
    assert_none(files.into_iter().filter(|file| !file.text.starts_with("//! ")).map(|file| file.name));
}

#[test]
fn no_file_has_a_marker_for_unfinished_work() {
    let markers = [["TO", "DO"].concat(), ["FIX", "ME"].concat(), ["todo", "!("].concat()];
    let has_marker = |file: &SourceFile| markers.iter().any(|marker| file.text.contains(marker));
    let files = files(&["src", "crates", "tests", "benches", "examples", "python/src"]);
    assert_none(files.into_iter().filter(has_marker).map(|file| file.name));
}

#[test]
fn nothing_is_deprecated_and_only_the_entry_points_are_hidden() {
    assert_none(lines_with(&["#[deprecated", "mod internal"], |_| false));
    assert_none(lines_with(&["doc(hidden)"], |file| file.name == "src/lib.rs"));
}

#[test]
fn only_the_allowed_layers_access_files() {
    let allowed = [
        "crates/tables/",
        "crates/scenario/",
        "crates/charts/",
        "crates/experiment/src/cache/",
        "crates/experiment/src/run/machine.rs",
        "crates/report/src/directory/",
        "src/cli/",
    ];
    let patterns = ["std::fs", "fs::", "File::open", "File::create", "OpenOptions"];
    assert_none(lines_with(&patterns, |file| file.is_in(&allowed)));
}
