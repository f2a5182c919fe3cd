//! The tables and files that each command makes from a study. All front ends get identical bytes.

#[cfg(feature = "files")]
mod files;
#[cfg(feature = "files")]
mod names;
mod plan;
#[cfg(feature = "files")]
mod program;
mod results;

#[cfg(feature = "files")]
pub use files::{
    NamedTable, ceiling_files, ceiling_tables, explanation_files, explanation_tables, run_files, run_tables,
};
#[cfg(feature = "files")]
pub use names::{ceiling_names, explanation_names, run_names};
pub(crate) use plan::SavedPlan;
pub use plan::{plan_brief, plan_json, plan_junit, plan_markdown, plan_text};
#[cfg(feature = "files")]
pub use program::this_program;
pub use results::Results;

/// The commented example scenario that `ceiling init` writes. It runs in about two seconds.
#[cfg(feature = "files")]
pub const STARTER: &str = include_str!("starter.toml");
