//! The ceilings and verdicts of saved results: how `run` writes them, and how those of `run`, `find` and `plan` are read.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use ceiling_study::judge::Support;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::saved_work::SavedWork;
use crate::report::manifest::{HASHED, MANIFEST, RUNS_MANIFEST};
use crate::report::recorded::{DAMAGED, is_hash_of, text};
use crate::report::{ResultsError, SweepStudy, spreadsheet_text};

/// The key of the ceilings in the manifest of `ceiling run`.
pub(crate) const CEILINGS_KEY: &str = "ceilings";

/// The key of the requirements that the ceilings meet, in a manifest and in a plan.
pub(crate) const REQUIREMENTS_KEY: &str = "requirements";

/// The key of each topology's [`SavedWork`] in the manifest of `ceiling find`, and in a plan.
pub(crate) const WORK_KEY: &str = "work";

/// A sweep with more combinations records no verdicts.
const COMBINATION_COUNT_MAX: usize = 100;

/// What saved results say about one topology.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct SavedCeiling {
    /// The values of a sweep. Empty without one.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(super) combination: String,
    pub(super) topology: String,
    /// What a load counts, such as `agents`.
    pub(super) unit: String,
    /// Whether a lower value is better, because it is what the load needs.
    pub(super) is_needed: bool,
    pub(super) ceiling: Option<f64>,
    pub(super) half_width: Option<f64>,
    pub(super) holds_at: Option<f64>,
    pub(super) breaks_at: Option<f64>,
    /// Whether `holds_at` was not simulated.
    #[serde(skip)]
    pub(super) is_projected: bool,
    /// The ceiling of each replicate.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) crossings: Vec<f64>,
    /// The loads with the verdict "yes", and those with "no".
    pub(super) supported: Vec<f64>,
    pub(super) unsupported: Vec<f64>,
    /// The loads at which "unknown" fails: the target of a plan, or runs that are in doubt or whose mean violates a
    /// requirement.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) unconfirmed: Vec<f64>,
    #[serde(flatten)]
    pub(super) work: SavedWork,
}

/// The ceilings of one result directory.
#[derive(Clone, Debug, Default)]
pub struct SavedCeilings {
    /// The name of the scenario or, among several results, of the directory.
    pub name: String,
    /// Whether the directory also has the runs of `ceiling run`.
    pub has_runs: bool,
    pub(super) seed: Option<u64>,
    /// The question that the ceilings answer. Results of version 0.3.0 and earlier lack it.
    pub(super) requirements: Option<Vec<String>>,
    pub(super) all: Vec<SavedCeiling>,
}

impl SweepStudy<'_> {
    /// The ceilings and verdicts for the manifest.
    pub(crate) fn saved_ceilings(&self) -> Vec<SavedCeiling> {
        let (mut all, mut index) = (Vec::new(), 0);
        if self.results.len() > COMBINATION_COUNT_MAX {
            return all;
        }
        self.visit(|_, study| {
            for topology in study.topologies() {
                let sizes = study.supported_sizes(topology);
                let bounds = sizes.answer().map(|answer| answer.ceiling).unwrap_or_default();
                let with = |support: Support| {
                    let sizes = sizes.all.iter().filter(|size| {
                        size.judgement.support() == support
                            && (support != Support::Unknown || size.judgement.leans_to_no())
                    });
                    sizes.map(|size| f64::from(size.agent_count())).collect()
                };
                all.push(SavedCeiling {
                    is_projected: false,
                    combination: self.loaded.words(index),
                    topology: study.loaded.scenario.topologies[topology].name.clone(),
                    unit: study.size_noun().to_owned(),
                    is_needed: !sizes.grows,
                    // An interpolated ceiling has two digits and no interval, so it cannot show a change of a few percent.
                    ceiling: bounds.value.filter(|_| sizes.found.is_some()),
                    half_width: bounds.half_width,
                    holds_at: bounds.holds_at,
                    breaks_at: bounds.breaks_at,
                    crossings: sizes.found.map(|found| found.per_replicate.clone()).unwrap_or_default(),
                    supported: with(Support::Supported),
                    unsupported: with(Support::Unsupported),
                    unconfirmed: with(Support::Unknown),
                    work: sizes
                        .found
                        .map(|found| SavedWork::at_ceiling(found, &study.loaded.scenario))
                        .unwrap_or_default()
                        .with_recovery(sizes.basis),
                });
            }
            index += 1;
        });
        all
    }
}

impl SavedCeilings {
    /// Keeps only one topology, under a new name.
    #[must_use]
    pub fn of_topology(mut self, topology: &str, name: &str) -> SavedCeilings {
        self.all.retain(|one| one.topology == topology);
        self.all.iter_mut().for_each(|one| name.clone_into(&mut one.topology));
        self
    }

    /// The names of the topologies.
    pub fn topologies(&self) -> impl Iterator<Item = &str> {
        self.all.iter().map(|one| one.topology.as_str())
    }
}

