//! The files of an import, for the command and for Python.

use std::path::Path;

use ceiling_import::summary::{companion_path, timeline_name};
use ceiling_report::report::{Destination, Existing, FileType};

/// The name of the JSON summary, before the scenario's name is added.
pub(super) const SUMMARY: &str = "import.json";

/// The companions that describe a scenario. Only the first is there without a backtest.
const DESCRIPTIONS: [(&str, FileType); 3] = [
    (SUMMARY, FileType::ImportSummary),
    ("backtest.svg", FileType::Chart),
    ("backtest.png", FileType::Image),
];

/// The imported scenario at `path`. That of a recording has a timeline, and a `table` of requests with this name.
///
/// An earlier scenario may have been renamed, so its table and timeline are replaced only if the import `is_forced`.
pub fn import_destination(path: &Path, table: Option<&str>, is_forced: bool) -> Destination {
    let existing = Existing::replaced_if(is_forced);
    let mut destination = Destination::file(path, FileType::Scenario, existing);
    for (name, file_type) in DESCRIPTIONS {
        destination = destination.with(companion_name(path, name), file_type, Existing::Outdated);
    }
    let Some(table) = table else { return destination };
    destination.with(table, FileType::Requests, existing).with(
        timeline_name(table),
        FileType::Timeline,
        existing,
    )
}

/// Adds the summary that the command writes next to the scenario at `path`, and the chart if it `has_backtest`.
pub(super) fn with_descriptions(
    mut destination: Destination,
    path: &Path,
    has_backtest: bool,
) -> Destination {
    for (name, file_type) in DESCRIPTIONS.into_iter().filter(|(name, _)| has_backtest || *name == SUMMARY) {
        destination = destination.with(companion_name(path, name), file_type, Existing::Replaced);
    }
    destination
}

/// The file name of a companion of the scenario at `path`.
pub(super) fn companion_name(path: &Path, name: &str) -> String {
    companion_path(path, name).file_name().unwrap_or_default().to_string_lossy().into_owned()
}
