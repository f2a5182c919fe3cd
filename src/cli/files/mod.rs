//! Reads scenarios, opens the run cache, and guards the files that a command would overwrite.

pub(super) mod input;
pub(super) mod missing_glyphs;
pub(super) mod notes;
pub(super) mod overwrite;
pub(super) mod replacement_warning;
pub(super) mod reports;
pub(super) mod run_cache;
