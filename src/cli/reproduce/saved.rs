//! Finds saved result directories, and the command and scenario that produced each.

use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use ceiling_answer::session::FindRequest;
use ceiling_report::report::{FITS_LAW, OutputFile, file_hashes, is_hash_of, with_keys_of, with_version};
use ceiling_tables::files_below;
use serde_json::Value;

use super::run_hashes::RUN_HASHES;
use super::{VERDICTS, scenario_change, unreadable};
use crate::cli::files::input::Input;
use crate::cli::terminal::exit::Failure;
use crate::cli::terminal::output::eprint_text;

/// A result directory that can be regenerated.
pub(super) struct SavedResults {
    pub(super) directory: PathBuf,
    pub(super) kind: Kind,
    /// The scenario file.
    pub(super) scenario: PathBuf,
    manifest: Value,
}

impl SavedResults {
    /// The file name of the trace that was replayed, if any.
    pub(super) fn trace(&self) -> Option<&str> {
        self.manifest["trace"]["file"].as_str()
    }

    /// The request that repeats the searches of `find`.
    pub(super) fn find_request(&self, input: &Input) -> FindRequest {
        FindRequest { fits_law: self.manifest[FITS_LAW] != false, ..FindRequest::all(input.base()) }
    }

    /// The hash that the manifest has for a file.
    pub(super) fn hash_of(&self, file: &str) -> Option<&str> {
        file_hashes(&self.manifest).find(|(name, _)| *name == file).map(|(_, hash)| hash)
    }

    /// Whether the directory keeps the hashes of its runs.
    pub(super) fn has_run_hashes(&self) -> bool {
        self.kind == Kind::Runs && self.directory.join(RUN_HASHES).exists()
    }

    /// The version of the simulator that wrote these results, unless it is this one.
    pub(super) fn other_version(&self) -> Option<&str> {
        self.manifest["version"].as_str().filter(|version| *version != env!("CARGO_PKG_VERSION"))
    }

    /// Gives regenerated files the version number of these results, so that only their contents can differ.
    pub(super) fn with_own_version(&self, files: Vec<OutputFile>) -> Vec<OutputFile> {
        let files = with_keys_of(files, &self.manifest);
        match self.manifest["version"].as_str() {
            Some(version) => with_version(files, version),
            None => files,
        }
    }

    /// Describes the first file that does not match the manifest, or the manifest itself if the scenario or a default has changed.
    ///
    /// Only the verdicts must exist, and the main table or the hashes of its runs. A repository may keep just the
    /// manifest's hashes of the other files.
    pub(super) fn stale(&self, input: &Input) -> Option<String> {
        let resolved = self.manifest["resolved_scenario"].as_str().unwrap_or_default();
        if let Some(cause) = scenario_change::cause(resolved, input, self.other_version().is_some()) {
            return Some(format!("manifest.json: {cause}"));
        }
        let is_required =
            |name: &str| name == VERDICTS || (name == self.kind.table() && !self.has_run_hashes());
        file_hashes(&self.manifest).find_map(|(name, hash)| {
            match fs::read_to_string(self.directory.join(name)) {
                Ok(text) if is_hash_of(hash, &text) => None,
                Err(error) if error.kind() == ErrorKind::NotFound => {
                    is_required(name).then(|| format!("{name} is missing"))
                }
                _ => Some(format!("{name}: the file is corrupt, or comes from another run")),
            }
        })
    }

    /// Whether the results replayed a trace that the scenario file does not name.
    pub(super) fn lacks_trace(&self) -> bool {
        let names_one = || {
            let scenario: toml::Value = toml::from_str(&fs::read_to_string(&self.scenario).ok()?).ok()?;
            scenario.get("workload")?.get("arrivals")?.get("trace")?.get("file").map(drop)
        };
        self.trace().is_some() && names_one().is_none()
    }
}

/// The command that wrote a result directory.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    /// `ceiling run`.
    Runs,
    /// `ceiling find`.
    Ceilings,
    /// `ceiling coverage`.
    Coverage,
}

impl Kind {
    const ALL: [Kind; 3] = [Kind::Runs, Kind::Ceilings, Kind::Coverage];

    /// Whether `directory` is the command's default directory name for `scenario`. Another name implies extra options.
    fn is_default_directory(self, directory: &str, scenario: &str) -> bool {
        match self {
            Kind::Runs => directory == scenario,
            Kind::Ceilings => directory.strip_suffix("_ceilings") == Some(scenario),
            // Any name will do, because the rows record the topologies and the number of seeds.
            Kind::Coverage => true,
        }
    }

