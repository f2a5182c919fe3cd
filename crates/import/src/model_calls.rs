//! Model calls: each try of a call of a model, with the piece of work that made it.
//!
//! A call that failed was made again if the same span calls the same model after it.

use std::collections::{BTreeMap, BTreeSet};

use ceiling_core::random::mixed;

use super::record::{Name, Span, SpanKind};
use super::work::{DEPTH_MAX, Piece, Work, parent_of};

/// One try.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct ModelCall {
    pub(super) start_ns: i64,
    pub(super) end_ns: i64,
    /// The tie breaker of the piece that it is, or lies in.
    owner: u64,
    /// Who called, or else what was called.
    pub(super) kind: Name,
    pub(super) has_failed: bool,
    /// Tries before this one.
    pub(super) try_index: u16,
    /// Until the next try, if there was one.
    pub(super) pause_ns: Option<i64>,
    /// What it waited for a slot of the provider.
    pub(super) wait_ns: i64,
}

impl ModelCall {
    /// For how long it was served.
    pub(super) fn served_s(&self) -> f64 {
        (self.end_ns - self.start_ns - self.wait_ns) as f64 / 1e9
    }

    pub(super) fn is_given_up(&self) -> bool {
        self.has_failed && self.pause_ns.is_none()
    }
}

/// The calls among the spans of a workflow.
pub(super) fn model_calls(trace: &[Span], pieces: &[Piece]) -> Vec<ModelCall> {
    let models = || trace.iter().filter(|span| span.kind == SpanKind::Model);
    // A framework and the client below it may both write the same call.
    let outer: BTreeSet<u64> = models().map(|span| span.parent).collect();
    let mut spans: Vec<&Span> = models().filter(|span| !outer.contains(&span.id)).collect();
    let caller = |span: &Span| (span.parent, span.agent, span.name);
    spans.sort_by_key(|span| (caller(span), span.start_ns));
    let agents: BTreeMap<u64, Name> = pieces.iter().map(|piece| (piece.tie_breaker, piece.agent)).collect();
    let call = |span: &&Span| {
        let above = std::iter::successors(Some(*span), |span| parent_of(trace, span));
        let owner =
            above.take(DEPTH_MAX as usize).find_map(|span| agents.get_key_value(&mixed(span.trace, span.id)));
        ModelCall {
            start_ns: span.start_ns,
            end_ns: span.end_ns,
            owner: owner.map_or(0, |(owner, _)| *owner),
            kind: owner.map(|(_, agent)| *agent).filter(|agent| *agent != Name::NONE).unwrap_or(span.name),
            has_failed: span.has_failed,
            try_index: 0,
            pause_ns: None,
            wait_ns: 0,
        }
    };
    let mut calls: Vec<ModelCall> = spans.iter().map(call).collect();
    for (place, failed) in spans.iter().enumerate().filter(|(_, span)| span.has_failed) {
        let mut later = (place + 1..spans.len()).take_while(|next| caller(spans[*next]) == caller(failed));
        if let Some(next) =
            later.find(|next| calls[*next].start_ns >= failed.end_ns && calls[*next].try_index == 0)
        {
            calls[next].try_index = calls[place].try_index.saturating_add(1);
            calls[place].pause_ns = Some(calls[next].start_ns - failed.end_ns);
        }
    }
    calls
}

/// The calls of a workflow by the place of their piece. Those of a lead's loop are found by their time.
pub(super) fn by_piece(work: &Work) -> BTreeMap<usize, Vec<ModelCall>> {
    let places: BTreeMap<u64, usize> = work.pieces.iter().map(|piece| piece.tie_breaker).zip(0..).collect();
    let mut calls: BTreeMap<usize, Vec<ModelCall>> = BTreeMap::new();
    for call in &work.model_calls {
        let begun_count = work.pieces.partition_point(|piece| piece.start_ns <= call.start_ns);
        let place = places.get(&call.owner).copied().unwrap_or(begun_count.saturating_sub(1));
        calls.entry(place).or_default().push(*call);
    }
    calls
}
