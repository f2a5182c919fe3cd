//! The native module behind the Python package `ceiling`.
//!
//! Long-running calls release the GIL.
#![expect(clippy::needless_pass_by_value, reason = "PyO3 passes extracted arguments by value")]
#![expect(clippy::too_many_arguments, reason = "Python callers can pass them by keyword")]

mod background;
mod cache;
mod command;
mod import;
mod plan;
mod queries;
mod refit;
mod results;
mod router;
mod study;
mod table;
mod vector_router;
mod writing;

pyo3::create_exception!(
    ceiling,
    ScenarioError,
    pyo3::exceptions::PyValueError,
    "The scenario is invalid. The message lists each error with its location and a hint."
);

/// The simulator, for the package `ceiling`.
#[pyo3::pymodule(name = "_native")]
mod native {
    #[pymodule_export]
    use super::ScenarioError;
    #[pymodule_export]
    use super::cache::{Cache, program};
    #[pymodule_export]
    use super::command::command;
    #[pymodule_export]
    use super::import::{Imported, import_files};
    #[pymodule_export]
    use super::plan::Plan;
    #[pymodule_export]
    use super::queries::{FittedQueries, sampled_rows};
    #[pymodule_export]
    use super::results::Results;
    #[pymodule_export]
    use super::router::{OutcomePacket, OutcomeRouter};
    #[pymodule_export]
    use super::study::{Study, toml_text};
    #[pymodule_export]
    use super::table::Table;
    #[pymodule_export]
    use super::vector_router::{Match, VectorOutcome, VectorRouter, cosine, pick_threshold};

    /// The version of the program.
    #[pymodule_export]
    #[expect(non_upper_case_globals, reason = "Python's convention for the version")]
    const __version__: &str = env!("CARGO_PKG_VERSION");
}
