//! An in-memory run cache whose entries can be sent between processes.

use ceiling_experiment::run::{Key, MemoryCache, RunCache};
use ceiling_report::outputs::this_program;
use pyo3::exceptions::{PyRuntimeError, PyValueError};
use pyo3::prelude::*;
use pyo3::types::PyBytes;

/// A cache entry as key and value. The value is a finished run, or the warm-up that pilot runs detected.
pub(crate) type Record<'py> = (Bound<'py, PyBytes>, Bound<'py, PyBytes>);

/// A cache entry as received from Python.
pub(crate) type SentRecord = (Vec<u8>, Vec<u8>);

/// Finished runs that a study reuses instead of recomputing them.
#[pyclass(frozen, module = "ceiling._native")]
#[derive(Debug, Default)]
pub(crate) struct Cache(pub(crate) MemoryCache);

#[pymethods]
impl Cache {
    #[new]
    fn new() -> Self {
        Cache::default()
    }

    /// Adds cache entries that another process computed.
    fn keep(&self, records: Vec<SentRecord>) -> PyResult<()> {
        for (key, bytes) in records {
            self.0.keep(&read_key(&key)?, &bytes);
        }
        Ok(())
    }
}

/// Converts bytes from Python to a cache key.
pub(crate) fn read_key(bytes: &[u8]) -> PyResult<Key> {
    bytes.try_into().map(Key).map_err(|_| PyValueError::new_err("a cache key must be 32 bytes long"))
}

/// Converts cache entries to Python bytes.
pub(crate) fn records(py: Python<'_>, kept: Vec<(Key, Vec<u8>)>) -> Vec<Record<'_>> {
    let record = |(key, bytes): (Key, Vec<u8>)| (PyBytes::new(py, &key.0), PyBytes::new(py, &bytes));
    kept.into_iter().map(record).collect()
}

/// Identifies this program version and this machine's arithmetic. Runs are reused only if both match.
#[pyfunction]
pub(crate) fn program(py: Python<'_>) -> PyResult<Bound<'_, PyBytes>> {
    let program = py.detach(this_program).map_err(PyRuntimeError::new_err)?;
    Ok(PyBytes::new(py, &[program.sources, program.self_test].concat()))
}
