//! The vector router, which `ceiling/_vector_router.py` wraps.
//!
//! Vectors arrive as the bytes of `array("f")`, because the stable ABI of Python 3.10 has no buffer protocol. The router
//! holds no Python object, so every call that takes its lock releases the GIL.

use std::path::PathBuf;

use ceiling_report::report::{Destination, Existing, FileType, OutputFile};
use coordination_ceiling::outcome::{self, Solution, VectorPolicy};
use pyo3::exceptions::{PyTypeError, PyValueError};
use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyDict};

use crate::router::{adjustments_dict, now_ns, time_to_live_ns, to_adjustment};
use crate::writing::write;

/// The outcome of a solved problem in a `VectorRouter`.
#[pyclass(frozen, subclass, module = "ceiling")]
pub(crate) struct VectorOutcome(outcome::VectorOutcome);

#[pymethods]
impl VectorOutcome {
    /// The text of the solved problem.
    #[getter]
    fn key(&self) -> &str {
        self.0.key()
    }

    /// The scope that the outcome belongs to.
    #[getter]
    fn scope(&self) -> &str {
        self.0.scope()
    }

    /// The ID of the agent that emitted the outcome.
    #[getter]
    fn agent_id(&self) -> &str {
        &self.0.solution().agent
    }

    /// The answer, or a description of it.
    #[getter]
    fn decision_summary(&self) -> &str {
        &self.0.solution().summary
    }

    /// The agent's confidence, from 0 to 1.
    #[getter]
    fn confidence(&self) -> f64 {
        self.0.solution().confidence
    }

    /// The lessons learned, as a new dictionary of names and values. Whole numbers are integers.
    #[getter]
    fn adjustments<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyDict>> {
        adjustments_dict(py, &self.0.solution().adjustments)
    }

    /// The time of the emission, in seconds since the Unix epoch.
    #[getter]
    fn emitted_at(&self) -> f64 {
        self.0.emitted_at_ns() as f64 / 1e9
    }

    /// Encodes the outcome with its scope, key and vector, for `VectorRouter.receive` in another process.
    fn __bytes__<'py>(&self, py: Python<'py>) -> Bound<'py, PyBytes> {
        PyBytes::new(py, &self.0.encode())
    }

    fn __repr__(&self) -> String {
        format!("<VectorOutcome of {} for {:?}>", self.agent_id(), self.key())
    }
}

/// A stored outcome whose problem is similar to the one that was looked up. Check its `key` before you reuse it.
#[pyclass(frozen, extends = VectorOutcome, module = "ceiling")]
pub(crate) struct Match(outcome::Match);

#[pymethods]
impl Match {
    /// The cosine between the embeddings of the two problems.
    #[getter]
    fn similarity(&self) -> f64 {
        self.0.similarity()
    }

    fn __repr__(&self) -> String {
        format!("<Match with {:?}, similarity {:.3}>", self.0.key(), self.0.similarity())
    }
}

#[pyclass(frozen, module = "ceiling._native")]
pub(crate) struct VectorRouter(outcome::VectorRouter);

#[pymethods]
impl VectorRouter {
    #[new]
    fn new(cosine: f64, capacity: i64, time_to_live: Option<f64>, model: String) -> PyResult<Self> {
        let mut policy = VectorPolicy::new(cosine);
        policy.capacity = usize::try_from(capacity).unwrap_or(0);
        policy.time_to_live_ns = time_to_live_ns(time_to_live)?;
        policy.model = model;
        outcome::VectorRouter::new(policy, now_ns).map(VectorRouter).map_err(value_error)
    }

