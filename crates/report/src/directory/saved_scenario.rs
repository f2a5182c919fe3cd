//! The scenario that a result holds, and how it is opened again.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use ceiling_compare::Obstacle;
use ceiling_experiment::run::Study;
use ceiling_scenario::document::Sources;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::manifest::{differ_only_in_checks, trace_record};

/// Where the scenario of a saved result may be, relative to the working directory.
pub const SCENARIO_DIRECTORIES: [&str; 4] = ["", "scenarios", "scenarios/claims", "scenarios/examples"];

pub(crate) const VERSION: &str = env!("CARGO_PKG_VERSION");
/// The major and minor number of the first release whose saved scenarios this program simulates.
const FIRST_SIMULATED_RELEASE: [u32; 2] = [0, 6];

/// All that determines a result. A manifest has these fields at its top level, and a plan in `inputs`.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct SavedScenario {
    version: String,
    resolved_scenario: String,
    #[serde(default)]
    trace: Value,
    #[serde(default)]
    tables_blake3: BTreeMap<String, String>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) agents_as_needed: bool,
}

/// The scenario of a result directory, if it has one, and where its input files may lie.
#[derive(Clone, Debug, Default)]
pub struct ScenarioSource {
    /// The name of the result.
    pub(crate) name: String,
    pub(crate) directory: PathBuf,
    pub(crate) scenario: Option<SavedScenario>,
    /// The requirements that the result has recorded.
    pub(crate) requirements: Option<Vec<String>>,
}

impl ScenarioSource {
    /// Whether both have a scenario, and the same runs.
    pub fn is_same(&self, other: &ScenarioSource) -> bool {
        self.scenario.as_ref().zip(other.scenario.as_ref()).is_some_and(|(own, other)| own.is_same(other))
    }

    /// Opens the saved scenario. Its input files may lie next to one of the `scenario_files`, in the result directory or
    /// above it, in the working directory, or in `scenarios`.
    ///
    /// # Errors
    /// Fails if there is no scenario, or if this program cannot repeat its runs.
    pub fn open(&self, scenario_files: &[PathBuf]) -> Result<Study, Obstacle> {
        let directories = self.directory.ancestors().chain(SCENARIO_DIRECTORIES.map(Path::new));
        let usual = directories.map(|directory| directory.join(format!("{}.toml", self.name)));
        let paths: Vec<PathBuf> = scenario_files.iter().cloned().chain(usual).collect();
        let scenario = self.scenario.as_ref().ok_or(Obstacle::NoScenario)?;
        let study = scenario.open(&paths)?;
        // Up to version 0.6.0, any requirement removed the default. Such a scenario now asks another question.
        let lacks = |text: &String| self.requirements.as_ref().is_some_and(|all| !all.contains(text));
        if study.base().scenario.ceiling.limits.iter().any(|limit| limit.is_default && lacks(&limit.text)) {
            return Err(Obstacle::OtherVersion(scenario.version.clone()));
        }
        Ok(study)
    }
}

impl SavedScenario {
    /// What a result of `study` saves.
    pub fn of(study: &Study) -> SavedScenario {
        SavedScenario {
            version: VERSION.to_owned(),
            resolved_scenario: study.base().as_toml(),
            trace: trace_record(&study.traces),
            tables_blake3: table_hashes(study),
            agents_as_needed: study.base().scenario.agents.are_as_needed(),
        }
    }

    /// Whether both have the same runs.
    fn is_same(&self, other: &SavedScenario) -> bool {
        (&self.version, &self.trace, &self.tables_blake3)
            == (&other.version, &other.trace, &other.tables_blake3)
            && differ_only_in_checks(&self.resolved_scenario, &other.resolved_scenario)
    }

    /// Opens the scenario without its checks. Its input files must lie unchanged where they would for a scenario at one of
    /// the `paths`.
    fn open(&self, paths: &[PathBuf]) -> Result<Study, Obstacle> {
        if !is_simulated(&self.version) {
            return Err(Obstacle::OtherVersion(self.version.clone()));
        }
        paths.iter().find_map(|path| self.open_at(path)).ok_or_else(|| {
            let trace = self.trace["file"].as_str().or(self.trace[0]["file"].as_str());
            let files: Vec<String> =
                trace.map(str::to_owned).into_iter().chain(self.tables_blake3.keys().cloned()).collect();
            if files.is_empty() { Obstacle::OtherBuild } else { Obstacle::LostFiles(files) }
        })
    }

    fn open_at(&self, path: &Path) -> Option<Study> {
        let mut sources = Sources::from_text("the saved scenario", &self.resolved_scenario).with_overrides([
            "require=[]",
            "expect=[]",
            "claim=[]",
            "range=[]",
        ]);
        // A resolved scenario names its trace without a directory.
        if let Some(file) = self.trace.is_object().then(|| trace_named_in(path)).flatten() {
            sources = sources.with_override(&format!("workload.arrivals.trace.file={file}"));
        }
        let study = Study::from_sources(sources, path).ok()?;
        (trace_record(&study.traces) == self.trace && table_hashes(&study) == self.tables_blake3)
            .then_some(study)
    }
}

/// Whether the scenarios that `version` has saved mean the same to this program. Unchanged results keep their version, so
/// an earlier number does not show that the runs differ. A comparison checks that by their digests.
fn is_simulated(version: &str) -> bool {
    let release = |version: &str| -> Option<[u32; 2]> {
        let mut numbers = version.split('.').map(|number| number.parse().ok());
        Some([numbers.next()??, numbers.next()??])
    };
    (Some(FIRST_SIMULATED_RELEASE)..=release(VERSION)).contains(&release(version))
}

/// The hash of each input file that is no trace, by its name in the scenario.
pub(crate) fn table_hashes(study: &Study) -> BTreeMap<String, String> {
    let tables = study.files.iter().filter(|file| !study.loaded.traces().contains(&file.name));
    tables.map(|file| (file.name.clone(), blake3::Hash::from(file.blake3).to_hex().to_string())).collect()
}

fn trace_named_in(path: &Path) -> Option<toml::Value> {
    let scenario: toml::Table = ceiling_tables::text_of(&fs::read(path).ok()?)?.parse().ok()?;
    scenario.get("workload")?.get("arrivals")?.get("trace")?.get("file").cloned()
}
