//! Standing results: which command has left a folder, and of which scenario.

use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use ceiling_report::internal::{file_hashes, is_hash_of};
use serde_json::Value;

use super::{VERDICTS, unreadable};
use crate::cli::exit::Failure;
use crate::cli::input::Input;
use crate::cli::output::tell;

/// A folder of results that can be made again.
pub(super) struct Standing {
    pub(super) folder: PathBuf,
    pub(super) kind: Kind,
    /// The file of its scenario.
    pub(super) scenario: PathBuf,
    manifest: Value,
}

impl Standing {
    /// The name of the trace that it replayed.
    pub(super) fn trace(&self) -> Option<&str> {
        self.manifest["trace"]["file"].as_str()
    }

    /// The hash that the manifest has for a file.
    pub(super) fn hash_of(&self, file: &str) -> Option<&str> {
        file_hashes(&self.manifest).find(|(name, _)| *name == file).map(|(_, hash)| hash)
    }

    /// The first file that does not match the manifest, or the manifest if the scenario has changed.
    ///
    /// Only the main table and the verdicts must exist. A repository may keep just the hashes of the other files.
    pub(super) fn stale(&self, input: &Input) -> Option<String> {
        if self.manifest["resolved_scenario"] != input.base().as_toml() {
            return Some("manifest.json: the scenario has changed since".to_owned());
        }
        file_hashes(&self.manifest).find_map(|(name, hash)| {
            match fs::read_to_string(self.folder.join(name)) {
                Ok(text) if is_hash_of(hash, &text) => None,
                Err(error) if error.kind() == ErrorKind::NotFound => {
                    [self.kind.table(), VERDICTS].contains(&name).then(|| format!("{name} is missing"))
                }
                _ => Some(format!("{name}: it is damaged, or of another run")),
            }
        })
    }

    /// Whether it replayed a trace that the scenario does not name.
    pub(super) fn lacks_trace(&self) -> bool {
        let names_one = || {
            let scenario: toml::Value = toml::from_str(&fs::read_to_string(&self.scenario).ok()?).ok()?;
            scenario.get("workload")?.get("arrivals")?.get("trace")?.get("file").map(drop)
        };
        self.trace().is_some() && names_one().is_none()
    }
}

/// The command that has left a folder.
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

    /// Whether the command without further options leaves the results of a scenario in a folder of this name.
    fn is_left_in(self, folder: &str, scenario: &str) -> bool {
        match self {
            Kind::Runs => folder == scenario,
            Kind::Ceilings => folder.strip_suffix("_ceilings") == Some(scenario),
            // Its rows say which topologies were searched for, and how often.
            Kind::Coverage => true,
        }
    }

    /// The table with a row for each thing that was computed.
    pub(super) fn table(self) -> &'static str {
        match self {
            Kind::Runs => "runs.csv",
            Kind::Ceilings => "ceilings.csv",
            Kind::Coverage => "coverage.csv",
        }
    }
}

/// All results in `places`, each with its scenario in the folder `scenarios`. Those that the plain command does not make
/// are left out, with a note if it `tells`.
pub(super) fn standing(places: &[PathBuf], scenarios: &Path, tells: bool) -> Result<Vec<Standing>, Failure> {
    for (place, command) in places.iter().map(|place| (&**place, "run")).chain([(scenarios, "init")]) {
        if !place.is_dir() {
            let help = match command {
                "run" => "`ceiling run scenarios/NAME.toml` leaves results in results/NAME",
                _ => "say where scenarios are with `--scenarios DIR`",
            };
            return Err(Failure::input_output(format!("there is no folder {}", place.display())).help(help));
        }
    }
    let mut known = Vec::new();
    collect(scenarios, &|path| path.extension().is_some_and(|extension| extension == "toml"), &mut known)?;
    // Of two scenarios with one name the one that is nearer to the top is meant.
    known.sort_by_key(|path| (path.components().count(), path.clone()));
    let known: Vec<(String, PathBuf)> = known.into_iter().map(|path| (name_of(&path), path)).collect();
    let mut all = Vec::new();
    for place in places {
        let mut manifests = Vec::new();
        collect(place, &|path| path.file_name().is_some_and(|name| name == "manifest.json"), &mut manifests)?;
        manifests.sort();
        for path in manifests {
            match one(&path, &known)? {
                Ok(one) => all.push(one),
                Err(_) if !tells => (),
                Err(reason) => {
                    let folder = path.parent().unwrap_or(Path::new("")).display();
                    tell(format_args!("note: {folder} stays as it is: {reason}"));
                }
            }
        }
    }
    if all.is_empty() {
        let places: Vec<String> = places.iter().map(|place| place.display().to_string()).collect();
        let message = format!("no results that can be made again in {}", places.join(" and "));
        let help = "`ceiling run scenarios/NAME.toml` leaves some in results/NAME; `--scenarios DIR` says where scenarios are";
        return Err(Failure::input_output(message).help(help));
    }
    Ok(all)
}

/// The name of a scenario, which is that of its file if it has none.
fn name_of(path: &Path) -> String {
    let table = || toml::from_str::<toml::Table>(&fs::read_to_string(path).ok()?).ok();
    let own = table().and_then(|table| Some(table.get("name")?.as_str()?.to_owned()));
    own.unwrap_or_else(|| path.file_stem().unwrap_or_default().to_string_lossy().into_owned())
}

/// The results beside a manifest, or why they are not made again.
fn one(path: &Path, known: &[(String, PathBuf)]) -> Result<Result<Standing, String>, Failure> {
    let text = fs::read_to_string(path).map_err(|error| unreadable(path, &error))?;
    let manifest: Value = serde_json::from_str(&text)
        .map_err(|error| Failure::invalid(format!("{}: {error}", path.display())))?;
    let has = |kind: &Kind| manifest["files_blake3"].get(kind.table()).is_some();
    let Some(kind) = Kind::ALL.into_iter().find(has) else {
        return Ok(Err("neither `run` nor `find` nor `coverage` has left it".to_owned()));
    };
    let folder = path.parent().unwrap_or(Path::new("")).to_owned();
    let name = manifest["scenario"].as_str().unwrap_or_default();
    let Some((_, scenario)) = known.iter().find(|(known, _)| known == name) else {
        return Ok(Err(format!("there is no scenario `{name}`")));
    };
    let left = folder.file_name().unwrap_or_default().to_string_lossy();
    if manifest.get("precision").is_some() || !kind.is_left_in(&left, name) {
        return Ok(Err("it was made with further options".to_owned()));
    }
    Ok(Ok(Standing { folder, kind, scenario: scenario.clone(), manifest }))
}

/// The files below `folder` that `is_wanted`. Hidden folders and kept runs have none.
fn collect(
    folder: &Path,
    is_wanted: &dyn Fn(&Path) -> bool,
    found: &mut Vec<PathBuf>,
) -> Result<(), Failure> {
    let entries = fs::read_dir(folder).map_err(|error| unreadable(folder, &error))?;
    for path in entries.flatten().map(|entry| entry.path()) {
        let is_hidden = path.file_name().is_some_and(|name| name.to_string_lossy().starts_with('.'));
        let is_kept = path.extension().is_some_and(|extension| extension == "cells");
        if path.is_dir() && !is_hidden && !is_kept {
            collect(&path, is_wanted, found)?;
        } else if is_wanted(&path) {
            found.push(path);
        }
    }
    Ok(())
}