    fn emit(
        &self,
        py: Python<'_>,
        scope: &str,
        key: &str,
        vector: &[u8],
        agent_id: &str,
        summary: &str,
        confidence: f64,
        adjustments: Bound<'_, PyDict>,
        time_to_live: Option<f64>,
    ) -> PyResult<VectorOutcome> {
        let mut solution = Solution::new(agent_id, summary, confidence);
        solution.time_to_live_ns = time_to_live_ns(time_to_live)?;
        for (name, value) in adjustments {
            let (Ok(text), Some(value)) = (name.extract::<&str>(), to_adjustment(&value)) else {
                return Err(PyTypeError::new_err(format!(
                    "the adjustment {name:?} needs a string name, and a value that is a string, float, bool or \
                     integer below 2**53; convert other values, for example with `json.dumps`"
                )));
            };
            solution = solution.with(text, value);
        }
        py.detach(|| self.0.emit(scope, key, &numbers(vector), solution))
            .map(VectorOutcome)
            .map_err(value_error)
    }

    fn nearest(&self, py: Python<'_>, scope: &str, vector: &[u8], top_k: usize) -> PyResult<Vec<Py<Match>>> {
        let matches = py.detach(|| self.0.nearest(scope, &numbers(vector), top_k)).map_err(value_error)?;
        let object = |found: outcome::Match| {
            let base = PyClassInitializer::from(VectorOutcome(found.outcome().clone()));
            Py::new(py, base.add_subclass(Match(found)))
        };
        matches.into_iter().map(object).collect()
    }

    fn feedback(&self, py: Python<'_>, reused: &Match, has_worked: bool) -> Option<VectorOutcome> {
        py.detach(|| self.0.feedback(&reused.0, has_worked)).map(VectorOutcome)
    }

    fn delete(&self, py: Python<'_>, scope: &str, key: &str) -> bool {
        py.detach(|| self.0.delete(scope, key))
    }

    fn delete_scope(&self, py: Python<'_>, scope: &str) -> usize {
        py.detach(|| self.0.delete_scope(scope))
    }

    /// The counts, in the order of the fields of `RouterStatistics`.
    fn statistics(&self, py: Python<'_>, scope: Option<&str>) -> [u64; 7] {
        let counts = py.detach(|| self.0.statistics(scope));
        [
            counts.outcome_count,
            counts.lookup_count,
            counts.hit_count,
            counts.worked_count,
            counts.failed_count,
            counts.evicted_count,
            counts.expired_count,
        ]
    }

    fn receive(&self, py: Python<'_>, message: &[u8], scope: Option<&str>) -> PyResult<bool> {
        py.detach(|| self.0.receive(message, scope)).map_err(value_error)
    }

    fn save(&self, py: Python<'_>, path: PathBuf, scope: Option<&str>) -> PyResult<()> {
        let file = OutputFile::at(&path, py.detach(|| self.0.save(scope)));
        write(py, &Destination::file(&path, FileType::Router, Existing::Replaced), &[file])
    }

    fn load(&self, py: Python<'_>, saved: &[u8], scope: Option<&str>) -> PyResult<usize> {
        py.detach(|| self.0.load(saved, scope)).map_err(value_error)
    }
}

#[pyfunction]
pub(crate) fn cosine(one: &[u8], other: &[u8]) -> PyResult<f64> {
    outcome::cosine(&numbers(one), &numbers(other)).map_err(value_error)
}

/// Returns the fields of `Threshold`, in their order.
#[pyfunction]
pub(crate) fn pick_threshold(
    py: Python<'_>,
    pairs: Vec<(f64, bool)>,
    wrong_ratio: f64,
) -> PyResult<(f64, usize, usize, usize)> {
    let picked = py.detach(|| outcome::pick_threshold(&pairs, wrong_ratio)).map_err(value_error)?;
    Ok((picked.cosine, picked.pair_count, picked.hit_count, picked.wrong_count))
}

fn numbers(bytes: &[u8]) -> Vec<f32> {
    bytes.as_chunks().0.iter().copied().map(f32::from_ne_bytes).collect()
}

fn value_error(error: impl ToString) -> PyErr {
    PyValueError::new_err(error.to_string())
}
