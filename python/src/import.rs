//! Builds a scenario from a recording of a real system.

use std::num::NonZeroU32;
use std::path::PathBuf;

use ceiling_import::overrides::{ServerKeyError, is_left_to_scenario, with_overrides};
use ceiling_import::summary::timeline_name;
use ceiling_import::{HOLDOUT_MAX, Import, ImportError, backtest_picture, told, told_to_programs};
use ceiling_report::report::OutputFile;
use coordination_ceiling::cli::import_destination;
use pyo3::exceptions::{PyRuntimeError, PyValueError};
use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyDict};

use crate::background::run_in_background;
use crate::writing::write;

/// The name of the table until the scenario is saved.
const TABLE: &str = "times.csv";

/// What the user states about a recorded system: the number of workers, the size of each pool, and the sampling rate.
pub(crate) type Stated = (Option<NonZeroU32>, Vec<(String, NonZeroU32)>, Option<f64>);

/// Adds the user's statements to `import`.
pub(crate) fn with_stated(import: Import, (workers, pools, sampled): Stated) -> PyResult<Import> {
    let import = workers.into_iter().fold(import, Import::with_workers);
    let import = pools.into_iter().fold(import, |import, (names, size)| import.with_pool(&names, size));
    sampled.into_iter().try_fold(import, Import::with_sampled).map_err(PyValueError::new_err)
}

/// The result of an import.
#[pyclass(frozen, module = "ceiling._native")]
pub(crate) struct Imported(pub(crate) ceiling_import::Imported);

#[pymethods]
impl Imported {
    /// The summary that `ceiling import` prints.
    fn text(&self) -> String {
        told(&self.0)
    }

    /// The summary as JSON.
    fn report(&self) -> String {
        told_to_programs(&self.0).to_string()
    }

    /// The scenario, as TOML.
    fn scenario(&self) -> &str {
        &self.0.scenario.text
    }

    /// Whether an override that the import got must still be applied to its scenario.
    fn leaves(&self, assignment: &str) -> bool {
        is_left_to_scenario(assignment, &self.0.scenario)
    }

    /// Writes the scenario `text` to `path`, with its table and its timeline.
    fn save(&self, py: Python<'_>, path: PathBuf, text: &str, force: bool) -> PyResult<()> {
        let table = OutputFile::at(&path.with_extension("csv"), self.0.scenario.table.as_str());
        let destination = import_destination(&path, Some(&table.name), force);
        let quoted = |name: &str| serde_json::Value::from(name).to_string();
        let text = text
            .replace(&quoted(TABLE), &quoted(&table.name))
            .replace(&quoted(&timeline_name(TABLE)), &quoted(&timeline_name(&table.name)));
        let mut files = vec![OutputFile::at(&path, text)];
        files.extend(self.0.system.timeline(&table.name).map(|(name, bytes)| OutputFile::new(name, bytes)));
        files.extend(Some(table).filter(|table| !table.bytes.is_empty()));
        write(py, &destination, &files)
    }

    /// The backtest chart files, by name; empty if there was no backtest.
    fn chart<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyDict>> {
        let files = PyDict::new(py);
        if let Some(backtest) = &self.0.backtest {
            let drawn = backtest_picture(backtest, "imported recording");
            for file in drawn.map_err(|error| PyRuntimeError::new_err(error.to_string()))? {
                files.set_item(file.name, PyBytes::new(py, &file.bytes))?;
            }
        }
        Ok(files)
    }
}

/// Builds a scenario from recordings. `overrides` are those of a plan.
#[pyfunction]
pub(crate) fn import_files(
    py: Python<'_>,
    files: Vec<PathBuf>,
    format: Option<&str>,
    columns: Vec<(String, String)>,
    zone: Option<&str>,
    holdout: f64,
    anonymous: bool,
    limits: Vec<(String, String)>,
    stated: Stated,
    overrides: Vec<String>,
) -> PyResult<Imported> {
    if !(0.0..=HOLDOUT_MAX).contains(&holdout) {
        return Err(PyValueError::new_err(format!("`holdout` must be between 0 and {HOLDOUT_MAX}")));
    }
    let mut import = with_stated(Import::default(), stated)?.with_holdout(holdout);
    if let Some(name) = format {
        import = import.with_format_named(name).map_err(value_error)?;
    }
    for (column, name) in &columns {
        import = import.with_column(column, name).map_err(PyValueError::new_err)?;
    }
    if let Some(zone) = zone {
        import = import.with_zone(zone).map_err(PyValueError::new_err)?;
    }
    for (key, value) in &limits {
        import = import.with_setting(key, value).map_err(value_error)?;
    }
    let import = with_overrides(import, &overrides).map_err(|error| {
        PyValueError::new_err(format!("{error}; {}", ServerKeyError::HELP).replace("`--set ", "`"))
    })?;
    let import = if anonymous { import.anonymous() } else { import };
    let done = run_in_background(py, None, move |_| import.run(&files, &[], TABLE))?;
    let imported = done.map_err(value_error)?;
    Ok(Imported(imported))
}

pub(crate) fn value_error(error: ImportError) -> PyErr {
    let help = error.help().map(|help| format!("; {help}")).unwrap_or_default();
    match error {
        ImportError::File { file, message, .. } if file.starts_with("--pool ") => {
            PyValueError::new_err(format!("`pools`: {message}{help}"))
        }
        error => PyValueError::new_err(format!("{error}{help}")),
    }
}
