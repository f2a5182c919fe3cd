//! Opens the run cache, a directory next to a scenario's result directory.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use ceiling_experiment::cache::{OpenedStore, Opening, Program, RunStore, StoreError};
use ceiling_experiment::run::RunCache;
use ceiling_report::outputs;

use crate::cli::machine::interrupt::Interrupt;
use crate::cli::terminal::exit::Failure;
use crate::cli::terminal::output::eprint_text;

/// Appended to the name of the result directory.
const SUFFIX: &str = ".cells";

/// The run cache of a result directory, if it can be written. Dropping it reports a failed write, and removes the directory
/// if it is empty.
#[derive(Default)]
pub(in crate::cli) struct ResultsCache(Option<Arc<RunStore>>);

impl ResultsCache {
    /// Opens the cache next to the result directory `results`, and lets `interrupt` flush it.
    pub(in crate::cli) fn open(
        results: &Path,
        opening: Opening,
        is_quiet: bool,
        interrupt: &Interrupt,
    ) -> Result<Self, Failure> {
        let store = open(&directory_for(results), opening, is_quiet)?.map(Arc::new);
        interrupt.add_store(store.as_ref());
        Ok(ResultsCache(store))
    }

    /// The cache for a session.
    pub(in crate::cli) fn runs(&self) -> Option<&dyn RunCache> {
        self.0.as_deref().map(|store| store as &dyn RunCache)
    }

    /// The directory of the cache.
    pub(in crate::cli) fn path(&self) -> Option<&Path> {
        self.0.as_deref().map(RunStore::path)
    }
}

impl Drop for ResultsCache {
    fn drop(&mut self) {
        let Some(store) = &self.0 else { return };
        if let Some(error) = store.take_failure() {
            eprint_text(format_args!(
                "warning: {error}; runs that were not cached will be recomputed next time"
            ));
        }
        store.clear_away();
    }
}

/// How the option `--fresh` opens a cache.
pub(in crate::cli) fn opening(is_fresh: bool) -> Opening {
    if is_fresh { Opening::Fresh } else { Opening::Resume }
}

/// The cache directory for the result directory `results`.
fn directory_for(results: &Path) -> PathBuf {
    match results.file_name() {
        Some(name) => {
            let mut name = name.to_owned();
            name.push(SUFFIX);
            results.with_file_name(name)
        }
        None => results.join(SUFFIX),
    }
}

/// Opens the run cache at `path`, and reports corrupt and removed files. Returns `None` if the directory is not
/// writable.
fn open(path: &Path, opening: Opening, is_quiet: bool) -> Result<Option<RunStore>, Failure> {
    let opened = match RunStore::open(path, this_program()?, opening) {
        // The results can still be written, so continue without a cache.
        Err(error) if error.is_forbidden() => {
            if !is_quiet {
                eprint_text(format_args!("note: {error}; an interrupted command will have to start over"));
            }
            return Ok(None);
        }
        opened => opened.map_err(|error| failure(&error))?,
    };
    Ok(Some(report_opened(opened, path, is_quiet)))
}

/// Reports the files that were removed or damaged when a run cache was opened, and returns the cache.
pub(in crate::cli) fn report_opened(opened: OpenedStore, path: &Path, is_quiet: bool) -> RunStore {
    let OpenedStore { store, removed_count, damaged } = opened;
    if removed_count > 0 && !is_quiet {
        eprint_text(format_args!(
            "note: {}: removed runs that were cached by another version of ceiling",
            path.display()
        ));
    }
    for file in damaged {
        eprint_text(format_args!(
            "warning: {} is corrupt; the affected runs will be recomputed",
            file.display()
        ));
    }
    store
}

pub(in crate::cli) fn failure(error: &StoreError) -> Failure {
    Failure::input_output(error).help(error.help())
}

/// Identifies this program version and this machine's arithmetic. Cached runs are reused only if both match.
pub(in crate::cli) fn this_program() -> Result<Program, Failure> {
    outputs::this_program().map_err(Failure::internal)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_cache_is_next_to_the_result_directory() {
        let directory_for = |results: &str| directory_for(Path::new(results));
        assert_eq!(directory_for("results/hub_ceiling"), Path::new("results/hub_ceiling.cells"));
        assert_eq!(directory_for("out/"), Path::new("out.cells"));
        assert_eq!(directory_for("v1.2"), Path::new("v1.2.cells"));
        assert_eq!(directory_for("."), Path::new("./.cells"));
    }
}
