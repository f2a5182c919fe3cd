//! Reads the environment variables that GitHub Actions sets.

use std::env;
use std::path::{Path, PathBuf};

/// Whether GitHub Actions runs this command.
pub(super) fn is_active() -> bool {
    variable("GITHUB_ACTIONS").is_some_and(|value| value == Path::new("true"))
}

/// The step summary file, if there is one.
pub(super) fn step_summary() -> Option<PathBuf> {
    variable("GITHUB_STEP_SUMMARY")
}

/// Formats a path for annotations: relative to the repository root if the file is inside the repository.
pub(super) fn from_root(path: &Path) -> String {
    let root = variable("GITHUB_WORKSPACE").and_then(|root| std::path::absolute(root).ok());
    let absolute = std::path::absolute(path).ok();
    let relative =
        root.zip(absolute).and_then(|(root, absolute)| Some(absolute.strip_prefix(root).ok()?.to_owned()));
    relative.as_deref().unwrap_or(path).display().to_string()
}

/// An environment variable that is set and not empty.
fn variable(name: &str) -> Option<PathBuf> {
    env::var_os(name).filter(|value| !value.is_empty()).map(PathBuf::from)
}
