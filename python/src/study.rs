//! Study: a scenario from its text to results.

use std::path::PathBuf;
use std::sync::Arc;

use ceiling_core::quantities::did_you_mean;
use ceiling_report::session::{self, StudyError, execution};
use ceiling_scenario::FilesIn;
use ceiling_scenario::document::Sources;
use ceiling_study::analysis::Precision;
use ceiling_study::experiment::{
    Execution, Keeping, Plan, PlanError, Portion, Searched, SweepPlan, execute, execute_portion,
    execute_sweep, missing_portions, sensitivity,
};
use coordination_ceiling::cli::wall_ns;
use pyo3::exceptions::{PyFileNotFoundError, PyOSError, PyRuntimeError, PyValueError};
use pyo3::prelude::*;

use crate::ScenarioError;
use crate::attended::{Unseen, Watch, attended};
use crate::cache::{Cache, Record, records};
use crate::results::{Found, Results};

/// A portion of a plan as Python sees it: the cell, the first of its replicates, the one behind the last, and the cost.
type PortionParts = (usize, u32, u32, u64);

/// A scenario, ready to be run.
#[pyclass(frozen, module = "ceiling._native")]
pub(crate) struct Study(Arc<session::Study>);

/// Why there are no results. It is made where Python is not at hand.
#[derive(Debug)]
enum Refusal {
    /// The caller has asked for something that does not exist.
    Usage(String),
    /// A run has failed.
    Run(String),
}

impl From<Refusal> for PyErr {
    fn from(refusal: Refusal) -> PyErr {
        match refusal {
            Refusal::Usage(message) => PyValueError::new_err(message),
            Refusal::Run(message) => PyRuntimeError::new_err(message),
        }
    }
}

impl From<PlanError> for Refusal {
    fn from(error: PlanError) -> Refusal {
        let PlanError::UnknownTopology { name, known } = &error;
        let known: Vec<&str> = known.iter().map(String::as_str).collect();
        Refusal::Usage(format!("{error}; {}", did_you_mean(name, &known)))
    }
}

fn failed(error: impl std::fmt::Display) -> Refusal {
    Refusal::Run(error.to_string())
}

fn opened(error: StudyError) -> PyErr {
    match error {
        StudyError::Mistakes(mistakes) => ScenarioError::new_err(mistakes.to_string()),
        StudyError::Trace { .. } => PyOSError::new_err(error.to_string()),
        error => PyRuntimeError::new_err(error.to_string()),
    }
}

/// A scenario file that cannot be opened, in the words of the command.
fn refused(error: &std::io::Error, message: String) -> PyErr {
    match error.kind() {
        std::io::ErrorKind::NotFound => PyFileNotFoundError::new_err(message),
        _ => PyOSError::new_err(message),
    }
}

/// On all cores, or on `jobs` threads.
fn attended_execution(watch: &Watch, jobs: Option<usize>) -> Execution<'_> {
    let usual = execution();
    Execution {
        job_count: jobs.map_or(usual.job_count, |jobs| jobs.max(1)),
        clock: wall_ns,
        observer: watch,
        ..usual
    }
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
                Err(error) => refused(&error, mistakes.to_string()),
            })?,
        };
        let sources = changes.iter().fold(sources, |sources, (flag, change)| sources.with_flag(flag, change));
        let files = FilesIn::new(path.parent().map(PathBuf::from).unwrap_or_default());
        let files = match root {
            Some(root) => files.with_root(root),
            None => files,
        };
        let study = session::Study::with_files(sources, &path, files).map_err(opened)?;
        Ok(Study(Arc::new(study)))
    }

    /// The same study, opened once more for Python.
    pub(crate) fn again(study: &session::Study) -> PyResult<Study> {
        let again = study.with_sources(study.sources().clone()).map_err(opened)?;
        Ok(Study(Arc::new(again)))
    }
}

