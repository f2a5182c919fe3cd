//! Cache: finished runs as bytes, which travel between processes.

use ceiling_report::session::this_program;
use ceiling_study::experiment::{Key, MemoryCache, RunCache};
use pyo3::exceptions::{PyRuntimeError, PyValueError};
use pyo3::prelude::*;
use pyo3::types::PyBytes;

/// A finished run, or the beginning of measurement that pilot runs have found, under its key.
pub(crate) type Record<'py> = (Bound<'py, PyBytes>, Bound<'py, PyBytes>);

/// The same on its way back.
pub(crate) type SentRecord = (Vec<u8>, Vec<u8>);

/// Finished runs that a study finds instead of doing them again.
#[pyclass(frozen, module = "ceiling._native")]
#[derive(Debug, Default)]
pub(crate) struct Cache(pub(crate) MemoryCache);

#[pymethods]
impl Cache {
    #[new]
    fn new() -> Self {
        Cache::default()
    }

    /// Adds what another process has finished.
    fn keep(&self, records: Vec<SentRecord>) -> PyResult<()> {
        for (key, bytes) in records {
            self.0.keep(&read_key(&key)?, &bytes);
        }
        Ok(())
    }
}

/// Reads a key that travelled as bytes.
pub(crate) fn read_key(bytes: &[u8]) -> PyResult<Key> {
    bytes.try_into().map(Key).map_err(|_| PyValueError::new_err("a key has 32 bytes"))
}

/// What a process hands over of its finished work.
pub(crate) fn records(py: Python<'_>, kept: Vec<(Key, Vec<u8>)>) -> Vec<Record<'_>> {
    let record = |(key, bytes): (Key, Vec<u8>)| (PyBytes::new(py, &key.0), PyBytes::new(py, &bytes));
    kept.into_iter().map(record).collect()
}

/// Identifies this version of the program and how this machine computes: only runs of the same are used.
#[pyfunction]
pub(crate) fn program(py: Python<'_>) -> PyResult<Bound<'_, PyBytes>> {
    let program = py.detach(this_program).map_err(PyRuntimeError::new_err)?;
    Ok(PyBytes::new(py, &[program.sources, program.self_test].concat()))
}
