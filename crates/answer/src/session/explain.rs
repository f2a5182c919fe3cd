//! The two steps of an explanation: the runs that break down latency, and the sensitivity of the ceilings.

use ceiling_core::kernel::SimDuration;
use ceiling_experiment::run::execute::runs_of_cell;
use ceiling_experiment::run::{
    Aim, CellResult, ExperimentError, Plan, Rounds, StudyError, execute, search_each,
};
use ceiling_scenario::{Input, Loaded, Parameter, VARIATION_RATIO, Variation};
use ceiling_search::judge::assess;
use ceiling_search::search::what_if::Variant;

use super::{Session, Stage};
use crate::basis::{Sensitivity, screened_sensitivity};

impl Session<'_> {
    /// Runs the topologies with these names, or all if `names` is empty. `loaded` must be a combination of the session's
    /// study.
    ///
    /// # Errors
    /// Fails if there is no such topology, or a run fails.
    pub fn break_down(&self, loaded: &Loaded, names: &[String]) -> Result<Vec<CellResult>, StudyError> {
        let plan = Plan::new(&loaded.scenario, names)?;
        let first = execute(&plan, &self.execution).map_err(StudyError::Search)?;
        search_each(&self.execution, first.len(), |index| {
            let CellResult { cell, runs, .. } = first[index].clone();
            let scenario = &loaded.asked_of(cell.topology).scenario;
            let longer = |horizon, count| {
                runs_of_cell(
                    &scenario.changed(|copy| copy.horizon = horizon),
                    cell,
                    0..count,
                    &self.execution,
                )
            };
            let rounds = Rounds::new(scenario, cell.agent_count, Aim::Values(None));
            Ok(rounds.follow(runs, |runs| assess(scenario, cell, runs), longer)?.into_cell(scenario, cell))
        })
        .map_err(StudyError::Search)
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
        let mut parameters = loaded.file.keys().parameters(topology);
        // The resolved file lacks the defaults that depend on other keys, such as the duration of a task.
        for input in self.study.loaded.defaults(loaded, topology) {
            if parameters.iter().all(|known| known.path != input.path) {
                parameters.extend(duration_parameter(&input));
            }
        }
        self.watcher.on_stage(Stage::SensitivityStarted {
            topology: &loaded.scenario.topologies[topology].name,
            parameter_count: parameters.len(),
        });
        screened_sensitivity(&Variant::new(self.study, loaded, topology, &self.execution), &parameters)
    }
}

/// Returns `None` unless `input` is a duration.
fn duration_parameter(input: &Input) -> Option<Parameter> {
    let time_s = input.text.parse::<SimDuration>().ok()?.as_s();
    let variation = |change: f64| {
        let text = SimDuration::from_s((1.0 + change) * time_s).to_string();
        Some(Variation { text, change, assignment: input.scaled(1.0 + change)? })
    };
    Some(Parameter {
        path: input.path.clone(),
        label: input.key.trim_start_matches("topology.").to_owned(),
        text: input.text.clone(),
        variations: vec![variation(-VARIATION_RATIO)?, variation(VARIATION_RATIO)?],
    })
}
