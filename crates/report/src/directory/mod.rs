//! Writes and reads result directories and their manifests. No other module of this crate accesses files.

pub(crate) mod file;
pub(crate) mod manifest;
pub(crate) mod output_directory;
pub(crate) mod recorded;
pub(crate) mod result_directory;
pub(crate) mod saved_ceilings;
pub(crate) mod saved_scenario;
mod version;
