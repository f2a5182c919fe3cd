//! Results as datasets, CSV and JSON.

pub(crate) mod ceilings;
pub(crate) mod dataset;
pub(crate) mod decisions;
pub(crate) mod explanation;
pub(crate) mod groups;
pub(crate) mod models;
pub(crate) mod pools;
pub(crate) mod records;
pub(crate) mod sensitivity;
pub(crate) mod spreadsheet_text;
pub(crate) mod sweep;
pub(crate) mod trace;
pub(crate) mod verdicts;
