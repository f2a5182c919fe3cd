//! Study: a scenario that was opened, with all the files that it reads.

use std::collections::BTreeMap;
use std::ffi::OsStr;
use std::path::{Path, PathBuf};

use ceiling_core::kernel::TieOrder;
use ceiling_scenario::document::{Mistakes, Sources};
use ceiling_scenario::{ArrivalsFile, FilesIn, Loaded, LoadedSweep, Model};
use ceiling_study::experiment::{
    Execution, ExperimentError, FileHash, PlanError, SweepError, SweepPlan, Unobserved, execute_sweep,
};
use ceiling_tables::internal::reopen;
use ceiling_tables::source::SourceError;
use thiserror::Error;

use super::Results;
use crate::report::{CeilingRow, CeilingStudy, Searched, TraceRecord};

/// A scenario, ready to be run.
pub struct Study {
    /// Its text, with what was changed on top of it.
    sources: Sources,
    /// Where it is, or as if it were there.
    path: PathBuf,
    /// Where the files are that it names.
    places: FilesIn,
    /// The scenario, at every combination of what it sweeps.
    #[doc(hidden)]
    pub loaded: LoadedSweep,
    /// The traces that it replays, without duplicates. Only a sweep has more than one.
    #[doc(hidden)]
    pub traces: Vec<TraceRecord>,
    /// Hashes of all files that it reads, over all combinations.
    #[doc(hidden)]
    pub files: Vec<FileHash>,
    /// Number of failed calls in each trace that has any; they are left out and make no tasks.
    #[doc(hidden)]
    pub calls_failed: BTreeMap<String, u64>,
}

/// Why a study cannot be opened or run.
#[derive(Debug, Error)]
pub enum StudyError {
    /// The scenario has mistakes, each with its place and a remedy.
    #[error("{0}")]
    Mistakes(Mistakes),
    /// A trace cannot be read.
    #[error("{file}: {error}")]
    Trace {
        /// Its path.
        file: String,
        /// Why.
        error: SourceError,
    },
    /// Nothing to run.
    #[error(transparent)]
    Plan(#[from] PlanError),
    /// A run has failed.
    #[error("{}", .0.error)]
    Run(SweepError),
    /// A run of a search has failed.
    #[error(transparent)]
    Search(ExperimentError),
    /// A chart cannot be drawn.
    #[error("a chart: {0}")]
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

    /// Opens a scenario from its text. The files that it names are looked for in `folder`.
    ///
    /// # Errors
    /// If the scenario is invalid.
    pub fn from_text(text: &str, folder: impl AsRef<Path>) -> Result<Study, StudyError> {
        Study::from_sources(Sources::from_text("scenario", text), &folder.as_ref().join("scenario"))
    }

    /// Opens a scenario from `sources`, with their overrides, as if it were at `path`.
    ///
    /// # Errors
    /// If the scenario is invalid.
    pub fn from_sources(sources: Sources, path: &Path) -> Result<Study, StudyError> {
        Study::with_files(sources, path, FilesIn::new(path.parent().unwrap_or(Path::new(""))))
    }

    /// The same scenario from other sources, such as with more overrides.
    ///
    /// # Errors
    /// If the scenario is invalid.
    pub fn with_sources(&self, sources: Sources) -> Result<Study, StudyError> {
        Study::with_files(sources, &self.path, self.places.renewed())
    }

    /// The same, with the files that it names among `files`.
    ///
    /// # Errors
    /// If the scenario is invalid.
    #[doc(hidden)]
    pub fn with_files(sources: Sources, path: &Path, files: FilesIn) -> Result<Study, StudyError> {
        let stem = path.file_stem().map_or_else(|| "scenario".into(), |stem| stem.to_string_lossy());
        let places = files.clone();
        let (tables, calls_failed) = (files.tables_read(), files.calls_failed());
        let loaded = LoadedSweep::from_sources(sources.clone(), &stem, files);
        let loaded = loaded.map_err(StudyError::Mistakes)?;
        let (mut traces, mut files) = (Vec::new(), Vec::new());
        files.extend(tables.hashes().into_iter().map(|(name, blake3)| FileHash { name, blake3 }));
        for file in loaded.traces() {
            let (trace, blake3) = record_trace(&places.place(file))?;
            files.push(FileHash { name: file.clone(), blake3 });
            if !traces.contains(&trace) {
                traces.push(trace);
            }
        }
        let path = path.to_owned();
        Ok(Study { sources, path, places, loaded, traces, files, calls_failed: calls_failed.counts() })
    }

    /// Runs every topology at every size, on all cores. The results do not depend on the number of cores.
    ///
    /// # Errors
    /// If a run fails.
    pub fn run(&self) -> Result<Results<'_>, StudyError> {
        self.run_topologies(&[])
    }