#[pymethods]
impl Study {
    /// The scenario at `path`, or `text` as if it were there, with changes on top of it, each after its flag. Copies of
    /// files that are named from the root of the file system are below `root`.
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

    /// The same scenario with more changes.
    fn changed(&self, py: Python<'_>, changes: Vec<(String, String)>) -> PyResult<Study> {
        let with_change =
            |sources: Sources, (flag, change): &(String, String)| sources.with_flag(flag, change);
        let sources = changes.iter().fold(self.0.sources().clone(), with_change);
        py.detach(|| self.0.with_sources(sources)).map(|study| Study(Arc::new(study))).map_err(opened)
    }

    /// Its name.
    #[getter]
    fn name(&self) -> &str {
        &self.0.base().scenario.name
    }

    /// The question that it asks; empty if it does not say.
    #[getter]
    fn question(&self) -> &str {
        &self.0.base().scenario.question
    }

    /// The names of its topologies.
    #[getter]
    fn topologies(&self) -> Vec<&str> {
        self.0.base().scenario.topologies.iter().map(|topology| topology.name.as_str()).collect()
    }

    /// The sizes of its swarm.
    #[getter]
    fn agents(&self) -> Vec<u32> {
        self.0.base().scenario.agent_counts.clone()
    }

    /// The scenario as it is run, with every default.
    fn to_toml(&self) -> String {
        self.0.base().as_toml()
    }

    /// The studies of all combinations of what it sweeps, each with its values in words.
    fn combinations(&self, py: Python<'_>) -> PyResult<Vec<(String, Study)>> {
        let (study, loaded) = (&self.0, self.0.loaded());
        let of_one = |combination: usize| {
            let alone = study.at(combination).map_err(opened)?;
            Ok((loaded.words(combination), Study(Arc::new(alone))))
        };
        py.detach(|| (0..loaded.combination_count()).map(of_one).collect())
    }

    /// Its text, the changes on top of it, and the names of the files that it reads, each with its place.
    #[expect(clippy::type_complexity, reason = "a tuple that Python takes apart at once")]
    fn parts(&self) -> (&std::path::Path, &str, Vec<(&str, &str)>, Vec<(&str, PathBuf)>) {
        let files = self.0.files().iter();
        let files = files.map(|file| (file.name.as_str(), self.0.place(&file.name)));
        let sources = self.0.sources();
        (self.0.path(), sources.text(), sources.changes().collect(), files.collect())
    }

