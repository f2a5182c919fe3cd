//! The two steps of an explanation: the runs that break down latency, and the sensitivity of the ceilings.

use ceiling_scenario::Loaded;

use super::{Session, Stage};
use crate::basis::{Sensitivity, sensitivity};
use crate::run::original::Text;
use crate::run::{CellResult, ExperimentError, Plan, StudyError, execute};

impl Session<'_> {
    /// Runs the topologies with these names, or all if `names` is empty. `loaded` must be a combination of the session's
    /// study.
    ///
    /// # Errors
    /// Fails if there is no such topology, or a run fails.
    pub fn break_down(&self, loaded: &Loaded, names: &[String]) -> Result<Vec<CellResult>, StudyError> {
        execute(&Plan::new(&loaded.scenario, names)?, &self.execution).map_err(StudyError::Search)
    }

    /// Measures how each parameter moves the ceiling of each topology in `cells`.
    ///
    /// # Errors
    /// Fails if a run fails.
    pub fn sensitivities(
        &self,
        loaded: &Loaded,
        cells: &[CellResult],
    ) -> Result<Vec<Sensitivity>, ExperimentError> {
        let topologies = cells.chunk_by(|one, other| one.cell.topology == other.cell.topology);
        topologies.map(|cells| self.sensitivity(loaded, cells[0].cell.topology)).collect()
    }

    fn sensitivity(&self, loaded: &Loaded, topology: usize) -> Result<Sensitivity, ExperimentError> {
        let parameters = loaded.file.parameters(topology);
        self.watcher.on_stage(Stage::SensitivityStarted {
            topology: &loaded.scenario.topologies[topology].name,
            parameter_count: parameters.len(),
        });
        let original = self.study.variant(loaded, topology, &self.execution).in_text(Text::Resolved);
        sensitivity(&original, parameters, |variation| Some(original.with([&variation.assignment])))
    }
}
