//! Stores the plan together with cells that were computed separately, so that `ceiling merge` needs no other input.
//!
//! `ceiling merge` also reads these records from the cache files of other versions. A change to the fields of
//! [`Origin`] or [`FileHash`] therefore needs a reader for the previous layout.

use serde::{Deserialize, Serialize};

use super::legacy;
use super::store::RunStore;
use crate::run::{FileHash, Key, RunCache, decoded, encoded};

/// The key prefix of an origin. The first bytes of the plan's hash follow.
const ORIGIN: &[u8; 8] = b"plan\0\0\0\0";

/// The key prefix of a finished cell. The first bytes of the plan's hash and the cell's number follow.
const CELL: &[u8; 8] = b"cell\0\0\0\0";

/// The key prefix of a plan's input file hashes. The first bytes of the plan's hash follow.
const FILES: &[u8; 8] = b"files\0\0\0";

/// The number of bytes of the plan's hash in a cell's key.
const HASH_BYTES: usize = 16;

/// Everything needed to rebuild the plan that a set of cells belongs to.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Origin {
    /// The hash of the resolved scenario, its input files and the selected topologies.
    pub plan: [u8; 32],
    /// The scenario's file name.
    pub scenario: String,
    /// The scenario's directory, relative to the directory of the cells.
    pub directory: String,
    /// The scenario's text.
    pub text: String,
    /// The command-line overrides, as pairs of flag and value.
    pub changes: Vec<(String, String)>,
    /// The selected topologies. Empty means all.
    pub topologies: Vec<String>,
    /// Whether step executions were recorded (`--decisions`).
    pub logs_decisions: bool,
}

impl RunStore {
    /// Marks cell `index` of a plan as finished. Its runs must already be in the cache.
    pub fn finish_cell(&self, origin: &Origin, index: u64) {
        let key = key(ORIGIN, &origin.plan[..24]);
        if self.kept(&key).is_none() {
            self.keep(&key, &encoded(origin));
        }
        let number = [&origin.plan[..HASH_BYTES], &index.to_be_bytes()].concat();
        let key = self::key(CELL, &number);
        if self.kept(&key).is_none() {
            self.keep(&key, &[]);
        }
        self.sync();
    }

    /// Stores the hashes of a plan's input files, so that a changed file can be reported by name.
    pub fn keep_files(&self, plan: &[u8; 32], files: &[FileHash]) {
        let key = key(FILES, &plan[..24]);
        if files.is_empty() || self.kept(&key).is_some() {
            return;
        }
        self.keep(&key, &encoded(&files));
    }

    /// Returns the hashes of a plan's input files. Empty if it has none, or if an earlier version computed its cells.
    pub fn files(&self, plan: &[u8; 32]) -> Vec<FileHash> {
        let read = |bytes: Vec<u8>| legacy::files(&bytes).or_else(|| decoded(&bytes));
        self.kept(&key(FILES, &plan[..24])).and_then(read).unwrap_or_default()
    }

    /// Returns the plans of the cells in this directory.
    pub fn origins(&self) -> Vec<Origin> {
        let keys = self.keys_with_prefix(ORIGIN).into_iter();
        let records = keys.filter_map(|key| self.kept(&key));
        records.filter_map(|bytes| legacy::origin(&bytes).or_else(|| decoded(&bytes))).collect()
    }

    /// The numbers of the finished cells of a plan, ascending.
    pub fn finished_cells(&self, plan: &[u8; 32]) -> Vec<u64> {
        let prefix = [CELL.as_slice(), &plan[..HASH_BYTES]].concat();
        let keys = self.keys_with_prefix(&prefix).into_iter();
        keys.filter_map(|key| Some(u64::from_be_bytes(*key.0.last_chunk()?))).collect()
    }
}

fn key(kind: &[u8; 8], rest: &[u8]) -> Key {
    let mut key = [0; 32];
    key[..8].copy_from_slice(kind);
    key[8..].copy_from_slice(rest);
    Key(key)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cache::{Opening, Program};

    #[test]
    fn file_hashes_are_stored_per_plan() {
        let directory = tempfile::tempdir().expect("a temporary directory");
        let program = Program { sources: [1; 32], self_test: [2; 32] };
        let opened =
            RunStore::open(directory.path(), program, Opening::Cell(0)).expect("the directory is writable");
        let file = |name: &str, byte| FileHash { name: name.to_owned(), blake3: [byte; 32] };
        let files = [file("calls.csv", 3), file("times.csv", 4)];
        opened.store.keep_files(&[7; 32], &files);
        assert_eq!(opened.store.files(&[7; 32]), files);
        assert_eq!(opened.store.files(&[8; 32]), []);
    }

    #[test]
    fn finished_cells_are_stored_per_plan() {
        let directory = tempfile::tempdir().expect("a temporary directory");
        let program = Program { sources: [1; 32], self_test: [2; 32] };
        let store = RunStore::open(directory.path(), program, Opening::Cell(2))
            .expect("the directory is writable")
            .store;
        let origin = Origin {
            plan: [7; 32],
            scenario: "scenario.toml".to_owned(),
            changes: vec![("--".to_owned(), "seed=2".to_owned())],
            topologies: vec!["hub".to_owned()],
            logs_decisions: true,
            ..Origin::default()
        };
        for index in [300, 2] {
            store.finish_cell(&origin, index);
        }
        store.finish_cell(&Origin { plan: [8; 32], ..origin.clone() }, 5);
        drop(store);
        let store = RunStore::read(directory.path(), program).expect("the cache is readable").store;
        assert_eq!(store.origins()[0], origin);
        assert_eq!(store.origins().len(), 2);
        assert_eq!(store.finished_cells(&origin.plan), [2, 300]);
    }
}
