//! Compares saved results with a baseline, and reports that as a table, Markdown, JSON, JUnit XML or GitHub annotations.

mod annotations;
mod at_load;
mod ceiling_change;
mod common_load;
mod json;
mod junit;
mod markdown;
pub(crate) mod pair;
mod question;
mod recovery_change;
pub(crate) mod report;
mod rows;
pub(crate) mod saved_ceilings;
pub(crate) mod saved_scenario;
pub(crate) mod saved_work;
mod sentences;
pub(crate) mod settling;
mod table;

pub use annotations::comparison_annotations;
pub use json::comparison_json;
pub use junit::comparison_junit;
pub use markdown::comparison_markdown;
pub use sentences::comparison_lacking;
pub use table::comparison_table;
