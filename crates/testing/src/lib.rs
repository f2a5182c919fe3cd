//! What the tests of all crates share: the two forms of a long test, and the location of public data.
//!
//! A test that starts with [`two_forms!`] has a *quick form*, which `cargo test` runs, and a *full form*, which
//! `tests/long` runs. The quick form has a smaller sample or fewer cases. It also compares a fingerprint of its results
//! with the one in `tests/fingerprints.txt`, which only a passing full form writes.

mod fingerprints;
mod form;

use std::env;
use std::path::{Path, PathBuf};

pub use form::{LongTest, every, first_or_all, record, record_numbers, reduction, sized, tolerance};

/// The environment variable that names the directory with public data.
const DATA_VARIABLE: &str = "CEILING_DATA";

/// Returns the absolute path of a file or directory in the repository.
pub fn in_repository(path: &str) -> PathBuf {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2);
    root.expect("this crate is in crates/").join(path)
}

/// Returns the absolute path of public data, such as `traces/azure_llm_2023_conv.csv.gz`.
///
/// # Panics
/// Panics if `CEILING_DATA` is not set, or if its directory does not have the data.
pub fn public_data(path: &str) -> String {
    let help = "see \"Public data\" in tests/README.md";
    let Ok(directory) = env::var(DATA_VARIABLE) else {
        panic!("this test needs {path}: set {DATA_VARIABLE} to the directory that has it; {help}");
    };
    // Each crate's tests run in another directory, so a relative path starts at the repository.
    let file = in_repository(&directory).join(path);
    assert!(file.exists(), "{} does not exist; {help}", file.display());
    file.display().to_string()
}