    /// The main table, with one row per run or search.
    pub(super) fn table(self) -> &'static str {
        match self {
            Kind::Runs => "runs.csv",
            Kind::Ceilings => "ceilings.csv",
            Kind::Coverage => "coverage.csv",
        }
    }
}

/// Finds all results under `roots`, and their scenarios under `scenarios`. Skips results that cannot be regenerated
/// with default options, with a note if `prints_notes`.
pub(super) fn find_saved(
    roots: &[PathBuf],
    scenarios: &Path,
    prints_notes: bool,
) -> Result<Vec<SavedResults>, Failure> {
    for (root, command) in roots.iter().map(|root| (&**root, "run")).chain([(scenarios, "init")]) {
        if !root.is_dir() {
            let help = match command {
                "run" => {
                    "create results with `ceiling run scenarios/NAME.toml`, which writes to results/NAME"
                }
                _ => "pass the directory of the scenario files with `--scenarios DIR`",
            };
            return Err(Failure::input_output(format!("no such directory: {}", root.display())).help(help));
        }
    }
    let mut known =
        files_in(scenarios, |path| path.extension().is_some_and(|extension| extension == "toml"))?;
    // If two scenarios have the same name, prefer the one that is less deeply nested.
    known.sort_by_key(|path| (path.components().count(), path.clone()));
    let known: Vec<(String, PathBuf)> = known.into_iter().map(|path| (name_of(&path), path)).collect();
    let mut all = Vec::new();
    for root in roots {
        for path in files_in(root, |path| path.ends_with("manifest.json"))? {
            match read_manifest(&path, &known)? {
                Ok(saved) => all.push(saved),
                Err(_) if !prints_notes => (),
                Err(reason) => {
                    let directory = path.parent().unwrap_or(Path::new("")).display();
                    eprint_text(format_args!("note: skipping {directory}: {reason}"));
                }
            }
        }
    }
    if all.is_empty() {
        let roots: Vec<String> = roots.iter().map(|root| root.display().to_string()).collect();
        let message = format!("found no reproducible results in {}", roots.join(" and "));
        let help = "create results with `ceiling run scenarios/NAME.toml`, or pass the directory of the scenario \
             files with `--scenarios DIR`";
        return Err(Failure::input_output(message).help(help));
    }
    Ok(all)
}

/// The name of a scenario, which defaults to its file stem.
fn name_of(path: &Path) -> String {
    let table = || toml::from_str::<toml::Table>(&fs::read_to_string(path).ok()?).ok();
    let own = table().and_then(|table| Some(table.get("name")?.as_str()?.to_owned()));
    own.unwrap_or_else(|| path.file_stem().unwrap_or_default().to_string_lossy().into_owned())
}

/// Reads the manifest at `path`. The inner error says why its results cannot be regenerated.
fn read_manifest(path: &Path, known: &[(String, PathBuf)]) -> Result<Result<SavedResults, String>, Failure> {
    let text = fs::read_to_string(path).map_err(|error| unreadable(path, &error))?;
    let manifest: Value = serde_json::from_str(&text)
        .map_err(|error| Failure::invalid(format!("{}: {error}", path.display())))?;
    let has = |kind: &Kind| manifest["files_blake3"].get(kind.table()).is_some();
    let Some(kind) = Kind::ALL.into_iter().find(has) else {
        return Ok(Err("it was not written by `run`, `find` or `coverage`".to_owned()));
    };
    let directory = path.parent().unwrap_or(Path::new("")).to_owned();
    let name = manifest["scenario"].as_str().unwrap_or_default();
    let Some((_, scenario)) = known.iter().find(|(known, _)| known == name) else {
        return Ok(Err(format!("no scenario named `{name}` was found")));
    };
    let directory_name = directory.file_name().unwrap_or_default().to_string_lossy();
    if manifest.get("precision").is_some() || !kind.is_default_directory(&directory_name, name) {
        return Ok(Err("it was created with non-default options".to_owned()));
    }
    Ok(Ok(SavedResults { directory, kind, scenario: scenario.clone(), manifest }))
}

/// The files below `directory` that `is_wanted` accepts, in the order of their paths.
fn files_in(directory: &Path, is_wanted: fn(&Path) -> bool) -> Result<Vec<PathBuf>, Failure> {
    let mut files =
        files_below(&[directory.to_owned()]).map_err(|(path, error)| unreadable(&path, &error))?;
    files.retain(|path| is_wanted(path));
    Ok(files)
}
