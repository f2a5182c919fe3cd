//! The methods of sessions and pages that take or return the types of version 0.1.0.

use ceiling_core::internal::Convert;
use ceiling_scenario::Scenario;
use ceiling_scenario::released::Loaded;
use ceiling_study::experiment::{Execution, ExperimentError};
#[cfg(feature = "files")]
use ceiling_study::{analysis::Precision, released::experiment::Sensitivity};

use super::{CeilingRow, CeilingStudy};
use crate::page::Shown;
#[cfg(feature = "files")]
use crate::report::OutputFile;
use crate::report::Searched;
use crate::session::{Results, Study, StudyError, execution};

#[doc(hidden)]
impl Study {
    pub fn first(&self) -> &Loaded {
        self.loaded.first()
    }

    pub fn find(&self) -> Result<CeilingStudy<'_>, StudyError> {
        self.ceilings(0..self.base().scenario.topologies.len(), &execution()).map_err(StudyError::Search)
    }

    pub fn ceilings(
        &self,
        topologies: impl IntoIterator<Item = usize>,
        execution: &Execution<'_>,
    ) -> Result<CeilingStudy<'_>, ExperimentError> {
        let found = self.search_topologies(topologies, execution)?;
        let (ceilings, crossovers) = (found.ceilings.convert(), found.crossovers.convert());
        Ok(CeilingStudy { loaded: self.first(), searched: found.searched, ceilings, crossovers })
    }

    pub fn search(
        &self,
        loaded: &Loaded,
        topology: usize,
        searched: &Searched,
        execution: &Execution<'_>,
    ) -> Result<CeilingRow, ExperimentError> {
        Ok(self.search_topology(&loaded.convert(), topology, searched, execution)?.convert())
    }

    pub fn varied(&self, loaded: &Loaded, assignment: &str) -> Option<Scenario> {
        self.with_assignment(&loaded.convert(), assignment).convert()
    }
}

#[cfg(feature = "files")]
#[doc(hidden)]
impl Study {
    pub fn run_files(
        &self,
        runs: &super::SweepStudy<'_>,
        precision: Option<&Precision>,
        memory_bytes: Option<u64>,
    ) -> Result<(Vec<OutputFile>, Option<String>), StudyError> {
        runs.with_current(|runs| self.files_of_runs(runs, precision, memory_bytes))
    }

    pub fn ceiling_files(&self, found: &CeilingStudy<'_>) -> Result<Vec<OutputFile>, StudyError> {
        found.with_current(|found| self.files_of_search(found))
    }

    pub fn explanation_files(
        &self,
        cells: &super::Study<'_>,
        sensitivities: Option<&[Sensitivity]>,
    ) -> Result<Vec<OutputFile>, StudyError> {
        let sensitivities = sensitivities.map(Convert::convert);
        cells.with_current(|cells| self.files_of_explanation(cells, sensitivities.as_deref()))
    }
}

#[doc(hidden)]
impl Results<'_> {
    pub fn first(&self) -> super::Study<'_> {
        super::Study { loaded: self.study().loaded.first(), cells: &self.cells()[0] }
    }
}

#[doc(hidden)]
impl Shown {
    pub fn of_ceilings(study: &CeilingStudy<'_>) -> Shown {
        study.with_current(Shown::from_search)
    }
}
