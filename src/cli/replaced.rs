//! Replaced: says before a command runs that it will replace the results of another scenario.

use std::fs;

use ceiling_report::report::OutputFolder;
use ceiling_scenario::Loaded;
use serde_json::Value;

use super::input::Input;
use super::output::tell;

/// Warns if `folder` holds results of other values than those of `loaded`, of another trace, or perhaps of other
/// topologies than those `chosen`.
pub(super) fn warn_of_replacement(folder: &OutputFolder, input: &Input, loaded: &Loaded, chosen: &[String]) {
    let manifest = fs::read(folder.path().join("manifest.json")).ok();
    let Some(manifest) = manifest.and_then(|bytes| serde_json::from_slice::<Value>(&bytes).ok()) else {
        return;
    };
    let Some(before) = manifest["resolved_scenario"].as_str() else { return };
    let traces = manifest["trace"].to_string();
    let difference = if before != loaded.as_toml() {
        "which are of the scenario with other values"
    } else if !input.traces.iter().all(|trace| traces.contains(&trace.blake3)) {
        "which are of another trace"
    } else if !chosen.is_empty() && chosen.len() < loaded.scenario.topologies.len() {
        "also those of any other topologies"
    } else {
        return;
    };
    let folder = folder.path().display();
    tell(format_args!(
        "warning: this replaces the results in {folder}, {difference}; `--out DIR` keeps both"
    ));
}
