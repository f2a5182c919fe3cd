//! `run_hashes.csv`, which stands in for a `runs.csv` that a repository does not commit.
//!
//! It has a row for each run, with its number of events and a hash of its values. That is enough to choose a sample of
//! the runs and to compare it. Its first line has the hash of the `runs.csv` that it describes.

use std::fs;

use ceiling_report::report::RUN_HASHES_HEADING as HEADING;

use super::saved::SavedResults;
use super::table::{Row, Table};

pub(in crate::cli) const RUN_HASHES: &str = "run_hashes.csv";

/// The hexadecimal digits of a row's hash.
const DIGIT_COUNT: usize = 12;

/// The contents of the file for `runs_csv`.
pub(super) fn file(runs_csv: &[u8]) -> Option<String> {
    let runs = Table::of_csv(runs_csv).ok()?;
    Some(format!("{HEADING}{}\n{}", blake3::hash(runs_csv).to_hex(), csv(&runs)))
}

/// The rows that the file has for `runs`.
pub(super) fn of(runs: &Table) -> Option<Table> {
    Table::of_csv(csv(runs).as_bytes()).ok()
}

/// The saved rows. `None` if there is no such file, or if it describes other runs than the manifest does.
pub(super) fn read(saved: &SavedResults) -> Option<Table> {
    let text = fs::read_to_string(saved.directory.join(RUN_HASHES)).ok()?;
    let (heading, rows) = text.split_once('\n')?;
    let described = heading.trim_end().strip_prefix(HEADING)?;
    if Some(described) != saved.hash_of(saved.kind.table()) {
        return None;
    }
    Table::of_csv(rows.as_bytes()).ok()
}

fn csv(runs: &Table) -> String {
    let mut text = String::from("events_count,row_hash\n");
    for row in runs.rows() {
        text += &format!("{},{}\n", row.field("events_count"), &hash(row).to_hex()[..DIGIT_COUNT]);
    }
    text
}

/// The set and the order of the columns depend on the other runs of a table, so neither affects the hash.
fn hash(row: Row<'_>) -> blake3::Hash {
    let filled = row.fields().filter(|(_, value)| !value.is_empty());
    let mut lines: Vec<String> = filled.map(|(column, value)| format!("{column}={value}\n")).collect();
    lines.sort();
    blake3::hash(lines.concat().as_bytes())
}
