//! Exposes a result table to Python, column by column.

use ceiling_report::report::{Column, Dataset, Sort, Values};
use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyDict, PyList};

/// A table of results.
#[pyclass(frozen, module = "ceiling._native")]
pub(crate) struct Table(Dataset);

impl From<Dataset> for Table {
    fn from(dataset: Dataset) -> Self {
        Table(dataset)
    }
}

/// The values of a swept column, if all are plain numbers.
fn swept_numbers(column: &Column) -> Option<Vec<f64>> {
    let Values::Texts(all) = column.values() else { return None };
    let number = |text: &std::sync::Arc<str>| text.parse::<f64>().ok().filter(|number| number.is_finite());
    all.iter().map(number).collect::<Option<Vec<f64>>>().filter(|_| column.sort() == Sort::Swept)
}

/// Returns a column's type name and its values. Missing values are `None`.
fn typed<'py>(py: Python<'py>, column: &Column) -> PyResult<(&'static str, Bound<'py, PyList>)> {
    if let Some(numbers) = swept_numbers(column) {
        let are_whole = numbers.iter().all(|number| number.fract() == 0.0);
        return Ok(match are_whole {
            true => ("count", PyList::new(py, numbers.iter().map(|number| *number as i64))?),
            false => ("number", PyList::new(py, numbers)?),
        });
    }
    Ok(match column.values() {
        Values::Texts(all) => {
            let texts = all.iter().map(|text| Some(&**text).filter(|text| !text.is_empty()));
            ("text", PyList::new(py, texts.collect::<Vec<_>>())?)
        }
        Values::Numbers(all) if column.sort() == Sort::Counts => {
            let counts = all.iter().map(|number| (!number.is_nan()).then_some(*number as i64));
            ("count", PyList::new(py, counts.collect::<Vec<_>>())?)
        }
        Values::Numbers(all) => {
            let numbers = all.iter().map(|number| Some(*number).filter(|number| !number.is_nan()));
            ("number", PyList::new(py, numbers.collect::<Vec<_>>())?)
        }
        Values::Truths(all) => ("truth", PyList::new(py, all)?),
    })
}

#[pymethods]
impl Table {
    /// The columns as lists, by name. Missing values are `None`.
    fn columns<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyDict>> {
        let columns = PyDict::new(py);
        for column in self.0.columns() {
            columns.set_item(column.name(), typed(py, column)?.1)?;
        }
        Ok(columns)
    }

    /// The name, type (`text`, `number`, `count` or `truth`), unit and description of each column.
    fn legend(&self, py: Python<'_>) -> PyResult<Vec<(String, &'static str, &'static str, &'static str)>> {
        let describe = |column: &Column| {
            Ok((column.name().to_owned(), typed(py, column)?.0, column.unit(), column.meaning()))
        };
        self.0.columns().map(describe).collect()
    }

    /// The table as CSV, exactly as the command writes it.
    fn to_csv<'py>(&self, py: Python<'py>) -> Bound<'py, PyBytes> {
        PyBytes::new(py, &py.detach(|| self.0.to_csv()))
    }
}
