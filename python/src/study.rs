//! Loads a scenario, and runs, searches or explains it.

use std::path::PathBuf;
use std::sync::Arc;

use ceiling_answer::session::{
    FindRequest, RequestError, RunSettings, Session, metric_named, search_variable,
};
use ceiling_core::quantities::did_you_mean;
use ceiling_experiment::analysis::Precision;
use ceiling_experiment::run;
use ceiling_experiment::run::{PlanError, Portion, RunCache, StudyError, topologies_named};
use ceiling_scenario::FilesIn;
use ceiling_scenario::document::Sources;
use coordination_ceiling::cli::wall_ns;
use pyo3::exceptions::{PyFileNotFoundError, PyOSError, PyRuntimeError, PyValueError};
use pyo3::prelude::*;

use crate::ScenarioError;
use crate::background::run_in_background;
use crate::cache::{Cache, Record, records};
use crate::import::Stated;
use crate::refit::{Unfitted, with_later_limits};
use crate::results::{Found, Results};

/// A portion of a plan, for Python: cell index, first replicate, end replicate (exclusive) and cost.
type PortionParts = (usize, u32, u32, u64);

/// A scenario, ready to be run.
#[pyclass(frozen, module = "ceiling._native")]
pub(crate) struct Study(pub(crate) Arc<run::Study>, pub(crate) Option<Arc<Unfitted>>);

impl From<run::Study> for Study {
    fn from(study: run::Study) -> Study {
        Study(Arc::new(study), None)
    }
}

/// An error that can be created without the GIL, and converted to a Python exception later.
#[derive(Debug)]
enum CallError {
    /// The caller named something that does not exist.
    Usage(String),
    /// A run failed.
    Run(String),
}

impl From<CallError> for PyErr {
    fn from(error: CallError) -> PyErr {
        match error {
            CallError::Usage(message) => PyValueError::new_err(message),
            CallError::Run(message) => PyRuntimeError::new_err(message),
        }
    }
}

impl From<PlanError> for CallError {
    fn from(error: PlanError) -> CallError {
        let PlanError::UnknownTopology { name, known } = &error;
        let known: Vec<&str> = known.iter().map(String::as_str).collect();
        CallError::Usage(format!("{error}; {}", did_you_mean(name, &known)))
    }
}

impl From<StudyError> for CallError {
    fn from(error: StudyError) -> CallError {
        match error {
            StudyError::Plan(error) => error.into(),
            error => failed(error),
        }
    }
}

fn failed(error: impl std::fmt::Display) -> CallError {
    CallError::Run(error.to_string())
}

pub(crate) fn load_error(error: StudyError) -> PyErr {
    match error {
        StudyError::Mistakes(mistakes) => ScenarioError::new_err(mistakes.to_string()),
        StudyError::Trace { .. } => PyOSError::new_err(error.to_string()),
        error => PyRuntimeError::new_err(error.to_string()),
    }
}

/// The Python exception for an invalid request. It names keywords in place of the command's flags.
pub(crate) fn request_error(error: RequestError) -> PyErr {
    match error {
        RequestError::Usage { message, help } => PyValueError::new_err(
            format!("{message}; {help}")
                .replace("`--agents ", "`agents=")
                .replace("`--", "`")
                .replace("--require ", "`limits` "),
        ),
        RequestError::Study(StudyError::Plan(error)) => CallError::from(error).into(),
        RequestError::Study(error) => load_error(error),
    }
}

/// The Python exception for a scenario file that cannot be opened.
fn open_error(error: &std::io::Error, message: String) -> PyErr {
    match error.kind() {
        std::io::ErrorKind::NotFound => PyFileNotFoundError::new_err(message),
        _ => PyOSError::new_err(message),
    }
}

/// The settings of a run that a cluster computes in portions.
fn remote_settings(topologies: Vec<String>, logs_decisions: bool) -> RunSettings {
    RunSettings { topologies, logs_decisions, precision: None, skips_searches: false }
}

impl Study {
    fn read(
        path: PathBuf,
        text: Option<String>,
        changes: &[(String, String)],
        root: Option<PathBuf>,
    ) -> PyResult<Study> {
        let name = path.display().to_string();
        let sources = match text {
            Some(text) => Sources::from_text(name, text),
            None => Sources::read(&path).map_err(|mistakes| match std::fs::File::open(&path) {
                Ok(_) => ScenarioError::new_err(mistakes.to_string()),
                Err(error) => open_error(&error, mistakes.to_string()),
            })?,
        };
        let sources = changes.iter().fold(sources, |sources, (flag, change)| sources.with_flag(flag, change));
        let files = FilesIn::new(path.parent().map(PathBuf::from).unwrap_or_default());
        let files = match root {
            Some(root) => files.with_root(root),
            None => files,
        };
        let study = run::Study::with_files(sources, &path, files).map_err(load_error)?;
        Ok(study.into())
    }

