//! Reports a comparison as a table, Markdown, JSON, JUnit XML or GitHub annotations.

mod annotations;
mod ceiling_line;
mod json;
mod junit;
mod markdown;
pub(crate) mod report;
mod rows;
pub(crate) mod sentences;
mod table;

pub use annotations::comparison_annotations;
pub use markdown::failure_markdown;
pub use sentences::comparison_lacking;
