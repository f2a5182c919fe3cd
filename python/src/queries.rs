//! Fits the query generator to embedded queries.

use std::path::PathBuf;

use ceiling_import::ImportError;
use ceiling_import::queries::{self, Judgement, Pair, Query, QueryImport, Sampler};
use ceiling_report::report::{Destination, Existing, FileType, OutputFile};
use coordination_ceiling::cli::import_destination;
use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;

use crate::background::run_in_background;
use crate::import::value_error;
use crate::writing::write;

/// The ID of a pair, the indexes of its queries, and their texts.
type PairTuple = (String, (u64, u64), (String, String));

/// The result of an import of queries.
#[pyclass(frozen, module = "ceiling._native")]
pub(crate) struct FittedQueries(queries::FittedQueries);

#[pymethods]
impl FittedQueries {
    /// Fits the queries in a file or a directory.
    #[staticmethod]
    fn of_file(py: Python<'_>, path: PathBuf, columns: Vec<(String, String)>) -> PyResult<Self> {
        let add = |import: QueryImport, (column, name): &(String, String)| import.with_column(column, name);
        let import = columns.iter().try_fold(QueryImport::default(), add).map_err(value_error)?;
        fitted(py, move || import.run(&[path], None))
    }

    /// Fits the rows that [`sampled_rows`] has chosen. Each has its index, embedding, text and labels.
    #[staticmethod]
    fn of_rows(rows: &Bound<'_, PyAny>, row_count: u64) -> PyResult<Self> {
        let mut sampler = Sampler::default();
        for row in rows.try_iter()? {
            let (index, embedding, text, labels): (u64, Vec<f64>, String, Vec<String>) = row?.extract()?;
            sampler.add(index, Query { embedding: &embedding, text: &text, labels: &labels }).map_err(
                |error| {
                    PyValueError::new_err(format!("the query at index {index}: {error}; {}", error.help()))
                },
            )?;
        }
        fitted(rows.py(), move || queries::FittedQueries::from_sampler(sampler, row_count))
    }

    /// Fits the same queries, given whether the pairs with these IDs have the same answer.
    fn with_judgements(&self, py: Python<'_>, judgements: Vec<(String, bool)>) -> PyResult<Self> {
        let judgement = |((id, is_same), line)| Judgement { line, id, text: String::new(), is_same };
        let judgements: Vec<Judgement> = judgements.into_iter().zip(1..).map(judgement).collect();
        let unjudged = self.0.clone();
        fitted(py, move || unjudged.with_judgements(&judgements))
    }

    /// Fits the same queries with the judgements in a file of pairs.
    fn with_judged_file(&self, py: Python<'_>, path: PathBuf) -> PyResult<Self> {
        let unjudged = self.0.clone();
        fitted(py, move || unjudged.with_judged_file(&path))
    }

    /// The summary that `ceiling import` prints.
    fn text(&self) -> String {
        self.0.text().to_string()
    }

    /// The summary as JSON.
    fn report(&self) -> String {
        self.0.json().to_string()
    }

    /// The scenario, as TOML.
    fn scenario(&self) -> String {
        self.0.scenario()
    }

    /// Whether judged pairs would say more about the wrong hits than is known.
    fn needs_judgements(&self) -> bool {
        self.0.needs_judgements()
    }

    /// The pairs to judge.
    fn pairs(&self) -> Vec<PairTuple> {
        let tuple = |Pair { id, rows, texts }| (id, rows.map(|row| row - 1).into(), texts.into());
        self.0.pairs().into_iter().map(tuple).collect()
    }

    /// Writes the scenario to `path`.
    fn save(&self, py: Python<'_>, path: PathBuf, force: bool) -> PyResult<()> {
        write(py, &import_destination(&path, None, force), &[OutputFile::at(&path, self.0.scenario())])
    }

    /// Writes the pairs to `path`, as CSV.
    fn save_pairs(&self, py: Python<'_>, path: PathBuf, force: bool) -> PyResult<()> {
        let destination = Destination::file(&path, FileType::Pairs, Existing::replaced_if(force));
        write(py, &destination, &[OutputFile::at(&path, self.0.pairs_table(true))])
    }
}

/// The indexes of the rows that a fit of `row_count` rows uses.
#[pyfunction]
pub(crate) fn sampled_rows(row_count: u64) -> Vec<u64> {
    Sampler::retained_rows(row_count)
}

fn fitted(
    py: Python<'_>,
    fit: impl FnOnce() -> Result<queries::FittedQueries, ImportError> + Send + 'static,
) -> PyResult<FittedQueries> {
    run_in_background(py, None, |_| fit())?.map(FittedQueries).map_err(value_error)
}