    /// Runs the topologies with these names, or all if `names` is empty.
    ///
    /// # Errors
    /// If there is no such topology, or a run fails.
    pub fn run_topologies(&self, names: &[String]) -> Result<Results<'_>, StudyError> {
        let plan = SweepPlan::new(&self.loaded, names)?;
        let cells = execute_sweep(&self.loaded, &plan, &execution(), None).map_err(StudyError::Run)?;
        Ok(Results::new(&self.loaded, cells))
    }

    /// Searches for the ceilings of some topologies.
    ///
    /// # Errors
    /// If a run fails.
    #[doc(hidden)]
    pub fn search_topologies(
        &self,
        topologies: impl IntoIterator<Item = usize>,
        execution: &Execution<'_>,
    ) -> Result<CeilingStudy<'_>, ExperimentError> {
        let loaded = self.loaded.base();
        let ceiling = |topology| self.search_topology(loaded, topology, &Searched::Agents, execution);
        let ceilings: Result<Vec<CeilingRow>, ExperimentError> =
            topologies.into_iter().map(ceiling).collect();
        Ok(CeilingStudy { loaded, searched: Searched::Agents, ceilings: ceilings?, crossovers: Vec::new() })
    }

    /// The study of one combination of what is swept.
    ///
    /// # Errors
    /// If a file that it reads has changed since.
    #[doc(hidden)]
    pub fn at(&self, combination: usize) -> Result<Study, StudyError> {
        let loaded = self.loaded.combination(combination);
        self.with_sources(self.resolved(&loaded).unwrap_or_else(|| self.sources.clone()))
    }

    /// Its scenario at a combination of what is swept, with another assignment; `None` if the result is invalid.
    #[doc(hidden)]
    pub fn with_assignment(&self, loaded: &Loaded, assignment: &str) -> Option<Model> {
        // Statements may name sizes and values that this combination does not have.
        let mut unstated = loaded.clone();
        unstated.file.expect.clear();
        unstated.file.claim.clear();
        let sources = self.resolved(&unstated)?.with_override(assignment);
        let varied = Loaded::from_sources(sources, &loaded.scenario.name, &mut self.places.clone());
        varied.ok().map(|varied| varied.scenario)
    }

    /// A resolved scenario as text. It names its trace without folder, so the path is restored.
    fn resolved(&self, loaded: &Loaded) -> Option<Sources> {
        let sources = Sources::from_text(self.sources.name(), loaded.as_toml());
        let ArrivalsFile::Trace(trace) = &loaded.file.workload.arrivals else { return Some(sources) };
        let is_it =
            |file: &&String| Path::new(file.as_str()).file_name() == trace.file.as_ref().map(OsStr::new);
        let file = self.loaded.traces().iter().find(is_it)?;
        Some(sources.with_override(&format!("workload.arrivals.trace.file={file:?}")))
    }

    /// Its text, with what was changed on top of it.
    #[doc(hidden)]
    pub fn sources(&self) -> &Sources {
        &self.sources
    }

    /// Where it is, or as if it were there.
    #[doc(hidden)]
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Where the file is that it names so.
    #[doc(hidden)]
    pub fn place(&self, file: &str) -> PathBuf {
        self.places.place(file)
    }

    /// The scenario at every combination of what it sweeps.
    #[doc(hidden)]
    pub fn loaded(&self) -> &LoadedSweep {
        &self.loaded
    }

    /// The scenario with the first value of each swept key.
    #[doc(hidden)]
    pub fn base(&self) -> &Loaded {
        self.loaded.base()
    }

    /// The traces that it replays.
    #[doc(hidden)]
    pub fn traces(&self) -> &[TraceRecord] {
        &self.traces
    }

    /// Hashes of all files that it reads.
    #[doc(hidden)]
    pub fn files(&self) -> &[FileHash] {
        &self.files
    }

    /// The number of failed calls in each trace that has any.
    #[doc(hidden)]
    pub fn calls_failed(&self) -> &BTreeMap<String, u64> {
        &self.calls_failed
    }
}

/// On all cores, without a clock, and with nothing kept.
pub fn execution() -> Execution<'static> {
    Execution {
        job_count: std::thread::available_parallelism().map_or(1, std::num::NonZeroUsize::get),
        is_reversed: false,
        tie_order: TieOrder::Schedule,
        logs_decisions: false,
        clock: || 0,
        observer: &Unobserved,
        keeping: None,
    }
}

/// The name and hash of a trace. The name is without folder, since results must not depend on where files are.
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
