//! The results of a study, as typed tables.

use ceiling_answer::session::{RunSettings, Runs, Session};
use ceiling_experiment::run::{CellResult, Study, StudyError};
use ceiling_scenario::LoadedSweep;

use crate::data::dataset::Dataset;
use crate::data::models::{MODELS, models};
use crate::data::records::{runs, summary};
use crate::data::verdicts::verdicts;
use crate::studies::SweepStudy;
use crate::text::answer::run_answers;

/// The finished cells of a study.
pub struct Results<'a> {
    loaded: &'a LoadedSweep,
    runs: Runs,
}

impl<'a> Results<'a> {
    /// Runs the topologies of `study` with these names, or all if `names` is empty. No searches follow, so that a page
    /// answers at once.
    ///
    /// # Errors
    /// Fails if there is no such topology, or a run fails.
    pub fn run(study: &'a Study, names: &[String]) -> Result<Self, StudyError> {
        Ok(Results { loaded: &study.loaded, runs: Session::new(study).run(&RunSettings::cells_of(names))? })
    }

    /// Runs what `ceiling run` does.
    pub(crate) fn run_with_searches(session: &Session<'a>) -> Result<Self, StudyError> {
        Ok(Results { loaded: &session.study().loaded, runs: session.run(&RunSettings::default())? })
    }

    /// The cells of each combination of a sweep. A scenario without a sweep has one combination.
    pub fn cells(&self) -> &[Vec<CellResult>] {
        &self.runs.cells
    }

    /// One row for each cell and metric: the mean over the replicates, with its 95 % interval.
    pub fn summary(&self) -> Dataset {
        self.study().dataset(&summary)
    }

    /// One row for each expectation and claim, or `None` if the scenario has none.
    pub fn verdicts(&self) -> Option<Dataset> {
        let judged = self.study().judged();
        (!judged.is_empty()).then(|| verdicts(&judged, &self.study().first().topology_names()))
    }

    /// One row for each cell and model, with its calls, tokens and cost. `None` if the scenario has neither named
    /// models, bodies nor prices.
    pub fn models(&self) -> Option<Dataset> {
        self.study().datasets(&[(MODELS, &models)]).pop().map(|(_, table)| table)
    }

    /// The answer for each topology, as `ceiling run` prints it.
    pub fn answer(&self) -> String {
        run_answers(&self.study()).to_string()
    }

    /// A row for each run.
    pub fn runs(&self) -> Dataset {
        let study = self.study();
        let kinds = study.kinds();
        study.dataset(&|one| runs(one, &kinds))
    }

    pub(crate) fn study(&self) -> SweepStudy<'_> {
        SweepStudy::new(self.loaded, &self.runs)
    }
}
