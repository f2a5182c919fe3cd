//! Session: what every front end does with a scenario: open it, run it, and read typed results. It prints nothing.
//!
//! ```no_run
//! use coordination_ceiling::session::Study;
//!
//! let summary = Study::from_path("scenarios/hub_ceiling.toml")?.run()?.summary();
//! println!("{}", String::from_utf8_lossy(&summary.to_csv()));
//! # Ok::<(), coordination_ceiling::session::StudyError>(())
//! ```

#[cfg(feature = "cli")]
mod files;
#[cfg(feature = "cli")]
mod program;
mod results;
mod search;
mod study;

#[cfg(feature = "cli")]
pub use files::{NamedTable, ceiling_tables, explanation_tables, run_tables};
#[cfg(feature = "cli")]
pub use program::this_program;
pub use results::Results;
pub use search::crossovers;
pub use study::{Study, StudyError, execution};

/// A commented scenario to start from, which runs in two seconds: `ceiling init` writes it.
#[cfg(feature = "cli")]
pub const STARTER: &str = include_str!("starter.toml");