    /// Runs every topology and size.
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
        let found = attended(py, progress.as_ref(), move |watch| -> Result<Found, Refusal> {
            let keeping =
                cache.as_ref().map(|cache| Keeping { keeper: &cache.get().0, files: study.files() });
            let execution =
                Execution { logs_decisions: decisions, keeping, ..attended_execution(watch, jobs) };
            let loaded = study.loaded();
            let plan = SweepPlan::new(loaded, &topologies)?;
            let cells = execute_sweep(loaded, &plan, &execution, precision.as_ref()).map_err(failed)?;
            let unseen = Execution { observer: &Unseen(watch), keeping: None, ..execution };
            let searched = Searched::for_statements(loaded, &plan, &unseen).map_err(failed)?;
            Ok(Found::Runs { cells, searched, precision })
        })??;
        Ok(Results::new(Arc::clone(&self.0), found))
    }

    /// Searches how many agents each topology carries.
    #[pyo3(signature = (topologies, jobs=None, progress=None))]
    fn find(
        &self,
        py: Python<'_>,
        topologies: Vec<String>,
        jobs: Option<usize>,
        progress: Option<Bound<'_, PyAny>>,
    ) -> PyResult<Results> {
        let study = Arc::clone(&self.0);
        let found = attended(py, progress.as_ref(), move |watch| -> Result<Found, Refusal> {
            let plan = Plan::new(&study.base().scenario, &topologies)?;
            let mut indices: Vec<usize> = plan.cells.iter().map(|cell| cell.topology).collect();
            indices.dedup();
            let found = study.search_topologies(indices, &attended_execution(watch, jobs)).map_err(failed)?;
            Ok(Found::Ceilings(found.ceilings))
        })??;
        Ok(Results::new(Arc::clone(&self.0), found))
    }

    /// Says where a task's time goes at the scenario's first size, and what would move the ceilings if asked to.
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
        let found = attended(py, progress.as_ref(), move |watch| -> Result<Found, Refusal> {
            let base = study.base();
            let plan = Plan::new(&base.scenario, &topologies)?;
            let execution = attended_execution(watch, jobs);
            let cells = execute(&plan, &execution).map_err(failed)?;
            let mut indices: Vec<usize> = plan.cells.iter().map(|cell| cell.topology).collect();
            indices.dedup();
            let of_topology = |topology: usize| {
                let parameters = base.file.parameters(topology);
                let read = |variation: &ceiling_scenario::Variation| {
                    study.with_assignment(base, &variation.assignment)
                };
                sensitivity(&base.scenario, topology, parameters, read, &execution).map_err(failed)
            };
            let sensitivities = sensitivities.then(|| indices.into_iter().map(of_topology).collect());
            Ok(Found::Explanation { cells, sensitivities: sensitivities.transpose()? })
        })??;
        Ok(Results::new(Arc::clone(&self.0), found))
    }

    /// What a cache lacks of the plan.
    fn missing(
        &self,
        py: Python<'_>,
        topologies: Vec<String>,
        decisions: bool,
        cache: Py<Cache>,
    ) -> PyResult<Vec<PortionParts>> {
        let study = &self.0;
        let missing = py.detach(|| -> Result<Vec<PortionParts>, Refusal> {
            let plan = SweepPlan::new(study.loaded(), &topologies)?;
            let keeping = Keeping { keeper: &cache.get().0, files: study.files() };
            let execution = Execution { logs_decisions: decisions, keeping: Some(keeping), ..execution() };
            let parts = |one: &Portion| {
                let Portion { cell, replicates } = one;
                (*cell, replicates.start, replicates.end, one.cost(study.loaded(), &plan))
            };
            Ok(missing_portions(study.loaded(), &plan, &execution).iter().map(parts).collect())
        })?;
        Ok(missing)
    }

    /// Does portions of the plan on one thread, and returns what each of them leaves in a cache.
    fn compute<'py>(
        &self,
        py: Python<'py>,
        topologies: Vec<String>,
        decisions: bool,
        portions: Vec<(usize, u32, u32)>,
    ) -> PyResult<Vec<Vec<Record<'py>>>> {
        let study = &self.0;
        let kept = py.detach(|| -> Result<_, Refusal> {
            let plan = SweepPlan::new(study.loaded(), &topologies)?;
            let of_one = |(cell, first, end): (usize, u32, u32)| {
                let cache = Cache::default();
                let keeping = Keeping { keeper: &cache.0, files: study.files() };
                let execution = Execution {
                    job_count: 1,
                    logs_decisions: decisions,
                    clock: wall_ns,
                    keeping: Some(keeping),
                    ..execution()
                };
                let portion = Portion { cell, replicates: first..end };
                execute_portion(study.loaded(), &plan, &portion, &execution).map_err(failed)?;
                Ok(cache.0.take())
            };
            portions.into_iter().map(of_one).collect::<Result<Vec<_>, Refusal>>()
        })?;
        Ok(kept.into_iter().map(|kept| records(py, kept)).collect())
    }
}

/// A scenario that was given as JSON, in the form of a scenario file.
#[pyfunction]
pub(crate) fn toml_text(json: &str) -> PyResult<String> {
    let refused = |error: String| PyValueError::new_err(format!("this is no scenario: {error}"));
    let value: serde_json::Value = serde_json::from_str(json).map_err(|error| refused(error.to_string()))?;
    toml::to_string(&value).map_err(|error| refused(error.to_string()))
}
