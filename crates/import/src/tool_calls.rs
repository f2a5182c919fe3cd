//! Extracts the calls of named tools from a trace, and assigns each call to a segment.

use std::collections::BTreeSet;

use ceiling_core::random::mixed;

use super::hidden_queue::CallInterval;
use super::record::{Name, Span, SpanKind};
use super::workflow::{DEPTH_MAX, Segment, parent_of};

/// One tool call.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct ToolCall {
    /// The start and end of the call. Its `kind` is the name of the tool.
    pub(super) interval: CallInterval,
    /// The `tie_breaker` of the segment that contains this call.
    owner: u64,
    /// The time spent waiting for a slot of the tool.
    pub(super) wait_ns: i64,
}

impl ToolCall {
    pub(super) fn served_ns(&self) -> i64 {
        self.interval.end_ns - self.interval.start_ns - self.wait_ns
    }

    /// Returns the index of the segment that made this call. If segments were merged, the call is matched by time.
    pub(super) fn index_in(&self, segments: &[Segment], lead: Option<Name>) -> Option<usize> {
        (0..segments.len()).max_by_key(|index| {
            let segment = &segments[*index];
            let is_within =
                segment.start_ns <= self.interval.start_ns && self.interval.end_ns <= segment.end_ns;
            (segment.tie_breaker == self.owner, is_within, Some(segment.agent) == lead)
        })
    }
}

/// Returns the tool calls among the spans of a workflow. A tool that calls an agent, a model or another tool is
/// skipped, because it only waits for that call.
pub(super) fn tool_calls(trace: &[Span], segments: &[Segment]) -> Vec<ToolCall> {
    let tools = || trace.iter().filter(|span| span.tool != Name::NONE);
    if tools().next().is_none() {
        return Vec::new();
    }
    let asked = trace.iter().filter(|span| span.kind != SpanKind::Other);
    let waiting: BTreeSet<u64> =
        asked.flat_map(|span| with_ancestors(trace, span)).map(|span| span.parent).collect();
    let owners: BTreeSet<u64> = segments.iter().map(|segment| segment.tie_breaker).collect();
    let call = |span: &Span| {
        let owner =
            with_ancestors(trace, span).map(|span| mixed(span.trace, span.id)).find(|id| owners.contains(id));
        let interval = CallInterval { start_ns: span.start_ns, end_ns: span.end_ns, kind: span.tool };
        ToolCall { interval, owner: owner.unwrap_or(0), wait_ns: 0 }
    };
    tools().filter(|span| !waiting.contains(&span.id)).map(call).collect()
}

/// Iterates over a span and its ancestors.
fn with_ancestors<'t>(trace: &'t [Span], span: &'t Span) -> impl Iterator<Item = &'t Span> {
    std::iter::successors(Some(span), |span| parent_of(trace, span)).take(DEPTH_MAX as usize)
}
