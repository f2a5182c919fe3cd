//! Imports files from a temporary directory, and checks the estimated parameters.

use std::fs;
use std::path::PathBuf;

use ceiling_import::{Comparison, Import, Imported, Parameter};
use tempfile::TempDir;

/// Input files in a temporary directory.
pub(crate) struct Files {
    pub(crate) folder: TempDir,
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
        Files { folder: directory, paths }
    }

    /// Imports the files without a holdout.
    pub(crate) fn imported(&self, import: Import) -> Imported {
        let imported = import.with_holdout(0.0).run(&self.paths, &[], "times.csv");
        imported.unwrap_or_else(|error| panic!("{}: {error}", self.folder.path().display()))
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

#[track_caller]
pub(crate) fn assert_lacks(imported: &Imported, text: &str) {
    assert!(!imported.scenario.text.contains(text), "{}", imported.scenario.text);
}
