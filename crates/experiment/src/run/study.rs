//! Loads a scenario and its input files.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use ceiling_scenario::document::{Mistakes, Sources};
use ceiling_scenario::{FilesIn, Loaded, LoadedSweep, Scenario};
use ceiling_tables::reopen;
use ceiling_tables::source::SourceError;
use thiserror::Error;

use super::original::Original;
use super::{ExperimentError, FileHash, Plan, PlanError, SweepError};

/// A loaded scenario that is ready to run.
#[derive(Clone)]
pub struct Study {
    /// The scenario's text and overrides.
    sources: Sources,
    /// The scenario's path, which is nominal if it was loaded from text.
    path: PathBuf,
    /// Locates the files that the scenario refers to.
    input_files: FilesIn,
    /// The scenario at every combination of its sweep.
    pub loaded: Arc<LoadedSweep>,
    /// The traces that the scenario replays, without duplicates. Only a sweep can have more than one.
    pub traces: Vec<TraceRecord>,
    /// The hashes of all input files, over all combinations.
    pub files: Vec<FileHash>,
    /// The number of failed calls in each trace that has any. Failed calls are skipped and create no tasks.
    pub calls_failed: BTreeMap<String, u64>,
}

/// A trace that was replayed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TraceRecord {
    /// The file name, without the directory.
    pub file: String,
    /// The BLAKE3 hash of the file.
    pub blake3: String,
}

/// An error while loading or running a study.
#[derive(Debug, Error)]
pub enum StudyError {
    /// The scenario is invalid. Each error has a location and a hint.
    #[error("{0}")]
    Mistakes(Mistakes),
    /// A trace cannot be read.
    #[error("{file}: {error}")]
    Trace {
        /// The path of the trace.
        file: String,
        /// The underlying error.
        error: SourceError,
    },
    /// The selection of cells is invalid or empty.
    #[error(transparent)]
    Plan(#[from] PlanError),
    /// A run failed.
    #[error("{}", .0.error)]
    Run(SweepError),
    /// A run failed during a search.
    #[error(transparent)]
    Search(ExperimentError),
    /// A chart cannot be drawn.
    #[error("cannot draw a chart: {0}")]
    Chart(String),
}

impl Study {
    /// Opens the scenario at `path`.
    ///
    /// # Errors
    /// If the file cannot be read, or the scenario is invalid.
    pub fn from_path(path: impl AsRef<Path>) -> Result<Study, StudyError> {
        let path = path.as_ref();
        Study::from_sources(Sources::read(path).map_err(StudyError::Mistakes)?, path)
    }

    /// Opens a scenario from its text. Relative paths in the scenario are resolved against `directory`.
    ///
    /// # Errors
    /// Fails if the scenario is invalid.
    pub fn from_text(text: &str, directory: impl AsRef<Path>) -> Result<Study, StudyError> {
        Study::from_sources(Sources::from_text("scenario", text), &directory.as_ref().join("scenario"))
    }

    /// Opens a scenario from `sources`, with their overrides, as if it were at `path`.
    ///
    /// # Errors
    /// If the scenario is invalid.
    pub fn from_sources(sources: Sources, path: &Path) -> Result<Study, StudyError> {
        Study::with_files(sources, path, FilesIn::new(path.parent().unwrap_or(Path::new(""))))
    }

    /// Reloads the study from different `sources`, for example with more overrides.
    ///
    /// # Errors
    /// Fails if the scenario is invalid.
    pub fn with_sources(&self, sources: Sources) -> Result<Study, StudyError> {
        Study::with_files(sources, &self.path, self.input_files.renewed())
    }

    /// Reloads the study with further requirements, which are bounds on metrics or `recovers`.
    ///
    /// # Errors
    /// Fails if one is invalid.
    pub fn with_limits(&self, texts: &[String]) -> Result<Study, StudyError> {
        let overrides = self.base().overrides_for_limits(texts);
        if overrides.is_empty() {
            return Ok(self.clone());
        }
        self.with_sources(self.sources().clone().with_overrides(overrides.iter().map(String::as_str)))
    }

