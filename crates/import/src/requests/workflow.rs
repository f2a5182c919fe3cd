//! Groups spans into workflows, and workflows into recordings.

use serde::{Deserialize, Serialize};

use super::enclosing::attach_orphans;
use super::file_groups::recordings_of_files;
use super::recording::Recording;
use crate::read::record::{LeftOut, Record, Span};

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

/// Takes the spans of a record, sorted by trace and ID, without duplicates and clock skew.
pub(crate) fn prepared_spans(record: &mut Record) -> Vec<Span> {
    let before = record.spans.len();
    record.spans.sort_unstable_by_key(|span| (span.trace, span.id, span.start_ns, span.end_ns));
    record.spans.dedup_by_key(|span| (span.trace, span.id));
    let duplicate_count = (before - record.spans.len()) as u64;
    if duplicate_count > 0 {
        *record.left_out.entry(LeftOut::Twice).or_default() += duplicate_count;
    }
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
    let mut workflows: Vec<Vec<Workflow>> =
        vec![Vec::new(); recording_of.iter().max().map_or(0, |last| last + 1)];
    for trace in spans.chunk_by(|one, other| one.trace == other.trace) {
        let has_root = trace.iter().any(|span| parent_of(trace, span).is_none());
        if !has_root || !allows_incomplete && !is_complete(trace) {
            *record.left_out.entry(LeftOut::Unfinished).or_default() += trace.len() as u64;
            continue;
        }
        let (starts_ns, ends_ns) =
            (trace.iter().map(|span| span.start_ns), trace.iter().map(|span| span.end_ns));
        if ends_ns
            .max()
            .zip(starts_ns.min())
            .is_some_and(|(end_ns, start_ns)| end_ns - start_ns > TRACE_NS_MAX)
        {
            *record.left_out.entry(LeftOut::WithoutTime).or_default() += trace.len() as u64;
            continue;
        }
        workflows[recording_of[usize::from(trace[0].file)]].push(build(trace));
    }
    workflows
}

/// Makes a recording of each group of workflows, without stragglers and truncated workflows.
pub(crate) fn recordings_of(mut workflows: Vec<Vec<Workflow>>, record: &mut Record) -> Vec<Recording> {
    workflows.iter_mut().for_each(|workflows| super::stragglers::filter_out(workflows, record));
    let workflows = workflows.into_iter().filter(|workflows| !workflows.is_empty());
    let mut recordings: Vec<Recording> = workflows.map(Recording::new).collect();
    let truncated: Vec<Workflow> = recordings.iter_mut().flat_map(Recording::remove_truncated).collect();
    let truncated_count = truncated.len();
    if truncated_count > 0 {
        *record.left_out.entry(LeftOut::Unfinished).or_default() +=
            truncated.iter().map(|workflow| u64::from(workflow.span_count)).sum::<u64>();
        record.notes.push(format!(
            "skipped {truncated_count} workflows that were still running at the end of the recording"
        ));
    }
    recordings
}

/// Returns `true` if most traces have missing spans.
fn are_mostly_incomplete(spans: &[Span]) -> bool {
    let traces = || spans.chunk_by(|one, other| one.trace == other.trace);
    traces().filter(|trace| is_complete(trace)).count() * 2 < traces().count()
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
