//! The hidden functions and methods of version 0.1.0.

#![allow(missing_docs, reason = "these items are hidden")]

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use ceiling_core::metrics::Metric;
#[cfg(feature = "command")]
use ceiling_report::outputs;
#[cfg(feature = "command")]
pub use ceiling_report::outputs::{NamedTable, STARTER, this_program};
use ceiling_scenario::FilesIn;
pub use ceiling_study::run::execution;
use ceiling_study::session as current;

use super::{Results, Sources, Study, StudyError};
#[cfg(feature = "command")]
use crate::released::analysis::Precision;
#[cfg(feature = "command")]
use crate::released::experiment::Sensitivity;
use crate::released::experiment::{Execution, ExperimentError, FileHash};
#[cfg(feature = "command")]
use crate::released::report::OutputFile;
use crate::released::report::{CeilingRow, CeilingStudy, CrossoverRow, Searched, TraceRecord};
use crate::released::scenario::{Loaded, LoadedSweep, Scenario};
use crate::released::{Released, report};

#[doc(hidden)]
impl Study {
    pub fn with_files(sources: Sources, path: &Path, files: FilesIn) -> Result<Study, StudyError> {
        ceiling_study::run::Study::with_files(sources, path, files).map(Study::new)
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
        let base = self.current.base();
        let request = current::FindRequest {
            topologies: topologies.into_iter().collect(),
            fits_law: true,
            ..current::FindRequest::all(base)
        };
        let found = self.current.session().with_execution(*execution).find(base, &request)?;
        let ceilings = Vec::from_current(&found.ceilings);
        let searched = Searched::from_current(&found.searched);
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

#[cfg(feature = "command")]
#[doc(hidden)]
impl Study {
    pub fn run_files(
        &self,
        runs: &report::SweepStudy<'_>,
        precision: Option<&Precision>,
        memory_bytes: Option<u64>,
    ) -> Result<(Vec<OutputFile>, Option<String>), StudyError> {
        runs.with_current(|runs| outputs::run_files(&self.current, runs, precision, memory_bytes))
    }

    pub fn ceiling_files(&self, found: &CeilingStudy<'_>) -> Result<Vec<OutputFile>, StudyError> {
        found.with_current(|found| outputs::ceiling_files(&self.current, found))
    }

    pub fn explanation_files(
        &self,
        cells: &report::Study<'_>,
        sensitivities: Option<&[Sensitivity]>,
    ) -> Result<Vec<OutputFile>, StudyError> {
        let sensitivities = sensitivities.map(<[_]>::to_vec).to_current();
        cells.with_current(|cells| outputs::explanation_files(&self.current, cells, sensitivities.as_deref()))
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

#[cfg(feature = "command")]
pub fn run_tables(study: &report::SweepStudy<'_>, memory_bytes: Option<u64>) -> Vec<NamedTable> {
    study.with_current(|study| outputs::run_tables(study, memory_bytes))
}

#[cfg(feature = "command")]
pub fn ceiling_tables(found: &CeilingStudy<'_>) -> Vec<NamedTable> {
    found.with_current(outputs::ceiling_tables)
}

#[cfg(feature = "command")]
pub fn explanation_tables(
    cells: &report::Study<'_>,
    sensitivities: Option<&[Sensitivity]>,
) -> Vec<NamedTable> {
    let sensitivities = sensitivities.map(<[_]>::to_vec).to_current();
    cells.with_current(|cells| outputs::explanation_tables(cells, sensitivities.as_deref()))
}
