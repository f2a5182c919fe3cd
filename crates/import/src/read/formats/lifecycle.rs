//! Reconstructs jobs from a log that has one row per state change.
//!
//! ```text
//! timestamp,job_id,event,worker
//! 2026-03-10 08:00:02,17,created,
//! 2026-03-10 08:00:09,17,started,w0
//! 2026-03-10 08:01:57,17,finished,w0
//! ```

use std::collections::BTreeMap;

use ceiling_tables::Table;

use super::jobs::Times;
use crate::read::clock::Instant;
use crate::read::record::id_of;

/// The recognized names of the job ID column and of the state column.
const IDS: [&str; 8] = ["job_id", "jobid", "task_id", "taskid", "request_id", "job", "task", "id"];
const STATES: [&str; 6] = ["event", "event_type", "status", "state", "action", "phase"];

const QUEUED: [&str; 8] =
    ["created", "queued", "submitted", "enqueued", "received", "pending", "scheduled", "waiting"];
const STARTED: [&str; 9] =
    ["started", "start", "running", "run", "begin", "began", "in_progress", "active", "picked_up"];

pub(super) struct Lifecycle {
    /// The column indices of the job ID and of the state.
    id_index: usize,
    state_index: usize,
    /// The queue and start times of the unfinished jobs, by job ID.
    open: BTreeMap<u64, Times>,
}

impl Lifecycle {
    /// Recognizes a state-change log by its columns and its first row, whose state must be queued or started.
    pub(super) fn recognize(table: &Table) -> Option<Lifecycle> {
        let position = |name: &&str| table.names().iter().position(|header| folded(header) == *name);
        let id_index = IDS.iter().find_map(position)?;
        let state_index = STATES.iter().find_map(position)?;
        let state = &*folded(table.field(state_index));
        (QUEUED.contains(&state) || STARTED.contains(&state)).then(|| Lifecycle {
            id_index,
            state_index,
            open: BTreeMap::new(),
        })
    }

    /// Processes a row. If the row ends a job, returns the job's times.
    pub(super) fn ended(&mut self, table: &Table, now: Instant) -> Option<Times> {
        let id = id_of(table.field(self.id_index));
        let state = folded(table.field(self.state_index));
        let job = self.open.entry(id).or_default();
        if QUEUED.contains(&state.as_str()) {
            job.queued.get_or_insert(now);
        } else if STARTED.contains(&state.as_str()) {
            // A second start is a retry, and replaces the earlier start time.
            job.started = Some(now);
        } else {
            return self.open.remove(&id).map(|job| Times { ended: Some(now), ..job });
        }
        None
    }
}

fn folded(text: &str) -> String {
    text.trim().to_lowercase().replace([' ', '-'], "_")
}
