//! Run cache: opens the folder of cached runs beside the results of a scenario.

use std::path::{Path, PathBuf};

use ceiling_report::report::{OpenedStore, Opening, Program, RunStore, StoreError};
use ceiling_report::session;

use super::exit::Failure;
use super::output::tell;

/// Suffix of the folder's name.
const SUFFIX: &str = ".cells";

/// The folder for cached runs whose results go to `results`.
pub(super) fn folder_for(results: &Path) -> PathBuf {
    match results.file_name() {
        Some(name) => {
            let mut name = name.to_owned();
            name.push(SUFFIX);
            results.with_file_name(name)
        }
        None => results.join(SUFFIX),
    }
}

/// Opens the run cache at `path` and reports damaged and removed files. `None` if the folder is not writable.
pub(super) fn open(path: &Path, is_fresh: bool, is_quiet: bool) -> Result<Option<RunStore>, Failure> {
    let opening = if is_fresh { Opening::Fresh } else { Opening::Resume };
    let opened = match RunStore::open(path, this_program()?, opening) {
        // Results can still be written, so the command goes on without a cache.
        Err(error) if error.is_forbidden() => {
            if !is_quiet {
                tell(format_args!("note: {error}; an interrupted run begins anew"));
            }
            return Ok(None);
        }
        opened => opened.map_err(|error| failure(&error))?,
    };
    Ok(Some(report_opened(opened, path, is_quiet)))
}

/// Reports the files that were removed or damaged when a run cache was opened, and returns the cache.
pub(super) fn report_opened(opened: OpenedStore, path: &Path, is_quiet: bool) -> RunStore {
    let OpenedStore { store, removed_count, damaged } = opened;
    if removed_count > 0 && !is_quiet {
        tell(format_args!("note: {}: removed what another version of the program had left", path.display()));
    }
    for file in damaged {
        tell(format_args!("warning: {} is damaged: what it lost is run again", file.display()));
    }
    store
}

/// Warns if a write to the run cache has failed, after which no more runs are cached.
pub(super) fn report_failure(store: &RunStore) {
    if let Some(error) = store.take_failure() {
        tell(format_args!("warning: {error}; if this is interrupted, they are run again"));
    }
}

pub(super) fn failure(error: &StoreError) -> Failure {
    Failure::input_output(error).help(error.help())
}

/// Identifies this version of the program and how this machine computes: cached runs of others are not used.
pub(super) fn this_program() -> Result<Program, Failure> {
    session::this_program().map_err(Failure::internal)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn runs_are_kept_beside_their_results() {
        let folder_for = |results: &str| folder_for(Path::new(results));
        assert_eq!(folder_for("results/hub_ceiling"), Path::new("results/hub_ceiling.cells"));
        assert_eq!(folder_for("out/"), Path::new("out.cells"));
        assert_eq!(folder_for("v1.2"), Path::new("v1.2.cells"));
        assert_eq!(folder_for("."), Path::new("./.cells"));
    }
}
