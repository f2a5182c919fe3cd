//! Lifecycle: a log with a row whenever a job changes its state, from which jobs are put together.
//!
//! ```text
//! timestamp,job_id,event,worker
//! 2026-03-10 08:00:02,17,created,
//! 2026-03-10 08:00:09,17,started,w0
//! 2026-03-10 08:01:57,17,finished,w0
//! ```

use std::collections::BTreeMap;

use ceiling_tables::internal::Table;

use super::jobs::Times;
use crate::clock::Instant;
use crate::record::id_of;

/// Names of the columns that say which job it is, and what became of it.
const IDS: [&str; 8] = ["job_id", "jobid", "task_id", "taskid", "request_id", "job", "task", "id"];
const STATES: [&str; 6] = ["event", "event_type", "status", "state", "action", "phase"];

const QUEUED: [&str; 8] =
    ["created", "queued", "submitted", "enqueued", "received", "pending", "scheduled", "waiting"];
const STARTED: [&str; 9] =
    ["started", "start", "running", "run", "begin", "began", "in_progress", "active", "picked_up"];

/// What has been told so far.
#[derive(Debug)]
pub(super) struct Lifecycle {
    /// The places of the job's ID and of its state.
    places: (usize, usize),
    /// Jobs that are not done: when they were queued and when they began.
    open: BTreeMap<u64, Times>,
}

impl Lifecycle {
    /// The columns of such a log, if its first row tells that a job was queued or began.
    pub(super) fn of(table: &Table) -> Option<Lifecycle> {
        let folded: Vec<String> =
            table.names().iter().map(|name| name.trim().to_lowercase().replace([' ', '-'], "_")).collect();
        let place = |names: &[&str]| names.iter().find_map(|name| folded.iter().position(|own| own == name));
        let places = (place(&IDS)?, place(&STATES)?);
        let state = state(table.field(places.1));
        let is_it = QUEUED.contains(&state.as_str()) || STARTED.contains(&state.as_str());
        is_it.then(|| Lifecycle { places, open: BTreeMap::new() })
    }

    /// Takes a row in. If it ends a job, these are its times.
    pub(super) fn ended(&mut self, table: &Table, now: Instant) -> Option<Times> {
        let (id, state) = (id_of(table.field(self.places.0)), state(table.field(self.places.1)));
        let job = self.open.entry(id).or_default();
        if QUEUED.contains(&state.as_str()) {
            job.queued.get_or_insert(now);
            return None;
        }
        if STARTED.contains(&state.as_str()) {
            // A job that begins again has been tried before.
            job.started = Some(now);
            return None;
        }
        self.open.remove(&id).map(|job| Times { ended: Some(now), ..job })
    }
}

fn state(text: &str) -> String {
    text.trim().to_lowercase().replace([' ', '-'], "_")
}
