//! Origin: the plan of cells that were computed one by one. It is cached with them, so that `ceiling merge` needs no
//! other file.
//!
//! `ceiling merge` also reads these records from the cache files of other versions. A change to the fields of [`Origin`]
//! or [`FileHash`] therefore needs a reader for the previous layout.

use ceiling_study::experiment::{FileHash, Key, RunCache};
use ceiling_study::internal::{decoded, encoded};
use serde::{Deserialize, Serialize};

use super::legacy;
use super::store::RunStore;

/// Prefix of the keys of origins; the first bytes of the plan's hash follow.
const ORIGIN: &[u8; 8] = b"plan\0\0\0\0";

/// Prefix of the keys of finished cells; the first bytes of the plan's hash and the cell's number follow.
const CELL: &[u8; 8] = b"cell\0\0\0\0";

/// Prefix of the keys of the files that a plan reads; the first bytes of its hash follow.
const FILES: &[u8; 8] = b"files\0\0\0";

/// Bytes of the plan's hash that are in the key of a cell.
const HASH_BYTES: usize = 16;

/// The plan that cells belong to: all that it takes to resolve it again.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Origin {
    /// Hash of the resolved scenario, of the files that it reads and of the chosen topologies.
    pub plan: [u8; 32],
    /// The name of the scenario's file.
    pub scenario: String,
    /// The folder that it was in, relative to the one with the cells.
    pub folder: String,
    /// Its text.
    pub text: String,
    /// What was changed on the command line: a flag and what follows it.
    pub changes: Vec<(String, String)>,
    /// The topologies that were chosen; none means all.
    pub topologies: Vec<String>,
    /// Whether decisions were recorded.
    pub logs_decisions: bool,
}

impl RunStore {
    /// Marks the cell with this number of a plan as finished. Its runs must be in the cache by now.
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

    /// Keeps what was in the files that a plan reads, so that a change of one can be told by its name.
    pub fn keep_files(&self, plan: &[u8; 32], files: &[FileHash]) {
        let key = key(FILES, &plan[..24]);
        if files.is_empty() || self.kept(&key).is_some() {
            return;
        }
        self.keep(&key, &encoded(&files));
    }

    /// What was in the files that a plan reads. Empty if there are none, or if an earlier version has computed its cells.
    pub fn files(&self, plan: &[u8; 32]) -> Vec<FileHash> {
        let read = |bytes: Vec<u8>| legacy::files(&bytes).or_else(|| decoded(&bytes));
        self.kept(&key(FILES, &plan[..24])).and_then(read).unwrap_or_default()
    }

    /// The plans of the cells in this folder.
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
    use crate::report::{Opening, Program};

    #[test]
    fn files_are_found_with_the_plan_that_reads_them() {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let program = Program { sources: [1; 32], self_test: [2; 32] };
        let opened = RunStore::open(folder.path(), program, Opening::Cell(0)).expect("it can be written to");
        let file = |name: &str, byte| FileHash { name: name.to_owned(), blake3: [byte; 32] };
        let files = [file("calls.csv", 3), file("times.csv", 4)];
        opened.store.keep_files(&[7; 32], &files);
        assert_eq!(opened.store.files(&[7; 32]), files);
        assert_eq!(opened.store.files(&[8; 32]), []);
    }

    #[test]
    fn finished_cells_are_found_with_their_plan() {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let program = Program { sources: [1; 32], self_test: [2; 32] };
        let store =
            RunStore::open(folder.path(), program, Opening::Cell(2)).expect("it can be written to").store;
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
        let store = RunStore::read(folder.path(), program).expect("it can be read").store;
        assert_eq!(store.origins()[0], origin);
        assert_eq!(store.origins().len(), 2);
        assert_eq!(store.finished_cells(&origin.plan), [2, 300]);
    }
}