/// Reads the ceilings in `folder` or, if it has none, in its subdirectories. Runs of version 0.2.0 and earlier have none.
///
/// # Errors
/// Fails if a file is damaged.
pub fn saved_ceilings(folder: &Path) -> Result<Vec<SavedCeilings>, ResultsError> {
    if let Some(own) = of_folder(folder)? {
        return Ok(vec![own]);
    }
    let mut folders: Vec<PathBuf> =
        fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path()).collect();
    folders.sort();
    let mut all = Vec::new();
    for path in folders {
        let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
        if !name.starts_with('.') {
            all.extend(of_folder(&path)?.map(|saved| SavedCeilings { name, ..saved }));
        }
    }
    Ok(all)
}

fn of_folder(folder: &Path) -> Result<Option<SavedCeilings>, ResultsError> {
    let json = |name: &str| -> Result<Value, ResultsError> {
        let path = folder.join(name);
        if !path.is_file() {
            return Ok(Value::Null);
        }
        serde_json::from_str(&text(&path)?)
            .map_err(|error| ResultsError::Invalid { path, what: error.to_string() })
    };
    let (manifest, plan) = (json(MANIFEST)?, json("plan.json")?);
    // The runs come first, so that a search into their directory does not change what is compared.
    let has_runs = !manifest[CEILINGS_KEY].is_null() || folder.join(RUNS_MANIFEST).is_file();
    let (all, source) = match &manifest[HASHED]["ceilings.csv"] {
        Value::String(_) if !has_runs => (of_search(folder, &manifest)?, manifest),
        _ if manifest.is_null() && !plan.is_null() => (vec![of_plan(&plan)], plan),
        _ => {
            let manifest = if manifest[CEILINGS_KEY].is_null() { json(RUNS_MANIFEST)? } else { manifest };
            (Vec::deserialize(&manifest[CEILINGS_KEY]).unwrap_or_default(), manifest)
        }
    };
    let name = source["scenario"].as_str().unwrap_or_default().to_owned();
    let (seed, requirements) = (source["seed"].as_u64(), Vec::deserialize(&source[REQUIREMENTS_KEY]).ok());
    Ok((!all.is_empty()).then_some(SavedCeilings { name, has_runs, seed, requirements, all }))
}

fn of_plan(plan: &Value) -> SavedCeiling {
    let (ceiling, text) = (&plan["ceiling"], |key: &str| plan[key].as_str().unwrap_or_default().to_owned());
    let target =
        |verdict: &str| Vec::from_iter(plan["target"].as_f64().filter(|_| plan["verdict"] == verdict));
    SavedCeiling {
        topology: text("topology"),
        unit: text("unit"),
        ceiling: ceiling["value"].as_f64(),
        half_width: ceiling["upper"]
            .as_f64()
            .zip(ceiling["lower"].as_f64())
            .map(|(upper, lower)| (upper - lower) / 2.0),
        holds_at: target("yes").pop(),
        breaks_at: target("no").pop(),
        supported: target("yes"),
        unsupported: target("no"),
        unconfirmed: target("unknown"),
        work: SavedWork::deserialize(&plan[WORK_KEY]).unwrap_or_default(),
        ..SavedCeiling::default()
    }
}

fn of_search(folder: &Path, manifest: &Value) -> Result<Vec<SavedCeiling>, ResultsError> {
    let rows = |name: &str| -> Result<Vec<BTreeMap<String, String>>, ResultsError> {
        let (path, invalid) =
            (folder.join(name), |what: String| ResultsError::Invalid { path: folder.join(name), what });
        let text = text(&path)?;
        if manifest[HASHED][name].as_str().is_some_and(|hash| !is_hash_of(hash, &text)) {
            return Err(invalid(DAMAGED.to_owned()));
        }
        csv::Reader::from_reader(text.as_bytes())
            .deserialize()
            .collect::<Result<_, _>>()
            .map_err(|error| invalid(error.to_string()))
    };
    let crossings = rows("crossings.csv")?;
    let of_row = |row: &BTreeMap<String, String>| {
        let field = |column: &str| row.get(column).map_or("", |text| spreadsheet_text::unescaped(text));
        // If the work fails at the reported value, that value is no ceiling.
        let number =
            |column: &str| field(column).parse::<f64>().ok().filter(|_| field("violation").is_empty());
        let own = crossings.iter().filter(|crossing| crossing.get("topology") == row.get("topology"));
        SavedCeiling {
            combination: manifest["combination"].as_str().unwrap_or_default().to_owned(),
            topology: field("topology").to_owned(),
            unit: match (field("searched"), field("unit")) {
                ("agents", "") => "agents".to_owned(),
                ("agents", unit) => unit.to_owned(),
                (key, unit) => format!("{unit} of {key}").trim_start().to_owned(),
            },
            is_needed: field("is_needed") == "true"
                || number("breaks_at").zip(number("holds_at")).is_some_and(|(breaks, holds)| breaks < holds),
            ceiling: number("ceiling"),
            half_width: number("half_width"),
            holds_at: number("holds_at"),
            breaks_at: number("breaks_at"),
            is_projected: number("projected_from").is_some(),
            crossings: own.filter_map(|crossing| crossing.get("ceiling")?.parse().ok()).collect(),
            work: SavedWork::deserialize(&manifest[WORK_KEY][field("topology")]).unwrap_or_default(),
            ..SavedCeiling::default()
        }
    };
    Ok(rows("ceilings.csv")?.iter().map(of_row).collect())
}
