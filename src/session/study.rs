//! A validated scenario, and the calls that run it.

use std::path::Path;

use ceiling_answer::session::{FindRequest, Session};
use ceiling_report::outputs;
use ceiling_report::report::CeilingStudy;
use ceiling_scenario::document::Sources;

use super::{Ceilings, Results, StudyError};

/// A loaded scenario that is ready to run.
pub struct Study(ceiling_experiment::run::Study);

impl Study {
    /// Opens the scenario at `path`.
    ///
    /// # Errors
    /// Fails if the file cannot be read, or the scenario is invalid.
    pub fn from_path(path: impl AsRef<Path>) -> Result<Study, StudyError> {
        ceiling_experiment::run::Study::from_path(path).map(Study)
    }

    /// Opens a scenario from its text. Relative paths in the scenario are resolved against `directory`.
    ///
    /// # Errors
    /// Fails if the scenario is invalid.
    pub fn from_text(text: &str, directory: impl AsRef<Path>) -> Result<Study, StudyError> {
        ceiling_experiment::run::Study::from_text(text, directory).map(Study)
    }

    /// Opens a scenario from `sources`, with their overrides, as if it were at `path`.
    ///
    /// # Errors
    /// Fails if the scenario is invalid.
    pub fn from_sources(sources: Sources, path: &Path) -> Result<Study, StudyError> {
        ceiling_experiment::run::Study::from_sources(sources, path).map(Study)
    }

    /// Reloads the study from different `sources`, for example with more overrides.
    ///
    /// # Errors
    /// Fails if the scenario is invalid.
    pub fn with_sources(&self, sources: Sources) -> Result<Study, StudyError> {
        self.0.with_sources(sources).map(Study)
    }

    /// Runs every topology at every agent count, on all cores. The results do not depend on the number of cores.
    ///
    /// # Errors
    /// Fails if a run fails.
    pub fn run(&self) -> Result<Results<'_>, StudyError> {
        self.run_topologies(&[])
    }

    /// Runs the topologies with these names, or all if `names` is empty.
    ///
    /// # Errors
    /// Fails if there is no such topology, or a run fails.
    pub fn run_topologies(&self, names: &[String]) -> Result<Results<'_>, StudyError> {
        outputs::Results::run(&self.0, names).map(Results::wrap)
    }

    /// Searches for the largest number of agents that each topology supports, as `ceiling find` does. For a sweep, it
    /// searches only the first combination.
    ///
    /// # Errors
    /// Fails if a run fails.
    pub fn find_ceilings(&self) -> Result<Ceilings<'_>, StudyError> {
        let loaded = self.0.base();
        let request = FindRequest { fits_law: true, ..FindRequest::all(loaded) };
        let found = Session::new(&self.0).find(loaded, &request);
        Ok(Ceilings(CeilingStudy::new(loaded, found.map_err(StudyError::Search)?)))
    }
}
