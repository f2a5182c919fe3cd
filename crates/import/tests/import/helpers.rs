//! Imports files from a temporary directory, and checks the estimated parameters.

use std::fs;
use std::path::PathBuf;

use ceiling_import::{Comparison, Import, Imported, Parameter, told_to_programs};
use serde_json::Value;
use tempfile::TempDir;

/// Input files in a temporary directory.
pub(crate) struct Files {
    pub(crate) directory: TempDir,
    pub(crate) paths: Vec<PathBuf>,
}

impl Files {
    pub(crate) fn of(files: &[(&str, &[u8])]) -> Files {
        let directory = tempfile::tempdir().expect("a temporary directory");
        let write = |(name, bytes): &(&str, &[u8])| {
            let path = directory.path().join(name);
            fs::write(&path, bytes).expect("the temporary directory is writable");
            path
        };
        let paths = files.iter().map(write).collect();
        Files { directory, paths }
    }

    /// Imports the files without a holdout.
    pub(crate) fn imported(&self, import: Import) -> Imported {
        let imported = import.with_holdout(0.0).run(&self.paths, &[], "times.csv");
        let imported =
            imported.unwrap_or_else(|error| panic!("{}: {error}", self.directory.path().display()));
        ceiling_testing::record(&imported.scenario.table);
        imported
    }
}

/// Imports one file without a holdout.
pub(crate) fn imported(text: impl AsRef<[u8]>) -> Imported {
    Files::of(&[("record", text.as_ref())]).imported(Import::default())
}

/// Returns the estimated parameter with this key.
pub(crate) fn found<'i>(imported: &'i Imported, key: &str) -> &'i Parameter {
    let parameters = &imported.scenario.parameters;
    let parameter = parameters.iter().find(|parameter| parameter.key == key);
    parameter.unwrap_or_else(|| panic!("no {key} in {parameters:?}"))
}

/// Imports one file with its last third as the holdout, and asserts that the forecast matches every metric.
pub(crate) fn forecast(text: &str) -> Imported {
    let files = Files::of(&[("record", text.as_bytes())]);
    let imported = Import::default().run(&files.paths, &[], "times.csv").expect("the import succeeds");
    let compared = &imported.backtest.as_ref().expect("there is a holdout").comparisons;
    assert!(!compared.is_empty() && compared.iter().all(Comparison::is_covered), "{compared:#?}");
    imported
}

/// Asserts that a parameter's relative error is at most `ratio`.
#[track_caller]
pub(crate) fn assert_near(imported: &Imported, key: &str, truth: f64, ratio: f64) {
    let parameter = found(imported, key);
    assert!((parameter.mean - truth).abs() <= ratio * truth, "{truth}: {parameter:?}");
}

/// Returns the `structure` of the JSON report.
pub(crate) fn structure(imported: &Imported) -> Value {
    told_to_programs(imported)["structure"].clone()
}

/// Asserts that the relative error of a `field` of the agent, model or tool with this `name` is at most `ratio`.
#[track_caller]
pub(crate) fn assert_part(imported: &Imported, name: &str, field: &str, truth: f64, ratio: f64) {
    let structure = structure(imported);
    let part = structure["parts"].as_array().and_then(|parts| parts.iter().find(|part| part["name"] == name));
    let value = part.and_then(|part| part[field].as_f64());
    assert!(
        value.is_some_and(|value| (value - truth).abs() <= (ratio + 1e-9) * truth),
        "{truth}: {structure:#}"
    );
}

/// Returns the fields in `columns` of the spans of the first replayed request, joined by spaces.
pub(crate) fn first_request(imported: &Imported, columns: &[&str]) -> Vec<String> {
    let mut rows = imported.scenario.table.lines().map(|line| line.split(',').collect::<Vec<&str>>());
    let header = rows.next().expect("the table has a header");
    let index = |column: &&str| header.iter().position(|name| name == column).expect("the column exists");
    let fields =
        |row: Vec<&str>| columns.iter().map(|column| row[index(column)]).collect::<Vec<&str>>().join(" ");
    rows.take_while(|row| row[0] == "1").map(fields).collect()
}

#[track_caller]
pub(crate) fn assert_lacks(imported: &Imported, text: &str) {
    assert!(!imported.scenario.text.contains(text), "{}", imported.scenario.text);
}
