//! The steps of loading a scenario that need an import.

use std::path::Path;

use ceiling_experiment::run::Study;
use ceiling_import::queries::QueryImport;
use ceiling_import::{Import, Refit, refitted};

use super::recordings::{failure, unfitted_queries};
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::output::eprint_text;

/// Rejects a file of embedded queries that was passed as a scenario.
pub(in crate::cli) fn reject_queries(path: &Path) -> Outcome {
    let is_table =
        |extension: &str| ["csv", "tsv", "json", "jsonl", "ndjson", "gz", "zst"].contains(&extension);
    let extension = path.extension().unwrap_or_default().to_string_lossy().to_lowercase();
    if is_table(&extension) && path.is_file() && QueryImport::has_embeddings(path) {
        return Err(unfitted_queries(&format!(
            "{} has queries with embeddings, and is not a scenario",
            path.display()
        )));
    }
    Ok(())
}

/// Removes from an imported scenario the waits for the limits that its overrides add.
pub(in crate::cli) fn with_overridden_limits(study: Study) -> Result<Study, Failure> {
    with_later_limits(study, &Import::default())
}

/// Removes from an imported scenario the waits for the limits that `later` and the overrides add.
pub(super) fn with_later_limits(study: Study, later: &Import) -> Result<Study, Failure> {
    match refitted(&study, later).map_err(|error| failure(&error))? {
        Refit::Done(study) => return Ok(*study),
        Refit::Unneeded => (),
        Refit::Impossible if later.has_statements() => {
            return Err(Failure::usage(
                "`--workers`, `--pool` and `--sampled` need the recorded times, which this scenario lacks",
            )
            .help("pass the recording instead of the scenario"));
        }
        Refit::Impossible => eprint_text(
            "note: the recorded times are not available, so the requests keep any waits for the limits of `--set`; pass those limits to the import instead",
        ),
    }
    Ok(study)
}
