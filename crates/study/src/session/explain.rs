//! The two steps of an explanation: the runs that break down latency, and the sensitivity of the ceilings.

use ceiling_scenario::{Loaded, Variation};

use super::{Session, Stage, StudyError};
use crate::experiment::{CellResult, ExperimentError, Plan, Sensitivity, execute, sensitivity};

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
        let read =
            |variation: &Variation| Some(self.study.with_assignment(loaded, &variation.assignment)?.scenario);
        let of_topology = |cells: &[CellResult]| {
            let topology = cells[0].cell.topology;
            let parameters = loaded.file.parameters(topology);
            self.watcher.on_stage(Stage::SensitivityStarted {
                topology: &loaded.scenario.topologies[topology].name,
                parameter_count: parameters.len(),
            });
            sensitivity(&loaded.scenario, topology, parameters, read, &self.execution)
        };
        cells.chunk_by(|one, other| one.cell.topology == other.cell.topology).map(of_topology).collect()
    }
}
