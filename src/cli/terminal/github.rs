//! Detects GitHub Actions, and writes its step summary.

use std::env;
use std::path::{Path, PathBuf};

use ceiling_report::report::{append_to_file, byte_count};
use ceiling_tables::reason;

use super::exit::{Failure, Outcome};
use super::output::eprint;
use crate::cli::machine::system::with_forward_slashes;

/// GitHub's size limit for a step summary. A longer summary is not shown.
const SUMMARY_BYTES_MAX: usize = 1024 * 1024;
/// Nothing is added if the step summary has fewer bytes left than this.
const SUMMARY_BYTES_MIN: usize = 1024;

/// Whether GitHub Actions runs this command.
pub(in crate::cli) fn is_active() -> bool {
    variable("GITHUB_ACTIONS").is_some_and(|value| value == Path::new("true"))
}

/// Appends to the step summary, if there is one. `markdown` gets the number of bytes that its text may have.
pub(in crate::cli) fn add_to_summary(markdown: impl FnOnce(usize) -> String) -> Outcome {
    let Some(path) = variable("GITHUB_STEP_SUMMARY") else { return Ok(()) };
    let used_bytes = usize::try_from(byte_count(&path)).unwrap_or(usize::MAX);
    let free_bytes = SUMMARY_BYTES_MAX.saturating_sub(used_bytes);
    if free_bytes < SUMMARY_BYTES_MIN {
        eprint("the step summary has reached GitHub's size limit, so nothing was added");
        return Ok(());
    }
    append_to_file(&path, &(markdown(free_bytes - 1) + "\n")).map_err(|error| {
        let message = format!("cannot write {}: {}", path.display(), reason(&error));
        Failure::input_output(message)
            .help("this path comes from GITHUB_STEP_SUMMARY; make the file writable, or unset the variable")
    })
}

/// Formats a path for annotations: relative to the repository root if the file is inside the repository.
pub(in crate::cli) fn from_root(path: &Path) -> String {
    let root = variable("GITHUB_WORKSPACE").and_then(|root| std::path::absolute(root).ok());
    let absolute = std::path::absolute(path).ok();
    let relative =
        root.zip(absolute).and_then(|(root, absolute)| Some(absolute.strip_prefix(root).ok()?.to_owned()));
    with_forward_slashes(relative.as_deref().unwrap_or(path))
}

/// An environment variable that is set and not empty.
fn variable(name: &str) -> Option<PathBuf> {
    env::var_os(name).filter(|value| !value.is_empty()).map(PathBuf::from)
}