    /// Reloads `study` as a Python object.
    pub(crate) fn reopen(study: &run::Study) -> PyResult<Study> {
        let reloaded = run::Study::from_sources(study.sources().clone(), study.path()).map_err(load_error)?;
        let reloaded = Study::from(reloaded);
        // A table without the waits for the limits of `--set` is only in memory.
        Ok(with_later_limits(&reloaded, Stated::default())?.unwrap_or(reloaded))
    }
}

#[pymethods]
impl Study {
    /// Loads the scenario at `path`, or `text` as if it were at `path`. `changes` are overrides, as pairs of a flag and
    /// an assignment. With `root`, absolute file paths are resolved under that directory.
    #[new]
    #[pyo3(signature = (path, text=None, changes=Vec::new(), root=None))]
    fn new(
        py: Python<'_>,
        path: PathBuf,
        text: Option<String>,
        changes: Vec<(String, String)>,
        root: Option<PathBuf>,
    ) -> PyResult<Study> {
        py.detach(|| Study::read(path, text, &changes, root))
    }

    /// Returns a copy of the scenario with additional overrides.
    fn changed(&self, py: Python<'_>, changes: Vec<(String, String)>) -> PyResult<Study> {
        let with_change =
            |sources: Sources, (flag, change): &(String, String)| sources.with_flag(flag, change);
        let sources = changes.iter().fold(self.0.sources().clone(), with_change);
        let study = py.detach(|| self.0.with_sources(sources)).map_err(load_error)?;
        Ok(Study(Arc::new(study), self.1.clone()))
    }

    /// Returns a copy of the scenario into whose requirements `limits` are merged.
    fn with_limits(&self, py: Python<'_>, limits: Vec<String>) -> PyResult<Study> {
        let study = py.detach(|| self.0.with_limits(&limits)).map_err(load_error)?;
        Ok(Study(Arc::new(study), self.1.clone()))
    }

    /// Returns the scenario without the waits for later limits, or `None` if the recorded times are missing.
    fn refitted(&self, py: Python<'_>, stated: Stated) -> PyResult<Option<Study>> {
        py.detach(|| with_later_limits(self, stated))
    }

    /// The name and the text of the table of recorded requests, if later limits may have made it differ from its file.
    fn refitted_table(&self) -> Option<(&str, String)> {
        let file = &self.0.base().file;
        let name = &file.origin.as_ref()?.timeline.as_ref().and(file.recording.as_ref())?.file;
        Some((name.as_str(), self.0.table_text(name)?))
    }

    /// The scenario's name.
    #[getter]
    fn name(&self) -> &str {
        &self.0.base().scenario.name
    }

    /// The scenario's question; empty if it has none.
    #[getter]
    fn question(&self) -> &str {
        &self.0.base().scenario.question
    }

    /// The topology names.
    #[getter]
    fn topologies(&self) -> Vec<&str> {
        self.0.base().scenario.topologies.iter().map(|topology| topology.name.as_str()).collect()
    }

    /// The agent counts.
    #[getter]
    fn agents(&self) -> Vec<u32> {
        self.0.base().scenario.agents.of_cells().to_vec()
    }

    /// The scenario as TOML, with all defaults filled in.
    fn to_toml(&self) -> String {
        self.0.base().as_toml()
    }

    /// Returns a label and a study for each combination of swept values.
    fn combinations(&self, py: Python<'_>) -> PyResult<Vec<(String, Study)>> {
        let (study, loaded) = (&self.0, self.0.loaded());
        let for_one = |combination: usize| {
            let single = study.at(combination).map_err(load_error)?;
            Ok((loaded.words(combination), single.into()))
        };
        py.detach(|| (0..loaded.combination_count()).map(for_one).collect())
    }

    /// Returns the scenario's path, text and overrides, and the name and path of each file that it reads.
    #[expect(clippy::type_complexity, reason = "Python unpacks the tuple immediately")]
    fn parts(&self) -> (&std::path::Path, &str, Vec<(&str, &str)>, Vec<(&str, PathBuf)>) {
        let files = self.0.files().iter();
        let files = files.map(|file| (file.name.as_str(), self.0.place(&file.name)));
        let sources = self.0.sources();
        (self.0.path(), sources.text(), sources.changes().collect(), files.collect())
    }

    /// Runs every topology at every agent count.
    #[pyo3(signature = (topologies, jobs=None, decisions=false, precision=None, cache=None, progress=None))]
    fn run(
        &self,
        py: Python<'_>,
        topologies: Vec<String>,
        jobs: Option<usize>,
        decisions: bool,
        precision: Option<(f64, u32)>,
        cache: Option<Py<Cache>>,
        progress: Option<Bound<'_, PyAny>>,
    ) -> PyResult<Results> {
        let study = Arc::clone(&self.0);
        let precision = precision.map(|(half_width_ratio_max, replicate_count_max)| Precision {
            half_width_ratio_max,
            replicate_count_max,
        });
        let settings =
            RunSettings { topologies, logs_decisions: decisions, precision, skips_searches: false };
        let found = run_in_background(py, progress.as_ref(), move |watch| -> Result<Found, CallError> {
            let cache = cache.as_ref().map(|cache| &cache.get().0 as &dyn RunCache);
            Ok(Found::Runs(watch.session(&study, jobs).with_cache(cache).run(&settings)?))
        })??;
        Ok(Results::new(Arc::clone(&self.0), found))
    }

