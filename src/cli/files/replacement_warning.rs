//! Warns before a command overwrites results that came from different inputs.

use std::fs;
use std::path::Path;

use ceiling_report::report::differ_only_in_checks;
use ceiling_scenario::Loaded;
use serde_json::Value;

use super::input::Input;
use crate::cli::terminal::output::eprint_text;

/// Warns if `directory` holds results from other scenario values or another trace, or may hold topologies other than the
/// `chosen` ones.
pub(in crate::cli) fn warn_of_replacement(
    directory: &Path,
    input: &Input,
    loaded: &Loaded,
    chosen: &[String],
) {
    let manifest = fs::read(directory.join("manifest.json")).ok();
    let Some(manifest) = manifest.and_then(|bytes| serde_json::from_slice::<Value>(&bytes).ok()) else {
        return;
    };
    let Some(before) = manifest["resolved_scenario"].as_str() else { return };
    let traces = manifest["trace"].to_string();
    let difference = if !differ_only_in_checks(before, &loaded.as_toml()) {
        "which came from different scenario values"
    } else if !input.traces.iter().all(|trace| traces.contains(&trace.blake3)) {
        "which came from a different trace"
    } else if !chosen.is_empty() && chosen.len() < loaded.scenario.topologies.len() {
        "including those of any other topologies"
    } else {
        return;
    };
    let directory = directory.display();
    eprint_text(format_args!(
        "warning: overwriting the results in {directory}, {difference}; use `--out DIR` to keep both"
    ));
}
