//! The segments of one task's latency, as a dataset.

use ceiling_sim::Trace;

use super::{address, parts};
use crate::data::dataset::{Dataset, Rows};
use crate::studies::latency_components::stable_name;

/// Returns a row per segment of the latency.
pub fn trace_entries(trace: &Trace) -> Dataset {
    Rows::new(parts(trace))
        .number(
            "since_release_s",
            "s",
            "Start of the segment, measured from the task's arrival.",
            |(from, _)| Some((*from - trace.task.released_at).as_s()),
        )
        .number("took_s", "s", "Duration of the segment.", |(from, entry)| Some((entry.until - *from).as_s()))
        .text("part", "The latency component.", |(_, entry)| stable_name(entry.part))
        .text("station", "The station at which the segment ended.", |(_, entry)| {
            entry.station.map(|station| trace.station(station).to_owned()).unwrap_or_default()
        })
        .text("job", "The job that the station served, or the message that it received.", |(_, entry)| {
            entry.occupation.map(|occupation| trace.occupation(occupation)).unwrap_or_default()
        })
        .text("waited_for", "The other task that this task was waiting for.", |(_, entry)| {
            entry.behind.map(address).unwrap_or_default()
        })
        .number("step", "1", "The index of the step in its workflow.", |(_, entry)| entry.step.map(f64::from))
        .finish()
}
