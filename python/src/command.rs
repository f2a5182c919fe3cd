//! The `ceiling` command as the Python package installs it, with Dask support.

use std::ffi::OsString;

use ceiling_experiment::run::Key;
use coordination_ceiling::cli::{self, Cluster, ClusterWork};
use pyo3::prelude::*;

use crate::cache::{SentRecord, read_key};
use crate::study::Study;

/// Implements `Cluster` by calling `thread_count` and `finished` in a Python module.
struct PythonCluster {
    module: Py<PyAny>,
}

/// The exception's message, or its type name if the message is empty.
fn exception_text(py: Python<'_>, exception: &PyErr) -> String {
    let text = exception.value(py).to_string();
    let name = exception.get_type(py).name().map(|name| name.to_string()).unwrap_or_default();
    if text.is_empty() { name } else { text }
}

impl Cluster for PythonCluster {
    fn thread_count(&self, address: &str) -> Result<usize, String> {
        Python::attach(|py| {
            let count = self.module.bind(py).call_method1("thread_count", (address,));
            count.and_then(|count| count.extract()).map_err(|exception| exception_text(py, &exception))
        })
    }

    fn compute(
        &self,
        address: &str,
        work: &ClusterWork<'_>,
        done: &mut (dyn FnMut(usize, Vec<(Key, Vec<u8>)>) + Send),
    ) -> Result<(), String> {
        let ClusterWork { study, topologies, logs_decisions, portions, costs } = *work;
        let parts = portions.iter().zip(costs);
        let parts = parts.map(|(one, cost)| (one.cell, one.replicates.start, one.replicates.end, *cost));
        let parts: Vec<_> = parts.collect();
        Python::attach(|py| {
            let compute = || -> PyResult<()> {
                let study = Study::reopen(study)?;
                let arguments = (address, study, topologies, logs_decisions, parts);
                for finished in self.module.bind(py).call_method1("finished", arguments)?.try_iter()? {
                    let (index, _, records): (usize, usize, Vec<SentRecord>) = finished?.extract()?;
                    let keyed = records.into_iter().map(|(key, bytes)| Ok((read_key(&key)?, bytes)));
                    let keyed = keyed.collect::<PyResult<Vec<_>>>()?;
                    py.detach(|| done(index, keyed));
                }
                Ok(())
            };
            compute().map_err(|exception| exception_text(py, &exception))
        })
    }
}

/// Executes the command line `words`, which starts with the program's name, and returns its exit code. `cluster` is the
/// module that implements `--dask`.
#[pyfunction]
pub(crate) fn command(py: Python<'_>, words: Vec<OsString>, cluster: Py<PyAny>) -> u8 {
    let cluster = PythonCluster { module: cluster };
    py.detach(|| cli::execute(words, Some(&cluster)))
}
