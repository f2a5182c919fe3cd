//! The hidden functions and methods of version 0.1.0.

#![allow(missing_docs, reason = "these items are hidden")]

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use ceiling_core::metrics::Metric;
use ceiling_report::session as current;
pub use ceiling_report::session::execution;
#[cfg(feature = "cli")]
pub use ceiling_report::session::{NamedTable, STARTER, this_program};
use ceiling_scenario::FilesIn;

use super::{Results, Sources, Study, StudyError};
use crate::released::Released;
use crate::released::experiment::{Execution, ExperimentError, FileHash};
use crate::released::report::{self, CeilingRow, CeilingStudy, CrossoverRow, Searched, TraceRecord};
use crate::released::scenario::{Loaded, LoadedSweep, Scenario};
#[cfg(feature = "cli")]
use crate::released::{analysis::Precision, experiment::Sensitivity, report::OutputFile};

#[doc(hidden)]
impl Study {
    pub fn with_files(sources: Sources, path: &Path, files: FilesIn) -> Result<Study, StudyError> {
        current::Study::with_files(sources, path, files).map(Study::new)
    }

    pub fn at(&self, combination: usize) -> Result<Study, StudyError> {
        self.current.at(combination).map(Study::new)
    }

    pub fn sources(&self) -> &Sources {
        self.current.sources()
    }

    pub fn path(&self) -> &Path {
        self.current.path()
    }

    pub fn place(&self, file: &str) -> PathBuf {
        self.current.place(file)
    }

    pub fn loaded(&self) -> &LoadedSweep {
        &self.loaded
    }

    pub fn first(&self) -> &Loaded {
        self.loaded.first()
    }

    pub fn traces(&self) -> &[TraceRecord] {
        &self.current.traces
    }

    pub fn files(&self) -> &[FileHash] {
        &self.current.files
    }

    pub fn calls_failed(&self) -> &BTreeMap<String, u64> {
        &self.current.calls_failed
    }

    pub fn find(&self) -> Result<CeilingStudy<'_>, StudyError> {
        let first = self.loaded.try_first();
        let first = first.map_err(|error| StudyError::Mistakes(error.in_sources(self.sources().clone())))?;
        self.ceilings(0..first.scenario.topologies.len(), &execution()).map_err(StudyError::Search)
    }

    pub fn ceilings(
        &self,
        topologies: impl IntoIterator<Item = usize>,
        execution: &Execution<'_>,
    ) -> Result<CeilingStudy<'_>, ExperimentError> {
        let loaded = self.first();
        let found = self.current.search_topologies(topologies, execution)?;
        let (searched, ceilings) =
            (Searched::from_current(&found.searched), Released::from_current(&found.ceilings));
        Ok(CeilingStudy { loaded, searched, ceilings, crossovers: Vec::new() })
    }

    pub fn search(
        &self,
        loaded: &Loaded,
        topology: usize,
        searched: &Searched,
        execution: &Execution<'_>,
    ) -> Result<CeilingRow, ExperimentError> {
        let row = self.current.search_topology(
            &loaded.to_current(),
            topology,
            &searched.to_current(),
            execution,
        )?;
        Ok(CeilingRow::from_current(&row))
    }

    /// Returns `None` if the result is invalid, or has a key that version 0.1.0 does not know.
    pub fn varied(&self, loaded: &Loaded, assignment: &str) -> Option<Scenario> {
        let varied = self.current.with_assignment(&loaded.to_current(), assignment)?;
        Some(Loaded::try_from_current(&varied).ok()?.scenario)
    }
}

#[cfg(feature = "cli")]
#[doc(hidden)]
impl Study {
    pub fn run_files(
        &self,
        runs: &report::SweepStudy<'_>,
        precision: Option<&Precision>,
        memory_bytes: Option<u64>,
    ) -> Result<(Vec<OutputFile>, Option<String>), StudyError> {
        runs.with_current(|runs| self.current.files_of_runs(runs, precision, memory_bytes))
    }

    pub fn ceiling_files(&self, found: &CeilingStudy<'_>) -> Result<Vec<OutputFile>, StudyError> {
        found.with_current(|found| self.current.files_of_search(found))
    }

    pub fn explanation_files(
        &self,
        cells: &report::Study<'_>,
        sensitivities: Option<&[Sensitivity]>,
    ) -> Result<Vec<OutputFile>, StudyError> {
        let sensitivities = sensitivities.map(<[_]>::to_vec).to_current();
        cells.with_current(|cells| self.current.files_of_explanation(cells, sensitivities.as_deref()))
    }
}

#[doc(hidden)]
impl Results<'_> {
    pub fn first(&self) -> report::Study<'_> {
        report::Study { loaded: self.loaded.first(), cells: &self.cells()[0] }
    }
}

pub fn crossovers(
    scenario: &Scenario,
    topologies: &[usize],
    metric: Metric,
    execution: &Execution<'_>,
) -> Result<Vec<CrossoverRow>, ExperimentError> {
    let rows = current::crossovers(&scenario.to_current(), topologies, metric.into(), execution)?;
    Ok(Released::from_current(&rows))
}

#[cfg(feature = "cli")]
pub fn run_tables(study: &report::SweepStudy<'_>, memory_bytes: Option<u64>) -> Vec<NamedTable> {
    study.with_current(|study| current::run_tables(study, memory_bytes))
}

#[cfg(feature = "cli")]
pub fn ceiling_tables(found: &CeilingStudy<'_>) -> Vec<NamedTable> {
    found.with_current(current::ceiling_tables)
}

#[cfg(feature = "cli")]
pub fn explanation_tables(
    cells: &report::Study<'_>,
    sensitivities: Option<&[Sensitivity]>,
) -> Vec<NamedTable> {
    let sensitivities = sensitivities.map(<[_]>::to_vec).to_current();
    cells.with_current(|cells| current::explanation_tables(cells, sensitivities.as_deref()))
}
