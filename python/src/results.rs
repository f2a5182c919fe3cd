//! The results of a study: answers, tables, charts and result files.

use std::path::PathBuf;
use std::sync::Arc;

use ceiling_answer::answer::Findings;
use ceiling_answer::basis::Sensitivity;
use ceiling_answer::session::{FoundCeilings, Runs};
use ceiling_experiment::run::{CellResult, Study, StudyError};
use ceiling_report::outputs::{NamedTable, ceiling_tables, explanation_tables, run_tables};
use ceiling_report::report::{
    CeilingStudy, Destination, OutputFile, SweepStudy, brief_ceiling_table, ceiling_answers,
    explanation_json, explanation_table, run_answers, sensitivity_table,
};
use ceiling_report::{outputs, report};
use coordination_ceiling::cli::memory_bytes_max;
use pyo3::exceptions::PyRuntimeError;
use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyDict};

use crate::table::Table;
use crate::writing::write;

/// The results, by the method that produced them.
pub(crate) enum Found {
    /// From `run`.
    Runs(Runs),
    /// From `find`.
    Ceilings(FoundCeilings),
    /// From `explain`.
    Explanation { cells: Vec<CellResult>, sensitivities: Option<Vec<Sensitivity>> },
}

/// The results of a study.
#[pyclass(frozen, module = "ceiling._native")]
pub(crate) struct Results {
    study: Arc<Study>,
    found: Found,
}

impl Results {
    pub(crate) fn new(study: Arc<Study>, found: Found) -> Results {
        Results { study, found }
    }

    fn runs<'a>(&'a self, runs: &'a Runs) -> SweepStudy<'a> {
        SweepStudy::new(self.study.loaded(), runs)
    }

    fn ceilings(&self, found: &FoundCeilings) -> CeilingStudy<'_> {
        CeilingStudy::new(self.study.base(), found.clone())
    }

    fn cells<'a>(&'a self, cells: &'a [CellResult]) -> report::RunStudy<'a> {
        report::RunStudy::of_cells(self.study.base(), cells)
    }

    fn output(&self) -> Result<Vec<OutputFile>, StudyError> {
        match &self.found {
            Found::Runs(runs) => Ok(outputs::run_files(
                &self.study,
                &self.runs(runs),
                runs.precision.as_ref(),
                memory_bytes_max(),
                1,
            )?
            .0),
            Found::Ceilings(rows) => outputs::ceiling_files(&self.study, &self.ceilings(rows)),
            Found::Explanation { cells, sensitivities } => {
                outputs::explanation_files(&self.study, &self.cells(cells), sensitivities.as_deref())
            }
        }
    }

    fn named_tables(&self) -> Vec<NamedTable> {
        match &self.found {
            Found::Runs(runs) => run_tables(&self.runs(runs), memory_bytes_max()),
            Found::Ceilings(rows) => ceiling_tables(&self.ceilings(rows)),
            Found::Explanation { cells, sensitivities } => {
                explanation_tables(&self.cells(cells), sensitivities.as_deref())
            }
        }
    }
}

#[pymethods]
impl Results {
    /// The answer, with a verdict and its rows for each topology.
    fn answer(&self) -> String {
        match &self.found {
            Found::Runs(runs) => run_answers(&self.runs(runs)).to_string(),
            Found::Ceilings(rows) => ceiling_answers(&self.ceilings(rows)).to_string(),
            Found::Explanation { cells, .. } => {
                let explanation = explanation_json(&self.cells(cells));
                let field = |name| {
                    explanation.as_array().into_iter().flatten().filter_map(move |one| one[name].as_str())
                };
                let sentences = field("verdict").chain(field("sentence"));
                sentences.map(|line| format!("{line}\n")).collect()
            }
        }
    }

    /// The `answers` of the command's JSON. A sweep has those of each combination, in order.
    fn answers(&self) -> String {
        let answers = match &self.found {
            Found::Runs(runs) => {
                let mut answers = Vec::new();
                self.runs(runs).visit(|_, study| answers.extend(study.answers()));
                answers
            }
            Found::Ceilings(rows) => self.ceilings(rows).answers(),
            Found::Explanation { cells, .. } => {
                let findings = &Findings::of_cells(self.study.base(), cells);
                report::RunStudy { findings, ..self.cells(cells) }.answers()
            }
        };
        serde_json::json!(answers).to_string()
    }

    /// The text that the corresponding command prints.
    fn text(&self) -> String {
        match &self.found {
            Found::Runs(runs) => {
                let runs = self.runs(runs);
                let answers = run_answers(&runs);
                if answers.is_empty() {
                    runs.table().to_string()
                } else {
                    format!("{answers}\n{}", runs.table())
                }
            }
            Found::Ceilings(rows) => brief_ceiling_table(&self.ceilings(rows)).to_string(),
            Found::Explanation { cells, sensitivities } => {
                let study = self.cells(cells);
                match sensitivities {
                    Some(all) => format!("{}\n{}", explanation_table(&study), sensitivity_table(&study, all)),
                    None => explanation_table(&study).to_string(),
                }
            }
        }
    }

    /// The tables, by file name.
    fn tables<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyDict>> {
        let tables = PyDict::new(py);
        for (name, table) in py.detach(|| self.named_tables()) {
            tables.set_item(name, Table::from(table).into_pyobject(py)?)?;
        }
        Ok(tables)
    }

    /// The files that the corresponding command writes, by name.
    fn files<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyDict>> {
        let written = py.detach(|| self.output());
        let files = PyDict::new(py);
        for OutputFile { name, bytes } in
            written.map_err(|error| PyRuntimeError::new_err(error.to_string()))?
        {
            files.set_item(name, PyBytes::new(py, &bytes))?;
        }
        Ok(files)
    }

    /// Writes the result files to a directory.
    fn save(&self, py: Python<'_>, directory: PathBuf) -> PyResult<()> {
        let files =
            py.detach(|| self.output()).map_err(|error| PyRuntimeError::new_err(error.to_string()))?;
        write(py, &Destination::results(directory, []).with_inputs_of(&self.study), &files)
    }
}
