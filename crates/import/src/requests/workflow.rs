//! Groups spans into workflows, and workflows into recordings.

use serde::{Deserialize, Serialize};

use super::enclosing::attach_orphans;
use super::file_groups::recordings_of_files;
use super::recording::Recording;
use crate::read::record::{LeftOut, Record, Span, extent};

/// The times of one request.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Workflow {
    pub(crate) session: u64,
    /// Its arrival.
    pub(crate) start_ns: i64,
    /// The start of its first span, after any wait in a queue.
    pub(crate) began_ns: i64,
    pub(crate) end_ns: i64,
    pub(crate) span_count: u32,
    /// Its index among the requests.
    pub(crate) request: u32,
    /// The number of clients, if a probe has sent it. Otherwise 0.
    pub(crate) probe_clients: u32,
    /// Whether the workflow arrived long before the recording, and so is excluded from the arrival rate.
    pub(crate) is_carried_over: bool,
    /// Whether a rejection has ended it, so that it has no latency.
    pub(crate) is_abandoned: bool,
}

impl Workflow {
    pub(crate) fn latency_ns(&self) -> i64 {
        self.end_ns - self.start_ns
    }

    pub(crate) fn latency_s(&self) -> f64 {
        self.latency_ns() as f64 / 1e9
    }
}

/// Takes the spans of a record, sorted by trace and ID, without duplicates and clock skew.
pub(crate) fn prepared_spans(record: &mut Record) -> Vec<Span> {
    record.sort_spans();
    super::clock_skew::correct(record);
    let mut spans = std::mem::take(&mut record.spans);
    // If only some services record spans, most traces have missing parents.
    if are_mostly_incomplete(&spans) {
        attach_orphans(&mut spans);
    }
    spans
}

/// A trace that lasts longer than a year has a wrong timestamp.
pub(crate) const TRACE_NS_MAX: i64 = 365 * 86_400 * 1_000_000_000;

/// Builds a workflow from each complete trace. Returns the workflows of each group of files.
pub(crate) fn by_recording(
    spans: &[Span],
    record: &mut Record,
    mut build: impl FnMut(&[Span]) -> Workflow,
) -> Vec<Vec<Workflow>> {
    let allows_incomplete = are_mostly_incomplete(spans);
    let recording_of = recordings_of_files(spans, |file| record.probe_clients.contains_key(&file));
    let mut workflows = vec![Vec::new(); recording_of.iter().max().map_or(0, |last| last + 1)];
    for trace in traces(spans) {
        let has_root = trace.iter().any(|span| parent_of(trace, span).is_none());
        let (start_ns, end_ns) = extent(trace);
        if !has_root || !allows_incomplete && !is_complete(trace) {
            record.skip_all(LeftOut::Unfinished, trace.len());
        } else if end_ns - start_ns > TRACE_NS_MAX {
            record.skip_all(LeftOut::WithoutTime, trace.len());
        } else {
            workflows[recording_of[usize::from(trace[0].file)]].push(build(trace));
        }
    }
    workflows
}

/// Makes a recording of each group of workflows, without stragglers and truncated workflows.
pub(crate) fn recordings_of(mut workflows: Vec<Vec<Workflow>>, record: &mut Record) -> Vec<Recording> {
    workflows.iter_mut().for_each(|workflows| super::stragglers::filter_out(workflows, record));
    let workflows = workflows.into_iter().filter(|workflows| !workflows.is_empty());
    let mut recordings: Vec<Recording> = workflows.map(Recording::new).collect();
    let truncated: Vec<Workflow> = recordings.iter_mut().flat_map(Recording::remove_truncated).collect();
    if let Some(count) = skip(&truncated, LeftOut::Unfinished, record) {
        let cause = "were still running at the end of the recording";
        record.notes.push(format!("skipped {count} workflows that {cause}"));
    }
    recordings
}

/// Counts the spans of `workflows` as skipped. Returns the number of workflows, if there are any.
pub(super) fn skip(workflows: &[Workflow], reason: LeftOut, record: &mut Record) -> Option<usize> {
    record.skip_all(reason, workflows.iter().map(|one| one.span_count as usize).sum());
    Some(workflows.len()).filter(|count| *count > 0)
}

/// The traces of `spans`, which are sorted by trace.
pub(super) fn traces(spans: &[Span]) -> impl Iterator<Item = &[Span]> {
    spans.chunk_by(|one, other| one.trace == other.trace)
}

fn are_mostly_incomplete(spans: &[Span]) -> bool {
    traces(spans).filter(|trace| is_complete(trace)).count() * 2 < traces(spans).count()
}

/// Returns `true` if the trace has a root, and contains the parent of every other span.
fn is_complete(trace: &[Span]) -> bool {
    let has_caller = |span: &Span| span.parent != 0;
    trace.iter().any(|span| !has_caller(span))
        && trace.iter().all(|span| !has_caller(span) || parent_of(trace, span).is_some())
}

/// Returns the parent of `span`. `trace` must be sorted by span ID.
pub(crate) fn parent_of<'t>(trace: &'t [Span], span: &Span) -> Option<&'t Span> {
    let index = trace.binary_search_by_key(&span.parent, |other| other.id).ok()?;
    Some(&trace[index]).filter(|parent| parent.id != span.id)
}
