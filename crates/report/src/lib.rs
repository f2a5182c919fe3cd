//! Presents the results of a study as answers, tables, result directories, charts and an HTML page.

#[cfg(feature = "charts")]
mod charts;
mod data;
mod directory;
pub mod outputs;
pub mod page;
pub mod report;
pub mod requirements;
mod studies;
mod text;
