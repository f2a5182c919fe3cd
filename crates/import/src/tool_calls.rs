//! Tool calls: each call of a named tool, with the piece of work that made it.

use std::collections::BTreeSet;

use ceiling_core::random::mixed;

use super::hidden_queue::Stay;
use super::record::{Name, Span, SpanKind};
use super::work::{DEPTH_MAX, Piece, parent_of};

/// One call.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct ToolCall {
    /// Its kind is the tool.
    pub(super) stay: Stay,
    /// The tie breaker of the piece that it is, or lies in.
    owner: u64,
    /// What it waited for a slot of the tool.
    pub(super) wait_ns: i64,
}

impl ToolCall {
    pub(super) fn served_ns(&self) -> i64 {
        self.stay.end_ns - self.stay.start_ns - self.wait_ns
    }

    /// The place of the piece that made it. Where pieces were joined, that is found by its time.
    pub(super) fn place_in(&self, pieces: &[Piece], lead: Option<Name>) -> Option<usize> {
        (0..pieces.len()).max_by_key(|place| {
            let piece = &pieces[*place];
            let is_within = piece.start_ns <= self.stay.start_ns && self.stay.end_ns <= piece.end_ns;
            (piece.tie_breaker == self.owner, is_within, Some(piece.agent) == lead)
        })
    }
}

/// The calls among the spans of a workflow. A tool that asks an agent, a model or another tool only waits for these.
pub(super) fn tool_calls(trace: &[Span], pieces: &[Piece]) -> Vec<ToolCall> {
    let tools = || trace.iter().filter(|span| span.tool != Name::NONE);
    if tools().next().is_none() {
        return Vec::new();
    }
    let asked = trace.iter().filter(|span| span.kind != SpanKind::Other);
    let waiting: BTreeSet<u64> =
        asked.flat_map(|span| upwards(trace, span)).map(|span| span.parent).collect();
    let owners: BTreeSet<u64> = pieces.iter().map(|piece| piece.tie_breaker).collect();
    let call = |span: &Span| {
        let owner =
            upwards(trace, span).map(|span| mixed(span.trace, span.id)).find(|id| owners.contains(id));
        let stay = Stay { start_ns: span.start_ns, end_ns: span.end_ns, kind: span.tool };
        ToolCall { stay, owner: owner.unwrap_or(0), wait_ns: 0 }
    };
    tools().filter(|span| !waiting.contains(&span.id)).map(call).collect()
}

/// A span and those above it.
fn upwards<'t>(trace: &'t [Span], span: &'t Span) -> impl Iterator<Item = &'t Span> {
    std::iter::successors(Some(span), |span| parent_of(trace, span)).take(DEPTH_MAX as usize)
}
