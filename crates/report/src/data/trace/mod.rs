//! Formats the output of `ceiling trace`: the timeline of one task as a dataset, and all concurrent jobs for trace
//! viewers.

mod entries;
pub(crate) mod labels;
mod perfetto;
mod spans;

use ceiling_core::kernel::SimTime;
use ceiling_model::swarm::{CompletedTask, TaskAddress, TraceEntry};
use ceiling_sim::Trace;
pub use entries::trace_entries;
pub use labels::TraceLabels;
pub use perfetto::perfetto_json;
pub use spans::{SpanNames, spans_jsonl};

/// The segments of the task's latency, each with its start time.
pub(crate) fn parts(trace: &Trace) -> impl Iterator<Item = (SimTime, &TraceEntry)> {
    let mut from = trace.task.released_at;
    trace.entries.iter().map(move |entry| (std::mem::replace(&mut from, entry.until), entry))
}

/// The name of a task: `task 12 of client 37`, or `arrival 1234`.
pub(crate) fn address(TaskAddress { client, number }: TaskAddress) -> String {
    match client {
        Some(client) => format!("task {number} of client {client}"),
        None => format!("arrival {number}"),
    }
}

pub(crate) fn latency_s(task: &CompletedTask) -> f64 {
    (task.completed_at - task.released_at).as_s()
}
