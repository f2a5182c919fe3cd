//! Generates shared records that several tasks read and update.

use proptest::prelude::*;

/// A generated `[[record]]` table.
#[derive(Clone, Copy, Debug)]
pub struct Record {
    /// The number of records.
    pub count: u32,
    /// Whether an agent retries its step after a write conflict.
    pub retries: bool,
    /// Whether newer work cancels queued work on the same record.
    pub newest_only: bool,
    /// A bit mask of the steps that update a record. At least one step always does.
    pub writers: u64,
}

impl Record {
    /// Formats the record as a TOML table.
    pub fn text(&self) -> String {
        let on_conflict = if self.retries { "on_conflict = \"retry\"\n" } else { "" };
        let newest_only = if self.newest_only { "newest_only = true\n" } else { "" };
        format!("[[record]]\nname = \"booking\"\ncount = {}\n{on_conflict}{newest_only}", self.count)
    }

    /// The line that makes a single-step task update the record.
    pub const TEXT_OF_TASK: &'static str = "workload.task.updates = \"booking\"\n";

    /// The `updates` line for step `index` of `step_count`; empty if that step does not update the record.
    pub fn text_of_step(&self, index: usize, step_count: usize) -> &'static str {
        let is_writer = self.writers >> index & 1 == 1 || self.writers % step_count as u64 == index as u64;
        if is_writer { "updates = \"booking\"\n" } else { "" }
    }
}

prop_compose! {
    /// Generates a set of records that is small enough to cause conflicts.
    pub fn record()(
        count in 1..30_u32,
        retries in any::<bool>(),
        newest_only in any::<bool>(),
        writers in any::<u64>(),
    ) -> Record {
        Record { count, retries, newest_only, writers }
    }
}
