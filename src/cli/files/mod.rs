//! Reads scenarios, opens the run cache, and writes output files.

pub(super) mod input;
pub(super) mod missing_glyphs;
pub(super) mod notes;
pub(super) mod replacement_warning;
pub(super) mod reports;
pub(super) mod run_cache;
pub(super) mod writing;