    /// Finds how many agents each topology supports, or the value of the key `over` or `knob`.
    #[pyo3(signature = (topologies, jobs=None, progress=None, over=None, knob=None, crossover=Vec::new(), law=false))]
    fn find(
        &self,
        py: Python<'_>,
        topologies: Vec<String>,
        jobs: Option<usize>,
        progress: Option<Bound<'_, PyAny>>,
        over: Option<&str>,
        knob: Option<&str>,
        crossover: Vec<String>,
        law: bool,
    ) -> PyResult<Results> {
        let study = Arc::clone(&self.0);
        let metrics: Vec<_> = crossover
            .iter()
            .map(|label| metric_named(label))
            .collect::<Result<_, _>>()
            .map_err(request_error)?;
        let searched = search_variable(&study, over, knob, !metrics.is_empty()).map_err(request_error)?;
        let found = run_in_background(py, progress.as_ref(), move |watch| -> Result<Found, CallError> {
            let topologies = topologies_named(&study.base().scenario, &topologies)?;
            let request = FindRequest { topologies, searched, crossovers: metrics, fits_law: law };
            Ok(Found::Ceilings(watch.session(&study, jobs).find(study.base(), &request).map_err(failed)?))
        })??;
        Ok(Results::new(Arc::clone(&self.0), found))
    }

    /// Breaks down task latency at the scenario's first agent count. With `sensitivities`, also measures how each
    /// parameter moves the ceilings.
    #[pyo3(signature = (topologies, sensitivities, jobs=None, progress=None))]
    fn explain(
        &self,
        py: Python<'_>,
        topologies: Vec<String>,
        sensitivities: bool,
        jobs: Option<usize>,
        progress: Option<Bound<'_, PyAny>>,
    ) -> PyResult<Results> {
        let study = Arc::clone(&self.0);
        let found = run_in_background(py, progress.as_ref(), move |watch| -> Result<Found, CallError> {
            let session = watch.session(&study, jobs);
            let cells = session.break_down(study.base(), &topologies)?;
            let sensitivities = sensitivities.then(|| session.sensitivities(study.base(), &cells));
            Ok(Found::Explanation { sensitivities: sensitivities.transpose().map_err(failed)?, cells })
        })??;
        Ok(Results::new(Arc::clone(&self.0), found))
    }

    /// Returns the portions of the plan that are not in `cache`.
    fn missing(
        &self,
        py: Python<'_>,
        topologies: Vec<String>,
        decisions: bool,
        cache: Py<Cache>,
    ) -> PyResult<Vec<PortionParts>> {
        let study = &self.0;
        let missing = py.detach(|| -> Result<Vec<PortionParts>, CallError> {
            let settings = remote_settings(topologies, decisions);
            let session = Session::new(study).with_cache(Some(&cache.get().0));
            let plan = session.plan(&settings)?;
            let parts = |one: &Portion| {
                let Portion { cell, replicates } = one;
                (*cell, replicates.start, replicates.end, one.cost(study.loaded(), &plan))
            };
            Ok(session.missing_portions(&plan, &settings).iter().map(parts).collect())
        })?;
        Ok(missing)
    }

    /// Runs portions of the plan on one thread, and returns the cache entries of each.
    fn compute<'py>(
        &self,
        py: Python<'py>,
        topologies: Vec<String>,
        decisions: bool,
        portions: Vec<(usize, u32, u32)>,
    ) -> PyResult<Vec<Vec<Record<'py>>>> {
        let study = &self.0;
        let entries = py.detach(|| -> Result<_, CallError> {
            let settings = remote_settings(topologies, decisions);
            let session = Session::new(study).with_jobs(1).with_clock(wall_ns);
            let plan = session.plan(&settings)?;
            let for_one = |(cell, first, end): (usize, u32, u32)| {
                Ok(session.run_portion(&plan, &Portion { cell, replicates: first..end }, &settings)?)
            };
            portions.into_iter().map(for_one).collect::<Result<Vec<_>, CallError>>()
        })?;
        Ok(entries.into_iter().map(|entries| records(py, entries)).collect())
    }
}

/// Converts a scenario from JSON to TOML.
#[pyfunction]
pub(crate) fn toml_text(json: &str) -> PyResult<String> {
    let invalid =
        |error: String| PyValueError::new_err(format!("cannot convert the scenario to TOML: {error}"));
    let value: serde_json::Value = serde_json::from_str(json).map_err(|error| invalid(error.to_string()))?;
    toml::to_string(&value).map_err(|error| invalid(error.to_string()))
}
