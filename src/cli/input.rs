//! Input: reads scenarios and applies the overrides of the command line.

use std::fs::File;
use std::path::{Path, PathBuf};

use ceiling_report::session::{Study, StudyError};
use ceiling_scenario::document::{Mistakes, Sources};

use super::arguments::Changes;
use super::exit::{Failure, Outcome};
use super::memory::check_sweep;
use super::output::tell;

/// The flag of overrides that are given with `--set`, as error messages show it.
const SET: &str = "--set ";

/// A scenario from the command line.
pub(super) type Input = Study;

/// Reads the scenario at `path` with `changes`.
pub(super) fn load(path: &Path, changes: &Changes) -> Result<Input, Failure> {
    load_text(read(path)?, &overrides(changes)?, path)
}

/// Like `load`, for a command that holds the results of all runs of `topologies`: refuses a sweep with too many at once.
pub(super) fn load_to_run(path: &Path, changes: &Changes, topologies: &[String]) -> Result<Input, Failure> {
    let add = |sources: Sources, (flag, text): &(&str, String)| sources.with_flag(flag, text);
    let (sources, changes) = (read(path)?, overrides(changes)?);
    check_sweep(&changes.iter().fold(sources.clone(), add), topologies)?;
    load_text(sources, &changes, path)
}

/// The text of the scenario at `path`.
pub(super) fn read(path: &Path) -> Result<Sources, Failure> {
    Sources::read(path).map_err(|mistakes| unreadable(path, &mistakes))
}

/// Reads a scenario from `sources` as if it were at `path`, with `changes`, each after its flag.
pub(super) fn load_text(
    sources: Sources,
    changes: &[(impl AsRef<str>, String)],
    path: &Path,
) -> Result<Input, Failure> {
    let with_change = |sources: Sources, (flag, text): &(_, String)| {
        let flag: &str = AsRef::as_ref(flag);
        sources.with_flag(flag, text)
    };
    let sources = changes.iter().fold(sources, with_change);
    Study::from_sources(sources, path).map_err(|error| match error {
        StudyError::Mistakes(mistakes) => Failure::invalid(mistakes.render(true)).rendered(),
        error => Failure::input_output(error),
    })
}

/// Reads all scenarios, or reports the mistakes of all.
pub(super) fn load_all(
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

/// Reads every scenario and calls `on_valid` with each valid one. Failures are reported at once, except for the last,
/// which is returned.
pub(super) fn load_each(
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
            tell("");
        }
    }
    outcome
}

/// The changes as overrides of the scenario, each after its flag, in the order in which they take effect.
pub(super) fn overrides(changes: &Changes) -> Result<Vec<(&'static str, String)>, Failure> {
    overrides_with(changes, Path::to_owned)
}

/// Like `overrides`, with paths relative to the scenario's `folder`: they stay valid when the files are moved together.
pub(super) fn overrides_from(
    changes: &Changes,
    folder: &Path,
) -> Result<Vec<(&'static str, String)>, Failure> {
    overrides_with(changes, |trace| {
        relative_path(folder, &trace.canonicalize().unwrap_or_else(|_| trace.to_owned()))
    })
}

/// The path from `folder` to `place`. Both are absolute and without symbolic links.
pub(super) fn relative_path(folder: &Path, place: &Path) -> PathBuf {
    // Between two drives of Windows there is no relative path.
    pathdiff::diff_paths(place, folder).unwrap_or_else(|| place.to_owned())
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
        // Paths in a scenario are relative to its folder, those of the command line to the current one.
        let path = std::path::absolute(trace)
            .map_err(|error| Failure::input_output(format!("{}: {error}", trace.display())))?;
        let path = trace_named(&path);
        overrides.push((SET, format!("workload.arrivals.trace.file={:?}", path.to_string_lossy())));
    }
    overrides.extend(changes.set.iter().map(|text| (SET, text.clone())));
    Ok(overrides)
}

/// The failure of reading a scenario: of input and output if the file cannot be opened, otherwise of its content.
fn unreadable(path: &Path, mistakes: &Mistakes) -> Failure {
    let text = mistakes.render(true);
    let failure =
        if File::open(path).is_err() { Failure::input_output(text) } else { Failure::invalid(text) };
    failure.rendered()
}
