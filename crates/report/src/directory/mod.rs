//! Writes every output file, and reads result directories and their manifests. No other module of this crate accesses files.

pub(crate) mod destination;
mod draft;
pub(crate) mod file;
pub(crate) mod file_type;
mod listing;
mod lock;
pub(crate) mod manifest;
pub(crate) mod output_error;
pub(crate) mod recorded;
pub(crate) mod result_directory;
pub(crate) mod saved_ceilings;
pub(crate) mod saved_scenario;
pub(crate) mod version;
