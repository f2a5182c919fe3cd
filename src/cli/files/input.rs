//! Reads scenarios and applies command-line overrides.

use std::fs::File;
use std::path::{Path, PathBuf};

use ceiling_experiment::run::Study;
use ceiling_scenario::document::{Mistakes, Sources};

use crate::cli::machine::memory::check_sweep;
use crate::cli::machine::system::with_forward_slashes;
use crate::cli::options::Changes;
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::output::eprint;
#[cfg(feature = "traces")]
use crate::cli::traces::imported;
#[cfg(not(feature = "traces"))]
use crate::cli::without_traces as imported;

pub(in crate::cli) use self::imported::with_overridden_limits;

/// The prefix of `--set` overrides in error messages.
const SET: &str = "--set ";

/// A scenario from the command line.
pub(in crate::cli) type Input = Study;

/// Reads the scenario at `path` with `changes`.
pub(in crate::cli) fn load(path: &Path, changes: &Changes) -> Result<Input, Failure> {
    load_text(read(path)?, &overrides(changes)?, path)
}

/// Like `load`, but first rejects a sweep whose results for `topologies` would not fit in memory.
pub(in crate::cli) fn load_to_run(
    path: &Path,
    changes: &Changes,
    topologies: &[String],
) -> Result<Input, Failure> {
    let add = |sources: Sources, (flag, text): &(&str, String)| sources.with_flag(flag, text);
    let (sources, changes) = (read(path)?, overrides(changes)?);
    check_sweep(&changes.iter().fold(sources.clone(), add), topologies)?;
    load_text(sources, &changes, path)
}

/// The text of the scenario at `path`.
pub(in crate::cli) fn read(path: &Path) -> Result<Sources, Failure> {
    imported::reject_queries(path)?;
    Sources::read(path).map_err(|errors| unreadable(path, &errors))
}

/// Loads a scenario from `sources` as if it were at `path`. Each change is a pair of a flag and an assignment.
pub(in crate::cli) fn load_text(
    sources: Sources,
    changes: &[(impl AsRef<str>, String)],
    path: &Path,
) -> Result<Input, Failure> {
    with_overridden_limits(as_written(sources, changes, path)?)
}

/// Like `load_text`, but leaves the recorded requests as they are.
pub(in crate::cli) fn as_written(
    sources: Sources,
    changes: &[(impl AsRef<str>, String)],
    path: &Path,
) -> Result<Input, Failure> {
    let with_change = |sources: Sources, (flag, text): &(_, String)| {
        let flag: &str = AsRef::as_ref(flag);
        sources.with_flag(flag, text)
    };
    let sources = changes.iter().fold(sources, with_change);
    Ok(Study::from_sources(sources, path)?)
}

/// Loads all scenarios, or reports the errors in all of them.
pub(in crate::cli) fn load_all(
    paths: &[PathBuf],
    changes: &Changes,
    topologies: &[String],
) -> Result<Vec<Input>, Failure> {
    let mut inputs = Vec::new();
    load_each(paths, changes, topologies, |_, input| {
        inputs.push(input);
        Ok(())
    })?;
    Ok(inputs)
}

/// Loads every scenario and calls `on_valid` with each valid one. Returns the last failure, and prints the earlier
/// ones.
pub(in crate::cli) fn load_each(
    paths: &[PathBuf],
    changes: &Changes,
    topologies: &[String],
    mut on_valid: impl FnMut(&Path, Input) -> Outcome,
) -> Outcome {
    let mut outcome: Outcome = Ok(());
    for path in paths {
        if let Err(failure) = load_to_run(path, changes, topologies).and_then(|input| on_valid(path, input))
            && let Err(earlier) = std::mem::replace(&mut outcome, Err(failure))
        {
            earlier.report();
            eprint("");
        }
    }
    outcome
}

/// Converts `changes` to pairs of a flag and an assignment, in the order in which they apply.
pub(in crate::cli) fn overrides(changes: &Changes) -> Result<Vec<(&'static str, String)>, Failure> {
    overrides_with(changes, Path::to_owned)
}

/// Like `overrides`, but makes paths relative to the scenario's `directory`, so that they stay valid if the files move
/// together.
pub(in crate::cli) fn overrides_from(
    changes: &Changes,
    directory: &Path,
) -> Result<Vec<(&'static str, String)>, Failure> {
    overrides_with(changes, |trace| {
        relative_path(directory, &trace.canonicalize().unwrap_or_else(|_| trace.to_owned()))
    })
}

/// The path from `directory` to `target`. Both must be absolute and free of symbolic links.
pub(in crate::cli) fn relative_path(directory: &Path, target: &Path) -> PathBuf {
    // On Windows, there is no relative path between two drives.
    pathdiff::diff_paths(target, directory).unwrap_or_else(|| target.to_owned())
}

fn overrides_with(
    changes: &Changes,
    trace_named: impl Fn(&Path) -> PathBuf,
) -> Result<Vec<(&'static str, String)>, Failure> {
    let mut overrides = Vec::new();
    if !changes.agents.is_empty() {
        overrides.push(("--", format!("agents={:?}", changes.agents)));
    }
    overrides.extend(changes.seed.map(|seed| ("--", format!("seed={seed}"))));
    overrides.extend(changes.replicates.map(|count| ("--", format!("replicates={count}"))));
    if let Some(trace) = &changes.trace {
        // Paths in a scenario are relative to its directory, but command-line paths are relative to the working
        // directory.
        let path = std::path::absolute(trace)
            .map_err(|error| Failure::input_output(format!("{}: {error}", trace.display())))?;
        let path = trace_named(&path);
        overrides.push((SET, format!("workload.arrivals.trace.file={:?}", with_forward_slashes(&path))));
    }
    overrides.extend(changes.set.iter().map(|text| (SET, text.clone())));
    Ok(overrides)
}

/// Reports an I/O error if the file cannot be opened, and an invalid scenario otherwise.
fn unreadable(path: &Path, errors: &Mistakes) -> Failure {
    let failure = if File::open(path).is_err() { Failure::input_output("") } else { Failure::invalid("") };
    failure.with_errors(errors)
}
