//! The columns of a request log, as a server or a client writes it: a job log with one timestamp and a latency.
//!
//! ```text
//! timestamp,latency_ms
//! 2026-06-02T10:00:00.120Z,812
//! ```
//!
//! Other files use these names for other things, so they count only where the names of a job log do not suffice.

use super::job_names::JobColumn::{self, Duration, Ended, Queued, Started};
use crate::read::record::{Naming, Side};

const LATENCIES: &[&str] = &[
    "latency",
    "response_time",
    "request_latency",
    "request_duration",
    "total_latency",
    "e2e_latency",
    "response_latency",
    "resp_time",
    "time_taken",
    "total_duration",
    "total_time",
    "processing_time",
    "request_time",
];
/// The timestamps that usually mark the start.
const STARTS: &[&str] = &["sent_at", "requested_at", "received_at", "request_timestamp", "request_time"];
/// The timestamps of a log entry, which is usually written at the end.
const STAMPS: &[&str] = &[
    "ts",
    "datetime",
    "logged_at",
    "log_time",
    "event_time",
    "timestamp_utc",
    "time_utc",
    "time_local",
    "time_iso8601",
    "unix_time",
    "epoch",
    "date",
];
/// The columns with the number of requests in progress, or with a limit on it.
pub(super) const CONCURRENCIES: &[&str] =
    &["concurrency", "in_flight", "in_progress", "active_requests", "concurrent_requests", "workers"];

/// The columns that a request log names in its own way, in the order in which they are looked up.
pub(super) const NAMES: [(JobColumn, &[&str]); 3] =
    [(Duration, LATENCIES), (Started, STARTS), (Ended, STAMPS)];

/// The column of the timestamp, if there is exactly one. `has` says whether there is a column.
pub(super) fn lone_stamp(has: impl Fn(JobColumn) -> bool) -> Option<JobColumn> {
    let mut stamps = [Queued, Started, Ended].into_iter().filter(|column| has(*column));
    stamps.next().filter(|_| stamps.next().is_none())
}

/// Completes the columns of a job log with those of a request log. `has` says whether there is a column, and `find` looks
/// one up by a name. Returns nothing unless that gives one timestamp and a duration.
pub(super) fn missing_columns<Found: PartialEq>(
    has: impl Fn(JobColumn) -> bool,
    find: impl Fn(&str) -> Option<Found>,
) -> Vec<(JobColumn, Found)> {
    let mut added: Vec<(JobColumn, Found)> = Vec::new();
    let has_stamp = [Queued, Started, Ended].into_iter().any(&has);
    for (column, names) in NAMES {
        let is_missing = if column == Duration {
            !has(Duration)
        } else {
            !has_stamp && added.iter().all(|(own, _)| *own == Duration)
        };
        let is_free = |found: &Found| added.iter().all(|(_, taken)| taken != found);
        let found = names.iter().filter(|_| is_missing).find_map(|name| find(name).filter(is_free));
        added.extend(found.map(|found| (column, found)));
    }
    let has_now = |column: JobColumn| has(column) || added.iter().any(|(own, _)| *own == column);
    if has_now(Duration) && lone_stamp(has_now).is_some() { added } else { Vec::new() }
}

/// What the name of the only timestamp says. `stem` has no unit, and is `None` if the user has mapped the column.
pub(super) fn naming(column: JobColumn, stem: Option<&str>, is_request: bool) -> Naming {
    let is_plain = |stem: &str| {
        ["time", "timestamp", "t", "created", "createdat"].contains(&stem)
            || STAMPS.iter().any(|name| super::job_units::is_stem_of(stem, name))
    };
    let side = if column == Ended { Side::End } else { Side::Start };
    Naming { side, is_side_open: stem.is_some_and(is_plain), is_request }
}

/// The number in `text`, if it needs a unit.
pub(super) fn unitless_number(text: &str) -> Option<f64> {
    text.parse().ok().filter(|number: &f64| number.is_finite() && *number > 0.0)
}
