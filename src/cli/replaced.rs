//! Replaced: says before a command runs that it will replace the results of another scenario.

use std::fs;

use serde_json::Value;

use super::output::tell;
use crate::report::OutputFolder;
use crate::scenario::Loaded;

/// Warns if `folder` holds results of a scenario that differs from `loaded`, or that may have more topologies than
/// those `chosen`.
pub(super) fn warn_of_replacement(folder: &OutputFolder, loaded: &Loaded, chosen: &[String]) {
    let manifest = fs::read(folder.path().join("manifest.json")).ok();
    let manifest: Option<Value> = manifest.and_then(|bytes| serde_json::from_slice(&bytes).ok());
    let Some(before) = manifest.as_ref().and_then(|manifest| manifest["resolved_scenario"].as_str()) else {
        return;
    };
    let is_subset = !chosen.is_empty() && chosen.len() < loaded.scenario.topologies.len();
    let what = match before == loaded.as_toml() {
        true if is_subset => " with those of fewer topologies",
        true => return,
        false => ", which are of the scenario with other values",
    };
    tell(format_args!(
        "warning: this replaces the results in {}{what}; `--out DIR` keeps both",
        folder.path().display()
    ));
}
