//! Opens a scenario, runs it and returns typed results, for every front end. It prints nothing.

#[cfg(feature = "files")]
mod files;
#[cfg(feature = "files")]
mod program;
mod results;
mod search;
mod study;
pub(crate) mod variable;

#[cfg(feature = "files")]
pub use files::{NamedTable, ceiling_tables, explanation_tables, run_tables};
#[cfg(feature = "files")]
pub use program::this_program;
pub use results::Results;
pub use search::crossovers;
pub use study::{Study, StudyError, execution};

/// The commented example scenario that `ceiling init` writes. It runs in about two seconds.
#[cfg(feature = "files")]
pub const STARTER: &str = include_str!("starter.toml");
