//! Imports files from a temporary folder, and checks the parameters that were found.

use std::fs;
use std::path::PathBuf;

use ceiling_import::{Comparison, Import, Imported, Parameter};
use tempfile::TempDir;

/// Files of a record, in a folder of their own.
pub(crate) struct Files {
    pub(crate) folder: TempDir,
    pub(crate) paths: Vec<PathBuf>,
}

impl Files {
    pub(crate) fn of(files: &[(&str, &[u8])]) -> Files {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let write = |(name, bytes): &(&str, &[u8])| {
            let path = folder.path().join(name);
            fs::write(&path, bytes).expect("the folder is ours");
            path
        };
        let paths = files.iter().map(write).collect();
        Files { folder, paths }
    }

    /// What comes of them without anything held back.
    pub(crate) fn imported(&self, import: Import) -> Imported {
        let imported = import.with_holdout(0.0).run(&self.paths, &[], "times.csv");
        imported.unwrap_or_else(|error| panic!("{}: {error}", self.folder.path().display()))
    }
}

/// What comes of one file.
pub(crate) fn imported(text: impl AsRef<[u8]>) -> Imported {
    Files::of(&[("record", text.as_ref())]).imported(Import::default())
}

/// A parameter that was found.
pub(crate) fn found<'i>(imported: &'i Imported, key: &str) -> &'i Parameter {
    let parameters = &imported.scenario.parameters;
    let parameter = parameters.iter().find(|parameter| parameter.key == key);
    parameter.unwrap_or_else(|| panic!("no {key} in {parameters:?}"))
}

/// What comes of one file, with a forecast of its last third that misses nothing.
pub(crate) fn forecast(text: &str) -> Imported {
    let files = Files::of(&[("record", text.as_bytes())]);
    let imported = Import::default().run(&files.paths, &[], "times.csv").expect("it is a record");
    let compared = &imported.backtest.as_ref().expect("a part was held back").comparisons;
    assert!(!compared.is_empty() && compared.iter().all(Comparison::is_covered), "{compared:#?}");
    imported
}

/// A parameter differs from its true value by no more than this share of it.
#[track_caller]
pub(crate) fn assert_near(imported: &Imported, key: &str, truth: f64, ratio: f64) {
    let own = found(imported, key);
    assert!((own.mean - truth).abs() <= ratio * truth, "{truth}: {own:?}");
}

#[track_caller]
pub(crate) fn assert_lacks(imported: &Imported, words: &str) {
    assert!(!imported.scenario.text.contains(words), "{}", imported.scenario.text);
}