    /// Like [`Study::from_sources`], but reads the scenario's input files through `files`.
    ///
    /// # Errors
    /// Fails if the scenario is invalid.
    pub fn with_files(sources: Sources, path: &Path, files: FilesIn) -> Result<Study, StudyError> {
        let stem = path.file_stem().map_or_else(|| "scenario".into(), |stem| stem.to_string_lossy());
        let input_files = files.clone();
        let (tables, calls_failed) = (files.tables_read(), files.calls_failed());
        let loaded = LoadedSweep::from_sources(sources.clone(), &stem, files);
        let loaded = Arc::new(loaded.map_err(StudyError::Mistakes)?);
        let (mut traces, mut files) = (Vec::new(), Vec::new());
        files.extend(tables.hashes().into_iter().map(|(name, blake3)| FileHash { name, blake3 }));
        for file in loaded.traces() {
            let (trace, blake3) = record_trace(&input_files.place(file))?;
            files.push(FileHash { name: file.clone(), blake3 });
            if !traces.contains(&trace) {
                traces.push(trace);
            }
        }
        for file in loaded.kind_logs() {
            files.push(FileHash { name: file.clone(), blake3: record_trace(&input_files.place(file))?.1 });
        }
        let path = path.to_owned();
        Ok(Study { sources, path, input_files, loaded, traces, files, calls_failed: calls_failed.counts() })
    }

    /// Returns the study for one combination of the sweep.
    ///
    /// # Errors
    /// Fails if an input file has changed since the study was loaded.
    pub fn at(&self, combination: usize) -> Result<Study, StudyError> {
        let loaded = self.loaded.combination(combination);
        self.with_sources(self.original(&loaded).resolved().unwrap_or_else(|| self.sources.clone()))
    }

    /// The text and the sweep from which the variants of `loaded`, a combination of this study, derive.
    pub fn original<'a>(&'a self, loaded: &'a Loaded) -> Original<'a> {
        Original { sources: &self.sources, sweep: &self.loaded, loaded }
    }

    /// The scenario's text and overrides.
    pub fn sources(&self) -> &Sources {
        &self.sources
    }

    /// The scenario's path, which is nominal if it was loaded from text.
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// The text of a table that the scenario reads, or `None` if it is not UTF-8.
    pub fn table_text(&self, file: &str) -> Option<String> {
        let source = ceiling_tables::source::decompressed(self.input_files.open(file).ok()?).ok()?;
        std::io::read_to_string(source).ok()
    }

    /// Resolves a file name in the scenario to a path.
    pub fn place(&self, file: &str) -> PathBuf {
        self.input_files.place(file)
    }

    /// The scenario at every combination of its sweep.
    pub fn loaded(&self) -> &LoadedSweep {
        &self.loaded
    }

    /// The scenario with the first value of each swept key.
    pub fn base(&self) -> &Loaded {
        self.loaded.base()
    }

    /// The traces that the scenario replays.
    pub fn traces(&self) -> &[TraceRecord] {
        &self.traces
    }

    /// The hashes of all input files.
    pub fn files(&self) -> &[FileHash] {
        &self.files
    }

    /// The number of failed calls in each trace that has any.
    pub fn calls_failed(&self) -> &BTreeMap<String, u64> {
        &self.calls_failed
    }
}

/// The indices of the topologies with these names, or of all if `names` is empty.
///
/// # Errors
/// Fails if there is no such topology.
pub fn topologies_named(scenario: &Scenario, names: &[String]) -> Result<Vec<usize>, PlanError> {
    let plan = Plan::new(scenario, names)?;
    let mut indices: Vec<usize> = plan.cells.iter().map(|cell| cell.topology).collect();
    indices.dedup();
    Ok(indices)
}

/// Returns the name and hash of a trace. The name has no directory, because results must not depend on file locations.
fn record_trace(path: &Path) -> Result<(TraceRecord, [u8; 32]), StudyError> {
    let mut hasher = blake3::Hasher::new();
    reopen(path)
        .and_then(|bytes| Ok(hasher.update_reader(bytes).map(drop)?))
        .map_err(|error| StudyError::Trace { file: path.display().to_string(), error })?;
    let name =
        path.file_name().map_or_else(|| path.display().to_string(), |name| name.to_string_lossy().into());
    let hash = hasher.finalize();
    Ok((TraceRecord { file: name, blake3: hash.to_hex().to_string() }, *hash.as_bytes()))
}
