//! Handles traces that each count their times from their own start. They show no arrival rate and no overlap.

use super::workflow::traces;
use crate::read::record::{Record, Span, SpanKind, extent};

/// A trace that starts this soon after time 0 may have a clock of its own.
const START_NS_MAX: i64 = 10_000_000_000;
/// The fewest traces, and the percentage of them that must start so.
const TRACE_COUNT_MIN: usize = 5;
const TRACE_PCT_MIN: usize = 90;

/// Moves such traces one after the other, as if one user had run them. `spans` are sorted by trace.
///
/// The jobs of a log are not moved, because those of a backlog all arrive at time 0.
pub(super) fn line_up(spans: &mut [Span], record: &mut Record) {
    let is_at_zero =
        |trace: &&[Span]| trace[0].kind != SpanKind::Job && (0..START_NS_MAX).contains(&extent(trace).0);
    let count = traces(spans).filter(is_at_zero).count();
    if count < TRACE_COUNT_MIN || 100 * count < TRACE_PCT_MIN * traces(spans).count() {
        return;
    }
    let mut next_ns = 0_i64;
    for trace in spans.chunk_by_mut(|one, other| one.trace == other.trace) {
        let (start_ns, end_ns) = extent(trace);
        let moved = |at_ns: i64| next_ns.saturating_add(at_ns.saturating_sub(start_ns));
        for span in trace {
            (span.start_ns, span.end_ns) = (moved(span.start_ns), moved(span.end_ns));
            span.queued_ns = span.queued_ns.map(moved);
        }
        next_ns = moved(end_ns);
    }
    record.leave_open(
        "nearly every trace starts near time 0, so the file shows no arrival rate and no overlap, and one user is assumed",
        "export the traces with the times of a clock",
    );
}
